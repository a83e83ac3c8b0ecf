// Shows a page in the user's browser.
#pragma once
#include <optional>
#include <string>

namespace raft::cli {

// An absolute path for a file of this name, in a folder that no other user can enter. If there is
// no such folder, prints the reason.
std::optional<std::string> privatePath(const std::string& name);

// Asks xdg-open to show the file at an absolute path. Returns false if there is no screen, or if
// xdg-open fails; then it prints how. Waits at most two seconds.
bool openInBrowser(const std::string& path);

}  // namespace raft::cli

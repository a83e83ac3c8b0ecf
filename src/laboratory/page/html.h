// Runs as one HTML file, which opens from disk, offline, in any current browser.
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace raft::page {

// `runs` are results of Recording::finish(). The file contains them as compressed data. Its content
// security policy allows only the page's own script.
std::string htmlOf(std::string_view title, const std::vector<std::string>& runs);

// The built parts of lab/, for a page that runs scenarios itself.
struct Lab {
  std::string start;   // the script that unpacks the others
  std::string page;    // the script of the page
  std::string hashes;  // of the first two, for the content security policy
  std::string worker;  // the script that runs the core
  std::string core;    // the WebAssembly module
};
// `scenarios` is JSON for ui/lab.ts. The content security policy also allows the page's worker and
// its module.
std::string htmlOf(std::string_view title, std::string_view scenarios, const Lab& lab);

// Escapes a text for HTML or SVG, also for attributes.
std::string asMarkup(std::string_view text);

}  // namespace raft::page

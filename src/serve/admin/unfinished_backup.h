// Keeps a signal from leaving the temporary file of a backup behind.
#pragma once
#include <string>

namespace raft::serve {

// From now on, a signal to stop removes that file and ends the program at once, since a sync may
// take long. A write beyond the limit for a file's size fails, and raises no signal.
void removeOnSignal(const std::string& path);

}  // namespace raft::serve

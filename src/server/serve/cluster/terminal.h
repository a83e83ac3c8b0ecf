// Fits the output of `cluster` to its terminal.
#pragma once
#include <string>
#include <string_view>

namespace raft::serve {

// Breaks each line between words, at the present width of the terminal. Further lines begin below
// the last column that two blanks set apart, such as a sentence after its time. If standard output
// is no terminal, the lines stay whole, for tools such as grep.
std::string fittedToTerminal(std::string_view lines);

}  // namespace raft::serve

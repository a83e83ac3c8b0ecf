// Words for the messages, the states and the network of a program's run. All are valid UTF-8 on one
// line, whatever the program wrote.
#pragma once
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "autograder/record.h"

namespace raft::autograder::story {

// The time that the program sees, and its text: "412 ms".
Time wholeMilliseconds(Time time);
std::string timeText(Time time);

// A text of the program, cut after `maxColumns`.
std::string excerpt(std::string_view bytes, std::uint32_t maxColumns);

// Returns null unless the message has the paper's form.
const Rpc* rpcOf(const SendLine& line);

// What can be said of a message without knowing the program.
struct Label {
  std::string name;  // "RequestVote", "a vote", the value of its `type`, or "a message"
  // Equal for bodies that differ only in numbers other than their term, as heartbeats do.
  std::size_t shape = 0;
};
Label labelOf(const SendLine& line);
// " (term 2, empty log)" for an Rpc. For others, at most `maxColumns` of the body, or nothing.
std::string contentOf(const SendLine& line, const Label& label, std::uint32_t maxColumns);

// Equal for two messages whose contents differ only in numbers.
std::string contentPatternOf(const SendLine& line, const Label& label, std::uint32_t maxColumns);
// A text of the program without its digits, except those of names such as n1.
std::string withoutDigits(std::string_view text);

// "entries 3 to 4 of term 2", for those after the first `skipped`. Requires that there are some.
std::string entriesAfter(const Terms& log, std::size_t skipped);
// The length of the common prefix of their logs. An absent log is empty.
std::size_t commonEntries(const ReportedState& one, const ReportedState& other);
std::string_view roleText(RoleName role);
// " as a follower in term 3 with a vote for n1 and 4 entries", as far as it is reported.
std::string stateText(const ReportedState& state);

// An `applied` line as the program wrote it.
struct AppliedText {
  std::string index;
  std::string command;  // JSON; empty if the key is missing
  bool isString = false;
  std::string string = {};  // the command, if it is one
};
// All of a step, also those that Answer::lines leaves out because their command is no string.
std::vector<AppliedText> appliedIn(const Step& step);

// Where a crash interrupted a step: "after its send, before its store". Requires
// Step::linesBeforeCrash.
std::string crashPointText(const Step& step);

// These describe the changes of the network at one instant, without a final full stop.
std::string linksText(std::span<const trace::LinkChanged> changes, std::uint32_t servers);
std::string partitionText(const trace::Partitioned& partition);

}  // namespace raft::autograder::story

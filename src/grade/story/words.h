// Words for the messages, the states and the network of a program's run. All are valid UTF-8 on one
// line, whatever the program wrote.
#pragma once
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "grade/record.h"

namespace raft::grade::story {

// The time that the program sees, and its text: "412 ms".
Time wholeMilliseconds(Time time);
std::string timeText(Time time);

// A text of the program, cut after `most` columns.
std::string excerpt(std::string_view bytes, std::uint32_t most);

// Its Rpc if it has the paper's form; otherwise null.
const Rpc* rpcOf(const SendLine& line);

// What can be said of a message without knowing the program.
struct Label {
  std::string name;  // "RequestVote", "a vote", the value of its `type`, or "a message"
  // Equal for bodies that differ only in numbers other than their term, as heartbeats do.
  std::size_t shape = 0;
};
Label labelOf(const SendLine& line);
// " (term 2, empty log)" for an Rpc; for others, at most `most` columns of the body, or nothing.
std::string contentOf(const SendLine& line, const Label& label, std::uint32_t most);

// "entries 3 to 4 of term 2", for those after the first `skipped`. Requires that there are some.
std::string entriesAfter(const Terms& log, std::size_t skipped);
// How many entries at their beginning are equal. An absent log is empty.
std::size_t commonEntries(const State& one, const State& other);
std::string_view roleText(RoleName role);
// " as a follower in term 3 with a vote for n1 and 4 entries", as far as it is told.
std::string standingOf(const State& state);

// Where a crash has cut a step: "after its send, before its store". Requires Step::counted.
std::string cutOf(const Step& step);

// One sentence for the changes of links at one instant.
std::string linksSentence(std::span<const trace::LinkChanged> changes, std::uint32_t servers);
std::string partitionSentence(const trace::Partitioned& partition);

}  // namespace raft::grade::story

// The one notation for servers, entries, messages, states and times, in every text of Raftlab.
//
// Entries are written as index^term, servers by name, a server's state as `s1@2 candidate`, and
// times in milliseconds. All text is valid UTF-8, even for commands that are not. Each function
// returns the text for a value.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/drawn_term.h"
#include "raft/server.h"
#include "text/text.h"

namespace raft::trace {

// The names of servers: s1, s2 … by default.
class Names {
 public:
  Names() = default;
  // names[0] is for server 1. A server without a name is s<id>.
  explicit Names(std::vector<std::string> names, bool areTermsDrawn = false)
      : names_(std::move(names)), areTermsDrawn_(areTermsDrawn) {}

  std::string of(ServerId server) const;
  std::string of(std::optional<ServerId> server) const;  // "nobody" if there is none
  // "A", "A and B", "A, B and C"; "nobody" for the empty set.
  std::string of(const ServerSet& servers) const;
  // As people read it.
  Term shown(Term term) const { return areTermsDrawn_ ? numberOf(term) : term; }

 private:
  std::vector<std::string> names_;
  bool areTermsDrawn_ = false;
};

std::string text(std::uint64_t number);
// `value` in units of `one`, with only the digits needed: "12.5" for 125 and 10.
std::string decimal(std::uint64_t value, std::uint64_t one);
// "12 ms", "12.345 ms", "0.5 ms", with only the digits needed.
std::string text(Duration time);
std::string text(Time time);                    // since the origin
std::string percent(std::uint64_t perMillion);  // "1.5 %"
using text::columns;
using text::counted;

// "3^2" for the entry at index 3 with term 2.
std::string entryText(Index index, Term term);
// "3^2", or "3" if a snapshot has replaced the entry and its term is unknown.
std::string placeIn(const Log& log, Index index);
// The entries from index `first` on: "3^2 4^2", or "3^2 to 9^3" if there are more than `most`.
// "nothing" if there are none.
std::string entriesText(Index first, const Entries& entries, std::uint32_t most = 1);
// "3^2 (SetX=10), 4^2 (no-op)". After `most` entries, it ends with "and 5 more".
std::string entriesInFull(Index first, const Entries& entries, std::uint32_t most = 3);
// A whole log: "1^1 2^1 3^2" or "empty". For a long log, only the end: "… 99^4 100^4". A snapshot
// appears as its last included entry: "[7^2] 8^2 9^3".
std::string logText(const Log& log, std::uint32_t most = 10);

// A command's bytes on one line, with control characters and invalid UTF-8 as \xNN. After `most`
// characters, it ends with "…".
std::string commandText(const Command& command, std::uint32_t most = 40);
// The text with control characters and invalid UTF-8 as \xNN, and with blanks for line breaks.
std::string withoutControls(std::string_view text);
std::string entryMeaning(const Entry& entry);  // the command's text, "no-op" or "configuration"
// "{A B C}", a joint one "{A B C} and {A D E}", with learners "{A B C} learning {D}".
std::string configurationText(const Configuration& configuration, const Names& names);
// The share of the voters: "2 of 3", or "2 of 3 old and 1 of 3 new voters" if it is joint.
std::string shareText(const ServerSet& servers, const Configuration& configuration);
// "B's log is more up-to-date, ending in 1^2, A's in 1^1" (§5.4.1). An empty log ends in 0^0.
std::string moreUpToDate(const std::string& one, const std::string& last, const std::string& other,
                         const std::string& otherLast);
// An operator's request to the leader: "add D as a voter and remove B".
std::string wishText(const ChangeConfiguration& wish, const Names& names);

std::string_view messageName(const Message& message);  // "RequestVote", "vote" …

// "B@2 follower of A  log 1^1 2^2  commit 1", with the votes of candidates or progress of leaders.
std::string stateText(const Server& server, const Names& names);
// "A → B  AppendEntries term 2, after 1^1: 2^2, commit 1".
std::string messageText(const Envelope& envelope, const Names& names);
std::string messageText(const Message& message, const Names& names);

}  // namespace raft::trace

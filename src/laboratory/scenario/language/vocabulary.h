// The words of conditions and actions, for the reader, the printer and suggestions. The printer
// uses the first of several words with the same meaning. The others are synonyms, or older words
// that files may still have.
#pragma once
#include <algorithm>
#include <iterator>
#include <string_view>
#include <vector>

#include "scenario/language/scenario.h"

namespace raft::scenario::vocabulary {

// A condition that needs no names: "there is a leader".
struct WholePhrase {
  Condition::What what;
  std::vector<std::string_view> words;
  bool negated = false;
};
inline const std::vector<WholePhrase>& wholePhrases() {
  using Count = LeaderExists::Count;
  using Heard = NewLeaderExists::HeardBy;
  const LogsAgree logs{everybody};
  static const std::vector<WholePhrase> phrases = {
      {LeaderExists{Count::Some}, {"there is a leader", "a leader exists"}},
      {LeaderExists{Count::None}, {"there is no leader", "no leader exists"}},
      {LeaderExists{Count::One}, {"there is one leader", "there is exactly one leader"}},
      {LeaderExists{Count::Several}, {"there are two leaders", "there are several leaders"}},
      {LeaderExists{Count::Several}, {"there is at most one leader"}, true},
      {NewLeaderExists{},
       {"there is a new leader", "a new leader exists", "a leader is elected",
        "a new leader is elected"}},
      {NewLeaderExists{}, {"there is no new leader", "no new leader exists"}, true},
      {NewLeaderExists{Heard::Majority}, {"a majority has heard the new leader"}},
      {NewLeaderExists{Heard::Majority}, {"no majority has heard the new leader"}, true},
      {NewLeaderExists{Heard::Everyone}, {"everyone has heard the new leader"}},
      {NewLeaderExists{Heard::Everyone}, {"not everyone has heard the new leader"}, true},
      {logs,
       {"the logs agree", "all logs agree", "the logs are the same", "all logs are the same"}},
      {logs, {"the logs do not agree", "the logs are not the same"}, true},
      {InSameTerm{everybody}, {"not all are in the same term"}, true},
      {EntryCommits{}, {"an entry commits", "anything commits", "something commits"}},
      {EntryCommits{}, {"no entry commits", "nothing commits"}, true},
      {TermChanges{}, {"a term changes", "the term changes"}},
      {TermChanges{}, {"no term changes", "the term does not change"}, true},
      {ChangeUnderWay{},
       {"a membership change is in progress", "a change of members is under way"}},
      {ChangeUnderWay{},
       {"no membership change is in progress", "no change of members is under way"},
       true},
  };
  return phrases;
}

template <class Meaning>
struct Word {
  std::string_view one;
  std::string_view many;
  Meaning means;
};

// Each may follow `the`, except those that begin with `a`.
inline constexpr Word<Target::Kind> targets[] = {
    {"leader", "leader", Target::Kind::Leader},
    {"a leader", "one leader", Target::Kind::Leader},
    {"a follower", "one follower", Target::Kind::AFollower},
    {"followers", "all followers", Target::Kind::Followers},
    {"a candidate", "one candidate", Target::Kind::ACandidate},
    {"candidate", "candidate", Target::Kind::ACandidate},
    {"candidates", "all candidates", Target::Kind::Candidates},
    {"others", "all others", Target::Kind::Others},
    {"all", "all", Target::Kind::All},
    {"everybody", "everyone", Target::Kind::All},
};
inline constexpr Word<RoleName> roles[] = {
    {"leader", "leaders", RoleName::Leader},
    {"follower", "followers", RoleName::Follower},
    {"candidate", "candidates", RoleName::Candidate},
};
inline constexpr Word<StateWord> states[] = {
    {"up", "up", StateWord::Up},
    {"down", "down", StateWord::Down},
    {"crashed", "crashed", StateWord::Down},
    {"paused", "paused", StateWord::Paused},
    {"running", "running", StateWord::Running},
};
inline constexpr Word<Standing::Word> standings[] = {
    {"voter", "voters", Standing::Word::Voter},
    {"learner", "learners", Standing::Word::Learner},
    {"member", "members", Standing::Word::Member},
};
inline constexpr Word<RequestIs::Kind> requestKinds[] = {
    {"the membership change", "the membership change", RequestIs::Kind::Change},
    {"the change of members", "the change of members", RequestIs::Kind::Change},
    {"the transfer", "the transfer", RequestIs::Kind::Transfer},
};
inline constexpr Word<explain::RequestState> requests[] = {
    {"in progress", "in progress", explain::RequestState::UnderWay},
    {"under way", "under way", explain::RequestState::UnderWay},
    {"complete", "complete", explain::RequestState::Complete},
    {"refused", "refused", explain::RequestState::Refused},
    {"aborted", "aborted", explain::RequestState::GivenUp},
    {"given up", "given up", explain::RequestState::GivenUp},
    {"lost", "lost", explain::RequestState::Lost},
};
// They mean names of trace::messageName(). But AppendEntries includes heartbeats, and `entries` are
// the others.
inline constexpr Word<std::string_view> messages[] = {
    {"RequestVote", "RequestVote", "RequestVote"},
    {"vote", "votes", "vote"},
    {"AppendEntries", "AppendEntries", "AppendEntries"},
    {"entries", "entries", "entries"},
    {"heartbeat", "heartbeats", "heartbeat"},
    {"acknowledgement", "acknowledgements", "acknowledgement"},
    {"InstallSnapshot", "InstallSnapshot", "InstallSnapshot"},
    {"snapshot", "snapshots", "InstallSnapshot"},
    {"PreVote", "PreVote", "PreVote"},
    {"pre-vote", "pre-votes", "pre-vote"},
    {"TimeoutNow", "TimeoutNow", "TimeoutNow"},
};

// The words after the verb of an event.
enum class Object : std::uint8_t { Nothing, Role, Server, Successor, Message, Snapshot, Entry };

struct Event {
  std::string_view one;   // "A votes for"
  std::string_view many;  // "A and B vote for", "A does not vote for"
  Happens::Verb means;
  Object object = Object::Nothing;
};
inline constexpr Event events[] = {
    {"times out", "time out", Happens::Verb::TimesOut},
    {"crashes", "crash", Happens::Verb::Crashes},
    {"restarts", "restart", Happens::Verb::Restarts},
    {"steps down", "step down", Happens::Verb::StepsDown},
    {"transfers leadership", "transfer leadership", Happens::Verb::HandsOver, Object::Successor},
    {"hands over", "hand over", Happens::Verb::HandsOver, Object::Successor},
    {"becomes", "become", Happens::Verb::Becomes, Object::Role},
    {"votes for", "vote for", Happens::Verb::VotesFor, Object::Server},
    {"refuses to vote for", "refuse to vote for", Happens::Verb::RefusesVote, Object::Server},
    {"refuses its vote to", "refuse their votes to", Happens::Verb::RefusesVote, Object::Server},
    {"refuses its vote to", "refuse its vote to", Happens::Verb::RefusesVote, Object::Server},
    {"refuses", "refuse", Happens::Verb::RefusesVote, Object::Server},
    {"sends", "send", Happens::Verb::Sends, Object::Message},
    {"receives", "receive", Happens::Verb::Receives, Object::Message},
    {"takes", "take", Happens::Verb::TakesSnapshot, Object::Snapshot},
    {"installs", "install", Happens::Verb::InstallsSnapshot, Object::Snapshot},
    {"commits", "commit", Happens::Verb::Commits, Object::Entry},
    {"applies", "apply", Happens::Verb::Applies, Object::Entry},
    {"appends", "append", Happens::Verb::Appends, Object::Entry},
    {"deletes", "delete", Happens::Verb::Removes, Object::Entry},
    {"removes", "remove", Happens::Verb::Removes, Object::Entry},
    {"declines", "decline", Happens::Verb::Declines, Object::Entry},
    {"doubts", "doubt", Happens::Verb::Doubts, Object::Entry},
    {"loses", "lose", Happens::Verb::Loses, Object::Entry},
};

// The row to print for a meaning. Requires that there is one.
template <class Rows, class Meaning>
constexpr const auto& rowFor(const Rows& rows, Meaning meaning) {
  return *std::ranges::find_if(rows, [&](const auto& row) { return row.means == meaning; });
}

}  // namespace raft::scenario::vocabulary

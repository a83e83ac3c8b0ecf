#include "raft/account_test_support.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "raft/fields.h"

namespace raft {

namespace {

// What a step was asked and what it said.
struct Said {
  const Input& input;
  const Effects& effects;

  template <class... Kinds>
  constexpr bool told() const {
    return std::ranges::any_of(effects.facts,
                               [](const Fact& fact) { return (fact.is<Kinds>() || ...); });
  }
  template <class... Messages>
  constexpr bool sent() const {
    return std::ranges::any_of(effects.send, [](const Send& send) {
      return (std::holds_alternative<Messages>(send.envelope.message) || ...);
    });
  }
  template <class... Messages>
  constexpr bool got() const {
    const auto* envelope = std::get_if<Envelope>(&input);
    return envelope && (std::holds_alternative<Messages>(envelope->message) || ...);
  }
  // A leader is heard, and answered.
  constexpr bool heardLeader() const {
    return sent<AppendEntries::Response, InstallSnapshot::Response>() || told<Ignored>();
  }
  bool tookHint() const {
    return std::ranges::any_of(effects.facts, [](const Fact& fact) {
      const auto* timer = fact.as<ElectionTimerSet>();
      return timer && !timer->down.empty();
    });
  }
  constexpr bool isAnswered() const {
    return got<AppendEntries::Response, InstallSnapshot::Response>();
  }
};

// A field, and what accounts for its change.
struct Account {
  std::string_view field;
  bool (*isAccounted)(const Said&);
};

bool never(const Said&) { return false; }

// The tables name each field in the order of its declaration: a field without a line does not
// compile.

// The accounts of a struct's fields.
template <class Struct>
constexpr auto accountsOf = std::array<Account, 0>();
template <class Struct>
consteval bool namesAll() {
  return std::ranges::equal(accountsOf<Struct>, fieldNames<Struct>, {}, &Account::field);
}

template <>
constexpr auto accountsOf<Figure2> = std::to_array<Account>({
    {"id", never},
    {"configuration", [](auto& s) { return s.template told<ConfigurationUsed>(); }},
    {"settings", never},
    {"random", [](auto& s) { return s.template told<ElectionTimerSet>(); }},
    {"currentTerm", [](auto& s) { return s.template told<TermAdopted, BecameCandidate>(); }},
    {"votedFor",
     [](auto& s) { return s.template told<TermAdopted, BecameCandidate, VoteGranted>(); }},
    {"log",
     [](auto& s) {
       return s
           .template told<EntriesAppended, EntriesTruncated, SnapshotTaken, SnapshotInstalled>();
     }},
    {"commitIndex", [](auto& s) { return s.template told<CommitAdvanced>(); }},
    {"lastApplied",
     [](auto& s) {
       return !s.effects.apply.entries.empty() || s.effects.more->restore.has_value();
     }},
    {"role", never},  // a table of its own for each role
});
static_assert(namesAll<Figure2>());

template <>
constexpr auto accountsOf<Extensions> = std::to_array<Account>({
    {"lastWrite", [](auto& s) { return s.effects.write.has_value(); }},
    {"writing",
     [](auto& s) {
       return s.effects.write.has_value() || s.template told<WriteDurable, WriteFailure>();
     }},
    {"durableIndex",
     [](auto& s) { return s.effects.write.has_value() || s.template told<WriteDurable>(); }},
    {"configurationIndex",
     [](auto& s) {
       return s.template told<ConfigurationUsed, SnapshotTaken, SnapshotInstalled>();
     }},
    {"baseConfiguration",
     [](auto& s) { return s.template told<SnapshotTaken, SnapshotInstalled>(); }},
    {"snapshot", [](auto& s) { return s.template told<SnapshotTaken, SnapshotInstalled>(); }},
    {"receiving",
     [](auto& s) {
       return s.template told<ChunkReceived, SnapshotInstalled, SnapshotNotNeeded, TermAdopted,
                              BecameCandidate>();
     }},
    {"compactionAsked", [](auto& s) { return s.template told<SnapshotWanted>(); }},
    {"lastRead", [](auto& s) { return s.effects.more->read.has_value(); }},
    {"readsEnded", [](auto& s) { return s.template told<ReadsConfirmed, ReadsLost>(); }},
    {"clock", [](auto&) { return true; }},  // it follows the time of the step
    {"pending",
     [](auto& s) {  // what a snapshot jumps over stays unknown
       return s.effects.proposed.has_value() || !s.effects.more->fates.empty() ||
              s.template told<SnapshotInstalled>();
     }},
    {"busy", [](auto&) { return true; }},  // it follows from other fields
    {"inTheWay",
     [](auto& s) {
       return s.heardLeader() ||
              s.template told<VoteRefused, PreVoteRefused, ElectionTimedOut, BecameLeader>();
     }},
    {"preference",
     [](auto& s) {
       return s
           .template told<WriteDurable, WriteFailure, SteppedDown, HeardToStand, BecameLeader>();
     }},
});
static_assert(namesAll<Extensions>());

template <>
constexpr auto accountsOf<Follower> = std::to_array<Account>({
    {"leaderId",
     [](auto& s) {
       return s.tookHint() || s.template told<LeaderHeard, TermAdopted, ElectionTimedOut>();
     }},
    {"electionDeadline", [](auto& s) { return s.template told<ElectionTimerSet>(); }},
    {"beyond", never},  // has a table of its own
});
static_assert(namesAll<Follower>());

template <>
constexpr auto accountsOf<FollowerExtensions> = std::to_array<Account>({
    {"withholdVotesUntil",
     [](auto& s) {
       return s.heardLeader() || s.tookHint() || s.template told<ElectionTimedOut>();
     }},
    {"canvass",
     [](auto& s) {
       return s.heardLeader() || std::holds_alternative<Timeout>(s.input) ||
              s.template told<PreVoteCounted, VoteGranted, TermAdopted, HeardToStand, WriteDurable,
                              WriteFailure>();
     }},
});
static_assert(namesAll<FollowerExtensions>());

template <>
constexpr auto accountsOf<Candidate> = std::to_array<Account>({
    {"votesResponded", [](auto& s) { return s.template told<VoteCounted, BecameCandidate>(); }},
    {"votesGranted", [](auto& s) { return s.template told<VoteCounted, BecameCandidate>(); }},
    {"electionDeadline", [](auto& s) { return s.template told<ElectionTimerSet>(); }},
    {"retryDeadline", [](auto& s) { return std::holds_alternative<Timeout>(s.input); }},
    {"beyond", never},  // has a table of its own
});
static_assert(namesAll<Candidate>());

template <>
constexpr auto accountsOf<CandidateExtensions> = std::to_array<Account>({
    {"leadershipTransfer", [](auto& s) { return s.template told<BecameCandidate>(); }},
});
static_assert(namesAll<CandidateExtensions>());

bool changesMembers(const Said& s) {
  return s.effects.more->change.has_value() ||
         s.told<CatchUpRoundBegan, CaughtUp, ConfigurationUsed>();
}
bool sendsOrIsAnswered(const Said& s) {
  return s.isAnswered() || s.sent<AppendEntries::Request, InstallSnapshot::Request>();
}

template <>
constexpr auto accountsOf<Leader> = std::to_array<Account>({
    {"progress",
     [](auto& s) {
       return sendsOrIsAnswered(s) || s.template told<WriteDurable, ConfigurationUsed>();
     }},
    {"heartbeatDeadline", [](auto& s) { return std::holds_alternative<Timeout>(s.input); }},
    {"beyond", never},  // has a table of its own
});
static_assert(namesAll<Leader>());

template <>
constexpr auto accountsOf<LeaderExtensions> = std::to_array<Account>({
    {"round",
     [](auto& s) {
       return sendsOrIsAnswered(s) || std::holds_alternative<Timeout>(s.input) ||
              s.template told<ConfigurationUsed, ReadRoundBegan>();
     }},
    {"reads",
     [](auto& s) {
       // An answer may end a round after a lease has completed its reads.
       return s.template told<ReadRoundBegan, ReadsConfirmed, LeaseExtended>() || s.isAnswered() ||
              std::holds_alternative<Timeout>(s.input);
     }},
    {"transfers",
     [](auto& s) {
       return s.isAnswered() || s.template sent<InstallSnapshot::Request>() ||
              s.template told<SnapshotTaken, ConfigurationUsed>();
     }},
    {"transfer",
     [](auto& s) {
       return s.template told<TransferBegun, TransferGivenUp, ToldToStand>() ||
              std::holds_alternative<Timeout>(s.input);
     }},
    {"mayBeReplaced", [](auto& s) { return s.template told<ToldToStand>(); }},
    {"yieldNotBefore", [](auto& s) { return s.template told<TransferGivenUp>(); }},
    {"askNotBefore", [](auto& s) { return s.template told<ToldToStand>(); }},
    {"changing", [](auto& s) { return changesMembers(s) || s.template told<CommitAdvanced>(); }},
    {"changeAsked", changesMembers},
    {"catchUp",
     [](auto& s) {
       return changesMembers(s) || sendsOrIsAnswered(s) ||
              s.template told<SnapshotTaken, CommitAdvanced>();
     }},
    {"uncommitted", [](auto& s) { return s.effects.proposed.has_value(); }},
    {"asked", [](auto& s) { return s.template told<ToldToStand>(); }},
    {"givenUp", [](auto& s) { return s.template told<TransferGivenUp>(); }},
    {"catchingUp",
     [](auto& s) {
       return s.template sent<InstallSnapshot::Request>() || s.template told<SnapshotTaken>();
     }},
    {"backlog", [](auto& s) { return s.template told<SnapshotTaken>(); }},
});
static_assert(namesAll<LeaderExtensions>());

template <class Struct>
std::string firstUnaccounted(const Struct& before, const Struct& after, const Said& said) {
  std::string out;
  const Account* account = accountsOf<Struct>.data();
  const auto check = [&]<class Field>(const Field& was, const Field& is) {
    const Account& its = *account++;
    if (!out.empty() || was == is || std::is_same_v<Field, Role>) return;  // see roleUnaccounted()
    if constexpr (!accountsOf<Field>.empty()) {
      out = firstUnaccounted(was, is, said);
    } else if (!its.isAccounted(said)) {
      out = std::string(its.field) + " has changed, and no fact says so";
    }
  };
  withFields(before, [&](const auto&... was) {
    withFields(after, [&](const auto&... is) { (check(was, is), ...); });
  });
  return out;
}

std::string roleUnaccounted(const Role& before, const Role& after, const Said& said) {
  if (before.index() != after.index()) {
    const bool told = said.told<BecameCandidate, BecameLeader, BecameFollower, SteppedDown,
                                ElectionTimedOut, HeardToStand>();
    return told ? "" : "the role has changed, and no fact says so";
  }
  if (said.told<BecameCandidate, BecameFollower, SteppedDown>())
    return "";  // a new one of its kind
  return std::visit(
      [&]<class Is>(const Is& is) { return firstUnaccounted(*std::get_if<Is>(&before), is, said); },
      after);
}

// Whether what a fact claims is so. `last`: no later fact of the step speaks of the same.
struct Holds {
  const Server& before;
  const Server& after;

  bool operator()(const ElectionTimerSet& f) const {
    if (f.down.empty()) return !f.forgotten;
    const Follower* follower = after.as<Follower>();
    return follower && follower->electionDeadline == f.deadline && !follower->leaderId &&
           f.forgotten == before.leader();
  }
  bool operator()(const TermAdopted& f) const {
    return f.termBefore == before.currentTerm && after.currentTerm > f.termBefore;
  }
  bool operator()(const BecameCandidate& f) const {
    return after.currentTerm == f.termBefore + 1 && after.votedFor == after.id;
  }
  bool operator()(const BecameLeader&) const { return after.votedFor == after.id; }
  bool operator()(const VoteGranted& f) const { return after.votedFor == f.candidate; }
  bool operator()(const LeaderHeard& f) const { return after.leader() == f.leader; }
  bool operator()(const CommitAdvanced& f) const {
    return before.commitIndex <= f.before && f.before < f.after && f.after <= after.commitIndex;
  }
  bool operator()(const EntriesAppended& f) const {
    const Index last = f.first + (f.entries.size() - 1);
    return f.entries.empty() ||
           (last <= after.log.lastIndex() && after.log.between(f.first, last) == f.entries);
  }
  bool operator()(const EntriesTruncated& f) const {
    return f.last == before.log.lastIndex() && f.first <= f.last && f.ours != f.theirs;
  }
  bool operator()(const MatchIndexRaised& f) const {
    return f.before < f.after &&
           (!after.is<Leader>() || after.as<Leader>()->of(f.follower).matchIndex == f.after);
  }
  bool operator()(const NextIndexLowered& f) const { return f.after < f.before; }
  bool operator()(const WriteDurable& f) const { return f.id <= after.lastWrite; }
  bool operator()(const SnapshotTaken& f) const {
    return after.snapshot.lastIncludedIndex == f.lastIncludedIndex;
  }
  bool operator()(const SnapshotInstalled& f) const {
    return after.lastApplied == f.lastIncludedIndex;
  }
  bool operator()(const ConfigurationUsed& f) const {
    return f.before != f.after || f.index != Index{0};
  }
  template <class Other>
  bool operator()(const Other&) const {
    return true;
  }
};

}  // namespace

std::string unaccounted(const Server& before, const Input& input, const Effects& effects,
                        const Server& after) {
  const Said said{input, effects};
  std::string missing = firstUnaccounted<Figure2>(before, after, said);
  if (missing.empty()) missing = firstUnaccounted<Extensions>(before, after, said);
  if (missing.empty()) missing = roleUnaccounted(before.role, after.role, said);
  if (!missing.empty()) return missing;
  for (const Fact& fact : effects.facts) {
    if (fact.visit(Holds{before, after})) continue;
    return fact.visit([]<class Kind>(const Kind&) { return std::string(typeName<Kind>); }) +
           " is told, and is not so";
  }
  return "";
}

}  // namespace raft

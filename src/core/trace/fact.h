// Facts: everything that happens in a run, each with its reason.
//
// A run is one stream of facts, in order of time. The story, the JSON lines, the page and error
// messages use nothing else. raft/fact.h has the facts that a server tells; the narrator
// (narrator.h) adds the rest.
#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "raft/fact.h"
#include "raft/one_of.h"
#include "raft/server.h"
#include "trace/observer.h"

namespace raft::trace {

// The world, and actions on servers.

struct Started {  // as a follower; `again`: after a crash, with what was durable
  bool again = false;
  std::optional<ServerId> votedFor = {};
  Index lastIndex = {};  // of the log on its disk
  Term lastTerm = {};
  std::optional<Time> electionDeadline = {};
};
struct Crashed {  // its last state, and what it loses for good
  RoleName role = {};
  Index lastIndex = {};
  Index durableIndex = {};  // the log survives up to here
  bool writing = {};        // a write was in progress and may be lost
};

// The requests of a step to its host, as facts. raft/fact.h has the server's own facts.

// Elections (§5.2, thesis §9.6, §3.10).

struct VotesRequested {
  ServerSet from = {};
  Index lastLogIndex = {};
  Term lastLogTerm = {};
  bool again = false;  // to those that have not answered
};
struct PreVotesRequested {
  ServerSet from = {};
  Term standing = {};  // the term of the election that may follow
  Index lastLogIndex = {};
  Term lastLogTerm = {};
  bool again = false;  // to those that have not answered
};
struct TransferRefused {
  ServerId to = {};
  Transferred why = {};
};

// The log (§5.3).

struct ProposalAccepted {
  Index first = {};
  Index last = {};
};
struct ProposalRefused {
  std::optional<ServerId> leader = {};  // the leader that it knows, or the new one in a transfer
  std::uint64_t commands = {};
  bool handsOver = false;                              // it is the leader, but transfers leadership
  std::optional<std::uint64_t> uncommittedBytes = {};  // the reason, if a leader has too many
};
struct HeartbeatsSent {  // AppendEntries without entries
  ServerSet to = {};
  bool first = false;  // upon election
};
struct EntriesSent {
  ServerSet to = {};
  Index first = {};
  Index last = {};
  bool again = false;  // they were sent before without an acknowledgement
};
enum class Held : std::uint8_t {
  Probing,   // the leader looks for the place where the logs differ, one message at a time
  Messages,  // the limit for messages in flight
  Bytes,     // the limit for bytes in flight
};
struct EntriesHeld {  // followers lack them; told when the delay begins
  ServerSet to = {};
  Index first = {};
  Index last = {};
  Held why = {};
};
struct AppendAccepted {
  ServerId leader = {};
  Index matchIndex = {};       // the logs agree up to here
  std::uint64_t entries = {};  // in the message; 0: a heartbeat
};
enum class AppendRefusal : std::uint8_t {
  OldTerm,  // 1. term < currentTerm
  NoMatch,  // 2. no entry at prevLogIndex whose term is prevLogTerm
};
struct AppendRefused {
  ServerId leader = {};
  AppendRefusal why = {};
  Index prevLogIndex = {};
  Term prevLogTerm = {};
  std::optional<Term> ours = {};  // the term of the entry at prevLogIndex, if any
  ConflictHint hint = {};
};
struct Applied {
  Index first = {};
  Entries entries = {};
};

// Snapshots (§7).

struct SnapshotRefused {  // the host's
  Index lastIncludedIndex = {};
  bool applied = {};  // false: it covers entries not yet applied; true: there is a newer one
};
struct SnapshotSent {  // a chunk of it
  ServerId to = {};
  Index lastIncludedIndex = {};
  Term lastIncludedTerm = {};
  std::uint64_t offset = {};
  std::uint64_t bytes = {};
  bool done = {};      // it is the last chunk
  bool again = false;  // it was sent before without an answer
};

// The outcome of proposals.

struct FateTold {  // of commands that this server accepted in `term`
  Index first = {};
  Index last = {};
  Term term = {};
  Fate::Outcome outcome = {};
};

// The disk.

struct WriteAsked {
  WriteId id = {};
  bool termChanged = {};
  bool voteChanged = {};
  Index from = {};  // the log is written from here on; 0: not at all
  std::uint64_t entries = {};
  bool again = false;   // after a failed write: everything that is not durable
  Index snapshot = {};  // its last included index; 0: there is no new one
};

// Reads without the log (thesis §6.4).

struct ReadTaken {  // by a leader
  ReadId id = {};
};
struct ReadRefused {
  std::optional<ServerId> leader = {};  // the leader that it knows
};

// Membership (thesis ch. 4).

struct MembershipChange {         // as the leader reports it
  ChangeConfiguration wish = {};  // if the change begins or is refused
  Change change = {};
};

// Messages.

struct MessageIgnored {
  Envelope envelope = {};
  Ignored why = {};
};
struct MessageSent {
  Envelope envelope = {};
};
struct MessageDelivered {
  Envelope envelope = {};
};
struct MessageDuplicated {
  Envelope envelope = {};
};
struct MessageLost {
  Envelope envelope = {};
  Lost why = {};
};

// observer.h has the facts about the network, clients, disks, clocks and reads. It also has
// Replied, for state machines: the narrator tells it for the first server that applies an entry,
// and only if the result is not the usual one. Facts from the scenario's author:

struct Said {  // a heading or a remark of the scenario, or a hint that Fact::server has taken
  std::string text = {};
  ServerSet down = {};                     // of a hint (Timeout::down)
  std::optional<ServerId> forgotten = {};  // its leader, if it had one
};
struct Expected {  // Fact::reason: the actual state, or why it holds
  std::string text = {};
  bool holds = {};
};
struct WhyAsked {  // Fact::reason: the answer, in whole sentences
  std::string condition = {};
  bool holds = {};
};

// Findings: mistakes in the protocol's code, never the result of a fault.

struct InvariantBroken {  // of one server (raft/invariants.h)
  std::string sentence = {};
};
struct PropertyViolated {  // of the cluster (Figure 3), found by the checkers
  std::string property = {};
};

struct AnyKind {
  using Kinds = std::variant<
      Started, Crashed, Paused, Resumed, ElectionTimedOut, BecameCandidate, VotesRequested,
      VoteGranted, VoteRefused, VoteCounted, BecameLeader, TermAdopted, BecameFollower, SteppedDown,
      LeaderHeard, ProposalAccepted, ProposalRefused, EntriesAppended, EntriesTruncated,
      HeartbeatsSent, EntriesSent, EntriesHeld, PipeliningBegun, AppendAccepted, AppendRefused,
      MatchIndexRaised, NextIndexLowered, CommitAdvanced, CommitHeldBack, Applied, FateTold,
      WriteAsked, WriteDurable, WriteFailure, ReadTaken, ReadRefused, ReadRoundBegan,
      ReadsConfirmed, ReadsLost, LeaseExtended, SnapshotWanted, SnapshotTaken, SnapshotRefused,
      SnapshotSent, ChunkReceived, SnapshotInstalled, SnapshotNotNeeded, ChunkAcknowledged,
      ConfigurationUsed, MembershipChange, CaughtUp, MessageIgnored, MessageSent, MessageDelivered,
      MessageDuplicated, MessageLost, Partitioned, LinkChanged, Healed, DiskStalled, WritesFail,
      DiskWorks, TailTorn, TornTailDropped, BitFlipped, StartRefused, DiskLost, ClockDrifts,
      ClientAsked, ClientRedirected, ClientPutOff, ClientTold, ClientTimedOut, ClientAnswered,
      ReadAsked, ReadAnswered, ReadUnanswered, Replied, Said, Expected, WhyAsked, InvariantBroken,
      PropertyViolated, PreVotesRequested, PreVoteGranted, PreVoteRefused, PreVoteCounted,
      TransferBegun, TransferRefused, TransferGivenUp, ToldToStand, HeardToStand>;
};
using What = OneOf<AnyKind>;  // one of these

// The name of the kind at this place of AnyKind, in JSON and in tests: "voteRefused".
std::string_view kindName(std::size_t place);

struct Fact {
  Time time;
  std::uint64_t step = 0;  // facts of one step or one action have the same number; rising from 1
  ServerId server = 0;     // the one that acts; 0: the world or a client
  Term term = 0;           // that server's currentTerm after the step
  What what;
  std::string reason = {};  // a clause with its section, without a full stop; may be empty
  std::string rule = {};    // the sections in `reason`, if a server gave it: "§5.2, §5.4.1"
  // For answers to a candidate: `reason`, as it is said of several servers that answer alike.
  std::string pluralReason = {};
  bool operator==(const Fact&) const = default;

  template <class... Kinds>
  bool is() const {  // one of these
    return what.is<Kinds...>();
  }
  template <class W>
  const W* as() const {
    return what.as<W>();
  }
};

inline std::string_view kindName(const Fact& fact) { return kindName(fact.what.place()); }

// Whether it is a finding: InvariantBroken or PropertyViolated.
inline bool isFinding(const Fact& fact) { return fact.is<InvariantBroken, PropertyViolated>(); }

// Receives facts. Call told() once for each fact, in order: neither time nor step ever goes back. A
// sink copies what it needs, because `fact` is valid only during the call.
class FactSink {
 public:
  virtual ~FactSink() = default;
  virtual void told(const Fact& fact) = 0;
  // Whether it uses Fact::reason and Fact::rule. They cost more than the rest, so the narrator
  // leaves them empty for a sink that does not.
  virtual bool readsReasons() const { return true; }
};

}  // namespace raft::trace

extern template class raft::OneOf<raft::trace::AnyKind>;

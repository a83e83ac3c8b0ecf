// Facts: the events of a step with their reasons, reported by the line that applies the rule.
//
// If the host sets Effects::listening, a step appends its facts to Effects::facts, in the order in
// which they happened. Facts do not repeat other effects. Together with its inputs and effects,
// they account for each change of a server. trace/ turns them into sentences.
#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <variant>

#include "raft/message.h"
#include "raft/one_of.h"
#include "raft/server_set.h"
#include "raft/types.h"

namespace raft {

enum class RoleName : std::uint8_t { Follower, Candidate, Leader };  // as Role::index()

// Elections (§5.2).

struct ElectionTimerSet {  // to a timeout between Settings::electionTimeoutMin and …Max
  Time deadline = {};
  ServerSet down = {};  // if any: a hint that these are down has made it shorter than that
  std::optional<ServerId> forgotten = {};  // the leader among them
};
struct ElectionTimedOut {
  RoleName role = {};
  std::optional<Duration> waited = {};    // since the timer was set; an observer adds it
  std::optional<ServerId> leaderId = {};  // the leader from which a follower heard nothing
  bool preVoted = false;                  // it had no majority of pre-votes
  bool canLead = true;                    // the setting of this name
};
struct BecameCandidate {
  Term termBefore = {};
  ServerSet preVotes = {};          // that it received; empty: it asked for none
  bool leadershipTransfer = false;  // its leader told it to start the election
};
struct VoteGranted {
  ServerId candidate = {};
  bool again = false;  // a repeated answer, because the first one may be lost
};
enum class VoteRefusal : std::uint8_t {
  OldTerm,       // the voter is in a newer term or, for a pre-vote, in that term already
  AlreadyVoted,  // for another candidate, or for itself
  OldLog,        // the voter's log is more up-to-date
  Forged,        // the request names another server than its sender
  HearsLeader,   // it heard from its leader within an election timeout, and keeps its term
};
struct VoteRefused {
  ServerId candidate = {};
  VoteRefusal why = {};
};
struct VoteCounted {  // by the candidate
  ServerId voter = {};
  bool granted = {};
  ServerSet votes = {};     // of voters so far, its own included if it is one
  std::uint32_t need = {};  // a majority
  std::uint32_t of = {};    // voters
  bool joint = {};          // a joint configuration: both halves must agree (thesis §4.3)
};
struct BecameLeader {
  ServerSet votes = {};
  std::uint32_t need = {};
  std::uint32_t of = {};
  bool joint = {};
};
struct TermAdopted {  // from a message of a newer term (§5.1)
  Term termBefore = {};
  ServerId from = {};
};
struct BecameFollower {  // after it was candidate or leader
  RoleName was = {};
  bool newerTerm = {};  // true: it saw one; false: it heard from the leader of its own term
  ServerId from = {};
};
enum class StepDownCause : std::uint8_t {
  WriteFailed,
  DiskStalls,
  NoMajority,  // has answered the leader within an election timeout (thesis §6.2)
  Removed,     // from the cluster (thesis §4.2.2)
};
struct SteppedDown {  // within its term
  RoleName was = {};
  StepDownCause why = {};
  ServerSet heard = {};  // NoMajority: the servers that answered, itself included
};
struct LeaderHeard {  // for the first time in this term, or after its election timeout elapsed
  ServerId leader = {};
};

// Pre-vote (thesis §9.6).

struct PreVoteGranted {
  ServerId candidate = {};
  Term standing = {};  // the term of the election that may follow
};
struct PreVoteRefused {
  ServerId candidate = {};
  VoteRefusal why = {};
};
struct PreVoteCounted {
  ServerId voter = {};
  bool granted = {};
  ServerSet granters = {};  // the pre-votes so far, its own included
  std::uint32_t need = {};
  std::uint32_t of = {};
  bool joint = {};
};

// Leadership transfer (thesis §3.10).

struct TransferBegun {
  ServerId to = {};
  bool forPriority = false;  // by the leader, not by an operator
};
struct TransferGivenUp {  // the leader accepts commands again
  ServerId to = {};
};
struct ToldToStand {  // the leader sends TimeoutNow
  ServerId to = {};
  bool askFirst = false;  // the receiver only finds out whether it could win
  bool leaves = false;    // the leader is removed from the cluster (thesis §4.2.2)
};
struct HeardToStand {  // TimeoutNow arrives
  ServerId leader = {};
  bool askFirst = false;
};

// The log (§5.3).

enum class Source : std::uint8_t {
  Client,    // the leader appends a client's command
  Election,  // the new leader appends a no-op
  Leader,    // a follower appends the leader's entries
  Change,    // the leader appends a configuration
};
struct EntriesAppended {
  Index first = {};
  Entries entries = {};
  Source source = {};
  std::optional<ServerId> from = {};  // the leader that sent them
};
struct EntriesTruncated {
  Index first = {};  // the first conflict
  Index last = {};
  Term ours = {};
  Term theirs = {};
  ServerId leader = {};
};
struct EntriesLost {  // the leader will send a follower the entries in flight again
  ServerId follower = {};
};
struct PipeliningBegun {  // the logs match: several messages may be in flight (thesis §10.2.2)
  ServerId follower = {};
  Index matchIndex = {};
};
struct MatchIndexRaised {
  ServerId follower = {};
  Index before = {};
  Index after = {};
};
struct NextIndexLowered {
  ServerId follower = {};
  Index before = {};
  Index after = {};
  bool pipelined = false;  // a message in flight was lost: back to where the logs match
};

// Committing (§5.3, §5.4).

struct CommitAdvanced {
  Index before = {};
  Index after = {};
  bool byCounting = {};    // true: the leader counts replicas; false: a follower learns it
  ServerSet holders = {};  // the voters that the leader knows to hold log[after]
};
struct CommitHeldBack {  // a majority holds log[index], which is of an earlier term (§5.4.2)
  Index index = {};
  Term term = {};
  ServerSet holders = {};
};

// The disk.

struct WriteDurable {
  WriteId id = {};
  Index durableIndex = {};  // the log is durable up to here
};
struct WriteFailure {  // of this write and all after it
  WriteId id = {};
  Index durableIndex = {};  // the log is durable up to here, or will be by an earlier write
};

// Reads without the log (thesis §6.4).

struct ReadRoundBegan {  // heartbeats, whose answers confirm that the leader still leads
  Round round = {};
  ReadId first = {};  // the reads that wait for it
  ReadId last = {};
  ServerSet to = {};
};
struct ReadsConfirmed {  // they may be answered
  ReadId first = {};
  ReadId last = {};
  bool byLease = {};     // otherwise by a round of heartbeats
  ServerSet by = {};     // the servers that answered, the leader included
  Index readIndex = {};  // the last applied entry
};
struct ReadsLost {  // the server that accepted them no longer leads
  ReadId first = {};
  ReadId last = {};
};
struct LeaseExtended {
  Time until = {};
  ServerSet by = {};  // the servers that answered, the leader included
};

// Snapshots (§7), identified by their last included entry.

struct SnapshotWanted {  // the host is asked for one, up to what was applied
  Index lastIncludedIndex = {};
  std::uint64_t entries = {};  // applied since the last one, or since the server asked
};
struct SnapshotTaken {
  Index lastIncludedIndex = {};
  Term lastIncludedTerm = {};
  std::uint64_t entries = {};  // discarded from the log
  std::uint64_t bytes = {};
};
// Doubled: the follower has it. TooEarly: an earlier one is missing. OldTerm: the sender's is over.
enum class ChunkFate : std::uint8_t { Stored, Doubled, TooEarly, OldTerm };
struct ChunkReceived {
  ServerId leader = {};
  Index lastIncludedIndex = {};
  std::uint64_t offset = {};
  ChunkFate fate = {};
  std::uint64_t stored = {};  // bytes that the follower has now
};
struct SnapshotInstalled {  // the state machine is reset, the log discarded
  ServerId leader = {};
  Index lastIncludedIndex = {};
  Term lastIncludedTerm = {};
  Index lastIndex = {};  // of the log that was discarded
  std::uint64_t bytes = {};
};
struct SnapshotNotNeeded {  // the follower has all entries that it replaces
  ServerId leader = {};
  Index lastIncludedIndex = {};
  Index matchIndex = {};
  bool committed = {};  // it has committed them; false: its log has the last included entry
};
struct ChunkAcknowledged {
  ServerId follower = {};
  Index lastIncludedIndex = {};
  std::uint64_t before = {};  // the offset of the chunk
  std::uint64_t after = {};   // how many bytes the follower has
};

// Membership (thesis ch. 4).

struct ConfigurationUsed {  // from now on
  Configuration before = {};
  Configuration after = {};
  Index index = {};  // of its entry; 0: it is that of a snapshot or of the start
  bool back = {};    // the entry of the previous one was deleted; not known of a snapshot
};
struct CatchUpRoundBegan {  // the last one took longer than an election timeout (thesis §4.2.1)
  std::uint64_t round = {};
  Index goal = {};  // it ends when all have the entries up to here
};
struct CaughtUp {  // the servers are close enough to vote
  ServerSet servers = {};
  std::uint64_t round = {};
  Index goal = {};  // of that round
  Duration took = {};
};
struct CatchUpGivenUp {  // the reason of Change::Outcome::TooSlow
  std::uint64_t round = {};
  Duration took = {};
  bool silent =
      false;  // true: the servers acknowledged nothing new for so long; false: the round took it
};

// Why a message changes nothing, except perhaps the term.
enum class Ignored : std::uint8_t {
  Astray,  // addressed to another server, or from this one
  // No server that follows the rules sends the next six.
  FarTerm,            // no cluster reaches its term
  OtherSender,        // it names another leader than its sender
  BadTerms,           // terms fall along its entries, or one is above its leader's
  BadConfiguration,   // an entry has a configuration that cannot be read
  BadSnapshot,        // without entries, without voters, or from a later term
  BeyondLog,          // its sender claims to match a longer log than the leader's
  Foreign,            // an answer from a server that is not a member, or has no vote
  ElectionOver,       // an answer to a server that is no candidate in the term of the request
  LeadershipOver,     // an answer to a server that no longer leads that term
  SecondLeader,       // from a second leader of the same term
  ContradictsCommit,  // it would delete committed entries
  BeforeJoining,      // an answer to a message from before its sender was added
  Late,               // its subject is already complete
  NotItsLeader,       // a TimeoutNow from a server that is not its leader
};

struct AnyFact {
  using Kinds =
      std::variant<ElectionTimerSet, ElectionTimedOut, BecameCandidate, VoteGranted, VoteRefused,
                   VoteCounted, BecameLeader, TermAdopted, BecameFollower, SteppedDown, LeaderHeard,
                   PreVoteGranted, PreVoteRefused, PreVoteCounted, TransferBegun, TransferGivenUp,
                   ToldToStand, HeardToStand, EntriesAppended, EntriesTruncated, EntriesLost,
                   PipeliningBegun, MatchIndexRaised, NextIndexLowered, CommitAdvanced,
                   CommitHeldBack, WriteDurable, WriteFailure, ReadRoundBegan, ReadsConfirmed,
                   ReadsLost, LeaseExtended, SnapshotWanted, SnapshotTaken, ChunkReceived,
                   SnapshotInstalled, SnapshotNotNeeded, ChunkAcknowledged, ConfigurationUsed,
                   CatchUpRoundBegan, CaughtUp, CatchUpGivenUp, Ignored>;
};
using Fact = OneOf<AnyFact>;  // one of these
extern template class OneOf<AnyFact>;

}  // namespace raft

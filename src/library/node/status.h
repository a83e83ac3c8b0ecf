// What a member knows of itself and of its cluster. It needs no majority, so it may be stale.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "machine/state_machine.h"
#include "node/result.h"
#include "raft/fact.h"
#include "raft/types.h"

namespace raft {

// The status that a member sends to the others, twice in each election timeout.
struct MemberReport {
  RoleName role = RoleName::Follower;
  Term term = 0;
  Index lastApplied = 0;
  std::uint64_t diskBytes = 0;  // the size of its data directory
  std::uint64_t freeBytes = 0;  // the free space on that disk
  std::string problem = {};     // as Status::problem
};

// Further status that a member sends as often as its report. The fields of both structs are fixed.
struct MemberDetails {
  std::string metadata = {};  // its Options::metadata
  Index commitIndex = 0;
  Index lastIndex = 0;
  std::vector<Term> newestTerms = {};  // for up to 32 entries that end at `lastIndex`
};

// Whether a member can store entries and serve. If several problems apply, the first one counts.
enum class MemberHealth : std::uint8_t {
  Healthy,      // it stores entries and serves
  Silent,       // it does not answer
  CannotWrite,  // the last write of its log has failed
  DiskStalled,  // a write of its log hangs
  Diverged,     // its state differs from a majority's
  DiskFull,     // it still stores entries, in its reserved space
  FilesLost,    // it still stores entries, but its disk lacks earlier ones
  Lagging,      // its state is over ten election timeouts older than the leader's
};

// What a member does with its clients' calls.
enum class Standing : std::uint8_t {
  Serves,   // they can succeed
  Waits,    // they wait, as for a leader, so clients should use another member
  Refuses,  // they fail at once, since its replies could be wrong
  Stops,    // it takes no more part in its cluster
};

// One member of the cluster, as the reporting member sees it.
struct MemberStatus {
  ServerId id = 0;
  std::string address = {};
  bool isVoter = false;
  bool isConnected = false;  // to the reporting member; true for that member itself
  // Whether it was heard within the last few election timeouts. A paused member stays connected
  // for longer.
  bool answers = false;
  // Whether its digest differs from that of a majority. It then serves nobody, and steps down.
  bool hasDiverged = false;
  MemberHealth health = MemberHealth::Silent;
  // Whether clients should use it: it is healthy, or has only a full disk while no majority is
  // healthy.
  bool isUsable = false;
  // Whether it has joined with Options::standby, and was not promoted.
  bool isStandby = false;
  Index matchIndex = 0;  // only a leader knows it
  // Empty if the member does not answer.
  std::optional<MemberReport> report = {};
  // How many committed entries it has not applied, as of its last report. Nothing if that is
  // unknown: there is no leader, or the member does not answer.
  std::optional<std::uint64_t> lag = {};
  // The highest version that its program supports. Empty while it is not connected.
  std::optional<MachineVersion> knownVersion = {};
  // `knownVersion`, capped by its Options::maxVersion. Empty while it is not connected.
  std::optional<MachineVersion> allowedVersion = {};
  // Its latest details, even if it is silent now. Null if none have arrived since the reporting
  // member started.
  std::shared_ptr<const MemberDetails> details = {};
  Error::Code problemCode = Error::Code::Other;  // valid if the report has a problem
  // The round-trip time to it: the least of three measurements. Empty unless it answers.
  std::optional<Duration> roundTrip = {};
  // Its Options::priority, as last heard.
  std::uint32_t priority = 0;
  // Its state and its disk have all that was committed this long ago. The bound is renewed twice in
  // each election timeout, and grows while the member is silent. Nothing if none is known.
  std::optional<Duration> lagTime = {};
};

namespace node {

// Too few voters answer to elect a leader.
struct NoQuorum {
  std::uint32_t answering = 0;  // this member included, if it votes
  std::uint32_t voters = 0;
  bool hasLearners = false;
};
// "1 of 3 members answers; a majority is 2, §5.2."
std::string sentenceOf(const NoQuorum& count);
// "Member 3 has a full disk."
std::string sentenceOf(ServerId member, MemberHealth health);

}  // namespace node

// A condition that needs an operator, although the member keeps running.
struct Alarm {
  Error::Code code = Error::Code::Other;
  std::string message = {};  // a sentence with the cause and the remedy
};

// A member's view of itself and its cluster, from Replica::status().
struct Status {
  ServerId id = 0;  // 0: no cluster has admitted it yet
  RoleName role = RoleName::Follower;
  Term term = 0;
  std::optional<ServerId> leader = {};
  Index commitIndex = 0;
  Index lastApplied = 0;
  Index snapshotIndex = 0;
  std::vector<MemberStatus> members = {};
  // Whether transfer() has chosen the leader although a voter has a higher priority. That lasts
  // until the next transfer or election.
  bool isPriorityOverruled = false;
  bool isStopped = false;
  // A sentence for an operator: why the member has stopped, cannot write, differs from another
  // member, or has no leader. Otherwise it is the oldest alarm that is not a warning, or empty.
  std::string problem = {};
  std::uint64_t cluster = 0;                     // the cluster's id; 0: none yet
  Error::Code problemCode = Error::Code::Other;  // valid unless `problem` is empty
  std::optional<node::NoQuorum> noQuorum = {};   // if that is the problem
  MachineVersion version = 1;                    // the active version, as known to this member
  MachineVersion knownVersion = 1;               // the highest that this program supports
  std::vector<Alarm> alarms = {};                // the oldest is first
  // How many bytes of entries the full disks can still take, until their next snapshots. During the
  // alarm NoRoom, all members together must propose less.
  std::uint64_t logRoom = UINT64_MAX;
  // How many members have taken the address of a removed one since this member's start.
  std::uint32_t replacements = 0;
  // The election timeout in use: Options::electionTimeout, or more if disks or links are slow.
  Duration electionTimeout = {};
  // How many more voters can fail while the healthy ones remain a majority.
  std::uint32_t failureTolerance = 0;
  // The batches of reads that this process has taken as the leader, also from followers: those that
  // its lease has confirmed (Options::leaseReads), and those that had to wait for a quorum.
  std::uint64_t readsByLease = 0;
  std::uint64_t readsByQuorum = 0;
  // Unless it serves or is being stopped, `problem` says why not.
  Standing standing = Standing::Waits;
};

// A point in a cluster's history, from Replica::position(). It is valid at every member.
struct LogPosition {
  std::uint64_t cluster = 0;  // as Status::cluster
  Index index = 0;            // the last entry before it
};

// How fresh the state of Replica::readLocal() must be. By default, any state will do.
struct ReadBounds {
  // The state includes all commands up to this position.
  LogPosition after = {};
  // The state includes every command that completed, at any member, this long before the call.
  std::optional<Duration> maxAge = {};
};

namespace node {

// Returns a sentence that names the members which keep the cluster below version `wanted`. It is
// empty if that version is active, or if no member is known to block it: the version then rises
// before the next command.
std::string whyNotRaised(const Status& status, MachineVersion wanted);

}  // namespace node

}  // namespace raft

// The events that a member logs. A program decides by their types and fields. Their sentences are
// for people, and any release may reword them.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "machine/state_machine.h"
#include "node/result.h"
#include "raft/server_set.h"
#include "raft/types.h"

namespace raft::node {

// The types of events. A field `cause` is text for people, often from the operating system.
namespace event {

using raft::operator==;  // structs are equal if all their fields are

// The member has started, and has its ID. A joining member reports this once it is admitted.
struct Started {
  ServerId id = 0;           // this member's ID
  std::string address = {};  // its advertised address
};
// The member has stopped. Unless the stop was requested, look up `code` for the remedy.
struct Stopped {
  Error::Code code = Error::Code::Stopped;  // the reason; Stopped after a requested stop
  std::string cause = {};                   // empty after a requested stop
};

// The member is empty, and waits for a cluster to admit it. If that lasts, check its list of
// addresses, or add it at a running member.
struct AwaitingAdmission {};
// A configuration of members is committed. A new member counts towards the quorum once it is among
// the voters.
struct ConfigurationCommitted {
  ServerSet voters = {};    // the members that vote
  ServerSet learners = {};  // the members that only receive the log
};
// A member has become leader. If that happens often, check for pauses and network stalls. With a
// StepListener, this event is omitted, because the listener receives the facts of elections.
struct LeaderElected {
  ServerId leader = 0;  // the new leader
  Term term = 0;        // the term that it leads
};

// The member has saved a snapshot, so it can compact its log.
struct SnapshotSaved {
  Index index = 0;          // the last entry in the snapshot
  std::uint64_t bytes = 0;  // the snapshot's size
};
// The member lacks entries that the leader has compacted, so it begins to fetch a snapshot.
// SnapshotLoaded follows on success.
struct SnapshotFetchStarted {
  Index index = 0;    // the last entry in the snapshot
  ServerId from = 0;  // the member that sends it
};
// The member has replaced its state with the leader's snapshot.
struct SnapshotLoaded {
  Index index = 0;  // the last entry in the snapshot
};

// A disk operation has failed, and the member will retry it. Free space, or repair the disk.
struct DiskFailed {
  // The operations that can fail.
  enum class Operation : std::uint8_t {
    WriteLog,        // writing or syncing the log
    SaveSnapshot,    // saving a snapshot of this member's state
    StoreSnapshot,   // storing a snapshot from the leader
    RemoveSnapshot,  // deleting an old snapshot
  };
  Operation operation = Operation::WriteLog;  // the operation that failed
  std::string cause = {};                     // the error's text
  bool isDiskFull = false;                    // whether the disk has no space left
};
// The member can write its log again after a failure, and acknowledges entries again.
struct LogWritableAgain {};

// The connection to a peer has ended. Members reconnect automatically. If no ConnectionRestored
// follows, check that peer and the network.
struct ConnectionLost {
  ServerId member = 0;     // the peer
  std::string cause = {};  // why the connection ended
};
// A lost connection to a peer works again.
struct ConnectionRestored {
  ServerId member = 0;  // the peer
};
// The member cannot connect to an address, and keeps trying. That is normal while a peer starts.
// Otherwise check the address and the firewall.
struct DialFailed {
  std::string address = {};  // the address that was dialled
  std::string cause = {};    // why the attempt failed
};
// A connection was closed before it had identified itself as a member. Check for a client that uses
// the peer port, or for different TLS settings.
struct StrangerDisconnected {
  std::string cause = {};  // why it was closed
};
// The member has rejected a peer, such as one of another cluster or with another password. Correct
// what `cause` names.
struct PeerRefused {
  std::string address = {};  // the peer's; empty if it sent no printable address
  std::string cause = {};    // why it was rejected
};
// The member cannot accept connections, and keeps trying. Check its limit of open files.
struct AcceptFailed {
  std::string cause = {};  // the error's text
};

// The digests of members differ. A member that differs from a majority serves no client, and steps
// down. Fix the cause, such as a nondeterministic state machine, and replace that member.
struct StateDiverged {
  // Which side is wrong.
  enum class Verdict : std::uint8_t {
    NoMajority,   // no majority agrees; once all voters have answered, all refuse clients
    OthersWrong,  // `members` differ from a majority
    SelfWrong,    // this member differs from a majority; `members` are the other voters
  };
  ServerId member = 0;                    // the first of `members`
  Index index = 0;                        // the entry after which the digests were compared
  ServerSet members = {};                 // the other members that differ
  Verdict verdict = Verdict::NoMajority;  // which side is wrong
  bool isOfReplies = false;               // the class has no digest(), so replies were compared
  std::string manual = {};                // the page that the message cites
};
// A divergence has ended: no connected member differs from this one.
struct StatesAgree {};
// The cluster's version has risen. Do not roll back to a program that does not support it.
struct VersionRaised {
  MachineVersion version = 1;  // the new version
  Index index = 0;             // the entry that raised it, or the last one of a loaded snapshot
};
// The cluster's time was reset to a majority's clocks: at an operator's request, or by the server
// after a jump of the clocks.
struct TimeSet {
  Index index = 0;  // the entry that reset it
};

// The member keeps running, but needs an operator. Look up `code` for the remedy.
struct AlarmRaised {
  Error::Code code = Error::Code::Other;  // the alarm
  std::string cause = {};                 // its message, as in Status::alarms
};
// The cause of an alarm has ended.
struct AlarmCleared {
  Error::Code code = Error::Code::Other;  // the alarm
};

// A new, empty member has taken the address of a removed one. If nobody emptied its data directory
// on purpose, check its path and volume before you restart another member.
struct MemberReplaced {
  ServerId former = 0;       // the removed member
  ServerId member = 0;       // the new member
  std::string address = {};  // the address of both
};

// This member leads, and hands over to a voter with a higher priority. If that happens often, look
// for the cause that ends that voter's leadership.
struct PriorityTransfer {
  ServerId to = 0;             // the preferred voter
  std::uint32_t priority = 0;  // its priority
};

}  // namespace event

// Any event. A later release may add types at the end, so give a visitor a default case.
using Event = std::variant<
    event::Started, event::Stopped, event::AwaitingAdmission, event::ConfigurationCommitted,
    event::LeaderElected, event::SnapshotSaved, event::SnapshotFetchStarted, event::SnapshotLoaded,
    event::DiskFailed, event::LogWritableAgain, event::ConnectionLost, event::ConnectionRestored,
    event::DialFailed, event::StrangerDisconnected, event::PeerRefused, event::AcceptFailed,
    event::StateDiverged, event::StatesAgree, event::VersionRaised, event::TimeSet,
    event::AlarmRaised, event::AlarmCleared, event::MemberReplaced, event::PriorityTransfer>;

// The event in English, as Options::log gets it.
std::string sentenceOf(const Event& event);
// The name of its type for structured logs, such as "snapshotSaved". It never changes.
std::string_view nameOf(const Event& event);
// The event's group: "start", "stop", "membership", "election", "snapshot", "disk", "connection",
// "state" or "alarm".
std::string_view kindOf(const Event& event);
// The name of an alarm for logs and metrics, such as "wrongClock". It never changes.
std::string_view alarmNameOf(Error::Code code);
// The codes of all alarms that this release knows.
std::vector<Error::Code> alarmCodes();

}  // namespace raft::node

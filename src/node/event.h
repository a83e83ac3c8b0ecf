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

// A `cause` is text for people, mostly the system's.
namespace event {

using raft::operator==;  // structs are equal if all their fields are

struct Started {  // as soon as the member has an id
  ServerId id = 0;
  std::string address = {};
};
struct Stopped {
  Error::Code code = Error::Code::Stopped;  // why; Stopped: it was asked to
  std::string cause = {};                   // empty if it was asked to
};

struct AwaitingAdmission {};
struct ConfigurationCommitted {
  ServerSet voters = {};
  ServerSet learners = {};
};
struct LeaderElected {  // only without a StepListener, which gets the facts of elections
  ServerId leader = 0;
  Term term = 0;
};

// `index` is the last entry that the snapshot includes.
struct SnapshotSaved {
  Index index = 0;
  std::uint64_t bytes = 0;
};
struct SnapshotFetchStarted {
  Index index = 0;
  ServerId from = 0;
};
struct SnapshotLoaded {
  Index index = 0;
};

struct DiskFailed {
  enum class Operation : std::uint8_t { WriteLog, SaveSnapshot, StoreSnapshot, RemoveSnapshot };
  Operation operation = Operation::WriteLog;
  std::string cause = {};
  bool isDiskFull = false;
};
struct LogWritableAgain {};

struct ConnectionLost {
  ServerId member = 0;
  std::string cause = {};
};
struct ConnectionRestored {
  ServerId member = 0;
};
struct DialFailed {
  std::string address = {};
  std::string cause = {};
};
struct StrangerDisconnected {
  std::string cause = {};
};
struct PeerRefused {
  std::string address = {};  // empty if the peer has named none that can be printed
  std::string cause = {};
};
struct AcceptFailed {
  std::string cause = {};
};

struct StateDiverged {  // the digests of members differ after that entry
  enum class Verdict : std::uint8_t {
    NoMajority,   // no majority of the voters has one digest
    OthersWrong,  // `members` differ from a majority
    SelfWrong,    // this member does, and `members` are the other voters
  };
  ServerId member = 0;  // the first of `members`
  Index index = 0;
  ServerSet members = {};  // the others that differ
  Verdict verdict = Verdict::NoMajority;
  bool isOfReplies = false;  // the class has no digest(), so all members continue to serve
  std::string manual = {};   // as OptionNames::manual
};
struct StatesAgree {};  // no connected member differs any longer
struct EntrySkipped {   // no member reports this: it stops at an entry that it cannot read
  Index index = 0;
};
struct VersionRaised {  // by that entry, or by the snapshot up to it
  MachineVersion version = 1;
  Index index = 0;
};
struct TimeSet {  // by that entry, because an operator has asked
  Index index = 0;
};

struct AlarmRaised {  // see Status::alarms
  Error::Code code = Error::Code::Other;
  std::string cause = {};
};
struct AlarmCleared {
  Error::Code code = Error::Code::Other;
};

struct MemberReplaced {  // a new member has the address of a removed one
  ServerId former = 0;
  ServerId member = 0;
  std::string address = {};
};

struct FunctionIgnored {  // the state machine has an optional function's name, but not its form
  std::string expected = {};
};
struct StoreCopied {  // at each start, for each backup of a store whose data the cluster may lack
  std::string path = {};
};

}  // namespace event

// A later release may add types at the end, so give a visitor a case for all others.
using Event =
    std::variant<event::Started, event::Stopped, event::AwaitingAdmission,
                 event::ConfigurationCommitted, event::LeaderElected, event::SnapshotSaved,
                 event::SnapshotFetchStarted, event::SnapshotLoaded, event::DiskFailed,
                 event::LogWritableAgain, event::ConnectionLost, event::ConnectionRestored,
                 event::DialFailed, event::StrangerDisconnected, event::PeerRefused,
                 event::AcceptFailed, event::StateDiverged, event::EntrySkipped, event::StatesAgree,
                 event::VersionRaised, event::TimeSet, event::AlarmRaised, event::AlarmCleared,
                 event::MemberReplaced, event::FunctionIgnored, event::StoreCopied>;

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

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
  std::uint64_t diskBytes = 0;  // the size of its data folder
  std::uint64_t freeBytes = 0;  // on that disk
  std::string problem = {};     // as Status::problem
};

// What a member tells of itself besides its report, as often. Its fields are fixed, too.
struct MemberDetails {
  std::string metadata = {};  // the member's option of that name
  Index commitIndex = 0;
  Index lastIndex = 0;
  std::vector<Term> newestTerms = {};  // for up to 32 entries that end at `lastIndex`
};

// Whether a member can store entries and serve, or else the first of these reasons why not.
enum class MemberHealth : std::uint8_t {
  Healthy,
  Silent,
  CannotWrite,  // the last write of its log has failed
  DiskStalled,  // a write of its log does not end
  Diverged,
  DiskFull,  // it still stores, in its reserve
};

struct MemberStatus {  // NOLINT(clang-analyzer-optin.performance.Padding): a released order
  ServerId id = 0;
  std::string address = {};
  bool isVoter = false;
  bool isConnected = false;  // to the reporting member; true for that member itself
  Index matchIndex = 0;      // only a leader knows it
  // Whether it was heard within the last few election timeouts. A paused member stays connected
  // for longer.
  bool answers = false;
  // Empty if the member does not answer, or its release sends no reports.
  std::optional<MemberReport> report = {};
  // How many committed entries it has not applied, as of its last report. Nothing if that is
  // unknown: there is no leader, or the member does not answer.
  std::optional<std::uint64_t> lag = {};
  // The highest version that its program knows, and the highest that its options allow, which is no
  // higher. Nothing while it is not connected.
  std::optional<MachineVersion> knownVersion = {};
  std::optional<MachineVersion> allowedVersion = {};
  // Whether its digest differs from that of a majority. It then serves nobody, and steps down.
  bool hasDiverged = false;
  // The last that it has told, also if it is silent now. Null if none have come since this member's
  // start, or its release sends none.
  std::shared_ptr<const MemberDetails> details = {};
  Error::Code problemCode = Error::Code::Other;  // valid if the report has a problem
  // From the reporting member: the least of three measurements. Nothing unless it answers.
  std::optional<Duration> roundTrip = {};
  MemberHealth health = MemberHealth::Silent;
  // Whether it should get clients: it is healthy, or merely full while no majority is healthy.
  bool isUsable = false;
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

// A trouble that needs an operator, although the member goes on.
struct Alarm {
  Error::Code code = Error::Code::Other;
  std::string message = {};  // a sentence with the cause and the remedy
};

struct Status {
  ServerId id = 0;  // 0: no cluster has admitted it yet
  RoleName role = RoleName::Follower;
  Term term = 0;
  std::optional<ServerId> leader = {};
  Index commitIndex = 0;
  Index lastApplied = 0;
  Index snapshotIndex = 0;
  std::vector<MemberStatus> members = {};
  bool isStopped = false;
  // A sentence for an operator: why it has stopped, cannot write, differs from another member, or
  // has no leader; or else its oldest alarm that is no mere warning. Empty if all is well.
  std::string problem = {};
  std::uint64_t cluster = 0;                     // the cluster's id; 0: none yet
  Error::Code problemCode = Error::Code::Other;  // valid unless `problem` is empty
  std::optional<node::NoQuorum> noQuorum = {};   // if that is the problem
  MachineVersion version = 1;                    // in force, as far as this member has learnt
  MachineVersion knownVersion = 1;               // the highest that this program knows
  std::vector<Alarm> alarms = {};                // the oldest is first
  // How many bytes of entries the full disks can still take, until their next snapshots. During the
  // alarm NoRoom, all members together must propose less.
  std::uint64_t logRoom = UINT64_MAX;
  // How many members have taken the address of a removed one since this member's start.
  std::uint32_t replacements = 0;
  // The minimum that is in use: the option's, or more if disks or links are slow.
  Duration electionTimeout = {};
  // How many more voters may fail, so that the healthy ones are still a majority.
  std::uint32_t failureTolerance = 0;
};

namespace node {

// Returns a sentence that names the members which keep the cluster from that version. Empty if the
// version is in force, or if no member is known to be in its way: then it rises before the next
// command.
std::string whyNotRaised(const Status& status, MachineVersion wanted);

}  // namespace node

}  // namespace raft

#include "node/event.h"

#include <algorithm>
#include <array>
#include <format>

namespace raft::node {

namespace {

using namespace event;

struct Label {
  std::string_view name;
  std::string_view kind;
};

// In the order of Event.
constexpr auto labels = std::to_array<Label>({
    {"started", "start"},
    {"stopped", "stop"},
    {"awaitingAdmission", "membership"},
    {"configurationCommitted", "membership"},
    {"leaderElected", "election"},
    {"snapshotSaved", "snapshot"},
    {"snapshotFetchStarted", "snapshot"},
    {"snapshotLoaded", "snapshot"},
    {"diskFailed", "disk"},
    {"logWritableAgain", "disk"},
    {"connectionLost", "connection"},
    {"connectionRestored", "connection"},
    {"dialFailed", "connection"},
    {"strangerDisconnected", "connection"},
    {"peerRefused", "connection"},
    {"acceptFailed", "connection"},
    {"stateDiverged", "state"},
    {"statesAgree", "state"},
    {"versionRaised", "state"},
    {"timeSet", "state"},
    {"alarmRaised", "alarm"},
    {"alarmCleared", "alarm"},
    {"memberReplaced", "membership"},
    {"priorityTransfer", "election"},
});
static_assert(labels.size() == std::variant_size_v<Event>);

struct AlarmLabel {
  Error::Code code;
  std::string_view name;
  std::string_view allClear;  // the sentence about its end
};

constexpr auto alarmLabels = std::to_array<AlarmLabel>({
    {Error::Code::WrongClock, "wrongClock", "This member's clock is not known to be wrong now."},
    {Error::Code::TimeAhead, "timeAhead", "The cluster's time is not known to be ahead now."},
    {Error::Code::CertificateInvalid, "certificateInvalid", "All certificates are valid now."},
    {Error::Code::CertificateExpiring, "certificateExpiring",
     "No valid certificate expires within a month now."},
    {Error::Code::DiskStalled, "diskStalled", "This member's disk answers again."},
    {Error::Code::SnapshotFails, "snapshotFails", "This member's snapshots no longer fail."},
    {Error::Code::DiskNearlyFull, "diskNearlyFull", "The warning of a nearly full disk has ended."},
    {Error::Code::DiskFull, "diskFull", "This member has disk space again."},
    {Error::Code::NoRoom, "noRoom", "Writes are no longer refused for lack of disk space."},
    {Error::Code::OtherCluster, "otherCluster", "No other cluster is known to be in reach now."},
    {Error::Code::AddressTaken, "addressTaken", "No other member has this member's address now."},
    {Error::Code::BootstrapWaits, "bootstrapWaits", "The bootstrap no longer waits for a member."},
    {Error::Code::Duplicate, "duplicateMember", "No copy of a running member connects now."},
    {Error::Code::Stale, "staleMember", "No member is known to have a stale data directory now."},
    {Error::Code::FilesLost, "filesLost", "The data directory has all its files again."},
    {Error::Code::MixedHistories, "mixedHistories", "No undone membership change is known now."},
    {Error::Code::DiskSlow, "diskSlow", "This member's disk is not known to be slow now."},
    {Error::Code::Busy, "busy", "Long commands are not known to delay this member now."},
    {Error::Code::FetchFails, "fetchFails", "This member no longer waits for a snapshot."},
    {Error::Code::CommitStalled, "commitStalled", "Commits are no longer stalled at this member."},
});

AlarmLabel labelOf(Error::Code code) {
  const auto* found = std::ranges::find(alarmLabels, code, &AlarmLabel::code);
  return found == alarmLabels.end() ? AlarmLabel{code, "other", "An alarm has ended."} : *found;
}

std::string listOf(const ServerSet& servers) {
  std::string list;
  for (const ServerId id : servers) list += std::format("{}{}", list.empty() ? "" : ", ", id);
  return list;
}

std::string say(const Started& it) {
  return std::format("This is member {} at {}.", it.id, it.address);
}
std::string say(const Stopped& it) {
  return std::format("This member has stopped.{}{}", it.cause.empty() ? "" : " ", it.cause);
}
std::string say(const AwaitingAdmission&) {
  return "This member waits to be admitted to a cluster.";
}
std::string say(const ConfigurationCommitted& it) {
  return std::format("Voters: {}{}{}.", listOf(it.voters),
                     it.learners.empty() ? "" : "; learners: ", listOf(it.learners));
}
std::string say(const LeaderElected& it) {
  return std::format("Member {} leads term {}.", it.leader, it.term);
}
std::string say(const SnapshotSaved& it) {
  return std::format("Saved a snapshot of {} bytes, up to entry {}.", it.bytes, it.index);
}
std::string say(const SnapshotFetchStarted& it) {
  return std::format("Fetching the snapshot up to entry {} from member {}.", it.index, it.from);
}
std::string say(const SnapshotLoaded& it) {
  return std::format("Loaded the leader's snapshot, up to entry {}.", it.index);
}
std::string say(const DiskFailed& it) {
  switch (it.operation) {
    case DiskFailed::Operation::WriteLog:
      return std::format("This member cannot write: {}", it.cause);
    case DiskFailed::Operation::SaveSnapshot:
      return std::format("This member cannot save a snapshot: {}", it.cause);
    case DiskFailed::Operation::StoreSnapshot:
      return std::format("This member cannot store the leader's snapshot: {}", it.cause);
    case DiskFailed::Operation::RemoveSnapshot:
      return std::format("This member cannot delete an old snapshot: {}", it.cause);
  }
  return it.cause;
}
std::string say(const LogWritableAgain&) { return "This member can write its log again."; }
std::string say(const ConnectionLost& it) {
  return std::format("The connection to member {} is lost: {}.", it.member, it.cause);
}
std::string say(const ConnectionRestored& it) {
  return std::format("The connection to member {} is back.", it.member);
}
std::string say(const DialFailed& it) {
  return std::format("No member answers at {}: {}.", it.address, it.cause);
}
std::string say(const StrangerDisconnected& it) {
  return std::format("A connection from an unknown peer is closed: {}.", it.cause);
}
std::string say(const PeerRefused& it) {
  return std::format("This member does not talk to {}: {}.",
                     it.address.empty() ? "a peer" : it.address, it.cause);
}
std::string say(const AcceptFailed& it) {
  return std::format("This member cannot accept connections: {}. It keeps trying.", it.cause);
}
std::string say(const StateDiverged& it) {
  using enum StateDiverged::Verdict;
  const std::string others =
      it.members.size() > 1 ? "members " + listOf(it.members) : std::format("member {}", it.member);
  const std::string difference =
      std::format("{}{}{}{} after entry {}. ", it.isOfReplies ? "The replies of " : "The state of ",
                  it.verdict == OthersWrong ? others : "this member",
                  it.isOfReplies ? " differ from those of " : " differs from that of ",
                  it.verdict == NoMajority ? others : "a majority", it.index);
  if (it.verdict == NoMajority) {
    return std::format(
        "{}No majority agrees, so once all voters have answered, none serves clients. The state "
        "machine must depend on its commands alone, and be the same on all members. Back up the "
        "member that you trust, and replace the others ({}, \"Replace a member\").",
        difference, it.manual);
  }
  return std::format(
      "{}Such a member serves no client, and steps down. Check that it runs the right program. "
      "Then remove it, and let it join with an empty directory ({}, \"Replace a member\"). Keep "
      "the old one: if the others run from earlier copies, it may have the last copy of "
      "acknowledged writes.",
      difference, it.manual);
}
std::string say(const StatesAgree&) { return "No connected member differs from this one now."; }
std::string say(const VersionRaised& it) {
  return std::format(
      "Version {} is in force after entry {}. A program that does not support it can no longer be "
      "a member.",
      it.version, it.index);
}
std::string say(const TimeSet& it) {
  return std::format("After entry {}, the cluster's time matches the clocks of a majority.",
                     it.index);
}
std::string say(const MemberReplaced& it) {
  return std::format(
      "Member {} replaces member {} at {}, and began with an empty data directory. If nobody has "
      "emptied that, check its path and its volume before you restart another member.",
      it.member, it.former, it.address);
}
std::string say(const PriorityTransfer& it) {
  return std::format("This member hands the lead to member {}, whose priority of {} is higher.",
                     it.to, it.priority);
}
std::string say(const AlarmRaised& it) { return it.cause; }
std::string say(const AlarmCleared& it) { return std::string(labelOf(it.code).allClear); }

}  // namespace

std::string sentenceOf(const Event& event) {
  return std::visit([](const auto& it) { return say(it); }, event);
}

std::string_view nameOf(const Event& event) { return labels.at(event.index()).name; }

std::string_view kindOf(const Event& event) { return labels.at(event.index()).kind; }

std::string_view alarmNameOf(Error::Code code) { return labelOf(code).name; }

std::vector<Error::Code> alarmCodes() {
  std::vector<Error::Code> codes(alarmLabels.size());
  std::ranges::transform(alarmLabels, codes.begin(), &AlarmLabel::code);
  return codes;
}

}  // namespace raft::node

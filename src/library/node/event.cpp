#include "node/event.h"

#include <algorithm>
#include <array>

#include "node/words.h"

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
    {"entrySkipped", "state"},
    {"statesAgree", "state"},
    {"versionRaised", "state"},
    {"timeSet", "state"},
    {"alarmRaised", "alarm"},
    {"alarmCleared", "alarm"},
    {"memberReplaced", "membership"},
    {"functionIgnored", "start"},
    {"storeCopied", "start"},
    {"storeNotCopied", "start"},
    {"priorityTransfer", "election"},
    {"leasesWithheld", "start"},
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
    {Error::Code::StateNotFresh, "stateNotFresh", "The state machine begins with a fresh state."},
    {Error::Code::MixedHistories, "mixedHistories", "No undone membership change is known now."},
    {Error::Code::DiskSlow, "diskSlow", "This member's disk is not known to be slow now."},
    {Error::Code::FetchFails, "fetchFails", "This member no longer waits for a snapshot."},
    {Error::Code::CommitStalled, "commitStalled", "Commits are no longer stalled at this member."},
    {Error::Code::StandbyRefused, "standbyRefused", "The cluster has admitted this standby."},
});

AlarmLabel labelOf(Error::Code code) {
  const auto* found = std::ranges::find(alarmLabels, code, &AlarmLabel::code);
  return found == alarmLabels.end() ? AlarmLabel{code, "other", "An alarm has ended."} : *found;
}

std::string listOf(const ServerSet& servers) {
  std::string list;
  for (const ServerId id : servers) list += words(list.empty() ? "" : ", ", id);
  return list;
}

std::string say(const Started& it) {
  return words("This is member ", it.id, " at ", it.address, ".");
}
std::string say(const Stopped& it) {
  return words("This member has stopped.", it.cause.empty() ? "" : " ", it.cause);
}
std::string say(const AwaitingAdmission&) {
  return "This member waits to be admitted to a cluster.";
}
std::string say(const ConfigurationCommitted& it) {
  return words("Voters: ", listOf(it.voters),
               it.learners.empty() ? "" : "; learners: ", listOf(it.learners), ".");
}
std::string say(const LeaderElected& it) {
  return words("Member ", it.leader, " leads term ", it.term, ".");
}
std::string say(const SnapshotSaved& it) {
  return words("Saved a snapshot of ", it.bytes, " bytes, up to entry ", it.index, ".");
}
std::string say(const SnapshotFetchStarted& it) {
  return words("Fetching the snapshot up to entry ", it.index, " from member ", it.from, ".");
}
std::string say(const SnapshotLoaded& it) {
  return words("Loaded the leader's snapshot, up to entry ", it.index, ".");
}
std::string say(const DiskFailed& it) {
  switch (it.operation) {
    // By these words in a report, the other members know of the failure. Keep them.
    case DiskFailed::Operation::WriteLog: return words("This member cannot write: ", it.cause);
    case DiskFailed::Operation::SaveSnapshot:
      return words("This member cannot save a snapshot: ", it.cause);
    case DiskFailed::Operation::StoreSnapshot:
      return words("This member cannot store the leader's snapshot: ", it.cause);
    case DiskFailed::Operation::RemoveSnapshot:
      return words("This member cannot delete an old snapshot: ", it.cause);
  }
  return it.cause;
}
std::string say(const LogWritableAgain&) { return "This member can write its log again."; }
std::string say(const ConnectionLost& it) {
  return words("The connection to member ", it.member, " is lost: ", it.cause, ".");
}
std::string say(const ConnectionRestored& it) {
  return words("The connection to member ", it.member, " is back.");
}
std::string say(const DialFailed& it) {
  return words("No member answers at ", it.address, ": ", it.cause, ".");
}
std::string say(const StrangerDisconnected& it) {
  return words("A connection from an unknown peer is closed: ", it.cause, ".");
}
std::string say(const PeerRefused& it) {
  return words("This member does not talk to ", it.address.empty() ? "a peer" : it.address, ": ",
               it.cause, ".");
}
std::string say(const AcceptFailed& it) {
  return words("This member cannot accept connections: ", it.cause, ". It keeps trying.");
}
std::string say(const StateDiverged& it) {
  using enum StateDiverged::Verdict;
  const std::string others =
      it.members.size() > 1 ? "members " + listOf(it.members) : words("member ", it.member);
  const std::string difference =
      words(it.isOfReplies ? "The replies of " : "The state of ",
            it.verdict == OthersWrong ? others : "this member",
            it.isOfReplies ? " differ from those of " : " differs from that of ",
            it.verdict == NoMajority ? others : "a majority", " after entry ", it.index, ". ");
  if (it.isOfReplies || it.verdict == NoMajority) {
    return words(difference, it.verdict == NoMajority ? "No majority agrees, so no" : "No",
                 " member is stopped for that. The state machine must depend on its commands "
                 "alone, and be the same on all members.");
  }
  return words(difference, "Such a member serves no client, and steps down. Check that it runs ",
               "the right program. Then remove it, and let it join with an empty directory (",
               it.manual, ", \"Replace a member\"). Keep the old one: if the others run from ",
               "earlier copies, it may have the last copy of acknowledged writes.");
}
std::string say(const StatesAgree&) { return "No connected member differs from this one now."; }
std::string say(const VersionRaised& it) {
  return words("Version ", it.version, " is in force after entry ", it.index,
               ". A program that does not support it can no longer be a member.");
}
std::string say(const TimeSet& it) {
  return words("After entry ", it.index, ", the cluster's time matches the clocks of a majority.");
}
std::string say(const MemberReplaced& it) {
  return words("Member ", it.member, " replaces member ", it.former, " at ", it.address,
               ", and began with an empty data directory. If nobody has emptied that, check its ",
               "path and its volume before you restart another member.");
}
std::string say(const StoreCopied& it) {
  return words(it.path, " is a backup of what the state machine's store had before this member ",
               "used it. If the cluster lacks that data, restore() it into a new directory and ",
               "store. Otherwise delete the file.");
}
std::string say(const PriorityTransfer& it) {
  return words("This member hands the lead to member ", it.to, ", whose priority of ", it.priority,
               " is higher.");
}
std::string say(const StoreNotCopied& it) {
  return words("The state machine's store may be overwritten, and no copy can be kept. ", it.cause,
               " Give the class hasData(), so that a store with data of its own is safe.");
}
std::string say(const FunctionIgnored& it) {
  return words("The state machine has no public `", it.expected, "`, but something similar, which ",
               "the runtime does not call. If it should, declare it that way.");
}
std::string say(const LeasesWithheld& it) {
  return words("This member grants no leases while ", it.option,
               " keeps a rollback open, so reads ",
               "may still need a round trip. Remove that setting once the upgrade is final.");
}
std::string say(const AlarmRaised& it) { return it.cause; }
std::string say(const AlarmCleared& it) { return std::string(labelOf(it.code).allClear); }
std::string say(const EntrySkipped& it) {
  return words("Entry ", it.index, " is of an unknown kind, and is skipped.");
}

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

#include "node/identity/bootstrapper.h"

#include <algorithm>
#include <format>
#include <set>
#include <utility>

#include "node/limits.h"
#include "raft/drawn_term.h"

namespace raft::node {

namespace {

// By Settings::cluster, whatever the settings are now.
bool isFoundedByAddresses(const Roster& roster) {
  std::vector<std::string> addresses(roster.members.size());
  std::ranges::transform(roster.members, addresses.begin(), &MemberRecord::address);
  return roster.cluster == hashOfAddresses(std::move(addresses));
}

}  // namespace

void Bootstrapper::tick() {
  const bool isWithoutCluster = roster_.self.id == ServerId{0} && !links_.seesCluster();
  ticksWithoutCluster_ = isWithoutCluster ? ticksWithoutCluster_ + 1 : 0;
  if (std::string owner = isWithoutCluster ? links_.unlistedOwner() : ""; !owner.empty()) {
    unlistedOwner_ = std::move(owner);
    ownedUntil_ = host_.now() + timeoutsUntilDisconnect * settings_.electionTimeout;
  }
  const bool hasWaited = ticksWithoutCluster_ / heartbeatsPerTimeout >= timeoutsUntilBootstrap;
  if (hasWaited) roster_.cluster = 0;  // the one that it has asked may be gone for good
  const std::string obstacle = hasWaited && !settings_.bootstrap.empty() ? tryToCreate() : "";
  // Founders pass through some obstacles while the first of them creates the cluster.
  ticksOfObstacle_ = obstacle.empty() ? 0 : ticksOfObstacle_ + 1;
  const bool lasts = ticksOfObstacle_ / heartbeatsPerTimeout >= timeoutsUntilUnresponsive;
  alarms_.set(
      Error::Code::BootstrapWaits,
      lasts ? "This member is empty, and has found no cluster. It waits, because " + obstacle : "");
  watchContacts();
  watchOwnAddress();
}

// As a clause. Empty if no cluster has a claim on them.
std::string Bootstrapper::whyAddressesAreOwned() const {
  const std::string& option = settings_.names.bootstrap;
  // All listed members may have lost their data, and a new cluster would serve none.
  if (host_.now() < ownedUntil_) {
    return std::format(
        "the cluster of {} has a member at each address of its {}. To join that cluster, add "
        "that address to the list. To create a new one, remove those members there, or use other "
        "addresses.",
        unlistedOwner_, option);
  }
  if (const std::string successor = links_.successorOfAddress(); !successor.empty()) {
    return std::format(
        "the cluster of {0} has replaced a member at this address. To join that cluster, add {0} "
        "to {1}. To create a new one, use other addresses.",
        successor, option);
  }
  return {};
}

// Returns why it waits, as a clause, if an operator may have to act.
std::string Bootstrapper::tryToCreate() {
  const std::string& option = settings_.names.bootstrap;
  const std::set<std::string> listed(settings_.bootstrap.begin(), settings_.bootstrap.end());
  if (!listed.contains(settings_.address)) {
    return std::format(
        "{} does not name its address, {}. Start the listed members, or add it to the list.",
        option, settings_.address);
  }
  if (std::string why = whyAddressesAreOwned(); !why.empty()) return why;
  const Links::Answer own = {roster_.self, links_.ownProcess(), settings_.standby};
  std::vector<MemberRecord> founders;
  std::string restorer;
  bool hasBackup = false;
  for (const std::string& address : listed) {
    const auto answer = address == settings_.address ? own : links_.answerAt(address);
    if (!answer) {
      return std::format(
          "{} does not answer, and may have the data. Start that member, or take it out of {} "
          "everywhere if it has none.",
          address, option);
    }
    if (answer->peer.address != address ||
        answer->process.bootstrapList != own.process.bootstrapList) {
      return std::format("the member at {} has another {} or {}. Give all the same list.", address,
                         option, settings_.names.address);
    }
    if (std::ranges::count(founders, answer->peer.identity, &MemberRecord::identity) != 0) {
      return std::format("{} has a copy of another member's data directory. Empty it.", address);
    }
    hasBackup |= answer->process.bootstrapsFromBackup;
    if (answer->asksAsStandby) continue;  // it joins afterwards
    founders.push_back(answer->peer);
    if (restorer.empty() && answer->process.bootstrapsFromBackup) restorer = address;
  }
  if (founders.empty()) return std::format("{} names only standbys. Add the voters.", option);
  if (hasBackup && restorer.empty()) return "only a standby has the backup. Give it to a voter.";
  isRestoreDue_ = restorer == settings_.address;
  if (restorer.empty() && founders.front() == roster_.self)
    createCluster(roster_, std::move(founders), hashOf(host_.nonce()));
  return {};
}

// The founders of Settings::cluster start with a majority, but not beside a cluster that they have
// met. That holds through a short silence, such as a restart.
void Bootstrapper::watchContacts() {
  const Contacts& contacts = links_.contacts();
  const bool isEmptyFounder =
      roster_.founders > 1 && server_.log.lastIndex() == Index{0} && isFoundedByAddresses(roster_);
  if (isEmptyFounder && contacts.hasMetOtherCluster())
    standNotBefore_ = host_.now() + timeoutsUntilRejectionEnds * settings_.electionTimeout;
  const bool hasWaited = contacts.hasTriedAll() && host_.now() >= standNotBefore_;
  if (needsFirstLeader() && histories_.isAnyBeyond(numberOf(server_.currentTerm)) &&
      !links_.awaitsDeferredMember())
    ++ticksBesideOtherLog_;
  const std::string besideQuorum = watchOtherQuorum();
  mayStand_ = (hasWaited || !(isEmptyFounder || contacts.yieldsToOthers())) &&
              !links_.isLookingForOldCluster() && ticksBesideQuorum_ == 0;
  // An empty member soon forgets a cluster that it no longer sees, and then joins the other one.
  std::string sentence = ticksWithoutCluster_ == 0 ? contacts.alarm() : "";
  const bool yieldsToRival = !contacts.mustNotServe() && links_.rivals().yields();
  if (yieldsToRival) sentence = links_.rivals().whyYielding();
  whyNotServing_ = {Error::Code::OtherCluster,
                    contacts.mustNotServe() || yieldsToRival ? sentence : ""};
  if (roster_.founders > 1 && server_.currentTerm == Term{0} && !sentence.empty()) {
    sentence += std::format(" To join it, start this member with an empty data directory and {}.",
                            settings_.names.bootstrap);
  }
  if (sentence.empty() && links_.isRejected() && !mustYieldId()) {
    sentence = std::format(
        "{}. One of the two belongs to a second cluster, bootstrapped with an empty directory. "
        "Stop the members of that one.",
        links_.rejectionReason());
  }
  alarms_.set(Error::Code::OtherCluster, besideQuorum.empty() ? sentence : besideQuorum);
}

// A member whose admission is deferred may know that a candidate runs from an earlier copy.
bool Bootstrapper::mayVoteIn(Term term) const {
  if (!needsFirstLeader()) return true;
  if (links_.awaitsDeferredMember() || links_.rivals().yieldsToSuccessor()) return false;
  // Earlier copies of a majority would elect without a later peer, and then stop it. So that peer
  // gets a head start, which is short, since it may be unable to win.
  return ticksBesideOtherLog_ / heartbeatsPerTimeout >= timeoutsUntilUnresponsive ||
         !histories_.isAnyBeyond(std::max(numberOf(term) - 1, numberOf(server_.currentTerm)));
}

// An only voter leads in any case: beside another cluster it refuses clients, but a backup needs a
// leader.
bool Bootstrapper::needsFirstLeader() const {
  return !links_.rivals().hasHadLeader() && server_.configuration.allVoters().size() > 1;
}

// Returns the alarm's sentence, if the wait lasts.
std::string Bootstrapper::watchOtherQuorum() {
  const std::string address = needsFirstLeader() ? links_.otherQuorum() : "";
  ticksBesideQuorum_ = address.empty() ? 0 : ticksBesideQuorum_ + 1;
  if (ticksBesideQuorum_ / heartbeatsPerTimeout < timeoutsUntilRejectionEnds) return {};
  return std::format(
      "{} has a quorum without this member, and the same cluster ID, so this member starts no "
      "election. Their logs say why they do not talk. If one side runs from copies of data "
      "directories, stop that one.",
      address);
}

// The alarm lasts through a silence, so that it is logged once.
void Bootstrapper::watchOwnAddress() {
  const std::optional<ServerId> holder =
      roster_.self.id == ServerId{0} ? links_.holderOfOwnAddress() : ServerId{0};
  if (!holder) return;
  if (*holder == ServerId{0}) return alarms_.set(Error::Code::AddressTaken, {});
  const OptionNames& names = settings_.names;
  const std::string taken = std::format(
      "member {} has its address, {}, with another data directory. ", *holder, settings_.address);
  alarms_.set(
      Error::Code::AddressTaken,
      settings_.bootstrap.empty()
          ? std::format("This member cannot join: {}If that directory is lost, remove member {} at "
                        "another member; this one then joins by itself ({}, \"Replace a member\").",
                        taken, *holder, names.manual)
          : std::format(
                "This member is empty, and {}It replaces that member as soon as the others have a "
                "majority. Set {} if that member is a standby, and only then. If a majority has "
                "lost its data, or all others are being removed, run {} at a survivor ({}).",
                taken, names.standby, names.recover, names.manual));
}

// If two folders have one id, the one with entries and with other members behind it goes on. So a
// wiped peer cannot stop it. A founder that is alone may have elected itself before it heard.
bool Bootstrapper::mustYieldId() const {
  return !links_.rejectionReason().empty() &&
         (server_.log.lastIndex() == Index{0} || hasAlwaysBeenAlone(roster_));
}

}  // namespace raft::node

#include "node/members/rivals.h"

#include <format>

namespace raft::node {

void Rivals::onLeader() {
  if (std::exchange(hasHadLeader_, true)) return;
  std::erase_if(successors_, [](const auto& each) { return each.second == Claim::Quorum; });
}

// An old cluster claims nothing before its first election, or it would win each race at its start.
Rivals::Claim Rivals::claimTo(const Hello& dialler) const {
  if (yieldsToSuccessor() || succession_.isLooking() || succession_.spares(dialler.cluster))
    return Claim::None;
  const bool isSuccessor = mayHaveReplaced(roster_, dialler);
  if (isSuccessor && roster_.members.size() > 1) return Claim::Succession;
  const bool claims = isSuccessor || (hasHadLeader_ && isRecoveredCluster(dialler.cluster));
  return claims && predecessors_.empty() ? Claim::Quorum : Claim::None;
}

bool Rivals::onCall(const Hello& dialler) {
  return mayHaveReplaced(roster_, dialler) && isPrintableAddress(dialler.from.address) &&
         callers_.size() < ServerSet::maxServers && callers_.insert(dialler.from.address).second;
}

// The ID of a restored cluster does not tell its origin, so while it is alone it yields to any.
bool Rivals::isPredecessor(const std::string& address, std::uint64_t cluster) const {
  if (callers_.contains(address) || predecessors_.contains(address)) return true;
  return isRecoveredCluster(roster_.cluster) && contacts_.addresses().contains(address) &&
         (isRecoveredFrom(roster_.cluster, cluster) || roster_.members.size() == 1);
}

std::optional<RivalNotice> Rivals::onAnswer(const std::string& address, const Hello& hello,
                                            const Answer& answer) {
  if (!isOfOtherCluster(roster_, hello)) {
    successors_.erase(address);
    onRefused(address);
  } else if (memberAt(roster_.members, address) != nullptr && isRecoveredCluster(hello.cluster) &&
             !isRecoveredFrom(roster_.cluster, hello.cluster)) {
    if (!answer.isProved || answer.claim == Claim::None) return std::nullopt;
    if (answer.claim == Claim::Quorum && !hasHadLeader_) successors_.emplace(address, answer.claim);
    if (answer.claim == Claim::Quorum) return std::nullopt;
    successors_[address] = Claim::Succession;
    return RivalNotice{address, true};
  } else if (answer.claim == Claim::None) {
    // A drill must not take over while production restarts a member.
    if (roster_.members.size() > 1) predecessors_.erase(address);
  } else if (isPredecessor(address, hello.cluster)) {
    if (answer.getsRetireNotice && retiring_.insert(address).second) return std::nullopt;
    predecessors_.insert(address);
    return RivalNotice{address, false};
  }
  return std::nullopt;
}

// The old cluster must not take over while its successor restarts.
void Rivals::onRefused(const std::string& address) {
  predecessors_.erase(address);
  callers_.erase(address);
  retiring_.erase(address);
}

void Rivals::learn(const RivalNotice& ofPeer) {
  if (ofPeer.isSuccessor) {
    if (memberAt(roster_.members, ofPeer.address) != nullptr)
      successors_[ofPeer.address] = Claim::Succession;
  } else if (isPrintableAddress(ofPeer.address) && predecessors_.size() < ServerSet::maxServers) {
    predecessors_.insert(ofPeer.address);
  }
}

std::set<std::string> Rivals::addressesToProbe() const {
  std::set<std::string> addresses = callers_;
  addresses.insert_range(predecessors_);
  return addresses;
}

std::string Rivals::whyYielding() const {
  if (yieldsToSuccessor()) {
    return std::format(
        "A cluster from a recovery or restore has taken the place of the member at {}, so this "
        "member serves no client. Its data stays. To join that cluster, move this data directory "
        "aside, and start with that address in {}. If that cluster is only a drill, stop it, and "
        "restart this member.",
        successors_.begin()->first, settings_.names.bootstrap);
  }
  if (predecessors_.empty()) return {};
  return std::format(
      "This cluster comes from a recovery or restore, and another cluster still serves at {}, so "
      "this member serves no client. To replace that cluster, stop its members, let them join with "
      "empty data directories, and restart this member if it still refuses. For a drill, neither "
      "use nor list an address of that cluster.",
      *predecessors_.begin());
}

}  // namespace raft::node

#include "node/members/rivals.h"

#include <format>

namespace raft::node {

void Rivals::onLeader() {
  hasHadLeader_ = true;
  successors_.clear();
}

// An old cluster claims nothing before its first election, or it would win each race at its start.
// Nor does a drill that has seen production, which may merely be restarting.
bool Rivals::claimsTo(const Hello& dialler) const {
  if (succession_.isLooking() || succession_.spares(dialler.cluster)) return false;
  if (mayHaveReplaced(roster_, dialler)) return !hasYielded_;
  return hasHadLeader_ && isRecoveredCluster(dialler.cluster) && !yields();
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

bool Rivals::onAnswer(const std::string& address, const Hello& hello, const Answer& answer) {
  if (!isOfOtherCluster(roster_, hello)) {
    successors_.erase(address);
    onRefused(address);
    return false;
  }
  if (!answer.claims) return false;
  if (memberAt(roster_.members, address) != nullptr && isRecoveredCluster(hello.cluster) &&
      !isRecoveredFrom(roster_.cluster, hello.cluster)) {
    if (answer.isProved && !hasHadLeader_) successors_.insert(address);
    return false;
  }
  if (!isPredecessor(address, hello.cluster)) return false;
  if (answer.getsRetireNotice && retiring_.insert(address).second) return false;  // it will stop
  yieldTo(address);
  return true;
}

// The old cluster must not take over while its successor restarts.
void Rivals::onRefused(const std::string& address) {
  predecessors_.erase(address);
  callers_.erase(address);
  retiring_.erase(address);
}

void Rivals::yieldTo(const std::string& address) {
  if (!isPrintableAddress(address) || predecessors_.size() >= ServerSet::maxServers) return;
  predecessors_.insert(address);
  hasYielded_ = true;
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
        *successors_.begin(), settings_.names.bootstrap);
  }
  if (predecessors_.empty()) return {};
  return std::format(
      "This cluster comes from a recovery or restore, and another cluster still serves at {}, so "
      "this member serves no client. To replace that cluster, stop its members, restart this "
      "cluster's, and let the others join with empty data directories. For a drill, neither use "
      "nor list an address of that cluster.",
      *predecessors_.begin());
}

}  // namespace raft::node

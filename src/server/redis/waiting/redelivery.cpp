#include "redis/waiting/redelivery.h"

#include <algorithm>
#include <ranges>

#include "redis/request.h"

namespace raft::redis {

void Redelivery::review(const ParkedPops& parked, const ClusterView& cluster, Millis elapsed) {
  using parking::Verdict;
  const std::map<Owner, Wait> before = std::exchange(waits_, {});
  for (std::uint64_t begin = 0, end = 0; begin < parked.size(); begin = end) {
    const Receipt oldest = parked.at(begin);
    const Owner owner = oldest.owner;
    end = parked.endOf(owner);
    if (owner == self_) continue;
    Millis waited = 0;
    // Without redelivery, only that member knows what must return, so the leader waits for it.
    if (cluster.redelivers && cluster.inTrouble.contains(owner.member)) {
      const auto found = before.find(owner);
      if (found != before.end() && found->second.oldest == oldest) {
        waited = found->second.time + elapsed;
      }
      waits_[owner] = {oldest, waited};
    }
    const bool isGone = !cluster.members.contains(owner.member) || waited >= redeliveryDelayMillis;
    if (owner.member != self_.member && !(cluster.leads && isGone)) continue;
    for (std::uint64_t index = end - std::min(end - begin, maxVerdictsPerRequest); index < end;
         ++index) {
      settle(parked.at(index), cluster.redelivers ? Verdict::Redeliver : Verdict::Release);
    }
  }
}

// The last pop goes back first, so the elements get their old order.
std::string Redelivery::takeRequest() {
  if (due_.empty() || !sent_.empty()) return {};
  std::string request = beginRequest({});
  for (const auto& [receipt, verdict] : std::views::reverse(due_)) {
    if (sent_.size() == maxVerdictsPerRequest) break;
    parking::appendVerdict(request, receipt, verdict);
    sent_.emplace_back(receipt, verdict);
  }
  return request;
}

Redelivery::Outcome Redelivery::onAnswer(std::string_view answer) {
  Outcome outcome;
  for (const auto& [receipt, verdict] : std::exchange(sent_, {})) {
    const std::string_view reply = takeReply(answer);
    if (reply.empty()) break;
    due_.erase(receipt);
    if (isErrorReply(reply)) ++outcome.lost;
    if (verdict == parking::Verdict::Redeliver && receipt.owner != self_ && reply == ":1\r\n")
      ++outcome.recovered[receipt.owner.member];
  }
  return outcome;
}

}  // namespace raft::redis

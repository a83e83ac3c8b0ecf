#include "serve/member/deliveries.h"

#include <format>

#include "serve/limits.h"

namespace raft::serve {
namespace {

using redis::parking::Verdict;

redis::Redelivery::ClusterView clusterViewOf(const Status& status, const redis::Dataset& data) {
  redis::Redelivery::ClusterView view = {.leads = status.role == RoleName::Leader,
                                         .redelivers = data.redelivers(status.version)};
  for (const MemberStatus& member : status.members) {
    view.members.insert(member.id.value);
    const bool isWell = member.report && member.report->problem.empty() && !member.hasDiverged;
    if (!isWell) view.inTrouble.insert(member.id.value);
  }
  return view;
}

void logRedelivery(Host& host, const redis::Redelivery::Outcome& outcome) {
  for (const auto& [member, pops] : outcome.recovered) {
    host.log({"connection", "popsRedelivered",
              std::format("This member has undone {} of the blocking pops at member {}, whose "
                          "replies may not have reached their clients.",
                          pops, member)});
  }
  if (outcome.lost == 0) return;
  host.log({"connection", "putBackFailed",
            std::format("This member could not undo {} of the blocking pops, so their elements are "
                        "lost: their key has another type now.",
                        outcome.lost)});
}

}  // namespace

Deliveries::Deliveries(Host& host, runtime::Member& member)
    : host_(host), member_(member), redelivery_(host.randomSeed()) {}

// A member that has data to pop has its id.
redis::Receipt Deliveries::open() {
  if (!std::exchange(knowsMember_, true)) redelivery_.setMember(member_.status().id.value);
  return redelivery_.open();
}

void Deliveries::track(const redis::Receipt& receipt, std::uint64_t client,
                       std::shared_ptr<runtime::Stream> connection, std::uint64_t end) {
  InTransit& replies = inTransit_[client];
  replies.connection = std::move(connection);
  replies.connection->watchPeer();
  replies.ends.emplace_back(receipt, end);
}

void Deliveries::abandon(const redis::Receipt& receipt) {
  redelivery_.settle(receipt, Verdict::Redeliver);
  propose();
}

// Returns whether none is left.
bool Deliveries::settleKnown(InTransit& replies) {
  const std::uint64_t acknowledged = replies.connection->acknowledgedBytes();
  for (; !replies.ends.empty(); replies.ends.pop_front()) {
    const auto& [receipt, end] = replies.ends.front();
    if (end > acknowledged && !replies.connection->isClosed()) return false;
    redelivery_.settle(receipt, end <= acknowledged ? Verdict::Release : Verdict::Redeliver);
  }
  return true;
}

void Deliveries::check(std::uint64_t client) {
  const auto found = inTransit_.find(client);
  if (found != inTransit_.end() && settleKnown(found->second)) inTransit_.erase(found);
  propose();
}

bool Deliveries::settleAll() {
  for (auto each = inTransit_.begin(); each != inTransit_.end();) {
    each = settleKnown(each->second) ? inTransit_.erase(each) : std::next(each);
  }
  propose();
  return inTransit_.empty() && !redelivery_.hasDue();
}

void Deliveries::tick(const redis::Dataset* data) {
  if (data != nullptr && data->parked.size() != 0) {
    if (const Status status = member_.status(); status.leader) {
      redelivery_.setMember(status.id.value);
      redelivery_.review(data->parked, clusterViewOf(status, *data), tickInterval.count());
    }
  }
  settleAll();
}

void Deliveries::propose() {
  std::string request = redelivery_.takeRequest();
  if (request.empty()) return;
  member_.propose(std::move(request), std::bind_front(&Deliveries::onAnswer, this), {});
}

// After a failure, the next tick tries again.
void Deliveries::onAnswer(const Result<std::string>& answer) {
  logRedelivery(host_, redelivery_.onAnswer(answer.value_or("")));
  if (answer) propose();
}

}  // namespace raft::serve

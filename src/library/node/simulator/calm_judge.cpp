#include "node/simulator/calm_judge.h"

#include <algorithm>
#include <format>
#include <memory>
#include <utility>

#include "node/limits.h"
#include "raft/drawn_term.h"
#include "raft/evicted.h"

namespace raft::node::simulator {

namespace {

// A call may meet a handover, a checkpoint and two saves, which take up to 20 job times each. On
// the usual disks and links, all that is well below an election timeout.
Duration patienceAt(const SimulatedMember& voter, const Network& network) {
  return (voter.settings.electionTimeout / 3) + (40 * voter.jobTime) +
         (20 * (network.latency + voter.jobTime + voter.syncTime));
}

}  // namespace

void CalmJudge::watch(const std::vector<SimulatedMember*>& voters) {
  for (SimulatedMember* voter : voters) {
    voter->judges.push_back(this);
    voters_[voter] = {};
    patience_ = std::max(patience_, patienceAt(*voter, cluster_.network));
    term_ = std::max(term_, voter->status().term);
  }
}

void CalmJudge::call(SimulatedMember& voter, const ClientRequest& request,
                     std::function<void()> then) {
  if (voter.status().logRoom != UINT64_MAX) fail(voter, "restricts writes");
  const auto answer = std::make_shared<FutureResult<std::string>>();
  const auto check = [this, &voter, answer, then = std::move(then)] {
    const Result<std::string> reply = (*answer)->value_or(unknown("It has not ended."));
    const bool isJudged = std::exchange(voters_[&voter].serves, reply.has_value());
    if (isJudged) ++timeline_.counters["calls at calm voters"];
    if (isJudged && !reply)
      fail(voter, std::format("fails a call of {} ms: {}", patience_ / 1ms, reply.error().message));
    then();
  };
  *answer = voter.call(request, patience_, [this, check] { timeline_.after(0s, check); });
}

void CalmJudge::stepped(const SimulatedMember& member, const Effects& effects,
                        const Server& server) {
  isOver_ |= server.configuration.allVoters().size() > voters_.size();
  checkElection(member, effects, server);
  checkLog(member, effects, server);
}

void CalmJudge::checkElection(const SimulatedMember& member, const Effects& effects,
                              const Server& server) {
  if (server.isLeader() && member.isStopping() &&
      std::exchange(stoppedTerm_, server.currentTerm) != server.currentTerm)
    ++dueHandovers_;
  if (numberOf(server.currentTerm) <= term_) return;
  term_ = numberOf(server.currentTerm);
  const auto isByHandover = [](const Send& send) {
    const auto* request = std::get_if<RequestVote::Request>(&send.envelope.message);
    return request != nullptr && request->leadershipTransfer;
  };
  if (dueHandovers_ == 0 || std::ranges::none_of(effects.send, isByHandover))
    return fail(member, std::format("begins term {} without cause", term_));
  --dueHandovers_;
  handedOverAt_ = timeline_.now();
  ++timeline_.counters["handovers"];
}

// The limits are those of docs/reference/runtime.md.
void CalmJudge::checkLog(const SimulatedMember& member, const Effects& effects,
                         const Server& server) {
  const Settings& settings = member.settings;
  Voter& voter = voters_[&member];
  if (voter.base != server.log.baseIndex()) voter = {voter.serves, server.log.baseIndex()};
  for (const Entry& entry : effects.apply.entries) voter.appliedBytes += commandBytes(entry);
  if (!voter.longSince &&
      voter.appliedBytes > 2 * std::max(settings.snapshotAfterBytes, stateBytes_))
    voter.longSince = timeline_.now();
  const int timeouts = timeoutsUntilCompaction + (member.keepsState ? timeoutsToKeepCopy : 0);
  const Duration wait = (timeouts * settings.electionTimeout) + (2 * patience_);
  if (voter.longSince && timeline_.now() > *voter.longSince + wait)
    fail(member, "does not compact its log");
  const Leader* leader = server.as<Leader>();
  const std::uint64_t limit = std::max(member.serviceSettings.budgets.backlogBytes,
                                       (4 * settings.snapshotAfterBytes) + (2 * stateBytes_));
  if (leader != nullptr && leader->beyond.backlog && leader->beyond.backlog->bytes > limit)
    fail(member, "keeps too large a backlog");
}

void CalmJudge::reported(const SimulatedMember& member, const Event& event) {
  if (std::holds_alternative<event::PriorityTransfer>(event)) ++dueHandovers_;
  // The new leader has kept little behind its snapshot, and this voter's own disk may be slower.
  if (std::holds_alternative<event::SnapshotFetchStarted>(event) &&
      timeline_.now() < handedOverAt_ + patience_)
    voters_[&member].serves = false;
  const auto* alarm = std::get_if<event::AlarmRaised>(&event);
  if (alarm != nullptr && alarm->code != Error::Code::DiskSlow &&
      alarm->code != Error::Code::Busy && alarm->code != Error::Code::DiskNearlyFull)
    fail(member, "reports: " + sentenceOf(event));
}

void CalmJudge::fail(const SimulatedMember& voter, const std::string& what) {
  if (!isOver_) timeline_.fail(std::format("no voter has a fault, but {} {}", voter.name(), what));
}

}  // namespace raft::node::simulator

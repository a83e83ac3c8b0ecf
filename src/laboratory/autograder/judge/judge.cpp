#include "autograder/judge/judge.h"

#include <algorithm>

#include "autograder/judge/service.h"

namespace raft::autograder {

std::size_t commonLength(const Terms& one, const Terms& other) {
  return static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());
}

Judge::Judge(const Record& record, bool challenge)
    : record_(record), challenge_(challenge), histories_(record.servers) {}

void Judge::next() {
  const Event& event = record_.events[judged()];
  clocks_.emplace_back();
  if (record_.parts.hasClerks()) {  // the other tests judge the Raft below the service
    finding_ = judgeClerks(record_, judged() - 1);
  } else if (const auto* step = std::get_if<Step>(&event.what)) {
    if (step->answer.done) judge(*step);
  } else if (const auto* crash = std::get_if<Crash>(&event.what)) {
    ServerHistory& history = historyOf(crash->server);
    history.vote = history.durable.vote;  // a vote that was never sent may be lost
    history.lastApplied.reset();
  } else if (const auto* change = std::get_if<NetworkChange>(&event.what)) {
    const auto* partition = std::get_if<trace::Partitioned>(change);
    groups_ = partition ? partition->groups : std::vector<ServerSet>();
    partitionStep_ = judged();
  }
}

// Only the first violation is kept, so the rules that are closest to a cause come first.
void Judge::judge(const Step& step) {
  ServerHistory& history = historyOf(step.server);
  StepByServer& clock = clocks_.back();
  if (history.latestStep != 0) clock = clocks_[history.latestStep - 1];
  if (const Message* message = received(step)) {
    const StepByServer& senderClock = clocks_[message->step];
    for (const ServerId id : allServers()) clock[id] = std::max(clock[id], senderClock[id]);
    history.highestTermHeard =
        std::max(history.highestTermHeard, record_.stepOf(*message).after.term.value_or(0));
  }
  const std::size_t previous = std::exchange(history.latestStep, judged());
  clock[step.server] = judged();
  if (step.cause == Step::Cause::Restart) {
    history.restartStep = judged();
    history.crashStep = previous;
  }
  trackRoles(step);
  trackLostEntries(step);
  trackEntries(step);
  trackUnannouncedSnapshot(step);
  checkResponses(step);
  if (step.linesBeforeCrash) {
    possiblyCommitted_ = std::max(possiblyCommitted_, step.after.committed.value_or(0));
    trackConfirmedInCrash(step);
  } else {
    checkRestored(step);
    checkLostEntries(step);
    checkTerm(step);
    checkVote(step);
    checkLeader(step);
    checkOldSnapshotRefused(step);
    checkSnapshotTermAdopted(step);
    checkLateSnapshot(step);
    checkDeleted(step);
    checkAppended(step);
    checkCommit(step);
    checkSnapshotIndex(step);
  }
  trackDurableState(step);
  checkCommands(step);
  if (step.cause == Step::Cause::Restart && previous != 0) {
    blameTornSnapshot(step, stepAt(previous));
    blameStoredSnapshot(step, stepAt(previous));
  } else if (step.after.log && step.before.snapshotIndex != step.after.snapshotIndex) {
    history.lengthAtSnapshot = step.after.log->size();
    if (step.before.log) mentionNewSnapshot(step);
  }
  if (finding_) blameTornStore(*finding_);
}

const Message* Judge::received(const Step& step) const {
  return step.cause == Step::Cause::Message ? &record_.messages[step.message] : nullptr;
}

void Judge::reportViolation(const Rule& rule, const ServerSet& servers, std::string sentence,
                            Advice advice) {
  if (finding_ || (challenge_ && !rule.appliesToChallenge)) return;
  if (rule.stage == Stage::Clients && !record_.clientRules) return;
  finding_ = findingOf(rule, record_.events[judged() - 1].time, servers, std::move(sentence),
                       std::move(advice));
}

}  // namespace raft::autograder

#include "grade/judge/judge.h"

#include <algorithm>

namespace raft::grade {

std::size_t commonLength(const Terms& one, const Terms& other) {
  return static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());
}

Judge::Judge(const Record& record, bool challenge)
    : record_(record), challenge_(challenge), members_(record.servers) {}

void Judge::next() {
  const Event& event = record_.events[judged()];
  clocks_.emplace_back();
  if (const auto* step = std::get_if<Step>(&event.what)) {
    if (step->answer.done) judge(*step);
  } else if (const auto* crash = std::get_if<Crash>(&event.what)) {
    Member& its = member(crash->server);
    its.vote = its.promise.vote;  // a vote of which nobody has heard may be lost
    its.lastApplied.reset();
  } else if (const auto* change = std::get_if<NetworkChange>(&event.what)) {
    const auto* partition = std::get_if<trace::Partitioned>(change);
    groups_ = partition ? partition->groups : std::vector<ServerSet>();
    partitioned_ = judged();
  }
}

// The nearer a rule is to the cause, the earlier it comes.
void Judge::judge(const Step& step) {
  Member& its = member(step.server);
  Marks& clock = clocks_.back();
  if (its.latest != 0) clock = clocks_[its.latest - 1];
  if (const Message* message = received(step)) {
    const Marks& senders = clocks_[message->step];
    for (const ServerId id : everybody()) clock[id] = std::max(clock[id], senders[id]);
    its.heardTerm = std::max(its.heardTerm, record_.stepOf(*message).after.term.value_or(0));
  }
  clock[step.server] = its.latest = judged();
  if (step.cause == Step::Cause::Restart) its.restarted = judged();
  noteRoles(step);
  noteEntries(step);
  checkAnswers(step);
  if (step.counted) {
    perhapsCommitted_ = std::max(perhapsCommitted_, step.after.committed.value_or(0));
  } else {
    checkRestored(step);
    checkTerm(step);
    checkVote(step);
    checkLeader(step);
    checkDeleted(step);
    checkAppended(step);
    checkCommit(step);
  }
  notePromises(step);
  checkCommands(step);
}

const Message* Judge::received(const Step& step) const {
  return step.cause == Step::Cause::Message ? &record_.messages[step.message] : nullptr;
}

void Judge::accuse(const Rule& rule, const ServerSet& servers, std::string sentence,
                   std::string advice) {
  if (finding_ || (challenge_ && !rule.judgesChallenge)) return;
  finding_ = findingOf(rule, record_.events[judged() - 1].time, servers, std::move(sentence),
                       std::move(advice));
}

}  // namespace raft::grade

// The rules about reads and retries (§8), for a program that has announced clients.
#include <algorithm>
#include <format>

#include "autograder/judge/judge.h"
#include "autograder/words.h"
#include "linear/objects.h"

namespace raft::autograder {
namespace {

// A leader that answers in the step of the read has asked nobody, and may rely on a lease.
Advice adviceOnDeposedLeader(bool answersAtOnce) {
  const std::string confirm =
      "Before a leader answers a read, a majority confirms that it still leads. ";
  if (answersAtOnce) {
    return confirm +
           "A lease can replace that only if the followers that granted it vote for nobody until "
           "it ends, even after a restart.";
  }
  return confirm +
         "Only answers to messages that it has sent after the read count, only in its term, and "
         "each server once.";
}

}  // namespace

void Judge::trackCall(const Step& step) {
  const bool isCall = step.cause == Step::Cause::Command || step.cause == Step::Cause::Read;
  if (isCall && record_.parts.clients) {
    calls_.try_emplace(step.message, judged(), callsAndReplies_++);
  }
}

// A client takes the first reply.
void Judge::checkReply(const Step& step, const ReplyLine& line) {
  const auto call = calls_.find(line.id);
  if (call == calls_.end() || call->second.end) return;
  call->second.end = callsAndReplies_++;
  if (!record_.isRead(line.id)) return;
  call->second.value = line.value;
  checkRead(step, line.id);
}

void Judge::checkOnce(ServerId server, const AppliedLine& line, const Proposal& proposal) {
  if (!record_.parts.clients || proposal.indexes.size() <= proposal.ids.size()) return;
  reportViolation(rule::once, {},
                  std::format("{} applied {} twice: at index {}, and now at index {}.", server,
                              line.command, proposal.indexes.front(), line.index),
                  "A command may be in the log twice. The state machine keeps the highest `id` of "
                  "each client, also in its snapshots, and skips a command whose `id` is no "
                  "higher.");
}

void Judge::checkRead(const Step& step, std::uint64_t id) {
  const std::string& key = record_.reads[id - firstReadId];
  const std::optional<std::string>& value = calls_[id].value;
  const std::string answered = std::format("{} answered a read of {} with {}", step.server, key,
                                           value ? text::quoted(*value) : "no value");
  if (value) {
    auto written = proposals_.find(key + "=" + *value);
    if (written == proposals_.end() && value->empty()) written = proposals_.find(key);
    if (written == proposals_.end()) {
      return reportViolation(rule::freshRead, {step.server},
                             answered + ", which no client has written.",
                             "After the command x=7, the key x has the value 7.");
    }
    if (!isMajority(informedOf(written->second))) {
      return reportViolation(rule::freshRead, {step.server},
                             answered + ", which no majority is known to have.",
                             "Read from the state machine, which has only committed commands.");
    }
  }
  if (!isLinearizable(key)) reportStaleRead(step, id, answered);
}

bool Judge::isLinearizable(std::string_view key) const {
  linear::Values values;
  linear::Part part;
  std::set<linear::ValueId> seen;
  for (const auto& [id, call] : calls_) {
    const bool isRead = record_.isRead(id);
    const std::string& what = isRead ? record_.reads[id - firstReadId] : record_.commands[id - 1];
    if (keyOf(what) != key || (isRead && !call.end)) continue;
    linear::Operation& operation = part.emplace_back(
        linear::Operation{.process = call.begin,
                          .function = isRead ? linear::Function::Read : linear::Function::Write,
                          .outcome = call.end ? linear::Outcome::Ok : linear::Outcome::Unknown,
                          .call = call.begin,
                          .response = call.end.value_or(linear::never)});
    if (isRead) {
      seen.insert(operation.result = call.value ? values.string(*call.value) : linear::nil);
    } else {
      operation.argument = values.string(valueOf(what));
    }
  }
  // A write that nobody has confirmed or read need not have happened, and only widens the search.
  std::erase_if(part, [&](const linear::Operation& each) {
    return each.outcome == linear::Outcome::Unknown && !seen.contains(each.argument);
  });
  std::ranges::sort(part, {}, &linear::Operation::call);
  const auto model = linear::modelOf({}, part, values);
  return linear::linearize(linear::intervalsOf(part), *model).verdict !=
         linear::Verdict::NotLinearizable;
}

// The last word that clients had of the key before this read began, if that is another value.
std::string Judge::outdatedBy(std::uint64_t read) const {
  const Call& own = calls_.at(read);
  const std::string& key = record_.reads[read - firstReadId];
  std::string words;
  std::uint32_t latest = 0;
  for (const auto& [id, call] : calls_) {
    if (!call.end || *call.end > own.begin || *call.end < latest) continue;
    if (record_.isRead(id)) {
      if (record_.reads[id - firstReadId] != key || call.value == own.value) continue;
      words = "another read had returned " + (call.value ? text::quoted(*call.value) : "no value");
    } else {
      const std::string& command = record_.commands[id - 1];
      if (keyOf(command) != key || valueOf(command) == own.value) continue;
      words = command + " was confirmed";
    }
    latest = *call.end;
  }
  return words;
}

void Judge::reportStaleRead(const Step& step, std::uint64_t id, const std::string& answered) {
  const std::string since = outdatedBy(id);
  const std::string sentence =
      answered + (since.empty() ? ", which fits no order of the clients' calls."
                                : std::format(", although {} before the read began.", since));
  const ReportedState& asked = stepAt(calls_[id].step).before;
  const bool wasAskedItself = stepAt(calls_[id].step).server == step.server;
  if (wasAskedItself && asked.role == RoleName::Leader && asked.term) {
    for (auto each = terms_.upper_bound(*asked.term); each != terms_.end(); ++each) {
      if (each->second.leader == ServerId(0) || each->second.leader == step.server) continue;
      return reportViolation(
          rule::freshRead, {step.server, each->second.leader},
          std::format("{} {} is a deposed leader: it led term {}, and {} was elected in term {}.",
                      sentence, step.server, *asked.term, each->second.leader, each->first),
          adviceOnDeposedLeader(calls_[id].step == judged()));
    }
    const Terms* log = step.after.log.get();
    const std::uint64_t count = step.after.committed.value_or(UINT64_MAX);
    if (log && count <= log->size() && (count == 0 || (*log)[count - 1] < *asked.term)) {
      return reportViolation(
          rule::freshRead, {},
          std::format("{} {} had not yet committed an entry of its term.", sentence, step.server),
          "Until then, a new leader does not know what is committed. Let it append a no-op, and "
          "let reads wait for that.");
    }
    return reportViolation(
        rule::freshRead, {}, sentence,
        "A read sees all that was committed when it began, also in earlier terms. Take its value "
        "from a state machine that has applied all of that.");
  }
  reportViolation(rule::freshRead, {}, sentence,
                  "A read sees all that was committed when it began. Only a leader knows what that "
                  "is, and only after a majority has confirmed that it is not deposed.");
}

}  // namespace raft::autograder

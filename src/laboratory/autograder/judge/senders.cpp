#include "autograder/judge/senders.h"

#include <algorithm>
#include <format>
#include <map>

#include "autograder/judge/judge.h"
#include "autograder/process/json_slice.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

struct FalseField {
  std::string claim;  // continues "n1 sent n2 AppendEntries with "
  Advice advice;
};
using Check = std::optional<FalseField>;                      // nothing: the fields are true
using IndexOfCommand = std::map<std::string, std::uint64_t>;  // 0: unknown

// The keys of a message's body. Those of a snapshot are not part of an Rpc.
class Body {
 public:
  explicit Body(const SendLine& line) : keys_(JsonSlice(line.body)) {}
  JsonSlice operator[](std::string_view key) const { return keys_[key]; }
  std::string type() const { return keys_["type"].string(); }
  std::optional<std::uint64_t> count(std::string_view key) const { return countIn(keys_[key]); }
  // By the name in Figure 13, or by the one inside an object `snapshot`.
  std::optional<std::uint64_t> ofSnapshot(std::string_view name, std::string_view inner) const {
    const JsonMembers snapshot(keys_["snapshot"]);
    return count(name).or_else([&] { return countIn(snapshot[name]); }).or_else([&] {
      return countIn(snapshot[inner]);
    });
  }
  std::optional<std::uint64_t> snapshotIndex() const {
    return ofSnapshot("lastIncludedIndex", "index");
  }

 private:
  JsonMembers keys_;
};

// A message that has arrived.
struct Arrival {
  const Record& record;
  const Step& receiving;
  const IndexOfCommand& indexes;
  bool countsFromOne;  // the program's indexes are known to be the paper's
  bool isInStall;      // the message is among the last before the cluster was found stuck
  const Message& message = record.messages[receiving.message];
  const Step& sending = record.stepOf(message);
  const ReportedState& sender = sending.after;
  Body body{record.lineOf(message)};

  // The message that it answers. Null unless it has left in the step of that message.
  const Message* request() const {
    if (sending.cause != Step::Cause::Message) return nullptr;
    const Message& asked = record.messages[sending.message];
    return asked.from == message.to ? &asked : nullptr;
  }
  bool isRefused() const { return isAnsweredWith("false"); }
  bool isAccepted() const { return isAnsweredWith("true"); }
  bool isAnsweredWith(std::string_view success) const {
    return std::ranges::any_of(receiving.sent, [&](std::uint64_t id) {
      const Body answer(record.lineOf(record.messages[id]));
      return answer["success"].text() == success && answer.count("term") == body.count("term");
    });
  }
};

const Rpc* rpcOf(const Record& record, const Message& message) {
  const std::optional<Rpc>& rpc = record.lineOf(message).rpc;
  return rpc && rpc->formatError.empty() ? &*rpc : nullptr;
}

// An empty log shows the numbering: it ends at -1 in a program that counts from 0, and at 1 in one
// that counts a dummy.
bool countsFromOne(const Record& record) {
  std::int64_t lowest = 1;
  for (const Message& message : record.messages) {
    const Body body(record.lineOf(message));
    for (const char* key : {"lastLogIndex", "prevLogIndex"}) {
      lowest = std::min(lowest, body[key].integer().value_or(1));
    }
  }
  return lowest == 0 || record.paperMessages;
}

// The index of each command that was offered once, and that a leader appended alone in that step.
IndexOfCommand indexesOfCommands(const Record& record) {
  IndexOfCommand indexes;
  for (const Event& event : record.events) {
    const auto* step = std::get_if<Step>(&event.what);
    if (!step || step->cause != Step::Cause::Command) continue;
    const std::shared_ptr<const Terms>& log = step->after.log;
    const bool appends = log && step->before.log && log->size() == step->before.log->size() + 1;
    const auto [place, isNew] = indexes.emplace(record.commands[step->message - 1], 0);
    place->second = isNew && appends ? log->size() : 0;
  }
  return indexes;
}

// A pre-vote comes from a follower, or names the next term, which its sender has not begun.
bool isPreVote(const Record& record, const Message& message) {
  const Step& step = record.stepOf(message);
  const Rpc* rpc = rpcOf(record, message);
  if (!rpc || rpc->kind != Rpc::Kind::RequestVote || step.before.term != step.after.term)
    return false;
  return step.after.role == RoleName::Follower || rpc->term == step.after.term.value_or(0) + 1;
}

std::string entryText(const Terms& log, std::uint64_t index) {
  if (index == 0) return "0 stands for the start of the log, whose term is 0";
  return index > log.size() ? "its own log " + endText(log)
                            : std::format("its own entry {} is of term {}", index, log[index - 1]);
}

// Each of these checks some fields, and returns the first that is false.

Check checkName(const Arrival& it, std::string_view key) {
  const std::string name = it.body[key].string();
  const auto isOther = [&](ServerId id) { return id != it.message.from && nameOf(id) == name; };
  if (those(ServerSet::firstServers(it.record.servers), isOther).empty()) return {};
  return FalseField{std::format("`{}` {}", key, name), "A request has the name of its sender."};
}

// A false `leaderId` only misdirects responses and clients, so it matters only in a stall.
Check checkLeaderId(const Arrival& it) {
  return it.isInStall ? checkName(it, "leaderId") : Check();
}

Check checkTerm(const Arrival& it) {
  const std::optional<std::uint64_t> term = it.body.count("term");
  if (!term || !it.sender.term || term == it.sender.term) return {};
  return FalseField{std::format("`term` {}, but was in term {}", *term, *it.sender.term),
                    "Each request and each response has its sender's `currentTerm`."};
}

// Some programs shift the index on both sides, so it counts only if it has swayed the voter.
Check checkRequestVote(const Arrival& it, const Rpc& rpc) {
  const ReportedState& voter = it.receiving.after;
  if (!it.sender.log || !voter.log || voter.term != rpc.term) return {};
  const auto real = endOf(*it.sender.log);
  const auto claimed = std::pair(rpc.logTerm, it.countsFromOne ? rpc.logIndex : real.second);
  const bool seemsGood = claimed >= endOf(*voter.log);
  if (seemsGood == (real >= endOf(*voter.log))) return {};
  const ServerId believed = seemsGood ? it.message.from : ServerId(0);
  if (voter.votedFor.value_or(believed) != believed) return {};
  return FalseField{std::format("`lastLogIndex` {} and `lastLogTerm` {}, but its own log {}",
                                rpc.logIndex, rpc.logTerm, endText(*it.sender.log)),
                    std::format("A candidate tells the index and the term of its last entry{}.",
                                it.record.parts.snapshots ? ", also if a snapshot covers it" : "")};
}

// Most followers ignore the term at the start of the log.
Check checkPrevious(const Arrival& it, const Rpc& rpc) {
  if (!it.sender.log) return {};
  const Terms& log = *it.sender.log;
  const auto has = [&](std::uint64_t index) {
    return index == 0 ? rpc.logTerm == 0 || !it.isRefused() : hasEntry(log, index, rpc.logTerm);
  };
  const std::uint64_t previous = rpc.logIndex;
  const bool mayBeShifted =
      !it.countsFromOne && (previous <= 1 || has(previous - 1) || has(previous + 1));
  if (has(previous) || mayBeShifted) return {};
  return FalseField{std::format("`prevLogIndex` {} and `prevLogTerm` {}, but {}", previous,
                                rpc.logTerm, entryText(log, previous)),
                    "A leader takes `prevLogTerm` from its own entry `prevLogIndex`, which is "
                    "`nextIndex` - 1, again for each request."};
}

// Within one term, only their commands show that entries are shifted.
Check checkEntries(const Arrival& it, const Rpc& rpc) {
  if (!it.sender.log || !it.countsFromOne) return {};
  const char* advice =
      "A leader sends its own entries, each with the term in which it was created, beginning "
      "right after `prevLogIndex`.";
  std::uint64_t index = rpc.logIndex;
  for (const JsonSlice entry : it.body["entries"].parts()) {
    const std::uint64_t term = rpc.entries.at(index++ - rpc.logIndex);
    if (!hasEntry(*it.sender.log, index, term)) {
      return FalseField{std::format("`entries` that put one of term {} at index {}, but {}", term,
                                    index, entryText(*it.sender.log, index)),
                        advice};
    }
    const auto place = it.indexes.find(JsonMembers(entry)["command"].string());
    if (place == it.indexes.end() || place->second == 0 || place->second == index) continue;
    if (!hasEntry(*it.sender.log, place->second, term)) continue;  // a repeated proposal
    return FalseField{std::format("`entries` that put {} at index {}, but it is entry {}",
                                  text::quoted(place->first), index, place->second),
                      advice};
  }
  return {};
}

// A low one is legal for a while, so it counts only in a stall.
Check checkLeaderCommit(const Arrival& it, const Rpc& rpc) {
  if (!it.sender.committed) return {};
  const bool isHigh = rpc.leaderCommit > *it.sender.committed + (it.countsFromOne ? 0 : 1);
  const bool isLow = it.isInStall && it.countsFromOne && it.isAccepted() &&
                     rpc.leaderCommit < it.sending.before.committed &&
                     rpc.leaderCommit < rpc.logIndex;
  if (!isHigh && !isLow) return {};
  return FalseField{std::format("`leaderCommit` {}, but had committed {}", rpc.leaderCommit,
                                entriesOrNone(*it.sender.committed)),
                    "A leader sends its own `commitIndex` as `leaderCommit`."};
}

// A leader may go on with the chunks of an earlier snapshot, or take one just to send it.
Check checkSnapshot(const Arrival& it) {
  const std::optional<std::uint64_t> index = it.body.snapshotIndex();
  if (!index || !it.countsFromOne || !it.sender.log || !it.sender.snapshotIndex) return {};
  const auto hadIt = [&](const Event& event) {
    const auto* step = std::get_if<Step>(&event.what);
    return step && step->server == it.message.from && step->after.snapshotIndex == index;
  };
  const char* advice = "A leader sends the index and the term of its snapshot's last entry.";
  if (index != it.sender.snapshotIndex && index != it.sender.committed &&
      std::ranges::none_of(it.record.events, hadIt)) {
    return FalseField{std::format("the last index {}, but its own snapshot ends with entry {}",
                                  *index, *it.sender.snapshotIndex),
                      advice};
  }
  const std::optional<std::uint64_t> term = it.body.ofSnapshot("lastIncludedTerm", "term");
  if (!term || *index == 0 || hasEntry(*it.sender.log, *index, *term)) return {};
  return FalseField{
      std::format("the last term {}, but {}", *term, entryText(*it.sender.log, *index)), advice};
}

Check checkVoteGranted(const Arrival& it, const Rpc& rpc) {
  if (!it.sender.votedFor) return {};
  const ReportedState& before = it.sending.before;
  const bool hasVoted = it.sender.votedFor == it.message.to;
  const bool isNew = before.votedFor != it.sender.votedFor;
  if (rpc.accepted ? hasVoted : !hasVoted || !isNew) return {};
  return FalseField{std::format("`voteGranted` {}, but its `votedFor` is {}{}", rpc.accepted,
                                hasVoted ? "" : "not ", it.message.to),
                    "A voter says `voteGranted` exactly if it records that vote in `votedFor`."};
}

// A follower may know of more than the request shows, or acknowledge only what it has stored.
Check checkSuccess(const Arrival& it, const Message& request) {
  const ReportedState& leader = it.receiving.before;
  if (it.body["success"].text() != "true" || !it.countsFromOne || !it.sender.log) return {};
  const Rpc* rpc = rpcOf(it.record, request);
  const std::optional<std::uint64_t> shown =
      rpc ? rpc->logIndex + rpc->entries.size() : Body(it.record.lineOf(request)).snapshotIndex();
  if (!shown || !leader.log || leader.term != it.sender.term) return {};
  const std::optional<std::uint64_t> match = it.body.count("matchIndex");
  if (rpc && match.value_or(*shown) == shown && shown > it.sender.log->size()) {
    return FalseField{std::format("`success` up to entry {}, but its own log {}", *shown,
                                  endText(*it.sender.log)),
                      succeedOnlyWithEntries};
  }
  const std::size_t same = commonLength(*it.sender.log, *leader.log);
  const bool isLow = it.isInStall && match < shown && same >= shown;
  if (!match || (!isLow && *match <= std::max<std::uint64_t>(*shown, same))) return {};
  return FalseField{
      std::format("`matchIndex` {}, but the request ended with entry {}", *match, *shown),
      "A follower acknowledges up to the last entry of the request, or of the snapshot."};
}

// The term is the sender's own, but it should have been that of the request.
Check checkAdoptedTerm(const Arrival& it, const Message& request) {
  const ReportedState& leader = it.record.stepOf(request).after;
  if (leader.role != RoleName::Leader || !it.sender.term || it.sender.term >= leader.term)
    return {};
  if (Body(it.record.lineOf(request)).count("term") != leader.term) return {};
  return FalseField{std::format("`term` {}: it had not adopted term {} of the request",
                                *it.sender.term, leader.term.value_or(0)),
                    "A server adopts a newer term from any message, before it answers (§5.1)."};
}

Check firstOf(std::initializer_list<Check> checks) {
  const auto* first = std::ranges::find_if(checks, [](const Check& it) { return it.has_value(); });
  return first == checks.end() ? Check() : *first;
}

// A sender that has left its role may have sent the request earlier in that step.
Check checkRequest(const Arrival& it) {
  const Rpc* rpc = rpcOf(it.record, it.message);
  if (rpc && rpc->kind == Rpc::Kind::RequestVote && it.sender.role == RoleName::Candidate) {
    if (isPreVote(it.record, it.message)) return {};
    return firstOf({checkTerm(it), checkName(it, "candidateId"), checkRequestVote(it, *rpc)});
  }
  if (it.sender.role != RoleName::Leader) return {};
  if (it.body.type() == "InstallSnapshot") {
    return firstOf({checkTerm(it), checkLeaderId(it), checkSnapshot(it)});
  }
  if (!rpc || rpc->kind != Rpc::Kind::AppendEntries) return {};
  return firstOf({checkTerm(it), checkLeaderId(it), checkPrevious(it, *rpc), checkEntries(it, *rpc),
                  checkLeaderCommit(it, *rpc)});
}

Check checkResponse(const Arrival& it) {
  const Message* request = it.request();
  if (!request || isPreVote(it.record, *request)) return {};
  // The sender's timer may have run out after the response, in the same step.
  if (it.sender.role == RoleName::Candidate && it.sending.before.term != it.sender.term) return {};
  const std::string asked = Body(it.record.lineOf(*request)).type();
  if (it.body.type() != asked + "Response") return {};
  if (const Rpc* rpc = rpcOf(it.record, it.message); rpc && asked == "RequestVote") {
    return firstOf({checkTerm(it), checkVoteGranted(it, *rpc)});
  }
  if (asked != "AppendEntries" && asked != "InstallSnapshot") return {};
  return firstOf({checkTerm(it), checkAdoptedTerm(it, *request), checkSuccess(it, *request)});
}

bool isOneOf(const Finding& finding, std::initializer_list<Rule> rules) {
  return std::ranges::count(rules, finding.rule, &Rule::name) != 0;
}

}  // namespace

void blameSender(const Record& record, Finding& finding) {
  // No message excuses these.
  if (isOneOf(finding, {rule::stored, rule::storedFirst, rule::size, rule::traffic})) return;
  const bool isStall = isOneOf(finding, {rule::progress, rule::lastCommand});
  // A follower breaks these with the requests of its leader, however that was elected.
  const bool isOfFollower = isOneOf(finding, {rule::keeps, rule::success});
  const IndexOfCommand indexes = indexesOfCommands(record);
  const bool fromOne = countsFromOne(record);
  // A program that ends or hangs has its own cause, unless that very step got a false message.
  const bool hasEnded = finding.rule == rule::protocol.name;
  for (const Event& event : record.events) {
    const auto* step = std::get_if<Step>(&event.what);
    if (!step || step->cause != Step::Cause::Message || event.time > finding.time) continue;
    if (hasEnded && step->answer.done) continue;
    const Arrival it{record, *step, indexes, fromOne,
                     isStall && finding.time - event.time < record.timeout};
    if (isOfFollower && it.body.type().starts_with("RequestVote")) continue;
    Check field = firstOf({checkRequest(it), checkResponse(it)});
    if (!field) continue;
    finding.sentence = std::format("At {}, {} sent {} {} with {}. Later: {}",
                                   spanText(it.message.sent.sinceOrigin()), it.message.from,
                                   it.message.to, it.body.type(), field->claim, finding.sentence);
    finding.advice = std::move(field->advice.text);
    finding.cause = causeOf(field->advice);
    finding.falseMessage = it.message.id;
    if (!finding.servers.empty()) finding.servers.insert(it.message.from);
    return;
  }
}

}  // namespace raft::autograder

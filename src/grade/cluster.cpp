#include "grade/cluster.h"

#include <algorithm>
#include <cmath>

#include "grade/limits.h"
#include "grade/words.h"

namespace raft::grade {
namespace {

constexpr std::uint64_t judgeBytesPerEntry = 160;  // the memory that the judge needs for it

std::int64_t millisecondsOf(Time time) { return time.count() / 1000; }
Time atMillisecond(std::int64_t count) { return std::chrono::milliseconds(count); }

std::uint64_t idIn(const Envelope& envelope) {
  return std::get<InstallSnapshot::Request>(envelope.message).offset;
}

ReportedState mergedState(ReportedState state, const ReportedState& reported) {
  if (reported.role) state.role = reported.role;
  if (reported.term) state.term = reported.term;
  if (reported.votedFor) state.votedFor = reported.votedFor;
  if (reported.log && (!state.log || *state.log != *reported.log)) state.log = reported.log;
  if (reported.committed) state.committed = reported.committed;
  return state;
}

// Copies role and term, which a scenario needs to resolve `crash: leader`.
void mirrorState(const ReportedState& state, Server& mirror) {
  mirror.currentTerm = state.term.value_or(0);
  if (state.role == roleOf(mirror)) return;
  mirror.role = state.role == RoleName::Leader      ? Role(Leader())
                : state.role == RoleName::Candidate ? Role(Candidate())
                                                    : Role(Follower());
}

Record emptyRecord(const Script& script, const Traits& traits) {
  return {.servers = script.scenario.world.servers,
          .seed = script.scenario.world.seed,
          .timeout = traits.timeout,
          .paperMessages = traits.paperMessages};
}

}  // namespace

Cluster::Cluster(Program& program, const Traits& traits, const Script& script)
    : program_(program),
      traits_(traits),
      seeds_(streamOf(script, Script::RandomStream::Starts)),
      tickPhase_(static_cast<std::int64_t>(seeds_.below(5))),
      nodes_(script.scenario.world.servers),
      record_(emptyRecord(script, traits)),
      judge_(record_, script.challenge) {}

Cluster::~Cluster() {
  for (Node& each : nodes_) release(each);
}

// The simulator carries only our own RPCs, so the id of the message travels as the offset of an
// InstallSnapshot.
Envelope Cluster::envelopeOf(const Message& message) {
  InstallSnapshot::Request carrier = {};
  carrier.offset = message.id;
  return {message.from, message.to, carrier};
}

void Cluster::start(Time now, Server& mirror, Effects& out) {
  if (isOver()) return;
  Node& current = node(mirror.id);
  std::uint32_t seed = 0;
  while (seed == 0 || std::ranges::count(usedSeeds_, seed) != 0) {
    seed = static_cast<std::uint32_t>(seeds_.below(std::uint64_t{1} << 31));
  }
  usedSeeds_.push_back(seed);
  const std::filesystem::path directory = folder_.path() / nameOf(mirror.id);
  std::filesystem::create_directories(directory);
  const std::int64_t longest = millisecondsOf(traits_.suggestedTimeout);
  const Init init{.server = mirror.id,
                  .servers = record_.servers,
                  .seed = seed,
                  .electionMin = std::max<std::int64_t>(longest / 2, 1),
                  .electionMax = longest,
                  .heartbeat = std::max<std::int64_t>(longest / 6, 1),
                  .directory = directory.string()};
  current.process = program_.acquire();
  const bool again = std::exchange(current.hasStarted, true);
  runStep(now,
          {.server = mirror.id,
           .cause = again ? Step::Cause::Restart : Step::Cause::Start,
           .input = initLine(millisecondsOf(now), init, current.stored)},
          mirror, out);
}

void Cluster::step(Time now, Server& mirror, const Input& input, Effects& out) {
  const std::int64_t clock = millisecondsOf(now);
  // A timer that is due fires first. Otherwise a message in each millisecond would delay it for
  // ever.
  if (std::holds_alternative<Timeout>(input) || deadline(mirror.id) == now) {
    runStep(now, {.server = mirror.id, .cause = Step::Cause::Time, .input = timeLine(clock)},
            mirror, out);
  }
  judgeBefore(now);
  if (isOver()) return;
  if (const auto* envelope = std::get_if<Envelope>(&input)) {
    const Message& message = record_.messages[idIn(*envelope)];
    if (!record_.hasLeft(message)) return;
    arrived_[message.id] = true;
    runStep(now,
            {.server = mirror.id,
             .cause = Step::Cause::Message,
             .message = message.id,
             .input = messageLine(clock, message.from, record_.lineOf(message).body)},
            mirror, out);
  } else if (const auto* proposal = std::get_if<Propose>(&input)) {
    const std::string& command = record_.commands.emplace_back(proposal->commands.at(0).bytes());
    const std::uint64_t id = record_.commands.size();
    runStep(now,
            {.server = mirror.id,
             .cause = Step::Cause::Command,
             .message = id,
             .input = commandLine(clock, id, command)},
            mirror, out);
  }
}

void Cluster::runStep(Time now, Step step, Server& mirror, Effects& out) {
  judgeBefore(now);
  if (isOver()) return;
  Node& current = node(mirror.id);
  persistLatestStep(current);
  step.before = step.after = current.state;
  std::optional<ProcessError> processError =
      current.process->step(step.input, record_.servers, step.answer);
  if (processError) current.process.reset();
  if (step.answer.done) {
    if (step.answer.ready) current.reusable = step.answer.ready->reusable;
    step.after = current.state = mergedState(current.state, step.answer.state);
    step.answer.state = {};  // or each step would keep a copy of the log
    mirrorState(current.state, mirror);
    recordOutput(now, step, out);
    scheduleWakeUp(now, step);
    if (!processError) processError = checkFloodLimits(now, step);
    current.latestStep = record_.events.size();
  }
  addEvent(now, std::move(step));
  if (processError) failWithProcessError(now, mirror.id, *std::move(processError));
}

void Cluster::recordOutput(Time now, Step& step, Effects& out) {
  const std::vector<std::string>& commands = record_.commands;
  Node& current = node(step.server);
  for (std::size_t i = 0; i < step.answer.lines.size(); ++i) {
    if (const auto* sent = std::get_if<SendLine>(&step.answer.lines[i])) {
      step.sent.push_back(record_.messages.size());
      record_.messages.push_back(
          {step.sent.back(), step.server, sent->to, now, record_.events.size(), i});
      arrived_.push_back(false);
      out.send.push_back({.envelope = envelopeOf(record_.messages.back())});
    } else if (const auto* applied = std::get_if<AppliedLine>(&step.answer.lines[i])) {
      const auto found = std::ranges::find(commands, applied->command);
      if (found == commands.end()) continue;
      const auto id = static_cast<std::uint64_t>(found - commands.begin()) + 1;
      current.newestApplied = std::max(current.newestApplied, id);
      if (id > newestApplied_) firstToApply_ = step.server;
      newestApplied_ = std::max(newestApplied_, id);
    }
  }
}

void Cluster::scheduleWakeUp(Time now, Step& step) {
  Node& current = node(step.server);
  const std::int64_t soonest = millisecondsOf(now) + 1;
  if (step.answer.wake) {
    const auto wake = static_cast<std::int64_t>(std::ceil(*step.answer.wake));
    step.wake = current.deadline = current.wake = atMillisecond(std::max(wake, soonest));
    return;
  }
  // Without `wake`, it gets regular ticks. Those of different servers are only 1 ms apart, so that
  // they do not hide an election timeout that is not random.
  const std::int64_t phase = tickPhase_ + step.server.value;
  const std::int64_t tick = millisecondsOf(traits_.tick);
  const std::int64_t wait = (phase + tick - soonest % tick) % tick;
  current.deadline = atMillisecond(soonest + wait);
  if (current.wake > now) current.deadline = std::min(current.deadline, current.wake);
}

std::optional<ProcessError> Cluster::checkFloodLimits(Time now, Step& step) {
  if (now - windowStart_ > traits_.timeout) {
    windowStart_ = now;
    messagesInWindow_ = 0;
  }
  messagesInWindow_ += step.sent.size();
  recordBytes_ += sizeof(Event) + step.input.size() + 2 * step.answer.text.size();
  if (const auto& log = step.after.log; log != step.before.log) {
    const std::size_t kept = step.before.log ? commonLength(*step.before.log, *log) : 0;
    recordBytes_ += log->size() * sizeof(std::uint64_t) + (log->size() - kept) * judgeBytesPerEntry;
  }
  for (const std::string& line : step.answer.printed)
    printedBytes_ += sizeof(std::string) + line.size();
  if (printedBytes_ > maxPrintedBytesPerRun) step.answer.printed = {};
  if (messagesInWindow_ > maxMessagesPerTimeout) {
    return ProcessError{.sentence = fmt::format(
                            "floods the network: the servers sent more than {} messages within {}. "
                            "Often the cause is an answer to each answer",
                            maxMessagesPerTimeout, spanText(traits_.timeout))};
  }
  if (recordBytes_ <= maxRecordBytes) return {};
  return ProcessError{
      .sentence = fmt::format("floods the grader: the record of one run needs more than {} MB",
                              maxRecordBytes / 1'000'000)};
}

void Cluster::failWithProcessError(Time now, ServerId server, ProcessError processError) {
  Finding finding = findingOf(rule::protocol, now, {server},
                              fmt::format("{} {}.", server, processError.sentence), "");
  finding.stderrTail = std::move(processError.stderrTail);
  processError_ = processError.kind;
  fail(std::move(finding));
}

void Cluster::stop(Time now, ServerId server, std::optional<std::uint64_t> linesBeforeCrash) {
  judgeBefore(now);
  if (isOver()) return;
  Node& current = node(server);
  if (linesBeforeCrash && current.latestStep && stepAt(now, server)) {
    Step& step = std::get<Step>(record_.events[*current.latestStep].what);
    const bool tooLate = std::ranges::any_of(step.sent, [&](auto id) { return arrived_[id]; });
    if (!tooLate) step.linesBeforeCrash = std::min(*linesBeforeCrash, step.answer.lines.size());
  }
  persistLatestStep(current);
  release(current);
  current = {.hasStarted = true, .stored = std::move(current.stored)};
  addEvent(now, Crash{server});
}

void Cluster::persistLatestStep(Node& node) {
  if (!node.latestStep) return;
  const Step& step = std::get<Step>(record_.events[*node.latestStep].what);
  for (const Line& each : step.effectiveLines()) {
    const auto* line = std::get_if<StoreLine>(&each);
    if (!line) continue;
    for (const auto& [key, value] : line->set) node.stored[key] = value;
  }
}

void Cluster::release(Node& node) {
  if (node.process && node.reusable) program_.release(std::move(node.process));
  node.process.reset();
}

const Step* Cluster::stepAt(Time time, ServerId server) const {
  const std::optional<std::size_t> latestStep = node(server).latestStep;
  if (isOver() || !latestStep || record_.events[*latestStep].time != time) return nullptr;
  return &std::get<Step>(record_.events[*latestStep].what);
}

void Cluster::duplicated(Time now, const Envelope& envelope) {
  addEvent(now, MessageCopied{idIn(envelope)});
}

void Cluster::lost(Time now, const Envelope& envelope, trace::Lost why) {
  addEvent(now, MessageLost{idIn(envelope), why});
}

void Cluster::changed(Time now, ServerId server, const trace::WorldChange& change) {
  const auto record = [&]<class Change>(const Change& what) {
    if constexpr (std::same_as<Change, trace::Paused>) addEvent(now, Stop{server});
    if constexpr (std::same_as<Change, trace::Resumed>) addEvent(now, Resume{server});
    if constexpr (std::constructible_from<NetworkChange, Change>)
      addEvent(now, NetworkChange(what));
  };
  std::visit(record, change);
}

void Cluster::addEvent(Time now, decltype(Event::what) what) {
  if (!isOver()) record_.events.push_back({now, std::move(what)});
}

void Cluster::judgeBefore(Time time) {
  std::vector<Event>& events = record_.events;
  while (!isOver() && judge_.judged() < events.size() && events[judge_.judged()].time < time) {
    judge_.next();
    record_.finding = judge_.finding();
    if (!isOver()) continue;
    events.resize(judge_.judged());
    std::erase_if(record_.messages,
                  [&](const Message& each) { return each.step >= events.size(); });
  }
}

void Cluster::fail(Finding finding) {
  judgeBefore(Time::max());
  if (!isOver()) record_.finding = std::move(finding);
}

Record Cluster::finish(Time now) {
  judgeBefore(Time::max());
  record_.end = record_.finding ? record_.finding->time : now;
  return std::move(record_);
}

}  // namespace raft::grade

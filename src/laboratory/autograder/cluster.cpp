#include "autograder/cluster.h"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <format>

#include "autograder/diagnosis.h"
#include "autograder/judge/senders.h"
#include "autograder/limits.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

std::int64_t millisecondsOf(Time time) { return time.count() / 1000; }
Time atMillisecond(std::int64_t count) { return std::chrono::milliseconds(count); }

bool carriesRequest(const Envelope& envelope) {
  return std::get<InstallSnapshot::Request>(envelope.message).done;
}

std::uint64_t idIn(const Envelope& envelope) {
  return std::get<InstallSnapshot::Request>(envelope.message).offset;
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
          .paperMessages = traits.paperMessages,
          .parts = traits.parts,
          .clientRules = traits.clientRules};
}

}  // namespace

Cluster::Cluster(Program& program, const Traits& traits, const Script& script)
    : program_(program),
      traits_(traits),
      seeds_(streamOf(script, Script::RandomStream::Starts)),
      tickPhase_(static_cast<std::int64_t>(seeds_.below(5))),
      nodes_(script.scenario.world.servers),
      record_(emptyRecord(script, traits)),
      judge_(record_, script.challenge),
      strict_(script.strict),
      requests_(record_.servers) {
  if (!script.challenge && !traits.parts.hasClerks()) departures_.emplace(record_);
}

Cluster::~Cluster() {
  for (Node& each : nodes_) release(each);
}

// The simulator carries only our own RPCs, so the id of the message travels as the offset of an
// InstallSnapshot.
Envelope Cluster::envelopeOf(const Message& message) {
  InstallSnapshot::Request carrier = {};
  carrier.offset = message.id;
  carrier.done = false;
  return {message.from, message.to, carrier};
}

std::optional<Envelope> Cluster::envelopeOf(const Request& request) {
  if (!traits_.parts.clients) return {};
  InstallSnapshot::Request carrier = {};
  carrier.done = true;
  if (request.kind == Request::Kind::Read) {
    carrier.offset = firstReadId + record_.reads.size();
    record_.reads.push_back(request.what);
  } else {
    carrier.offset = requests_.idOf(request.what);
  }
  if (carrier.offset == 0) return {};
  return Envelope{request.to, request.to, carrier};
}

void Cluster::start(Time now, Server& mirror, Effects& out) {
  if (isOver()) return;
  Node& current = node(mirror.id);
  std::uint32_t seed = 0;
  while (seed == 0 || std::ranges::count(usedSeeds_, seed) != 0) {
    seed = static_cast<std::uint32_t>(seeds_.below(std::uint64_t{1} << 31));
  }
  usedSeeds_.push_back(seed);
  const std::filesystem::path directory = folder_.folderOf(nameOf(mirror.id));
  const std::int64_t longest = millisecondsOf(traits_.suggestedTimeout);
  const Init init{.server = mirror.id,
                  .servers = record_.servers,
                  .seed = seed,
                  .electionMin = std::max<std::int64_t>(longest / 2, 1),
                  .electionMax = longest,
                  .heartbeat = std::max<std::int64_t>(longest / 6, 1),
                  .directory = directory.string(),
                  .labPart = traits_.labPart};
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
    if (carriesRequest(*envelope)) return runRequest(now, idIn(*envelope), mirror, out);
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
    requests_.add(id, command);
    if (id == 1 && traits_.parts.snapshots) {
      for (const ServerId server : ServerSet::firstServers(record_.servers)) {
        storedAtFirstCommand_ = std::max(storedAtFirstCommand_, storedBytes(server));
      }
    }
    runRequest(now, id, mirror, out);
  }
}

void Cluster::runRequest(Time now, std::uint64_t id, Server& mirror, Effects& out) {
  const std::int64_t clock = millisecondsOf(now);
  Step step{.server = mirror.id, .cause = Step::Cause::Command, .message = id};
  if (record_.isRead(id)) {
    step.cause = Step::Cause::Read;
    step.input = readKeyLine(clock, id, record_.reads[id - firstReadId]);
  } else {
    step.input = commandLine(clock, id, record_.commands[id - 1],
                             traits_.parts.clients ? requests_.clientOf(id) : "");
  }
  runStep(now, std::move(step), mirror, out);
}

void Cluster::runStep(Time now, Step step, Server& mirror, Effects& out) {
  judgeBefore(now);
  if (isOver()) return;
  Node& current = node(mirror.id);
  persistLatestStep(current);
  step.before = step.after = current.state;
  std::optional<ProcessError> processError =
      current.process->step(step.input, {record_.servers, traits_.parts}, step.answer);
  if (processError) current.process.reset();
  bool hasKnownLog = true;
  if (step.answer.done) {
    if (step.answer.ready) current.reusable = step.answer.ready->reusable;
    hasKnownLog = updateState(current, step);
    step.after = current.state;
    // Steps share an unchanged log, or each would keep a copy.
    if (step.answer.state.log) step.answer.state.log = current.toldLog;
    mirrorState(current.state, mirror);
    recordOutput(now, step, out);
    scheduleWakeUp(now, step);
    if (!processError) processError = checkFloodLimits(now, step);
    current.latestStep = record_.events.size();
  }
  if (!hasKnownLog) return failWithUnknownSnapshot(now, std::move(step));
  addEvent(now, std::move(step));
  if (processError) failWithProcessError(now, mirror.id, *std::move(processError));
  if (!isOver()) checkEndlessExchange(std::get<Step>(record_.events.back().what));
}

// Returns false if no log has had the entry with which its snapshot ends.
bool Cluster::updateState(Node& node, const Step& step) {
  const ReportedState& reported = step.answer.state;
  ReportedState& state = node.state;
  const auto snapshot = std::pair(state.snapshotIndex, state.snapshotTerm);
  if (reported.role) state.role = reported.role;
  if (reported.term) state.term = reported.term;
  if (reported.votedFor) state.votedFor = reported.votedFor;
  if (reported.committed) state.committed = reported.committed;
  if (reported.snapshotIndex) state.snapshotIndex = reported.snapshotIndex;
  if (reported.snapshotTerm) state.snapshotTerm = reported.snapshotTerm;
  const bool isNewLog = reported.log && (!node.toldLog || *node.toldLog != *reported.log);
  if (isNewLog) node.toldLog = reported.log;
  if (!node.toldLog) return true;
  if (!isNewLog && snapshot == std::pair(state.snapshotIndex, state.snapshotTerm)) return true;
  if (step.cause == Step::Cause::Start || record_.servers == 1) {
    wholeLogs_.assume(state.log ? *state.log : Terms(), state.snapshotIndex.value_or(0),
                      state.snapshotTerm.value_or(0));
  }
  const std::shared_ptr<const Terms> log =
      traits_.parts.snapshots ? wholeLogs_.complete(state.snapshotIndex.value_or(0),
                                                    state.snapshotTerm.value_or(0), *node.toldLog)
                              : node.toldLog;
  if (log && (!state.log || *state.log != *log)) state.log = log;
  return log != nullptr;
}

void Cluster::recordOutput(Time now, Step& step, Effects& out) {
  requests_.track(record_, step);
  for (std::size_t i = 0; i < step.answer.lines.size(); ++i) {
    const auto* sent = std::get_if<SendLine>(&step.answer.lines[i]);
    if (!sent) continue;
    step.sent.push_back(record_.messages.size());
    record_.messages.push_back(
        {step.sent.back(), step.server, sent->to, now, record_.events.size(), i});
    arrived_.push_back(false);
    out.send.push_back({.envelope = envelopeOf(record_.messages.back())});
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
  requests_.forgetApplied(server);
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
    if (departures_ && !isOver()) {
      if (const std::optional<Finding> note = departures_->in(events[judge_.judged() - 1])) {
        if (strict_) record_.finding = note;
        if (!strict_) addNote(record_.notes, *note);
      }
    }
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

void Cluster::report(Finding finding) {
  if (strict_ || !isNote(finding)) return fail(std::move(finding));
  addNote(record_.notes, finding);
}

Record Cluster::finish(Time now) {
  judgeBefore(Time::max());
  record_.end = record_.finding ? record_.finding->time : now;
  if (record_.finding) blameSender(record_, *record_.finding);
  for (Finding& note : record_.notes) blameSender(record_, note);
  return std::move(record_);
}

// What a Cluster measures of its servers, and the limits at which it cannot go on.

namespace {

constexpr std::uint64_t judgeBytesPerEntry = 240;  // the memory that the judge needs for it

bool changesNothing(const Step& step) {
  const auto applies = [](const Line& line) { return std::holds_alternative<AppliedLine>(line); };
  return step.before.term == step.after.term && step.before.log == step.after.log &&
         step.before.committed == step.after.committed &&
         std::ranges::none_of(step.answer.lines, applies);
}

}  // namespace

// A key cannot be deleted, so one that is null counts as gone.
std::uint64_t Cluster::storedBytes(ServerId server) const {
  std::uint64_t bytes = 0;
  for (const auto& [key, value] : node(server).stored) {
    if (value != "null") bytes += key.size() + value.size();
  }
  std::error_code error;
  const std::filesystem::path directory = folder_.path() / nameOf(server);
  if (std::filesystem::is_symlink(directory, error)) return bytes;
  std::filesystem::recursive_directory_iterator file(directory, error);
  for (; !error && file != end(file); file.increment(error)) {
    std::error_code noSize;
    if (file->is_symlink(noSize)) continue;
    const std::uint64_t size = file->file_size(noSize);
    if (!noSize) bytes += size;
  }
  return bytes;
}

std::uint64_t Cluster::storedGrowth(ServerId server) const {
  return std::max(storedBytes(server), storedAtFirstCommand_) - storedAtFirstCommand_;
}

std::optional<ProcessError> Cluster::checkFloodLimits(Time now, Step& step) {
  if (now - windowStart_ > traits_.timeout) {
    windowStart_ = now;
    messagesInWindow_ = endlessInWindow_ = 0;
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
    return ProcessError{.sentence = std::format(
                            "floods the network: the servers sent more than {} messages within {}",
                            maxMessagesPerTimeout, spanText(traits_.timeout))};
  }
  if (recordBytes_ <= maxRecordBytes) return {};
  return ProcessError{
      .sentence = std::format("floods the grader: the record of one run needs more than {} MB",
                              maxRecordBytes / 1'000'000)};
}

// A few long exchanges are legal: a leader may search a long log, or poll its followers. But those
// that never end pile up, since each heartbeat starts another.
void Cluster::checkEndlessExchange(const Step& step) {
  if (step.cause != Step::Cause::Message || !changesNothing(step)) return;
  for (const std::uint64_t id : step.sent) {
    Message& message = record_.messages[id];
    if (message.to == message.from) continue;
    message.idleHops = record_.messages[step.message].idleHops + 1;
    if (message.idleHops >= endlessHops && ++endlessInWindow_ == stormMessages) {
      return fail(whyEndless(*this, message));
    }
  }
}

void Cluster::failWithProcessError(Time now, ServerId server, ProcessError processError) {
  Finding finding = findingOf(rule::protocol, now, {server},
                              std::format("{} {}.", server, processError.sentence), "");
  finding.stderrTail = std::move(processError.stderrTail);
  processError_ = processError.kind;
  fail(std::move(finding));
}

// The judge cannot place the rest of such a log, so it does not see this step.
void Cluster::failWithUnknownSnapshot(Time now, Step step) {
  const ServerId server = step.server;
  const ReportedState& told = state(server);
  Finding finding = findingOf(
      rule::snapshot, now, {server},
      std::format("{} has a snapshot that ends with entry {} of term {}, but no log has "
                  "had such an entry.",
                  server, told.snapshotIndex.value_or(0), told.snapshotTerm.value_or(0)),
      "`snapshotIndex` is the number of entries that a snapshot covers, and `snapshotTerm` "
      "is the term of the last of them.");
  if (!told.snapshotTerm) {
    finding = findingOf(
        rule::protocol, now, {server},
        std::format("{} wrote a `state` with `snapshotIndex`, but no `snapshotTerm`.", server), "");
  }
  judgeBefore(Time::max());
  if (isOver()) return;
  if (!told.snapshotTerm) processError_ = ProcessError::Kind::ProtocolViolation;
  step.after.snapshotIndex = step.before.snapshotIndex;
  step.after.snapshotTerm = step.before.snapshotTerm;
  addEvent(now, std::move(step));
  record_.finding = std::move(finding);
}

}  // namespace raft::autograder

#include "grade/cluster.h"

#include <algorithm>
#include <cmath>

#include "grade/words.h"

namespace raft::grade {
namespace {

constexpr std::int64_t tickMilliseconds = 10;
constexpr std::uint64_t mostMessagesInATimeout = 50'000;
constexpr std::uint64_t mostBytesOfARun = 500'000'000;
constexpr std::uint64_t bytesOfAJudgedEntry = 160;
constexpr std::uint64_t mostPrintedBytes = 100'000'000;  // the story gets no more

std::int64_t millisecondsOf(Time time) { return time.count() / 1000; }
Time atMillisecond(std::int64_t count) { return std::chrono::milliseconds(count); }

std::uint64_t idIn(const Envelope& envelope) {
  return std::get<InstallSnapshot::Request>(envelope.message).offset;
}

State mergedState(State state, const State& told) {
  if (told.role) state.role = told.role;
  if (told.term) state.term = told.term;
  if (told.votedFor) state.votedFor = told.votedFor;
  if (told.log && (!state.log || *state.log != *told.log)) state.log = told.log;
  if (told.committed) state.committed = told.committed;
  return state;
}

// As much as a scenario needs to say `crash: leader`.
void mirrorState(const State& state, Server& mirror) {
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
      seeds_(streamOf(script, Script::Chance::Starts)),
      phase_(static_cast<std::int64_t>(seeds_.below(5))),
      nodes_(script.scenario.world.servers),
      record_(emptyRecord(script, traits)),
      judge_(record_, script.challenge) {}

Cluster::~Cluster() {
  for (Node& each : nodes_) release(each);
}

// The simulator's messages are Raft's own. One of them has room for the id of a foreign one.
Envelope Cluster::envelopeOf(const Message& message) {
  InstallSnapshot::Request carrier = {};
  carrier.offset = message.id;
  return {message.from, message.to, carrier};
}

void Cluster::start(Time now, Server& mirror, Effects& out) {
  if (isOver()) return;
  Node& its = node(mirror.id);
  std::uint32_t seed = 0;
  while (seed == 0 || std::ranges::count(drawn_, seed) != 0) {
    seed = static_cast<std::uint32_t>(seeds_.below(std::uint64_t{1} << 31));
  }
  drawn_.push_back(seed);
  const std::filesystem::path directory = folder_.path() / nameOf(mirror.id);
  std::filesystem::create_directories(directory);
  const std::int64_t longest = millisecondsOf(traits_.suggested);
  const Init init{.server = mirror.id,
                  .servers = record_.servers,
                  .seed = seed,
                  .electionMin = std::max<std::int64_t>(longest / 2, 1),
                  .electionMax = longest,
                  .heartbeat = std::max<std::int64_t>(longest / 6, 1),
                  .directory = directory.string()};
  its.process = program_.take();
  const bool again = std::exchange(its.hasStarted, true);
  take(now,
       {.server = mirror.id,
        .cause = again ? Step::Cause::Restart : Step::Cause::Start,
        .asked = initLine(millisecondsOf(now), init, its.stored)},
       mirror, out);
}

void Cluster::step(Time now, Server& mirror, const Input& input, Effects& out) {
  const std::int64_t clock = millisecondsOf(now);
  // Otherwise a message in each millisecond would put off a timer for ever.
  if (std::holds_alternative<Timeout>(input) || deadline(mirror.id) == now) {
    take(now, {.server = mirror.id, .cause = Step::Cause::Time, .asked = timeLine(clock)}, mirror,
         out);
  }
  judgeBefore(now);
  if (isOver()) return;
  if (const auto* envelope = std::get_if<Envelope>(&input)) {
    const Message& message = record_.messages[idIn(*envelope)];
    if (!record_.hasLeft(message)) return;
    arrived_[message.id] = true;
    take(now,
         {.server = mirror.id,
          .cause = Step::Cause::Message,
          .message = message.id,
          .asked = messageLine(clock, message.from, record_.lineOf(message).body)},
         mirror, out);
  } else if (const auto* proposal = std::get_if<Propose>(&input)) {
    const std::string& command = record_.commands.emplace_back(proposal->commands.at(0).bytes());
    const std::uint64_t id = record_.commands.size();
    take(now,
         {.server = mirror.id,
          .cause = Step::Cause::Command,
          .message = id,
          .asked = commandLine(clock, id, command)},
         mirror, out);
  }
}

void Cluster::take(Time now, Step step, Server& mirror, Effects& out) {
  judgeBefore(now);
  if (isOver()) return;
  Node& its = node(mirror.id);
  keepStored(its);
  step.before = step.after = its.state;
  std::optional<Trouble> trouble = its.process->step(step.asked, record_.servers, step.answer);
  if (trouble) its.process.reset();
  if (step.answer.done) {
    if (step.answer.ready) its.reusable = step.answer.ready->reusable;
    step.after = its.state = mergedState(its.state, step.answer.state);
    step.answer.state = {};  // each step would keep a copy of the log
    mirrorState(its.state, mirror);
    note(now, step, out);
    schedule(now, step);
    if (!trouble) trouble = flood(now, step);
    its.latest = record_.events.size();
  }
  add(now, std::move(step));
  if (trouble) blame(now, mirror.id, *std::move(trouble));
}

void Cluster::note(Time now, Step& step, Effects& out) {
  const std::vector<std::string>& commands = record_.commands;
  Node& its = node(step.server);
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
      its.newestApplied = std::max(its.newestApplied, id);
      if (id > newestApplied_) firstToApply_ = step.server;
      newestApplied_ = std::max(newestApplied_, id);
    }
  }
}

void Cluster::schedule(Time now, Step& step) {
  constexpr double farthest = 1e13;  // milliseconds, beyond the end of any run
  Node& its = node(step.server);
  const std::int64_t soonest = millisecondsOf(now) + 1;
  if (step.answer.wake) {
    const auto wake =
        static_cast<std::int64_t>(std::ceil(std::clamp(*step.answer.wake, 0.0, farthest)));
    step.wake = its.deadline = its.wake = atMillisecond(std::max(wake, soonest));
    return;
  }
  // Ticks that are close to each other do not hide a timeout that is the same everywhere.
  const std::int64_t phase = phase_ + step.server.value;
  const std::int64_t wait =
      (phase + tickMilliseconds - soonest % tickMilliseconds) % tickMilliseconds;
  its.deadline = atMillisecond(soonest + wait);
  if (its.wake > now) its.deadline = std::min(its.deadline, its.wake);
}

std::optional<Trouble> Cluster::flood(Time now, Step& step) {
  if (now - counting_ > traits_.timeout) {
    counting_ = now;
    counted_ = 0;
  }
  counted_ += step.sent.size();
  bytes_ += sizeof(Event) + step.asked.size() + 2 * step.answer.text.size();
  if (const auto& log = step.after.log; log != step.before.log) {
    const std::size_t kept = step.before.log ? commonLength(*step.before.log, *log) : 0;
    bytes_ += log->size() * sizeof(std::uint64_t) + (log->size() - kept) * bytesOfAJudgedEntry;
  }
  for (const std::string& line : step.answer.printed) printed_ += sizeof(std::string) + line.size();
  if (printed_ > mostPrintedBytes) step.answer.printed = {};
  if (counted_ > mostMessagesInATimeout) {
    return Trouble{.sentence = fmt::format(
                       "floods the network: the servers sent more than {} messages within {}. "
                       "Often the cause is an answer to each answer",
                       mostMessagesInATimeout, spanText(traits_.timeout))};
  }
  if (bytes_ <= mostBytesOfARun) return {};
  return Trouble{.sentence =
                     fmt::format("floods the grader: the record of one run needs more than {} MB",
                                 mostBytesOfARun / 1'000'000)};
}

void Cluster::blame(Time now, ServerId server, Trouble trouble) {
  Finding finding =
      findingOf(rule::protocol, now, {server}, fmt::format("{} {}.", server, trouble.sentence), "");
  finding.lastWords = std::move(trouble.lastWords);
  trouble_ = trouble.kind;
  fail(std::move(finding));
}

void Cluster::stop(Time now, ServerId server, std::optional<std::uint64_t> whole) {
  judgeBefore(now);
  if (isOver()) return;
  Node& its = node(server);
  if (whole && its.latest && stepAt(now, server)) {
    Step& step = std::get<Step>(record_.events[*its.latest].what);
    const bool tooLate = std::ranges::any_of(step.sent, [&](auto id) { return arrived_[id]; });
    if (!tooLate) step.counted = std::min(*whole, step.answer.lines.size());
  }
  keepStored(its);
  release(its);
  its = {.hasStarted = true, .stored = std::move(its.stored)};
  add(now, Crash{server});
}

void Cluster::keepStored(Node& node) {
  if (!node.latest) return;
  const Step& step = std::get<Step>(record_.events[*node.latest].what);
  for (const Line& each : step.countedLines()) {
    const auto* line = std::get_if<StoreLine>(&each);
    if (!line) continue;
    for (const auto& [key, value] : line->set) node.stored[key] = value;
  }
}

void Cluster::release(Node& node) {
  if (node.process && node.reusable) program_.giveBack(std::move(node.process));
  node.process.reset();
}

const Step* Cluster::stepAt(Time time, ServerId server) const {
  const std::optional<std::size_t> latest = node(server).latest;
  if (isOver() || !latest || record_.events[*latest].time != time) return nullptr;
  return &std::get<Step>(record_.events[*latest].what);
}

void Cluster::duplicated(Time now, const Envelope& envelope) {
  add(now, MessageCopied{idIn(envelope)});
}

void Cluster::lost(Time now, const Envelope& envelope, trace::Lost why) {
  add(now, MessageLost{idIn(envelope), why});
}

void Cluster::changed(Time now, ServerId server, const trace::WorldChange& change) {
  const auto record = [&]<class Change>(const Change& what) {
    if constexpr (std::same_as<Change, trace::Paused>) add(now, Stop{server});
    if constexpr (std::same_as<Change, trace::Resumed>) add(now, Resume{server});
    if constexpr (std::constructible_from<NetworkChange, Change>) add(now, NetworkChange(what));
  };
  std::visit(record, change);
}

void Cluster::add(Time now, decltype(Event::what) what) {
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

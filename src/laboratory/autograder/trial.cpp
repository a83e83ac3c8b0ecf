#include "autograder/trial.h"

#include <algorithm>
#include <bit>
#include <format>
#include <set>

#include "autograder/limits.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

using ServerVerb = scenario::ServerAction::Verb;

std::vector<scenario::Target> targetsOf(const ServerSet& servers) {
  std::vector<scenario::Target> targets;
  for (const ServerId server : servers) targets.push_back(scenario::serverAlone(server));
  return targets;
}

}  // namespace

Trial::Trial(Program& program, const Traits& traits, Script script)
    : traits_(traits),
      script_(std::move(script)),
      random_(streamOf(script_, Script::RandomStream::Test)),
      cluster_(program, traits, script_),
      run_(script_.scenario, {.until = Time(simulatedHorizon),
                              .skipsImpossible = true,
                              .judges = {.properties = false, .invariants = false},
                              .limits = {.events = UINT64_MAX, .memory = UINT64_MAX},
                              .foreign = &cluster_}) {}

TrialResult Trial::play(Program& program, const Traits& traits, Script script,
                        const std::function<bool(Trial&)>& test) {
  const std::optional<Demand> demand = std::exchange(script.demand, {});
  const Time end = std::exchange(script.scenario.until, {}).value_or(Time());
  Trial trial(program, traits, std::move(script));
  bool tookEffect = false;
  try {
    trial.run_.advance();  // starts the servers
    trial.performSteps();
    trial.wait(std::max(end, trial.now_) - trial.now_);
    if (demand) trial.demand(*demand);
    tookEffect = !test || test(trial);
  } catch (const RunEnded&) {
    tookEffect = trial.cluster_.isOver();
  }
  TrialResult out{.script = trial.script_,
                  .record = trial.cluster_.finish(trial.now_),
                  .skipped = trial.run_.skipped(),
                  .tookEffect = tookEffect,
                  .processError = trial.cluster_.processError(),
                  .formatError = trial.cluster_.formatError(),
                  .wasShutOut = trial.wasShutOut_};
  scenario::Scenario& scenario = out.script.scenario;
  if (!scenario.until) scenario.until = out.record.end;
  std::erase_if(scenario.steps, [&](const auto& step) { return step.time > out.record.end; });
  return out;
}

ServerSet Trial::running() const {
  const sim::World& world = run_.world();
  return those(all(), [&](ServerId id) { return world.isUp(id) && !world.isPaused(id); });
}

bool Trial::reportsRoles() const {
  return !those(all(), [&](ServerId id) { return state(id).role.has_value(); }).empty();
}

std::optional<ServerId> Trial::leaderOf(const ServerSet& servers) const {
  for (const ServerId id : servers) {
    const auto isLater = [&](ServerId other) { return state(other).term > state(id).term; };
    if (state(id).role == RoleName::Leader && those(servers, isLater).empty()) return id;
  }
  return {};
}

void Trial::throwIfOver() {
  if (cluster_.isOver()) throw RunEnded();
}

bool Trial::runUntil(Duration limit, const std::function<bool()>& holds) {
  const Time end = now_ + limit;
  while (true) {
    while (run_.world().nextEvent() == now_ && !cluster_.isOver()) run_.advance();
    throwIfOver();
    if (holds()) return true;
    if (now_ == end) return false;
    now_ = std::min(run_.world().nextEvent().value_or(end), end);
    cluster_.judgeBefore(now_);
  }
}

void Trial::wait(Duration span) {
  runUntil(span, [] { return false; });
}

void Trial::act(scenario::Action::What what) {
  script_.scenario.steps.push_back({.time = now_, .actions = {{.what = std::move(what)}}});
  performSteps();
}

void Trial::performSteps() {
  const std::vector<scenario::Step>& steps = script_.scenario.steps;
  while (run_.stepsDone() < steps.size()) {
    const std::size_t next = run_.stepsDone();
    while (run_.stepsDone() == next && !cluster_.isOver()) run_.advance();
    now_ = run_.world().now();
    throwIfOver();
    if (const std::optional<Copies> copies = copiesIn(steps[next].actions[0])) {
      performRedelivery(*copies);
    } else if (const std::optional<Request> request = requestIn(steps[next].actions[0])) {
      if (!running().contains(request->to)) continue;
      if (const auto envelope = cluster_.envelopeOf(*request)) run_.deliver(*envelope);
      throwIfOver();
    }
  }
}

// Skips duplicates, and takes only the oldest and the newest of many messages: a program may answer
// each with a long exchange.
void Trial::performRedelivery(const Copies& copies) {
  std::set<std::pair<ServerId, std::string>> seen;
  std::vector<Message> chosen;
  if (!running().contains(copies.to)) return;
  for (const Message& message : record().messages) {
    const bool fits = message.to == copies.to && message.from != copies.to &&
                      (copies.from == ServerId(0) || message.from == copies.from);
    if (!fits || message.sent == now_ || !record().hasLeft(message)) continue;
    if (seen.emplace(message.from, record().lineOf(message).body).second) chosen.push_back(message);
  }
  constexpr std::size_t half = maxRedeliveredMessages / 2;
  if (chosen.size() > 2 * half) chosen.erase(chosen.begin() + half, chosen.end() - half);
  for (const Message& message : chosen) {
    cluster_.duplicated(now_, Cluster::envelopeOf(message));
    run_.deliver(Cluster::envelopeOf(message));
    ++copies_;
  }
  throwIfOver();
}

bool Trial::redeliver(const Copies& copies) {
  const std::uint64_t before = copies_;
  act(noteOf(copies));
  return copies_ != before;
}

// With snapshots, the key changes whenever the number of commands doubles. So no later command
// repairs a state that is lost, and the state stays small.
std::string Trial::newCommand(std::string_view key) {
  while (true) {
    const auto letter = static_cast<char>('a' + std::bit_width(++commands_) - 1);
    const std::string chosen(1, traits_.parts.snapshots ? letter : 'x');
    std::string command = std::format("{}={}", key.empty() ? chosen : key, commands_);
    if (cluster_.requests().idOf(command) == 0) return command;
  }
}

void Trial::propose(ServerId server, std::uint32_t commands) {
  std::vector<std::string> fresh;
  while (fresh.size() < commands) fresh.push_back(newCommand());
  offer(server, std::move(fresh));
}

void Trial::offer(ServerId server, std::vector<std::string> commands) {
  if (commands.empty()) return;
  act(scenario::Propose{.commands = std::move(commands), .to = scenario::serverAlone(server)});
}

void Trial::read(ServerId server, std::string_view key) {
  act(noteOf(Request{Request::Kind::Read, std::string(key), server}));
}

void Trial::retry(ServerId server, const std::string& command) {
  act(noteOf(Request{Request::Kind::Retry, command, server}));
}

void Trial::actOn(ServerVerb verb, const ServerSet& servers) {
  if (!servers.empty()) act(scenario::ServerAction{.verb = verb, .targets = targetsOf(servers)});
}

void Trial::stop(const ServerSet& servers) { actOn(ServerVerb::Pause, servers & running()); }

void Trial::resume(const ServerSet& servers) {
  actOn(ServerVerb::Resume, those(servers, [&](ServerId id) { return run_.world().isPaused(id); }));
}

void Trial::crash(const ServerSet& servers) { actOn(ServerVerb::Crash, servers & running()); }

void Trial::crashInStep(ServerId server, std::size_t lines) {
  act(scenario::ServerAction{
      .verb = ServerVerb::Crash, .targets = targetsOf({server}), .whole = lines});
}

void Trial::restart(const ServerSet& servers) {
  actOn(ServerVerb::Restart, those(servers, [&](ServerId id) { return !run_.world().isUp(id); }));
}

void Trial::partition(const std::vector<ServerSet>& groups) {
  scenario::Partition action;
  ServerSet rest = all();
  for (const ServerSet& group : groups) {
    if (!group.empty()) action.groups.push_back(targetsOf(group));
    rest = rest - group;
  }
  for (const ServerId server : rest) action.groups.push_back(targetsOf({server}));
  if (action.groups.size() == 1) return heal();
  act(std::move(action));
}

void Trial::cutAll(const ServerSet& from, const ServerSet& to) {
  act(scenario::Cut{.arrows = {{targetsOf(from), targetsOf(to)}}});
}

void Trial::heal() { act(scenario::Heal{}); }

void Trial::changeLinks(const scenario::LinkPatch& patch) {
  act(scenario::ChangeNetwork{{.all = patch}});
}

void Trial::restoreLinks() {
  changeLinks({.latencyMin = latency(),
               .latencyMax = latency(),
               .lossPerMillion = 0,
               .duplicatePerMillion = 0});
}

}  // namespace raft::autograder

#include "explore/replay.h"

#include <algorithm>
#include <format>
#include <map>

#include "scenario/language/parse.h"
#include "scenario/run/assertions.h"
#include "text/text.h"

namespace raft::explore {
namespace {

using scenario::durationText;

constexpr Duration betweenMoves = std::chrono::milliseconds(10);

std::string serverName(ServerId server) {
  return scenario::usualNames(clusterSize)[server.value - 1];
}

// A scenario cannot ask for a heartbeat, only wait for it, and meanwhile other servers send
// messages that the path lacks. So this takes the moves in a world that loses each message, and
// notes what is sent there.
class Rehearsal final : private trace::Observer {
 public:
  explicit Rehearsal(const Bounds& bounds)
      : bounds_(bounds),
        world_({.servers = clusterSize,
                .hosts = {{.raft = settingsOf(bounds)}},
                .link = {.lossPerMillion = 1'000'000}}) {
    if (!bounds.slowDisks) return;
    for (ServerId id : ServerSet::firstServers(clusterSize)) world_.stallDisk(id, {}, *this);
  }

  // Gives the move its time, and its place in the scenario.
  void schedule(const Move& move) {
    const bool isHeartbeat = move.choice.action == Action::Heartbeat;
    time_ = isHeartbeat ? world_.deadline(move.server) : nextQuietTime();
    const std::string name = serverName(move.server);
    switch (move.choice.action) {
      case Action::TimeOut: return addStep("time out: " + name);
      case Action::Heartbeat: return;
      case Action::Propose:
        return addStep(std::format("propose: {{command: {}, to: {}}}",
                                   commandText(move.choice.command), name));
      case Action::FinishWrites:
        addStep(std::format("disk: {{{}: works}}", name));
        return addStep(std::format("disk: {{{}: stalls}}", name));
      case Action::Crash: return addStep(std::format("crash: {0}\n    restart: {0}", name));
      case Action::Deliver: return scheduleArrival(move.choice.message);
    }
  }

  // Performs the move that was scheduled last.
  void perform(const Move& move) {
    const ServerId id = move.server;
    world_.runUntil(time_, *this);
    switch (move.choice.action) {
      case Action::TimeOut: world_.timeOut(id, *this); break;
      case Action::Heartbeat: break;
      case Action::Propose:
        world_.give(id, Propose{{Command(commandText(move.choice.command))}}, *this);
        break;
      case Action::FinishWrites:
        world_.mendDisk(id, *this);
        world_.runUntil(time_, *this);
        world_.stallDisk(id, {}, *this);
        break;
      case Action::Crash:
        world_.crash(id, *this);
        world_.restart(id, *this);
        break;
      case Action::Deliver: world_.give(id, arriving_, *this); break;
    }
    for (const Envelope& message : move.sent) identify(message);
  }

  std::string text() const {
    const Settings settings = settingsOf(bounds_);
    std::string first = bounds_.slowDisks ? "    disk: {all: stalls}\n" : "";
    if (const std::string links = linksText(); !links.empty()) first += "    message:\n" + links;
    const std::string steps = (first.empty() ? "" : "  - at: 0 ms\n" + first) + steps_;
    return std::format(
        "servers: [A, B, C]\nelection timeout: {}\nheartbeat interval: {}\n{}"
        "network: {{loss: 100 %}}\n{}{}until: {}\n",
        durationText(settings.electionTimeoutMin), durationText(settings.heartbeatInterval),
        bounds_.noop ? "" : "no-op: off\n", steps.empty() ? "" : "steps:\n", steps,
        durationText(std::max(time_, Time(betweenMoves))));
  }

 private:
  struct Sent {
    Time time;
    Envelope message;
    std::optional<Envelope> ofPath = {};  // the path's message; only its round may differ
    std::vector<Duration> latencies = {};
  };

  void sent(Time time, const Envelope& message) override {
    linkOf(message).push_back({time, message});
  }
  std::vector<Sent>& linkOf(const Envelope& message) {
    return links_[serverName(message.from) + " -> " + serverName(message.to)];
  }

  // No timer elapses then, so the order of the events is certain.
  Time nextQuietTime() {
    for (Time time = time_ + betweenMoves;; time += betweenMoves) {
      world_.runUntil(time - Duration(1), *this);
      if (world_.nextEvent() != time) return time;
    }
  }

  void addStep(const std::string& action) {
    steps_ += std::format("  - at: {}\n    {}\n", durationText(time_), action);
  }

  // Finds a message of the path among those that were just sent.
  void identify(const Envelope& message) {
    std::vector<Sent>& link = linkOf(message);
    const auto same = std::ranges::find_if(link, [&](const Sent& each) {
      const Message& its = each.message.message;
      return each.time == time_ && !each.ofPath && its.index() == message.message.index() &&
             termOf(its) == termOf(message.message);
    });
    RAFT_ASSERT(same != link.end(), "the simulator sends what the search has sent");
    same->ofPath = message;
  }

  void scheduleArrival(const Envelope& message) {
    std::vector<Sent>& link = linkOf(message);
    const auto same = std::ranges::find_if(link, [&](const Sent& each) {
      return each.ofPath == message && each.latencies.size() < bounds_.copies();
    });
    RAFT_ASSERT(same != link.end(), "a path delivers what it has sent");
    same->latencies.push_back(time_ - same->time);
    arriving_ = same->message;
  }

  // For each link, its messages up to the last that arrives.
  std::string linksText() const {
    std::string out;
    for (auto [link, messages] : links_) {
      while (!messages.empty() && messages.back().latencies.empty()) messages.pop_back();
      std::vector<std::string> fates;
      for (const Sent& each : messages) fates.push_back(scenario::textOf(carriageOf(each)));
      if (!fates.empty()) out += std::format("      {}: [{}]\n", link, text::joined(fates, ", "));
    }
    return out;
  }

  static sim::Carriage carriageOf(const Sent& message) {
    if (message.latencies.empty()) return {.lost = trace::Lost::Chance};
    if (message.latencies.size() == 1) return {.latency = message.latencies[0]};
    return {.latency = message.latencies[0], .copyLatency = message.latencies[1]};
  }

  const Bounds& bounds_;
  sim::World world_;
  std::map<std::string, std::vector<Sent>> links_ = {};
  std::string steps_ = {};
  Time time_ = Time(0);     // when the latest move happened
  Envelope arriving_ = {};  // the message that the latest move delivers
};

}  // namespace

std::string scenarioOf(const std::vector<Move>& path, const Bounds& bounds) {
  Rehearsal rehearsal(bounds);
  for (const Move& move : path) {
    rehearsal.schedule(move);
    if (&move != &path.back()) rehearsal.perform(move);  // the last may fail an assertion
  }
  return rehearsal.text();
}

bool confirms(const scenario::Scenario& scenario, const SearchOptions& options,
              const Result& result) {
  scenario::Run run(scenario, {.judges = options.judges});
  if (scenario::brokenBy(run, [&] { run.finish(); })) return result.violated == failedAssertion;
  if (result.violated) {
    return std::ranges::count(run.violations(), *result.violated,
                              &properties::Violation::property) != 0;
  }
  const sim::World& world = run.world();
  return options.goal({&world.server(1), &world.server(2), &world.server(3)});
}

}  // namespace raft::explore

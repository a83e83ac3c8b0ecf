#include <algorithm>
#include <map>
#include <utility>

#include "hunt/simpler.h"
#include "scenario/run/assertions.h"
#include "scenario/run/run.h"
#include "trace/narrator.h"

namespace raft::hunt {

namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

const sim::Carriage ordinary{.latency = milliseconds(2)};

// What was sent over one link at one moment, in order.
using Sent = std::map<std::pair<Time, std::pair<ServerId, ServerId>>, std::vector<sim::Carriage>>;

struct Listener : trace::FactSink {
  const scenario::Run& run;
  Sent sent = {};

  explicit Listener(const scenario::Run& of) : run(of) {}
  // A message is told before the network takes it.
  void told(const trace::Fact& fact) override {
    const auto* message = fact.as<trace::MessageSent>();
    if (!message) return;
    const auto [from, to] = std::pair(message->envelope.from, message->envelope.to);
    sent[{fact.time, {from, to}}].push_back(run.world().network().next(from, to));
  }
};

Sent sentBefore(const Scenario& scenario, Time end) {
  scenario::Run run(scenario,
                    {.until = end, .skipsImpossible = true, .rules = scenario.rules, .judges = {}});
  Listener listener(run);
  trace::Narrator narrator(listener, run.names());
  scenario::brokenBy(run, [&] { run.finish(&narrator); });  // what the scenario finds
  return std::move(listener.sent);
}

bool changesNetwork(const scenario::Step& step) {
  return step.actions[0].what.is<scenario::ChangeNetwork>();
}

bool isOrdinary(const sim::Carriage& carriage) {
  return carriage == ordinary || carriage.lost == sim::Lost::LinkDown;
}

}  // namespace

Scenario withSingleMessages(const Scenario& scenario, Time end) {
  Scenario out = scenario;
  std::erase_if(out.steps, changesNetwork);
  std::erase_if(out.steps, isOfMessage);
  out.world.link = {.latencyMin = ordinary.latency, .latencyMax = ordinary.latency};
  for (auto [when, carriages] : sentBefore(scenario, end)) {
    while (!carriages.empty() && isOrdinary(carriages.back())) carriages.pop_back();
    if (carriages.empty()) continue;
    std::ranges::replace_if(carriages, isOrdinary, ordinary);
    const auto& [time, link] = when;
    const scenario::Arrow arrow{.from = {scenario::serverAlone(link.first)},
                                .to = {scenario::serverAlone(link.second)}};
    // Behind all that is done the moment before, so that it is about no other message.
    out.steps.push_back({.time = std::max(time - microseconds(1), Time(0)),
                         .actions = {{.what = scenario::ArrangeMessages{{{arrow, carriages}}}}}});
  }
  std::ranges::stable_sort(out.steps, {}, &scenario::Step::time);
  return out;
}

bool speaksOfTheNetwork(const Scenario& scenario) {
  return scenario.world.link != sim::Link() || std::ranges::any_of(scenario.steps, changesNetwork);
}

bool isOfMessage(const scenario::Step& step) {
  return step.actions[0].what.is<scenario::ArrangeMessages>();
}

}  // namespace raft::hunt

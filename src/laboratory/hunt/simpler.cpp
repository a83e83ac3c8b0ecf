#include "hunt/simpler.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <set>

#include "hunt/running.h"
#include "raft/fields.h"
#include "scenario/language/form.h"

namespace raft::hunt {

namespace {

using namespace scenario;
using std::chrono::milliseconds;

Duration rounded(Duration time, Duration unit) { return (time + unit / 2) / unit * unit; }
Time rounded(Time time, Duration unit) { return rounded(time.sinceOrigin(), unit); }

// Changed copies of a value, except those that are as it was.
template <class T>
class Variants {
 public:
  explicit Variants(const T& value) : value_(value) {}

  void add(auto change) {
    T simpler = value_;
    change(simpler);
    if (simpler != value_) out_.push_back(std::move(simpler));
  }
  std::vector<T> all() && { return std::move(out_); }

 private:
  const T& value_;
  std::vector<T> out_ = {};
};
using Candidates = Variants<Scenario>;

// Takes a server out of an action and all its parts. Returns whether something of it is left.
class Leaving {
 public:
  explicit Leaving(ServerId server) : server_(server) {}

  bool operator()(Target& target) const {
    return target.kind != Target::Kind::Server || target.server != server_;
  }
  template <class Item>
  bool operator()(std::vector<Item>& items) const {
    const bool none = items.empty();
    std::erase_if(items, [&](Item& each) { return !(*this)(each); });
    return none || !items.empty();
  }
  template <PlainStruct Part>
  bool operator()(Part& part) const {
    return withFields(part, [&](auto&... fields) { return ((*this)(fields) && ...); });
  }
  template <class Other>
  bool operator()(Other&) const {  // names no server
    return true;
  }
  bool operator()(ChangeMembers& action) const {
    for (auto* each : {&action.all, &action.add, &action.learners, &action.remove}) (*this)(*each);
    return action != ChangeMembers();
  }
  bool operator()(Partition& action) const {
    (*this)(action.bridge);
    return (*this)(action.groups);
  }

 private:
  ServerId server_;
};

// What a client may do less than another, the least first.
std::vector<ClientSettings> simpleClients() {
  return {{},
          {{.requests = 1}, {}},
          {{.requests = 1}, {.keys = 1}},
          {{.requests = 2}, {.keys = 1}},
          {{.requests = 2}, {.session = true, .keys = 1}},
          {{.interval = milliseconds(20)}, {}}};
}

// Those that take a message from A to B in a plainer way.
std::vector<sim::Carriage> simplerCarriages(const sim::Carriage& carriage) {
  std::vector<sim::Carriage> out;
  if (carriage.lost) return out;
  const auto add = [&](const sim::Carriage& simpler) {
    const bool atOnce = !simpler.lost && simpler.latency == Duration(0);
    if (simpler != carriage && !atOnce) out.push_back(simpler);
  };
  if (carriage.copyLatency) add({.latency = carriage.latency});
  if (carriage.copyLatency) add({.latency = *carriage.copyLatency});
  if (!carriage.copyLatency) add({.lost = sim::Lost::Chance});
  for (const milliseconds unit : {milliseconds(10), milliseconds(1)}) {
    sim::Carriage rounder = carriage;
    rounder.latency = rounded(rounder.latency, unit);
    if (rounder.copyLatency) rounder.copyLatency = rounded(*rounder.copyLatency, unit);
    add(rounder);
  }
  return out;
}

std::vector<LinkPatch> simplerPatches(const LinkPatch& patch) {
  Variants<LinkPatch> variants(patch);
  variants.add([](LinkPatch& each) { each.latencyMin = each.latencyMax = std::nullopt; });
  variants.add([](LinkPatch& each) { each.lossPerMillion.reset(); });
  variants.add([](LinkPatch& each) { each.duplicatePerMillion.reset(); });
  variants.add([](LinkPatch& each) { each.latencyMin = each.latencyMax; });
  std::vector<LinkPatch> out = std::move(variants).all();
  std::erase(out, LinkPatch());
  return out;
}

std::vector<Action::What> simplerActions(const Action::What& what) {
  std::vector<Action::What> out;
  const auto* action = what.as<ServerAction>();
  if (action && action->whole) {
    out.push_back(ServerAction{.verb = action->verb, .targets = action->targets});
  }
  if (const auto* propose = what.as<scenario::Propose>()) {
    const std::size_t count = propose->commands.size();
    for (const std::size_t fewer : std::set{count / 2, count - 1}) {
      if (fewer == 0) continue;
      scenario::Propose simpler = *propose;
      simpler.commands.resize(fewer);
      out.push_back(std::move(simpler));
    }
  }
  const Partition alone{
      .groups = {{{.kind = Target::Kind::Leader}}, {{.kind = Target::Kind::Others}}}};
  if (what.is<Partition>() && what != Action::What(alone)) out.push_back(alone);
  if (const auto* messages = what.as<ArrangeMessages>()) {
    for (std::size_t i = 0; i < messages->links[0].next.size(); ++i) {
      for (const sim::Carriage& simpler : simplerCarriages(messages->links[0].next[i])) {
        ArrangeMessages changed = *messages;
        changed.links[0].next[i] = simpler;
        out.push_back(std::move(changed));
      }
    }
  }
  if (const auto* network = what.as<ChangeNetwork>()) {
    for (const LinkPatch& simpler : simplerPatches(network->patch.all)) {
      out.push_back(ChangeNetwork{.patch = {.all = simpler}});
    }
  }
  return out;
}

// Whether its settings allow leases (thesis §6.4.1). Otherwise it would find old reads in any case,
// and not show the mistake that the hunt has found.
bool mayHaveLeases(const Scenario& scenario) {
  const std::vector<sim::HostSettings>& all = scenario.world.hosts;
  const Duration timeout = all[0].raft.electionTimeoutMin;
  return std::ranges::none_of(all, ofRaft(&SettingsExtensions::leases)) ||
         std::ranges::all_of(all, [&](const sim::HostSettings& each) {
           return each.raft.beyond.leaderStickiness && each.raft.electionTimeoutMin == timeout;
         });
}

}  // namespace

Scenario withoutPart(const Scenario& scenario, std::size_t from, std::size_t count) {
  std::vector<std::size_t> part(count);
  std::iota(part.begin(), part.end(), from);
  return without(scenario, part);
}

std::vector<Scenario> withoutPairs(const Scenario& scenario) {
  constexpr std::size_t few = 24;
  std::vector<Scenario> out;
  const std::size_t steps = scenario.steps.size();
  if (steps > few) return out;
  for (std::size_t a = 0; a < steps; ++a) {
    for (std::size_t b = a + 1; b < steps; ++b) out.push_back(without(scenario, {a, b}));
  }
  return out;
}

std::vector<Scenario> withFewerClients(const Scenario& scenario) {
  const std::vector<ClientSettings>& clients = scenario.clients;
  Candidates out(scenario);
  for (std::size_t i = 0; i < clients.size(); ++i) {
    const auto place = static_cast<std::ptrdiff_t>(i);
    out.add([&](Scenario& each) { each.clients.erase(each.clients.begin() + place); });
  }
  for (std::size_t i = 0; i < clients.size(); ++i) {
    const std::vector<ClientSettings> simple = simpleClients();
    const auto end = std::ranges::find(simple, clients[i]);
    for (auto less = simple.begin(); less != end; ++less) {
      out.add([&](Scenario& each) { each.clients[i] = *less; });
    }
    if (end != simple.end()) continue;
    const auto reset = [&](auto setting) {
      out.add([&](Scenario& each) { each.clients[i].*setting = simple[0].*setting; });
    };
    reset(&ClientSettings::interval);
    reset(&ClientSettings::timeout);
    reset(&ClientSettings::session);
    reset(&ClientSettings::keys);
  }
  return std::move(out).all();
}

std::vector<Scenario> withFewerServers(const Scenario& scenario) {
  const ServerId last = scenario.world.servers;
  if (last == ServerId(1)) return {};
  Scenario out = scenario;
  setServers(out.world, last.value - 1);
  out.names.pop_back();
  if (out.world.members) out.world.members->erase(last);
  if (out.world.members && out.world.members->empty()) out.world.members.reset();
  std::erase_if(out.steps, [&](Step& step) { return !step.actions[0].what.visit(Leaving(last)); });
  return {std::move(out)};
}

std::vector<Scenario> withSimplerSettings(const Scenario& scenario) {
  Candidates out(scenario);
  const ServerSet servers = ServerSet::firstServers(scenario.world.servers);
  const auto reset = [&](const ServerSetting& setting, const ServerSet& of) {
    out.add([&](Scenario& each) {
      for (ServerId id : of) setting.reset(each.world.hosts[id.value - 1]);
    });
  };
  out.add([](Scenario& each) { each.world.members.reset(); });
  out.add([](Scenario& each) { each.sessions = {}; });
  out.add([](Scenario& each) { each.world.link = {}; });
  for (const ServerSetting& setting : serverSettings()) reset(setting, servers);
  // Of one server alone; of a range, one end.
  for (const ServerSetting& setting : serverSettings()) {
    for (ServerId id : servers) reset(setting, {id});
  }
  out.add([](Scenario& each) { each.world.link.lossPerMillion = 0; });
  out.add([](Scenario& each) { each.world.link.duplicatePerMillion = 0; });
  if (scenario.world.link != sim::Link()) {
    out.add([](Scenario& each) { each.world.link.latencyMin = each.world.link.latencyMax; });
  }
  out.add([](Scenario& all) {
    for (sim::HostSettings& each : all.world.hosts) each.disk.latencyMin = each.disk.latencyMax;
  });
  out.add([&](Scenario& all) {
    for (sim::HostSettings& each : all.world.hosts) {
      if (each.raft.electionTimeoutMax == Settings().electionTimeoutMax) continue;
      each.raft.electionTimeoutMin = each.raft.electionTimeoutMax;
    }
  });
  std::vector<Scenario> simpler = std::move(out).all();
  std::erase_if(simpler, std::not_fn(mayHaveLeases));
  return simpler;
}

std::vector<Scenario> withSimplerSteps(const Scenario& scenario) {
  Candidates out(scenario);
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    for (const Action::What& simpler : simplerActions(scenario.steps[i].actions[0].what)) {
      out.add([&](Scenario& each) { each.steps[i].actions[0].what = simpler; });
    }
  }
  return std::move(out).all();
}

std::vector<Scenario> withRounderTimes(const Scenario& scenario) {
  Candidates out(scenario);
  for (const milliseconds unit : {milliseconds(100), milliseconds(10), milliseconds(1)}) {
    out.add([&](Scenario& each) {
      for (Step& step : each.steps) step.time = rounded(*step.time, unit);
    });
    for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
      out.add([&](Scenario& each) {
        each.steps[i].time = rounded(*each.steps[i].time, unit);
        const bool inOrder = std::ranges::is_sorted(each.steps, {}, &Step::time);
        if (!inOrder) each.steps[i].time = scenario.steps[i].time;
      });
    }
  }
  std::vector<Scenario> rounder = std::move(out).all();
  // What they find may come a little later.
  for (Scenario& each : rounder) *each.until += milliseconds(100);
  return rounder;
}

}  // namespace raft::hunt

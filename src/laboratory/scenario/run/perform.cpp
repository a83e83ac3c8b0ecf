// Performs actions: finds their servers and the reasons why they are impossible.
#include <algorithm>

#include "scenario/language/parse.h"
#include "scenario/language/print.h"
#include "scenario/run/run.h"
#include "trace/opening.h"

namespace raft::scenario {

// One action. If it is impossible, it notes the reason; its earlier parts may have happened.
struct Run::Doing {
  Run& run;
  const Step& step;
  const Position at;  // in the file
  sim::World& world = run.world_;
  trace::Phrase say = trace::Phrase(run.names_);
  ServerSet acted = {};     // the servers that a step's `as` names
  std::string cannot = {};  // the first reason why it is impossible

  template <class... Args>
  void refuse(trace::Pattern<std::type_identity_t<Args>...> why, const Args&... args) {
    if (cannot.empty()) cannot = say(why, args...);
  }
  template <class... Args>
  void tell(trace::Pattern<std::type_identity_t<Args>...> what, const Args&... args) {
    run.say(say(what, args...));
  }

  // The servers that `target` means. If it means one of several, chooses one that is not `taken`.
  // Refuses the action if there is none.
  ServerSet resolve(const Target& target, const ServerSet& taken = {}) {
    const ServerSet all = ServerSet::firstServers(world.size());
    if (target.kind == Target::Kind::All) return all;
    if (target.kind == Target::Kind::Others) {
      if ((all - taken).empty()) refuse("there are no others");
      return all - taken;
    }
    const ServerSet meant = serversOf(target, run.scene(run.baseline_));
    const bool isOne =
        target.kind == Target::Kind::AFollower || target.kind == Target::Kind::ACandidate;
    ServerSet found = isOne ? meant - taken : meant;
    if (found.empty() && target.kind == Target::Kind::Named) {
      refuse("no server is named '%' yet", target.name);
    } else if (found.empty()) {
      const std::optional<RoleName> role = roleOf(target.kind);
      refuse("there is no %% now", meant.empty() ? "" : "other ", role ? nameOf(*role) : "server");
    } else if (isOne) {
      std::uint64_t skip = run.chance_.below(found.size());
      for (ServerId id : found) {
        if (skip-- == 0) return {id};
      }
    }
    return found;
  }
  // The same for several targets. Each excludes the earlier ones.
  ServerSet resolve(const std::vector<Target>& targets, const ServerSet& taken = {}) {
    ServerSet out;
    for (const Target& each : targets) out = out | resolve(each, taken | out);
    return out;
  }
  // The server to ask. `refusal` is what it cannot do while it is down or paused.
  std::optional<ServerId> whomToAsk(const Target& target, const char* refusal) {
    const ServerSet meant = resolve(target);
    if (meant.size() != 1) {
      refuse("expected one server, not several");
      return std::nullopt;
    }
    const ServerId id = *meant.begin();
    if (isIn(StateWord::Running, id, world)) return id;
    refuse("% is %: it %", id, world.isUp(id) ? "paused" : "down", refusal);
    return std::nullopt;
  }

  // The reason why this is impossible for the server, such as "is down", or an empty text.
  std::string obstacle(const ServerAction& action, ServerId id) const {
    using enum ServerAction::Verb;
    const ServerAction::Verb verb = action.verb;
    const StateWord state = !world.isUp(id)      ? StateWord::Down
                            : world.isPaused(id) ? StateWord::Paused
                                                 : StateWord::Running;
    if (const char* why = contradiction(verb, state)) return why;
    if (action.whole && !run.options_.foreign && !world.isWriting(id)) return "writes nothing now";
    const Server& server = world.server(id);
    if (verb == TimeOut && server.isLeader()) return "leads and has no election timeout";
    if (verb == TimeOut && !server.mayStand()) return "starts no elections";
    if (verb != Snapshot || server.lastApplied != server.log.baseIndex()) return "";
    if (!server.snapshot.exists()) return "has applied nothing yet";
    return say("has a snapshot up to index % already, and has applied nothing since",
               server.lastApplied);
  }
  void operator()(const ServerAction& action) {
    ServerSet meant;  // check everything before the first change
    for (const Target& target : action.targets) {
      for (ServerId id : resolve(target, meant)) {
        const std::string why = obstacle(action, id);
        if (why.empty()) {
          meant.insert(id);
        } else if (target.kind != Target::Kind::All) {
          refuse("% %", id, why);
        }
      }
    }
    if (meant.empty()) {
      refuse("%", action.whole ? "nobody writes anything now"
                               : "no server is in the right state for it");
    }
    if (!cannot.empty()) return;
    for (ServerId id : meant) {
      switch (action.verb) {
        case ServerAction::Verb::Crash: world.crash(id, run, action.whole); break;
        case ServerAction::Verb::Restart: world.restart(id, run); break;
        case ServerAction::Verb::Pause: world.pause(id, run); break;
        case ServerAction::Verb::Resume: world.resume(id, run); break;
        case ServerAction::Verb::Snapshot: world.takeSnapshot(id, run); break;
        case ServerAction::Verb::TimeOut:  // told, because the settings do not allow such a timeout
          tell("The election timeout of % is cut short", id);
          world.timeOut(id, run);
          break;
      }
    }
    acted = meant;
  }

  void operator()(const Suspect& action) {
    const ServerSet down = resolve(action.servers);
    const ServerSet by = those(resolve(action.by, down) - down,
                               [&](ServerId id) { return isIn(StateWord::Running, id, world); });
    if (by.empty()) refuse("the hint goes to no other server that runs");
    for (ServerId id : by) {
      if (world.mayTakeHints(id)) continue;
      refuse("% could break another server's lease after a hint: set `leases` on all servers", id);
    }
    if (!cannot.empty()) return;
    for (ServerId id : by) world.hint(id, down, run);
  }

  void operator()(const Propose& action) {
    const std::optional<ServerId> to = whomToAsk(action.to, "accepts no command");
    if (!to) return;
    for (const std::string& command : action.commands) {
      world.give(*to, raft::Propose{.commands = {Command(command)}}, run);
    }
    acted = {*to};
  }
  void operator()(const ReadKey& action) {
    const std::optional<ServerId> from = whomToAsk(action.from, "answers no read");
    if (!from) return;
    world.read(*from, Command(action.key), action.local, run);
    acted = {*from};
  }
  void operator()(const TransferLeadership& action) {
    const ServerSet from = resolve(action.from);
    const ServerSet to = resolve(action.to, from);
    if (from.size() != 1 || to.size() != 1) {
      return refuse("leadership can be transferred to one server, not to several");
    }
    if (!whomToAsk(serverAlone(*from.begin()), "cannot transfer leadership")) return;
    world.give(*from.begin(), raft::TransferLeadership{.to = *to.begin()}, run);
    acted = to;
  }
  // The leader reports the result. A refusal is part of the story.
  void operator()(const ChangeMembers& action) {
    const std::optional<ServerId> leader = world.leader();
    if (!leader) {
      return refuse("there is no leader now, and only a leader changes the configuration");
    }
    ChangeConfiguration wish;
    wish.voters = resolve(action.all.empty() ? action.add : action.all);
    wish.learners = resolve(action.learners);
    wish.removed = action.all.empty() ? resolve(action.remove)
                                      : world.server(*leader).configuration.members() - wish.voters;
    if (cannot.empty()) world.give(*leader, wish, run);
  }

  void operator()(const ChangeDisks& action) {
    for (const auto& [targets, fault] : action.disks) {
      ServerSet meant = resolve(targets);
      if (fault.verb == DiskAction::Verb::Mend) {
        const ServerSet working = those(meant, [&](ServerId id) {
          const sim::DiskFaults& its = world.diskFaults(id);
          return !its.any() || its.until <= world.now();
        });
        const bool all = targets == std::vector{Target{}};
        if (!all && !working.empty()) refuse("the disk of % works", *working.begin());
        meant = meant - working;
        if (meant.empty()) refuse("all disks work");
      }
      for (ServerId id : meant) {
        if (cannot.empty()) change(id, fault);
        if (cannot.empty()) acted.insert(id);
      }
      if (!cannot.empty()) return;
    }
  }
  void change(ServerId id, const DiskAction& fault) {
    const std::optional<Time> until =
        fault.span ? std::optional(world.now() + *fault.span) : std::nullopt;
    switch (fault.verb) {
      case DiskAction::Verb::Stall: return world.stallDisk(id, until, run);
      case DiskAction::Verb::Fail: {
        trace::WritesFail which = fault.failing;
        which.until = until;
        return world.failWrites(id, which, run);
      }
      case DiskAction::Verb::Mend: return world.mendDisk(id, run);
      case DiskAction::Verb::FlipBit: {
        const Log& log = world.disk(id).log;
        if (fault.entry > log.baseIndex() && fault.entry <= log.lastIndex()) {
          return world.flipBit(id, fault.entry, run);
        }
        return refuse("there is no entry % on the disk of %", fault.entry, id);
      }
      case DiskAction::Verb::Lose:
        if (world.isUp(id)) world.crash(id, run, {}, true);
        return world.loseDisk(id, run);
    }
  }

  ServerSet group(const std::vector<Target>& targets, ServerSet& placed) {
    ServerSet out;
    for (const Target& target : targets) {
      const ServerSet some = resolve(target, placed);
      const ServerSet twice = some & placed;
      if (!twice.empty()) refuse("% is in two groups", *twice.begin());
      placed = placed | some;
      out = out | some;
    }
    return out;
  }
  void operator()(const Partition& action) {
    ServerSet placed;
    const ServerSet bridge = group(action.bridge, placed);
    std::vector<ServerSet> groups(action.groups.size());
    for (const bool others : {false, true}) {  // `others` depend on the rest
      for (std::size_t i = 0; i < groups.size(); ++i) {
        if (isOthers(action.groups[i]) == others) groups[i] = group(action.groups[i], placed);
      }
    }
    if (!cannot.empty()) return;
    const ServerSet rest = ServerSet::firstServers(world.size()) - placed;
    if (!rest.empty()) groups.push_back(rest);
    for (ServerSet& each : groups) each = each | bridge;
    const bool apart = std::ranges::any_of(allLinks(), [&](const Ends& link) {
      return world.network().link(link.from, link.to).up && isCut(link);
    });
    if (groups.size() == 1 && !apart) {
      return refuse("all servers are in one group: expected at least two groups");
    }
    world.partition(std::move(groups), run);
  }
  void operator()(const Heal& action) {
    const auto is = [&](const Ends& link) { return isCut(link); };
    if (std::ranges::none_of(allLinks(), is)) return refuse("no link is cut");
    if (action.links.empty()) return world.heal(run);
    Links links;
    for (const Arrow& arrow : action.links) {
      std::ranges::copy_if(linksOf(arrow), std::back_inserter(links), is);
    }
    if (links.empty()) refuse("these links work");
    if (!cannot.empty()) return;
    for (const auto& [from, to] : links) world.heal(from, to, run);
  }

  // The links that an arrow means. `others` are the servers that do not stand at the other end.
  struct Ends {
    ServerId from;
    ServerId to;
  };
  using Links = std::vector<Ends>;
  Links linksOf(const Arrow& arrow) {
    const bool open = isOthers(arrow.from);
    ServerSet from = open ? ServerSet() : resolve(arrow.from);
    const ServerSet to = resolve(arrow.to, from);
    if (open) from = resolve(arrow.from, to);
    Links out;
    for (ServerId a : from) {
      for (ServerId b : to - ServerSet{a}) {
        out.push_back({a, b});
        if (arrow.bothWays) out.push_back({b, a});
      }
    }
    return out;
  }
  Links allLinks() { return linksOf({{Target{}}, {Target{}}}); }
  bool isCut(const Ends& link) const { return !world.network().isUp(link.from, link.to); }
  // Returns whether a link changed.
  bool setLinks(const Links& links, const LinkPatch& patch, std::optional<bool> up = {}) {
    bool any = false;
    for (const auto& [from, to] : links) {
      trace::Link link = world.network().link(from, to);
      patch.applyTo(link);
      link.up = up.value_or(link.up);
      if (link == world.network().link(from, to)) continue;
      world.setLink(from, to, link, run);
      any = true;
    }
    return any;
  }
  void operator()(const Cut& action) {
    for (const Arrow& arrow : action.arrows) {
      const Links links = linksOf(arrow);
      if (!cannot.empty()) return;
      const std::string text = textOf(arrow, run.scenario_->names);
      if (links.empty()) return refuse("% is not a link: expected two different servers", text);
      if (!setLinks(links, {}, action.up)) {
        return refuse("% is %", text, action.up ? "not cut" : "cut already");
      }
      run.lookAtCut(at);
    }
  }
  void operator()(const ChangeNetwork& action) {
    setLinks(allLinks(), action.patch.all);
    for (const auto& [arrow, patch] : action.patch.links) {
      const Links links = linksOf(arrow);
      if (!cannot.empty()) return;
      setLinks(links, patch);
    }
  }
  // Told at once, because the message may arrive much later.
  void operator()(const ArrangeMessages& action) {
    for (const auto& [arrow, next] : action.links) {
      const Links links = linksOf(arrow);
      if (!cannot.empty()) return;
      for (const auto& [from, to] : links) {
        const char* which = "The next message";
        for (const sim::Carriage& each : next) {
          world.arrange(from, to, each);
          tell("% from % to % %", which, from, to, textOf(each));
          which = "The one after that";
        }
      }
    }
  }

  void operator()(const ChangeFlights& action) {
    for (const auto& [arrow, fate] : action.links) {
      const Links links = linksOf(arrow);
      if (links.size() != 1) refuse("a message is on one link: expected one such as A -> B");
      if (!cannot.empty()) return;
      change(links.front(), fate);
    }
  }
  void change(const Ends& link, const MessageFate& fate) {
    const std::vector<sim::Flight> flights = world.flights();
    const auto flight = std::ranges::find_if(flights, [&](const sim::Flight& each) {
      return each.message.from == link.from && each.message.to == link.to &&
             each.ticket.number == fate.number;
    });
    if (flight == flights.end()) {
      return refuse("message % from % to % is not in flight", fate.number, link.from, link.to);
    }
    tell("On the link from % to %, %", link.from, link.to, textOf(fate));
    switch (fate.kind) {
      case MessageFate::Kind::IsLost: return world.drop(*flight, run);
      case MessageFate::Kind::Arrives:
        return world.delay(run.delayed_.emplace_back(*flight), fate.in, run);
      case MessageFate::Kind::GetsCopy: return world.duplicate(*flight, fate.in, run);
    }
  }

  void operator()(const DrawAnew& action) {
    world.reseed(action.seed);
    run.drawFrom(action.seed);
    tell("From now on, all random numbers come from seed %", action.seed);
  }
  void operator()(const Note& note) {
    std::string text = note.text;
    if (text.ends_with('.') && !text.ends_with("..")) text.pop_back();  // the story adds it
    run.say(std::move(text));
  }
  void operator()(const NameServers& naming) {
    const ServerSet meant = resolve(naming.targets);
    if (cannot.empty()) bind(naming.name, meant);
  }
  // From now on, `name` means these servers. The story says so, because later sentences use it.
  void bind(const std::string& name, const ServerSet& servers) {
    run.bindings_[name] = servers;
    tell("%% '%'", trace::namingRemark, servers, name);
  }
  void operator()(const Expect& action) { run.expect(action); }
  void operator()(const AskWhy& question) { run.answer(question); }
  void operator()(const Watch& watch) { run.watch(watch, step, at); }
};

void Run::act(const Step& step, const Action& action) {
  Doing doing{.run = *this, .step = step, .at = action.at};
  const Random chance = chance_;
  action.what.visit(doing);
  if (step.as && !doing.acted.empty()) doing.bind(*step.as, doing.acted);
  if (doing.cannot.empty()) return;
  const auto tellSkipped = [&] {
    say("Skipped '" + textOf(action, scenario_->names) + "': " + doing.cannot);
  };
  if (step.repeats()) return tellSkipped();
  result_.impossible.push_back({action.at, doing.cannot});
  if (scenario_->skipsImpossible) tellSkipped();
  if (scenario_->skipsImpossible || options_.skipsImpossible) {
    chance_ = chance;  // the rest of the run continues as if the step did not exist
    return skipped_.push_back(next_);
  }
  breakOff(action.at, "this can be done: " + textOf(action, scenario_->names), doing.cannot);
}

}  // namespace raft::scenario

// The actual state, beside a failed expectation, and the answers to why it is so.
#include <algorithm>
#include <ranges>

#include "explain/given_logs.h"
#include "kv/request.h"
#include "scenario/answers/evaluate.h"
#include "scenario/language/print.h"
#include "scenario/language/vocabulary.h"
#include "scenario/store/store.h"
#include "trace/state.h"

namespace raft::scenario {
namespace {

using trace::text;

// The words of the current state, by kind of condition.
struct Instead {
  const Scene& scene;
  ServerSet deciding;  // these come first, because a story tells only the first line
  const sim::World& world = scene.world;
  const trace::Phrase& say = scene.say;

  template <class TextOf>
  static std::string each(const ServerSet& servers, std::string_view between, TextOf textOf) {
    std::string out;
    for (ServerId id : servers) out.append(out.empty() ? "" : between).append(textOf(id));
    return out;
  }
  // A line for each server, up to a limit.
  template <class TextOf>
  std::string lines(const ServerSet& servers, TextOf textOf) const {
    constexpr std::uint32_t most = 7;
    std::uint32_t place = 0;
    std::string out;
    for (const ServerSet& part : {servers & deciding, servers - deciding}) {
      for (ServerId id : part) {
        if (++place <= most) out.append(out.empty() ? "" : "\n").append(textOf(id));
      }
    }
    return out + (place > most ? "\n… and " + text(place - most) + " more" : "");
  }
  std::string subject(ServerId id) const {
    if (!world.isUp(id)) return say("%, which is down,", id);
    return world.isPaused(id) ? say("%, which is paused,", id) : say("%", id);
  }
  std::string states(const ServerSet& servers) const {
    return lines(servers, [&](ServerId id) {
      return say("% % %", subject(id), world.isUp(id) ? "is" : "was",
                 trace::stateInWords(world.server(id), scene.names));
    });
  }
  // "A has committed 1^1 (no-op), 2^1 (SetX=10)", with commands, because the condition names them.
  // Of many entries only the last ones.
  std::string reachedBy(const Who& who, Stage stage) const {
    constexpr std::uint32_t most = 10;
    const char* how = stage == Stage::Committed ? "committed "
                      : stage == Stage::Applied ? "applied "
                                                : "";
    return lines(spokenOf(who, scene), [&](ServerId id) {
      const Log log = scene.logOf(id);
      const Index last = reached(world.server(id), stage);
      const Index left = last > Index(most) ? last - most : Index(0);
      const Index first = std::max(log.baseIndex(), left) + 1;
      return say("% has %%%", subject(id), how, first > Index(1) ? "… " : "",
                 trace::entriesInFull(first, log.between(first, last), most));
    });
  }
  std::string leaders() const {
    const std::string all = each(leadersIn(scene), ", ", [&](ServerId id) {
      return say("% leads term %", id, world.server(id).currentTerm);
    });
    return all.empty() ? "there is no leader" : all;
  }
  std::string membership() const {
    const std::optional<ServerId> leader = world.leader();
    if (!leader) return leaders();
    const Server& server = world.server(*leader);
    return say("leader % uses the configuration %%", leader, server.configuration,
               server.configurationIndex > server.commitIndex ? ", which is not committed"
               : server.as<Leader>()->beyond.changing         ? ", with a change in progress"
                                                              : "");
  }

  std::string operator()(const LeaderExists&) const { return leaders(); }
  std::string operator()(const LeaderIs&) const { return leaders(); }
  std::string operator()(const NewLeaderExists& c) const {
    const std::optional<ServerId> leader = world.leader();
    if (c.heardBy == NewLeaderExists::HeardBy::Anyone || !leader) return leaders();
    return say("%; of all running servers, % know it", leaders(), followersOf(*leader, scene));
  }
  std::string operator()(const EntryCommits&) const {
    return say("the highest index known as committed is %; when the expectation began, it was %",
               scene.happenings.committed().lastIndex(), scene.baseline.highestCommit);
  }
  std::string operator()(const TermChanges&) const {
    return say("the highest term is %; when the expectation began, it was %",
               baselineOf(world, scene.happenings).highestTerm, scene.baseline.highestTerm);
  }
  std::string operator()(const Standing&) const { return membership(); }
  std::string operator()(const ChangeUnderWay&) const { return membership(); }
  std::string operator()(const RequestIs& c) const {
    const bool ofChange = c.kind == RequestIs::Kind::Change;
    const std::optional<explain::RequestState> state = stateOf(c.kind, scene.journal);
    if (!state) return say("no % was requested", ofChange ? "membership change" : "transfer");
    return say("% is %", vocabulary::rowFor(vocabulary::requestKinds, c.kind).one,
               vocabulary::rowFor(vocabulary::requests, *state).one);
  }
  std::string operator()(const Happens& c) const {
    Happens asked = c;  // "nobody crashes" denies that a server does
    if (c.who.each == Who::Each::None) asked.who.each = Who::Each::Any;
    const bool happens = holds({.at = {}, .text = {}, .what = asked}, scene);
    return say("at that moment it %\n%", happens ? "happens" : "does not happen",
               states(spokenOf(c.who, scene)));
  }
  std::string operator()(const HasState& c) const { return states(spokenOf(c.who, scene, true)); }
  std::string operator()(const VotedFor& c) const {
    return each(spokenOf(c.who, scene), ", ", [&](ServerId id) {
      const Server& server = world.server(id);
      return say("% has voted for % in term %", id, server.votedFor, server.currentTerm);
    });
  }
  std::string operator()(const MajorityHas&) const { return reachedBy({}, Stage::InLog); }
  std::string operator()(const Occurred& c) const { return explainEvent(c, false, scene).verdict; }
  std::string operator()(const InSameTerm& c) const {
    std::string out;
    for (const auto& [term, servers] : byTerm(spokenOf(c.who, scene), scene)) {
      out += say("%% {is|are} in term %", out.empty() ? "" : "; ", servers, term);
    }
    return out;
  }
  std::string operator()(const CarriedOut& c) const { return reachedBy(c.who, Stage::Applied); }
  std::string operator()(const ValueIs& c) const {
    return each(spokenOf(c.who, scene), "\n", [&](ServerId id) {
      if (!world.isUp(id)) return say("% is down", id);
      const std::optional<Command> value = world.machine(id).find(Command(std::string_view(c.key)));
      return say("% is % on %", c.key, value ? trace::commandText(*value) : "nothing", id);
    });
  }
  std::string operator()(const ClientIsDone& c) const {
    const sim::Client& client = world.clients()[c.client - 1];
    const std::uint64_t all = client.settings.requests;
    return say("client % is at request %%", client.id, client.request,
               all == 0 ? " and makes requests without end" : " of " + text(all));
  }
  std::string operator()(const ReadReturned&) const {
    const std::optional<trace::ReadDeed>& last = world.lastRead();
    if (!last) return "nothing has been read yet";
    if (const auto* asked = std::get_if<trace::ReadAsked>(&*last)) {
      return say("% has not answered the read yet", asked->server);
    }
    if (const auto* answered = std::get_if<trace::ReadAnswered>(&*last)) {
      return "the read returned " +
             (answered->value ? trace::commandText(*answered->value) : "nothing");
    }
    return say("% did not answer the read", std::get<trace::ReadUnanswered>(*last).server);
  }
  template <class Other>
  std::string operator()(const Other& c) const {
    if constexpr (requires { c.stage; }) {
      return reachedBy(c.who, c.stage);
    } else {
      return states(spokenOf(c.who, scene));
    }
  }
};

// The servers that decide a condition alone: those that break "all …", or fulfil "A or B …".
ServerSet decidersOf(const Condition& condition, const Scene& scene) {
  return condition.what.visit([&](const auto& c) {
    if constexpr (requires { c.who.each; }) {
      const bool ofAll = c.who.each == Who::Each::All && !c.who.targets.empty();
      return those(scene.all(), [&](ServerId id) {
        auto alone = c;
        alone.who = {.targets = {serverAlone(id)}};
        return holds({.at = {}, .text = {}, .what = alone}, scene) != ofAll;
      });
    }
    return ServerSet();
  });
}

// "2^1 (SetX=2)"
std::string entryIn(const Log& log, Index index) {
  return trace::entriesInFull(index, log.between(index, index));
}

// Whether the condition is a denial: "A is not leader", "nobody is leader".
bool denies(const Condition& condition) {
  const bool nobody = condition.what.visit([](const auto& c) {
    if constexpr (requires { c.who.each; }) return c.who.each == Who::Each::None;
    return false;
  });
  return condition.negated != nobody;
}

// The sentence with a "not" more or less. With several servers, neither of the two may hold.
Condition opposite(Condition condition) {
  using Count = LeaderExists::Count;
  using Outcome = ReadReturned::Outcome;
  auto* leaders = condition.what.as<LeaderExists>();
  auto* read = condition.what.as<ReadReturned>();
  const bool isNobody = denies(condition) != condition.negated;
  if (leaders && leaders->count != Count::Several) {
    leaders->count = leaders->count == Count::None ? Count::Some : Count::None;
  } else if (read && read->outcome != Outcome::Value) {
    read->outcome = read->outcome == Outcome::Answered ? Outcome::Unanswered : Outcome::Answered;
  } else if (isNobody) {
    condition.what.visit([](auto& c) {
      if constexpr (requires { c.who.each; }) c.who.each = Who::Each::Any;
    });
  } else if (!condition.what.is<LeaderIs, EntriesAre, ReachedIndex>()) {  // no words deny these
    condition.negated = !condition.negated;
  }
  return condition;
}

std::string verdictOn(const Condition& condition, const Scene& scene) {
  ServerNames names;
  for (ServerId id : scene.all()) names.push_back(scene.names.of(id));
  for (const Condition& each : {condition, opposite(condition)}) {
    if (!holds(each, scene)) continue;
    return textOf(each, names) + (each.what.is<VotedFor>() ? " in its current term" : "");
  }
  return scene.say("\"%\" does not hold", textOf(condition, names));
}

// Before anything has happened, only the given logs can tell whether an entry is committed.
std::optional<explain::Commitment> byGivenLogs(const Condition& condition, const Scene& scene) {
  if (scene.world.now() != Time(0) || scene.world.leader() ||
      scene.happenings.committed().lastIndex() != Index{0}) {
    return std::nullopt;
  }
  const explain::View view = viewOf(scene);
  if (condition.what.is<EntryCommits>() &&
      view[explain::authority(view)].log.lastIndex() != Index{0})
    return explain::judgeGivenLogs(view);
  const auto* asked = condition.what.as<HasThing>();
  if (!asked || asked->stage != Stage::Committed || !asked->who.targets.empty())
    return std::nullopt;
  const std::optional<Spread> entry = widestSpread(asked->thing, scene);
  if (!entry) return std::nullopt;
  explain::Commitment out = explain::judgeGivenEntry(view, entry->index, entry->term);
  out.verdict = scene.say("% %", thingText(asked->thing, scene), out.verdict);
  return out;
}

}  // namespace

std::string thingText(const EntryPattern& thing, const Scene& scene) {
  return scene.say.of(
      "{command?$command|noop?a no-op|index?entry $index|an entry}{term? of term $term}", {thing});
}

std::string insteadOf(const Condition& condition, const Scene& scene) {
  return condition.what.visit(Instead{scene, decidersOf(condition, scene)});
}

explain::View viewOf(const Scene& scene) {
  const sim::World& world = scene.world;
  const ServerSet all = scene.all();
  explain::View view;
  view.now = world.now();
  view.names = scene.names;
  view.journal = &scene.journal;
  view.committed = &scene.happenings.committed();
  view.up = those(all, [&](ServerId id) { return world.isUp(id); });
  view.paused = those(all, [&](ServerId id) { return world.isPaused(id); });
  view.badDisks = those(all, [&](ServerId id) { return world.diskFaults(id).any(); });
  view.forecast = [&world] { return forecastOf(world); };
  for (ServerId id : all) {
    view.disks.push_back(&world.disk(id).log);
    view.applied.push_back(world.machine(id).lastApplied());
    view.servers.push_back(&world.server(id));
    view.due.push_back(world.deadline(id));
    view.clocks.push_back(world.clock(id));
    view.writeTime.push_back(world.diskSpeed(id).latencyMin);
    view.reaches.push_back(those(all, [&](ServerId to) {
      return id == to || (world.network().isUp(id, to) &&  // a link that loses everything is down
                          world.network().link(id, to).lossPerMillion < 1'000'000);
    }));
    std::vector<Duration>& latency = view.latency.emplace_back();
    for (ServerId to : all) {
      latency.push_back(id == to ? Duration(0) : world.network().link(id, to).latencyMin);
    }
  }
  return view;
}

bool writesKey(const Command& command, std::string_view key) {
  return std::visit(
      [&]<class Operation>(const Operation& operation) {
        if constexpr (requires { operation.key; }) {
          return !std::is_same_v<Operation, kv::Get> && operation.key.bytes() == key;
        }
        return false;
      },
      kv::parse(command.bytes()).operation);
}

// A complete log has the answer: applying it again shows the effect of each entry.
explain::Answer whyValue(ValueIs c, ServerId at, const Scene& scene) {
  const Log log = scene.logOf(at);
  // Its beginning is unknown, or what the commands of somebody's own rules write.
  if (log.baseIndex() != Index(0) || !storeOf(scene.world, at)) return {};
  sim::AnyStateMachine machine = scene.world.machine(at);
  const Index last = machine.lastApplied();  // a slow one may be behind
  machine.reset();
  std::string since;
  std::string unheeded;
  for (Index i = 1; i <= last; ++i) {
    const sim::Outcome outcome = machine.apply(i, log[i]);
    if (!writesKey(log[i].command, c.key)) continue;
    const std::string place = entryIn(log, i);
    if (outcome.kind == sim::Outcome::Kind::Applied) {
      since = place;
    } else {
      unheeded = scene.say("% changed nothing: % (thesis §6.3).", place,
                           outcome.kind == sim::Outcome::Kind::Repeated
                               ? "that request was carried out before"
                               : outcome.reply.bytes());
    }
  }
  c.who = {.targets = {serverAlone(at)}};
  explain::Answer answer = {scene.say("%%.", insteadOf({.at = {}, .text = {}, .what = c}, scene),
                                      since.empty() ? ": it has applied no command that writes it"
                                                    : ", which " + since + " made it")};
  if (!unheeded.empty()) answer.push_back(unheeded);
  if (last < scene.world.server(at).lastApplied) {
    answer.push_back(
        scene.say("Its state machine is slow and has not finished % yet.", entryIn(log, last + 1)));
  }
  return answer;
}

explain::Answer whyIs(bool holds, const Condition& condition, const Scene& scene) {
  const bool so = holds != denies(condition);
  // These hold for no other reason than the state.
  const bool isPlain =
      condition.what.is<CarriedOut, ClientIsDone, EntriesAre, LogsAgree, ReachedIndex>();
  explain::Answer out;
  if (!so || !isPlain) out = explainAs(so, condition.what, scene);
  if (!holds && serversOf(Target{}, scene).empty() && !condition.what.is<HasState>()) {
    out.insert(out.begin(), "No server is up.");
  }
  return out;
}

explain::Answer whyDenied(const Condition& condition, const Scene& scene, bool never) {
  const auto* leaders = condition.what.as<LeaderExists>();
  const auto* role = condition.what.as<HasRole>();
  const auto* thing = condition.what.as<HasThing>();
  const bool noLeader = leaders && leaders->count == LeaderExists::Count::None;
  const bool canBeSaid = condition.what.is<EntryCommits, LeaderIs, NewLeaderExists, Standing>() ||
                         (leaders && leaders->count == LeaderExists::Count::Some) ||
                         (role && role->role == RoleName::Leader) ||
                         (thing && thing->stage != Stage::InLog);
  const bool isDenied = noLeader ? !never : canBeSaid && denies(condition) != never;
  return isDenied ? explainAs(false, condition.what, scene) : explain::Answer();
}

Explanation explain(const Condition& condition, const Scene& scene) {
  if (const auto* asked = condition.what.as<Occurred>()) {
    return explainEvent(*asked, condition.negated, scene);
  }
  const bool holds = scenario::holds(condition, scene);
  Explanation out{holds, whyIs(holds, condition, scene), verdictOn(condition, scene),
                  scene.world.now()};
  out.byGivenLogs = byGivenLogs(condition, scene);
  const std::string state = out.answer.empty() ? insteadOf(condition, scene) : "";
  for (const auto line : std::views::split(state, '\n')) {
    out.answer.push_back(std::string(line.begin(), line.end()) + ".");
  }
  addReading(condition, scene, out);
  return out;
}

}  // namespace raft::scenario

#include "scenario/answers/evaluate.h"

#include <algorithm>

#include "raft/quorum.h"
#include "scenario/language/parse.h"

namespace raft::scenario {

using sim::World;

bool isIn(StateWord state, ServerId server, const World& world) {
  switch (state) {
    case StateWord::Up: return world.isUp(server);
    case StateWord::Down: return !world.isUp(server);
    case StateWord::Paused: return world.isPaused(server);
    case StateWord::Running: return world.isUp(server) && !world.isPaused(server);
  }
  return false;
}

std::optional<RoleName> roleOf(Target::Kind kind) {
  switch (kind) {
    case Target::Kind::Leader: return RoleName::Leader;
    case Target::Kind::AFollower:
    case Target::Kind::Followers: return RoleName::Follower;
    case Target::Kind::ACandidate:
    case Target::Kind::Candidates: return RoleName::Candidate;
    default: return std::nullopt;
  }
}

namespace {

ServerSet runningAs(std::optional<RoleName> role, const Scene& scene) {
  return those(scene.all(), [&](ServerId id) {
    return isIn(StateWord::Running, id, scene.world) && roleOf(scene.world.server(id)) == role;
  });
}

ServerSet serversOf(const Who& who, const Scene& scene, bool down = false) {
  if (down && std::ranges::count(who.targets, Target{}) != 0) return scene.all();
  ServerSet out;
  for (const Target& target : who.targets) out = out | serversOf(target, scene);
  return out;
}

}  // namespace

ServerSet leadersIn(const Scene& scene) { return runningAs(RoleName::Leader, scene); }

ServerSet serversOf(const Target& target, const Scene& scene) {
  if (target.kind == Target::Kind::Server) return {target.server};
  if (target.kind == Target::Kind::All) {
    return those(scene.all(), [&](ServerId id) { return scene.world.isUp(id); });
  }
  if (target.kind == Target::Kind::Named) {
    const auto found = scene.bindings.find(target.name);
    return found == scene.bindings.end() ? ServerSet() : found->second;
  }
  if (target.kind != Target::Kind::Leader) return runningAs(roleOf(target.kind), scene);
  const std::optional<ServerId> leader = scene.world.leader();
  return leader ? ServerSet{*leader} : ServerSet();
}

ServerSet spokenOf(const Who& who, const Scene& scene, bool down) {
  const ServerSet out = serversOf(who, scene, down);
  return out.empty() ? scene.all() : out;
}

ServerSet followersOf(ServerId leader, const Scene& scene) {
  return those(scene.all(), [&](ServerId id) {
    const Server& server = scene.world.server(id);
    return scene.world.isUp(id) && server.leader() == leader &&
           server.currentTerm == scene.world.server(leader).currentTerm;
  });
}

std::optional<explain::RequestState> stateOf(RequestIs::Kind kind,
                                             const explain::Journal& journal) {
  const auto state = [](const auto& request) {
    return request ? std::optional(request->state) : std::nullopt;
  };
  return kind == RequestIs::Kind::Change ? state(journal.change()) : state(journal.transfer());
}

bool matches(const EntryPattern& pattern, const Entry& entry) {
  if (pattern.term && *pattern.term != entry.term) return false;
  if (pattern.noop && entry.type != EntryType::Noop) return false;
  if (!pattern.command) return true;
  if (entry.type != EntryType::Command) return false;
  const std::string_view command = entry.command.bytes();
  return command == *pattern.command || Commands::withoutSession(command) == *pattern.command;
}

std::optional<Index> indexOf(const EntryPattern& thing, const Log& log, Index last) {
  const Index first = log.baseIndex() + 1;
  for (Index i = thing.index.value_or(first); i <= thing.index.value_or(last) && i <= last; ++i) {
    if (i >= first && matches(thing, log[i])) return i;
  }
  return std::nullopt;
}

Index reached(const Server& server, Stage stage) {
  if (stage == Stage::Committed) return server.commitIndex;
  return stage == Stage::Applied ? server.lastApplied : server.log.lastIndex();
}

Compared compare(const EntriesAre& list, ServerId server, const Scene& scene) {
  const Log log = scene.logOf(server);
  const Index last = reached(scene.world.server(server), list.stage);
  Compared out;
  for (Index i = log.baseIndex() + 1; i <= last && !out.other; ++i) {
    if (list.stage != Stage::InLog && log[i].type != EntryType::Command) continue;
    if (out.same < list.entries.size() && matches(list.entries[out.same], log[i])) {
      ++out.same;
    } else {
      out.other = i;
    }
  }
  return out;
}

namespace {

// placesCarriedOut() without a copy. The result is valid until the next search.
std::span<const Index> applicationsOf(const EntryPattern& command, ServerId server,
                                      const Scene& scene) {
  Log applied = scene.logOf(server);
  if (applied.baseIndex() != Index(0)) return {};
  applied.truncateFrom(scene.world.server(server).lastApplied + 1);
  return scene.happenings.searches().carriedOut(command, server, applied,
                                                scene.world.machine(server));
}

// Whether a condition holds. Nothing if neither it nor its opposite does.
using Truth = std::optional<bool>;

// Applies the predicate to the servers of the condition, as its words require.
template <class Predicate>
bool quantify(const Who& who, const ServerSet& meant, Predicate predicate) {
  const ServerSet some = those(meant, predicate);
  if (who.each == Who::Each::None) return some.empty();
  return !some.empty() && (who.each == Who::Each::Any || some == meant);
}

struct Holds {
  const Scene& scene;
  const bool negated;
  const World& world = scene.world;
  Searches& searches = scene.happenings.searches();

  // "A and B are not leaders" is about each of them.
  template <class C>
  bool each(const C& c) const {
    return quantify(c.who, serversOf(c.who, scene, std::is_same_v<C, HasState>),
                    [&](ServerId id) { return isSo(is(c, id)); });
  }
  bool isSo(Truth truth) const { return truth && *truth != negated; }
  template <class C>
  bool operator()(const C& c) const {
    if constexpr (requires { is(c); }) {
      return isSo(is(c));
    } else {
      return each(c);
    }
  }

  // Conditions about one server.
  Truth is(const LeaderIs&, ServerId id) const { return world.leader() == id; }
  Truth is(const HasRole& c, ServerId id) const {
    const Server& server = world.server(id);
    return world.isUp(id) && roleOf(server) == c.role && (!c.term || server.currentTerm == *c.term);
  }
  Truth is(const HasState& c, ServerId id) const { return isIn(c.state, id, world); }
  Truth is(const Standing& c, ServerId id) const {
    const Configuration& members = world.server(*world.leader()).configuration;
    if (c.word == Standing::Word::Voter) return members.isVoter(id);
    return c.word == Standing::Word::Learner ? members.learners.contains(id) : members.contains(id);
  }
  Truth is(const InTerm& c, ServerId id) const { return world.server(id).currentTerm == c.term; }
  Truth is(const VotedFor& c, ServerId id) const {
    return isMeant(world.server(id).votedFor, c.candidate);
  }
  Truth is(const Follows& c, ServerId id) const {
    const Follower* follower = world.server(id).as<Follower>();
    return follower && isMeant(follower->leaderId, c.leader);
  }
  bool isMeant(std::optional<ServerId> server, const std::optional<Target>& target) const {
    if (!target) return !server;
    return server && serversOf(*target, scene).contains(*server);
  }
  Truth is(const EntriesAre& c, ServerId id) const {
    const Compared its = compare(c, id, scene);
    return !its.other && its.same == c.entries.size();
  }
  Truth is(const HasThing& c, ServerId id) const {
    const std::optional<Index> first = searches.first(c.thing, {id}, scene.logOf(id));
    return first && *first <= reached(world.server(id), c.stage);
  }
  Truth is(const CarriedOut& c, ServerId id) const {
    return applicationsOf(c.thing, id, scene).size() == c.times;
  }
  Truth is(const ReachedIndex& c, ServerId id) const {
    return reached(world.server(id), c.stage) == c.index;
  }
  Truth is(const HasSnapshot& c, ServerId id) const {
    const Snapshot& snapshot = world.server(id).snapshot;
    return snapshot.exists() && (!c.lastIncluded || snapshot.lastIncludedIndex == *c.lastIncluded);
  }
  Truth is(const ValueIs& c, ServerId id) const {
    if (!world.isUp(id)) return {};  // it has no values
    const std::optional<Command> value = world.machine(id).find(Command(std::string_view(c.key)));
    return value ? value->bytes() == c.value : !c.value;
  }

  // Conditions about the cluster.
  Truth is(const LeaderExists& c) const {
    const std::uint32_t leaders = leadersIn(scene).size();
    switch (c.count) {
      case LeaderExists::Count::None: return leaders == 0;
      case LeaderExists::Count::Some: return leaders > 0;
      case LeaderExists::Count::One: return leaders == 1;
      case LeaderExists::Count::Several: return leaders > 1;
    }
    return {};
  }
  Truth is(const ChangeUnderWay&) const {
    const std::optional<ServerId> leader = world.leader();
    return leader ? Truth(world.server(*leader).as<Leader>()->beyond.changing) : Truth();
  }
  Truth is(const RequestIs& c) const { return stateOf(c.kind, scene.journal) == c.state; }
  Truth is(const LogsAgree& c) const {
    const ServerSet meant = serversOf(c.who, scene);
    if (meant.empty()) return {};
    const Log first = scene.logOf(*meant.begin());
    const auto agrees = [&](ServerId id) {
      return searches.agree(*meant.begin(), first, id, scene.logOf(id));
    };
    return those(meant, agrees) == meant;
  }
  Truth is(const MajorityHas& c) const {
    return widestSpread(c.thing, scene).value_or(Spread()).isOnMajority;
  }
  Truth is(const Occurred& c) const { return hasOccurred(c, scene); }
  Truth is(const InSameTerm& c) const {
    const std::size_t terms = byTerm(serversOf(c.who, scene), scene).size();
    return terms == 0 ? Truth() : Truth(terms == 1);
  }
  Truth is(const ReadReturned& c) const {
    const std::optional<trace::ReadDeed>& last = world.lastRead();
    if (!last) return {};
    const auto* answered = std::get_if<trace::ReadAnswered>(&*last);
    if (c.outcome == ReadReturned::Outcome::Answered) return answered != nullptr;
    if (c.outcome == ReadReturned::Outcome::Unanswered) return answered == nullptr;
    if (!answered) return {};
    return answered->value ? answered->value->bytes() == c.value : !c.value;
  }
  Truth is(const ClientIsDone& c) const {
    return world.clients()[c.client - 1].state == sim::Client::State::Done;
  }
  Truth is(const EntryCommits&) const {
    return scene.happenings.committed().lastIndex() > scene.baseline.highestCommit;
  }
  Truth is(const TermChanges&) const {
    return baselineOf(world, scene.happenings).highestTerm > scene.baseline.highestTerm;
  }
  Truth is(const NewLeaderExists& c) const {
    using HeardBy = NewLeaderExists::HeardBy;
    const std::optional<ServerId> leader = world.leader();
    if (!leader || world.server(*leader).currentTerm <= scene.baseline.leaderTerm) return false;
    if (c.heardBy == HeardBy::Anyone) return true;
    const Configuration& configuration = world.server(*leader).configuration;
    const ServerSet know = followersOf(*leader, scene);
    if (c.heardBy == HeardBy::Majority) return isMajority(know, configuration);
    const auto runs = [&](ServerId id) { return isIn(StateWord::Running, id, world); };
    return those(configuration.members() - know, runs).empty();
  }

  // Only a committed configuration counts.
  bool operator()(const Standing& c) const {
    const std::optional<ServerId> leader = world.leader();
    if (!leader) return false;
    const Server& s = world.server(*leader);
    return s.configurationIndex <= s.commitIndex && each(c);
  }
  // Without servers: anywhere, even if no running server knows it any more.
  bool operator()(const HasThing& c) const {
    if (!c.who.targets.empty()) return each(c);
    const Log& all = scene.happenings.committed();
    const bool ever = c.stage == Stage::Committed && searches.first(c.thing, {}, all);
    const auto has = [&](ServerId id) { return *is(c, id); };
    return (ever || quantify(c.who, serversOf(Target{}, scene), has)) != negated;
  }
  bool operator()(const CarriedOut& c) const {
    if (!c.who.targets.empty()) return each(c);
    std::size_t most = 0;
    for (ServerId id : serversOf(Target{}, scene)) {
      most = std::max(most, applicationsOf(c.thing, id, scene).size());
    }
    return (most == c.times) != negated;
  }
  bool operator()(const Happens& c) const;
};

// Whether a message with this name is of the kind that the condition names.
bool isKind(std::string_view wanted, std::string_view name) {
  if (wanted == "entries") return name == "AppendEntries";
  return wanted.empty() || wanted == name || (wanted == "AppendEntries" && name == "heartbeat");
}

bool concerns(const Happening& happening, const EntryPattern& thing) {
  for (std::uint64_t i = 0; i < happening.entries.size(); ++i) {
    if (thing.index && *thing.index != happening.first + i) continue;
    if (matches(thing, happening.entries[i])) return true;
  }
  return false;
}

// Whether the server had this role until the event. Nothing if the target is not a role.
Truth wasOf(Target::Kind kind, const Happening& event, const World& world) {
  const std::optional<RoleName> role = roleOf(kind);
  if (!role) return kind == Target::Kind::All ? Truth(true) : Truth();
  if (role != event.was || role != RoleName::Leader) return role == event.was;
  const std::optional<ServerId> leader = world.leader();
  return !leader || leader == event.server || world.server(*leader).currentTerm < event.term;
}

bool Holds::operator()(const Happens& c) const {
  const std::span<const Happening> now = scene.happenings.at(world.now());
  const auto isMeant = [&](const Happening& h) {
    return h.verb == c.verb && isKind(c.message, h.message) &&
           (c.verb != Happens::Verb::Becomes || h.role == c.role) &&
           (!c.thing || concerns(h, *c.thing));
  };
  const auto does = [&](ServerId id, std::optional<ServerId> other) {
    return std::ranges::any_of(now, [&](const Happening& h) {
      return h.server == id && (!other || h.other == *other) && isMeant(h);
    });
  };
  ServerSet meant;
  for (const Target& target : c.who.targets) {
    ServerSet some = serversOf(target, scene);
    for (const Happening& h : now) {
      const Truth was = isMeant(h) ? wasOf(target.kind, h, world) : Truth();
      if (was == true) some.insert(h.server);
      if (was == false) some.erase(h.server);
    }
    meant = meant | some;
  }
  return quantify(c.who, meant, [&](ServerId id) {
    const bool is = c.other ? quantify(*c.other, serversOf(*c.other, scene),
                                       [&](ServerId other) { return does(id, other); })
                            : does(id, std::nullopt);
    return is != negated;
  });
}

}  // namespace

std::vector<Index> placesCarriedOut(const EntryPattern& command, ServerId server,
                                    const Scene& scene) {
  const std::span<const Index> places = applicationsOf(command, server, scene);
  return {places.begin(), places.end()};
}

Baseline baselineOf(const World& world, const Happenings& happenings) {
  Baseline out{.highestCommit = happenings.committed().lastIndex()};
  for (ServerId id : ServerSet::firstServers(world.size())) {
    const Server& server = world.server(id);
    out.highestTerm = std::max(out.highestTerm, server.currentTerm);
    if (server.is<Leader>()) out.leaderTerm = std::max(out.leaderTerm, server.currentTerm);
  }
  return out;
}

bool holds(const Condition& condition, const Scene& scene) {
  return condition.what.visit(Holds{scene, condition.negated});
}

bool namesAreGiven(const Condition& condition, const Scene& scene) {
  const auto given = [&](const Target& target) {
    return target.kind != Target::Kind::Named || scene.bindings.contains(target.name);
  };
  const auto areGiven = [&](const Who& who) { return std::ranges::all_of(who.targets, given); };
  return condition.what.visit([&](const auto& c) {
    bool all = true;
    if constexpr (requires { c.who; }) all = areGiven(c.who);
    if constexpr (requires { c.candidate; }) all = all && (!c.candidate || given(*c.candidate));
    if constexpr (requires { c.leader; }) all = all && (!c.leader || given(*c.leader));
    if constexpr (requires { c.other; }) all = all && (!c.other || areGiven(*c.other));
    return all;
  });
}

}  // namespace raft::scenario

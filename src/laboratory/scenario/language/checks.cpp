// Checks that involve several parts of a file: actions that contradict each other or have no
// effect, disks that no run leads to, and settings with which Raft cannot work.
#include <algorithm>
#include <map>
#include <set>

#include "raft/quorum.h"
#include "scenario/language/form.h"

namespace raft::scenario {
namespace {

StateWord stateAfter(ServerAction::Verb verb) {
  if (verb == ServerAction::Verb::Crash) return StateWord::Down;
  return verb == ServerAction::Verb::Pause ? StateWord::Paused : StateWord::Running;
}

// Follows the cut links and the servers' states through the steps. A server has its own name, or
// one that a step gives. Reports actions that contradict an earlier step or have no effect. After
// an action on "the leader", only the run can tell.
class Rehearsal {
 public:
  explicit Rehearsal(Reading& in) : in_(in) {
    for (const std::string& server : in.cast.servers) states_[server] = StateWord::Running;
  }

  void perform(const Step& step) {
    std::optional<StateWord> after;
    for (const Action& action : step.actions) {
      action.what.visit([&](const auto& what) { perform(action.at, what); });
      const auto* what = action.what.as<ServerAction>();
      if (what) after = stateAfter(what->verb);
    }
    if (step.as) states_[*step.as] = after;
  }

 private:
  template <class Other>
  void perform(Position, const Other&) {}                   // it changes no state
  void perform(Position, const ChangeDisks&) { forget(); }  // a server may not start again
  void perform(Position, const NameServers& naming) { states_[naming.name].reset(); }
  void perform(Position at, const Propose& what) {
    ask(at, what.to, "propose to", "accepts no command");
  }
  void perform(Position at, const ReadKey& what) {
    ask(at, what.from, "read from", "answers no read");
  }
  void perform(Position at, const ServerAction& what) {
    for (const Target& target : what.targets) perform(at, what.verb, target);
  }
  void perform(Position at, ServerAction::Verb verb, const Target& target) {
    using enum ServerAction::Verb;
    const std::string_view word = verb == TimeOut ? "time out" : raft::nameOf(verb);
    const std::string name = nameOf(target);
    if (name.empty()) {
      if ((verb == Restart || verb == Resume) && target.kind != Target::Kind::All) {
        in_.wrong(at,
                  "only a running server has a role, so there is none to {}: expected a name, such "
                  "as one given with `as`",
                  word);
      }
      return forget();  // it may be any server
    }
    const std::optional<StateWord> state = states_[name];
    if (const char* why = state ? contradiction(verb, *state) : nullptr) {
      in_.wrong(at, "cannot {} {}: it {}", word, name, why);
    }
    if (target.kind == Target::Kind::Named) forget();
    // Another name may be for the same server.
    for (const std::string& other : in_.cast.named) states_[other].reset();
    states_[name] = stateAfter(verb);
  }
  void perform(Position at, const Cut& what) {
    for (const Arrow& arrow : what.arrows) change(at, arrow, what.up);
  }
  void change(Position at, const Arrow& arrow, bool up) {
    const std::optional<Reading::Ends> ends = in_.ends(arrow);
    knowsCuts_ = knowsCuts_ && ends;
    if (!knowsCuts_) return;
    const std::size_t before = cut_.size();
    for (ServerId a : ends->from) {
      for (ServerId b : ends->to) {
        for (const auto& link : {std::pair(a, b), std::pair(b, a)}) {
          if (up) cut_.erase(link);
          if (!up && a != b) cut_.insert(link);
          if (!arrow.bothWays) break;
        }
      }
    }
    if (cut_.size() != before) return;
    in_.wrong(at, "{} is {}{}", textOf(arrow, in_.scenario.names), up ? "not cut" : "cut already",
              up && apart_ ? ": `heal` also takes a link through a partition" : "");
  }
  void perform(Position at, const Heal& heal) {
    if (knowsCuts_ && !apart_ && cut_.empty()) {
      in_.wrong(at, "no link is cut here, so there is nothing to heal");
    }
    cut_.clear();
    knowsCuts_ = heal.links.empty();
    apart_ = apart_ && !heal.links.empty();
  }
  void perform(Position at, const Partition& partition) {
    std::vector<Target> first = partition.groups[0];
    first.insert(first.end(), partition.bridge.begin(), partition.bridge.end());
    const bool one = partition.groups.size() == 1 &&
                     in_.known(first, {}) == ServerSet::firstServers(in_.scenario.world.servers);
    if (one && !apart_) in_.wrong(at, "all servers are in one group, so nothing is partitioned");
    apart_ = !one;
  }
  void ask(Position at, const Target& target, const char* verb, const char* refusal) {
    const std::string name = nameOf(target);
    const std::optional<StateWord> state = name.empty() ? std::nullopt : states_[name];
    if (state != StateWord::Down && state != StateWord::Paused) return;
    in_.wrong(at, "cannot {} {}: it is {} and {}", verb, name,
              state == StateWord::Down ? "down" : "paused", refusal);
  }

  // Nothing for "the leader" or "a follower", because these may be any server.
  std::string nameOf(const Target& target) const {
    const bool isServer = target.kind == Target::Kind::Server;
    return isServer ? in_.cast.servers[target.server.value - 1] : target.name;
  }
  void forget() { states_.clear(); }

  Reading& in_;
  std::map<std::string, std::optional<StateWord>> states_ = {};  // as far as it is known
  std::set<std::pair<ServerId, ServerId>> cut_ = {};             // links by sender and receiver
  bool knowsCuts_ = true;  // all steps so far name their servers
  bool apart_ = false;     // by a partition
};

// Adds the words of a value and of all values in it.
void addWords(const Value& value, std::multiset<std::string, std::less<>>& out) {
  const auto add = [&](std::string_view text) {
    while (!text.empty()) {
      const std::size_t end = std::min(text.find_first_not_of(signsOfNames), text.size());
      out.emplace(text.substr(0, end));
      text.remove_prefix(std::min(end + 1, text.size()));
    }
  };
  add(value.text);
  for (const Key& key : value.keys) add(key.text);
  for (const Value& item : value.items) addWords(item, out);
}

// A name that is used appears more often than steps give it.
void checkNames(Reading& in) {
  if (in.given.empty()) return;
  std::multiset<std::string, std::less<>> words;
  addWords(in.root, words);
  std::ranges::sort(in.given, {}, &Key::at);
  for (const auto& [name, at] : in.given) {
    const auto given = std::ranges::count(in.given, name, &Key::text);
    if (std::cmp_greater(words.count(name), given)) continue;
    in.scenario.warnings.push_back(
        {at, filled("nothing uses the name '{}': expected a later step or condition that uses it, "
                    "or no such name",
                    name)});
  }
}

// Reports logs that differ below the last entry of a common term. One leader wrote all entries of
// that term, and sent the earlier entries with them.
void checkLogs(Reading& in, Position at) {
  const std::vector<sim::HostSettings>& hosts = in.scenario.world.hosts;
  for (std::size_t a = 0; a < hosts.size(); ++a) {
    for (std::size_t b = a + 1; b < hosts.size(); ++b) {
      const Log& one = hosts[a].durable.log;
      const Log& other = hosts[b].durable.log;
      Index i = one.lastIndex();
      Index j = other.lastIndex();
      while (i > Index(0) && j > Index(0) && one[i].term != other[j].term) {
        Index& later = one[i].term > other[j].term ? i : j;
        later = later - 1;
      }
      const Index upTo = std::min(i, j);
      const Index differs = firstDifference(one, other);
      if (differs > upTo) continue;
      in.wrong(at,
               "the logs of {} and {} both have entries of term {} but differ at index {}: no run "
               "leads there (Log Matching, §5.3)",
               in.scenario.names[a], in.scenario.names[b], one[i].term, differs);
    }
  }
}

// The term of the last entry had a leader, so no other server can win an election in it.
void checkElections(Reading& in, Position at) {
  const sim::WorldSettings& world = in.scenario.world;
  Term term = 0;
  for (const sim::HostSettings& each : world.hosts) {
    term = std::max(term, each.durable.log.lastTerm());
  }
  if (term == Term(0)) return;
  const ServerSet voters = world.members.value_or(ServerSet::firstServers(world.servers));
  const auto diskOf = [&](ServerId id) -> const Persistent& {
    return world.hosts[id.value - 1].durable;
  };
  const std::string leader =
      filled("an entry of term {} needs a leader that a majority elected in that term, but", term);
  const ServerSet reached =
      those(voters, [&](ServerId id) { return diskOf(id).currentTerm >= term; });
  if (!isMajority(reached, voters)) {
    return in.wrong(at,
                    "{} too few servers have reached it ({} of {}): expected `term: {}` or more at "
                    "a majority (§5.2)",
                    leader, reached.size(), voters.size(), term);
  }
  const auto end = [&](ServerId id) {  // of two logs, that with the later end is more up-to-date
    return std::pair(diskOf(id).log.lastTerm(), diskOf(id).log.lastIndex());
  };
  for (ServerId candidate : voters - reached) {
    ServerSet votes = {candidate};
    for (ServerId id : voters) {
      const Persistent& disk = diskOf(id);
      const bool free = disk.currentTerm < term || (disk.currentTerm == term && !disk.votedFor);
      if (free && end(id) <= end(candidate)) votes.insert(id);
    }
    if (!isMajority(votes, voters)) continue;
    return in.wrong(at,
                    "{} {} could be elected in it as well: expected `votedFor` at the servers in "
                    "term {} (§5.2)",
                    leader, in.scenario.names[candidate.value - 1], term);
  }
}

// The run still happens, because this may be its subject.
template <class... Parts>
void warn(Reading& in, std::string_view key, std::string_view pattern, const Parts&... parts) {
  const Value* value = in.root.find(key);
  in.scenario.warnings.push_back({value ? value->at : in.root.at, filled(pattern, parts...)});
}

// broadcastTime ≪ electionTimeout (§5.6)
void checkTiming(Reading& in) {
  const sim::WorldSettings& world = in.scenario.world;
  const std::vector<sim::HostSettings>& hosts = world.hosts;
  const auto least = std::ranges::min_element(hosts, {}, ofRaft(&Settings::electionTimeoutMin));
  if (least->raft.heartbeatInterval >= least->raft.electionTimeoutMin) {
    warn(in, in.root.find("heartbeat interval") ? "heartbeat interval" : "election timeout",
         "the heartbeat interval ({}) is not below the least election timeout ({} at {}): a "
         "follower starts an election although its leader works (§5.6)",
         least->raft.heartbeatInterval, least->raft.electionTimeoutMin,
         in.scenario.names[least - hosts.begin()]);
  }
  const auto writeOf = [](const sim::HostSettings& each) { return each.disk.latencyMin; };
  const Duration write = writeOf(*std::ranges::min_element(hosts, {}, writeOf));
  const Duration vote = 2 * (world.link.latencyMin + write);
  const auto most = std::ranges::max_element(hosts, {}, ofRaft(&Settings::electionTimeoutMax));
  const bool needsVotes = !world.members || world.members->size() > 1;
  // A single link may be faster.
  if (needsVotes && in.scenario.links.empty() && vote >= most->raft.electionTimeoutMax) {
    warn(in, in.root.find("network") ? "network" : "disk latency",
         "a candidate waits {} or longer for a vote (two messages, two writes), and its election "
         "timeout is {} at most: no server can be elected (§5.6)",
         vote, most->raft.electionTimeoutMax);
  }
  for (const sim::HostSettings& each : hosts) {
    const Duration patience = each.raft.beyond.writeTimeout;
    if (patience == Duration(0) || patience > writeOf(each)) continue;
    return warn(
        in, "write timeout",
        "each write of {} takes {} or longer, which is not below its write timeout ({}): it "
        "can never lead",
        in.scenario.names[&each - hosts.data()], writeOf(each), patience);
  }
}

// The conditions for a lease (thesis §6.4.1).
void checkLeases(Reading& in) {
  const std::vector<sim::HostSettings>& all = in.scenario.world.hosts;
  if (std::ranges::none_of(all, ofRaft(&SettingsExtensions::leases))) return;
  // This is the subject of the scenario.
  if (std::ranges::count(in.scenario.violates, properties::Property::FreshReads) != 0) return;
  const char* const risk = "a read may miss what a newer leader has written (thesis §6.4.1)";
  const auto aloof = std::ranges::find(all, false, ofRaft(&SettingsExtensions::leaderStickiness));
  if (aloof != all.end()) {
    warn(in, "leases", "leases want leader stickiness on all servers, and {} lacks it: {}",
         in.scenario.names[aloof - all.begin()], risk);
  }
  const auto timeoutOf = ofRaft(&Settings::electionTimeoutMin);
  const auto [least, most] = std::ranges::minmax_element(all, {}, timeoutOf);
  if (timeoutOf(*least) != timeoutOf(*most)) {
    warn(in, "leases",
         "leases want one least election timeout on all servers, and here they are from {} to {}: "
         "{}",
         timeoutOf(*least), timeoutOf(*most), risk);
  }
  for (const sim::HostSettings& each : all) {
    const std::int32_t drift = std::abs(each.clock.driftPerMillion);
    if (static_cast<std::uint32_t>(drift) <= each.raft.beyond.clockDriftBound) continue;
    return warn(in, "clock drift",
                "leases want clocks that drift by no more than the `clock drift bound`, and the "
                "clock of {} drifts by more: {}",
                in.scenario.names[&each - all.data()], risk);
  }
}

}  // namespace

const char* contradiction(ServerAction::Verb verb, StateWord state) {
  using enum ServerAction::Verb;
  using enum StateWord;
  if (verb == Crash && state == Down) return "is down already";
  if (verb == Restart && state == Running) return "is running: crash it first";
  if (verb == Restart && state == Paused) return "is paused: resume it instead";
  if (verb == Pause && state == Paused) return "is paused already";
  if (verb == Resume && state == Down) return "is down: restart it instead";
  if (verb == Resume && state == Running) return "is not paused";
  if (verb == Crash || verb == Restart || verb == Resume) return nullptr;
  return state == Down ? "is down" : state == Paused ? "is paused" : nullptr;
}

void checkStart(Reading& in) {
  const Position at = in.root.find("start")->at;
  checkLogs(in, at);
  checkElections(in, at);
}

void checkSteps(Reading& in) {
  Rehearsal rehearsal(in);
  for (const Step& step : in.scenario.steps) {
    if (step.repeats()) break;  // from then on, only the run can tell
    rehearsal.perform(step);
  }
  checkNames(in);
}

std::optional<Mistake> firstContradiction(const Scenario& scenario, std::size_t firstStep) {
  const Value nothing;
  Reading in{.root = nothing,
             .cast = {.servers = scenario.names},
             .scenario = {.names = scenario.names, .world = scenario.world}};
  Rehearsal rehearsal(in);
  for (std::size_t i = 0; i < scenario.steps.size() && !scenario.steps[i].repeats(); ++i) {
    if (i == firstStep) in.mistakes = {};
    rehearsal.perform(scenario.steps[i]);
    if (i >= firstStep && !in.mistakes.empty()) return in.mistakes.sorted().front();
  }
  return std::nullopt;
}

void checkSettings(Reading& in) {
  if (in.scenario.world.servers < 2) return;
  checkTiming(in);
  checkLeases(in);
}

}  // namespace raft::scenario

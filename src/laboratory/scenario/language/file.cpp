// A file from its top: its keys, in the order in which they are read and printed.
#include <algorithm>
#include <set>

#include "scenario/language/form.h"

namespace raft::scenario {
namespace {

// The command of an entry for which `start` has only a term.
std::string usualCommand(Index index, Term term) {
  return "x" + std::to_string(index.value) + "=" + std::to_string(term.value);
}

// Called even for a file without `servers`.
void readServers(Reading& in) {
  const Value three{.kind = Value::Kind::Scalar, .at = in.root.at, .text = "3"};
  const Value* given = in.root.find("servers");
  const Value& value = given ? *given : three;
  std::vector<std::string>& names = in.cast.servers;
  const auto check = [&](std::uint64_t count, const std::string& said) {
    if (count == 0) in.wrong(value.at, "a cluster has at least 1 server, this one has {}", said);
    if (count <= ServerSet::maxServers) return;
    in.wrong(value.at, "{} servers are too many: expected at most 256", said);
  };
  if (value.isSequence()) {
    for (const Value& item : value.items) {
      const std::optional<std::string> name = in.scalar(item, "a server's name");
      if (name) in.checkName(item.at, *name);
      if (name) names.push_back(*name);
    }
    check(value.items.size(), value.items.empty() ? "none" : std::to_string(value.items.size()));
  } else if (value.text.contains(',')) {
    in.wrong(value.at, "a list needs brackets: expected [{}]", value.text);
  } else if (const auto count = in.count(
                 value, "names of servers or how many there are, such as [A, B, C] or 3")) {
    check(*count, quoted(value.text));
    if (*count <= ServerSet::maxServers) names = usualNames(*count);
  }
  names.resize(std::min<std::size_t>(names.size(), ServerSet::maxServers));
  in.scenario.names = names;
  setServers(in.scenario.world, names.size());
}

Value printServers(const Scenario& scenario, const ServerNames& names) {
  const std::uint32_t count = scenario.world.servers;
  if (count > 10 && names == usualNames(count)) return scalar(std::to_string(count));
  return listOf(names, scalar);
}

void readMembers(Reading& in, const Value& value, Scenario& out) {
  const std::vector<Target> whom = in.targets(value, in.serversAnd({}));
  if (whom.empty()) return;
  if (std::ranges::count(whom, Target::Kind::Server, &Target::kind) != std::ssize(whom)) {
    return in.expected(value, "the names of the first members");
  }
  out.world.members = in.known(whom, {});
}

Value printMembers(const Scenario& scenario, const ServerNames& names) {
  if (!scenario.world.members) return {};
  std::vector<Target> members;
  for (ServerId id : *scenario.world.members) members.push_back(serverAlone(id));
  return servers().print(members, names);
}

void readNetwork(Reading& in, const Value& value, Scenario& out) {
  NetworkPatch patch = network(When::BeforeTheRun).read(in, value);
  patch.all.applyTo(out.world.link);
  out.links = std::move(patch.links);
}

Value printNetwork(const Scenario& scenario, const ServerNames& names) {
  const trace::Link& link = scenario.world.link;
  const trace::Link usual;
  NetworkPatch out{.links = scenario.links};
  if (link.latencyMin != usual.latencyMin || link.latencyMax != usual.latencyMax ||
      link.quantiles) {
    out.all.latencyMin = link.latencyMin;
    out.all.latencyMax = link.latencyMax;
    out.all.quantiles = link.quantiles;
  }
  if (link.lossPerMillion != 0) out.all.lossPerMillion = link.lossPerMillion;
  if (link.duplicatePerMillion != 0) out.all.duplicatePerMillion = link.duplicatePerMillion;
  out.all.bitsPerSecond = link.bitsPerSecond;
  return out == NetworkPatch() ? Value() : network(When::BeforeTheRun).print(out, names);
}

void readLog(Reading& in, const Value& value, Log& out) {
  const std::optional<std::vector<EntryPattern>> log = in.log(value);
  if (!log) return;
  Term last = 0;
  for (std::size_t i = 0; i < log->size(); ++i) {
    const auto& [index, term, command, noop] = (*log)[i];
    const Value& item = value.items[i];
    const std::string why = command && !item.quoted ? unreadable(*command) : "";
    if (!why.empty()) return in.wrong(item.at, why);
    if (!term) {
      return in.wrong(item.at, "an entry at the start begins with its term, such as 1 {}",
                      command.value_or("SetX=10"));
    }
    if (*term < last) {
      return in.wrong(item.at, "terms in a log never fall: {} after {}", *term, last);
    }
    last = *term;
    const std::string text = command.value_or(usualCommand(i + 1, last));
    out.append(noop ? Entry::noop(last) : Entry{last, Command(text)});
  }
}

void readDisk(Reading& in, const Value& value, Persistent& disk) {
  std::optional<std::uint64_t> term;
  const auto readVote = [&](const Value& v) {
    const std::vector<Target> candidate = in.targets(v, in.serversAnd({}));
    if (candidate.empty()) return;
    if (candidate.size() != 1 || candidate[0].kind != Target::Kind::Server) {
      return in.expected(v, "one server by name");
    }
    disk.votedFor = candidate[0].server;
  };
  in.members(value, "a server's start",
             {{"term", [&](const Value& v) { term = in.count(v, "a term (a whole number)"); }},
              {"votedFor", readVote},
              {"log", [&](const Value& v) { readLog(in, v, disk.log); }}});
  const Term lastTerm = disk.log.lastTerm();
  disk.currentTerm = Term(term.value_or(lastTerm.value));
  constexpr std::uint64_t highest = 1'000'000'000'000;  // leaves room for higher terms
  if (std::max(disk.currentTerm, lastTerm) > Term(highest)) {
    return in.wrong(value.at, "a term is above {}: expected one that leaves room for elections",
                    highest);
  }
  if (disk.currentTerm < lastTerm) {
    in.wrong(value.find("term")->at, "a server in term {} cannot hold an entry of term {}",
             disk.currentTerm, lastTerm);
  }
  if (disk.votedFor && disk.currentTerm == Term(0)) {
    in.wrong(value.at, "nobody votes in term 0: expected `term: 1` or more beside votedFor");
  }
  disk.log.takeChange();
}

Value printDisk(const Persistent& disk, const ServerNames& names) {
  Value out{.kind = Value::Kind::Mapping};
  if (disk.currentTerm != disk.log.lastTerm()) {
    addMember(out, "term", scalar(std::to_string(disk.currentTerm.value)));
  }
  if (disk.votedFor) addMember(out, "votedFor", scalar(names[disk.votedFor->value - 1]));
  Value log{.kind = Value::Kind::Sequence};
  for (Index i = 1; i <= disk.log.lastIndex(); ++i) {
    const Entry& entry = disk.log[i];
    const std::string command(entry.command.bytes());
    const bool isNoop = entry.type == EntryType::Noop;
    const bool isUsual = command == usualCommand(i, entry.term);
    const std::string meaning = isNoop ? " no-op" : isUsual ? "" : " " + command;
    log.items.push_back(scalar(filled("{}{}", entry.term, meaning)));
    log.items.back().quoted = !isNoop && !unreadable(command).empty();
  }
  if (!log.items.empty()) addMember(out, "log", std::move(log));
  return out;
}

// The servers' disks at the start of the run.
Field<Scenario> start() {
  return {"start",
          [](Reading& in, const Value& value, Scenario& out) {
            in.serverMembers(value, [&](const Value& one, ServerId id) {
              readDisk(in, one, out.world.hosts[id.value - 1].durable);
            });
          },
          [](const Scenario& scenario, const ServerNames& names) {
            Value out{.kind = Value::Kind::Mapping};
            for (std::size_t i = 0; i < names.size(); ++i) {
              const Persistent& disk = scenario.world.hosts[i].durable;
              if (disk != Persistent()) addMember(out, names[i], printDisk(disk, names));
            }
            return out.keys.empty() ? Value() : out;
          }};
}

// A property that the run must violate, because a server breaks the rules.
Form<properties::Property> property() {
  const auto parse = [](std::string_view text) -> Parsed<properties::Property> {
    using enum properties::Property;
    std::vector<std::string> words;
    for (const properties::Property each :
         {ElectionSafety, LeaderAppendOnly, LogMatching, LeaderCompleteness, StateMachineSafety,
          Durability, OverlappingMajorities, SameState, ExactlyOnce, FreshReads, Linearizability,
          Conformance}) {
      words.emplace_back(properties::nameOf(each));
      if (words.back() == text) return {each};
    }
    return Wrong("there is no property '{}'{}", text,
                 suggestion(text, words, "one of: " + orList(words)));
  };
  return textual("a property, such as LeaderCompleteness", parse,
                 [](properties::Property is) { return std::string(properties::nameOf(is)); });
}

// Conditions that must hold at all times, or at the end. `kind` is Expect or Watch.
template <class Kind>
Field<Scenario> expectation(std::string_view key, const Form<std::vector<Condition>>& form,
                            std::vector<Action> Scenario::* place, Kind kind) {
  return {key,
          [=](Reading& in, const Value& value, Scenario& out) {
            Kind is = kind;
            is.conditions = form.read(in, value);
            (out.*place).push_back({.at = value.at, .what = std::move(is)});
          },
          [=](const Scenario& scenario, const ServerNames& names) {
            for (const Action& each : scenario.*place) {
              if (auto [its, value] = valueOf(each, names); its == key) return value;
            }
            return Value();
          }};
}

// Each key may use values of earlier ones.
std::vector<Field<Scenario>> allFields() {
  const auto elsewhere = [](Reading&, const Value&, Scenario&) {};
  const auto seed = [](auto& scenario) -> auto& { return scenario.world.seed; };
  const auto sessions = [](auto& scenario) -> auto& { return scenario.sessions.sessions; };
  std::vector<Field<Scenario>> out = {{"title", &Scenario::title, words("a text")},
                                      {"about", &Scenario::about, words("a text")},
                                      {"servers", elsewhere, printServers},
                                      {"members", readMembers, printMembers},
                                      {"seed", seed, number("a seed (a whole number)")}};
  std::ranges::copy(settingFields(), std::back_inserter(out));
  const std::vector<Field<Scenario>> more = {
      {"network", readNetwork, printNetwork},
      start(),
      {"clients", &Scenario::clients, clients()},
      {"sessions", sessions,
       numberUpTo(1'000'000, "how many sessions there may be", "room for 1 to 1000000 sessions")},
      steps(),
      {"skip impossible actions", &Scenario::skipsImpossible, onOrOff()},
      expectation("always", conditions(Moment::Any), &Scenario::always, Watch{}),
      expectation("never", forbiddenConditions(), &Scenario::always,
                  Watch{.never = true, .conditions = {}}),
      expectation("expect", conditions(Moment::End), &Scenario::atEnd, Expect{}),
      {"violates", &Scenario::violates, oneOrMore(property())},
      {"until", &Scenario::until, positive(moment())},
      {"measure", &Scenario::measures, measures()},
      {"task", &Scenario::task, task()},
  };
  std::ranges::copy(more, std::back_inserter(out));
  return out;
}

const std::vector<Field<Scenario>>& fileFields() {
  static const std::vector<Field<Scenario>> all = allFields();
  return all;
}

// "{latency: 1,5 ms}": in YAML, the comma ends the value, and "5 ms" is a key without one. Returns
// whether there is such a number.
bool hasCommasInNumbers(Reading& in, const Value& value) {
  const std::size_t mistakes = in.mistakes.size();
  for (std::size_t i = 0; i < value.items.size(); ++i) {
    hasCommasInNumbers(in, value.items[i]);
    if (!value.isMapping() || i == 0 || !value.items[i].isNothing()) continue;
    const std::string& before = value.items[i - 1].text;
    const auto& [text, at] = value.keys[i];
    const std::size_t end = std::min(text.find_first_not_of(digits), text.size());
    if (before.find_last_of(digits) + 1 != before.size() || before.empty() || end == 0) continue;
    const std::string after = text.substr(0, end);
    in.wrong(at, "a comma ends the value before it: expected {}{}",
             plainNumber(before + "," + after).value_or(before + "." + after), text.substr(end));
  }
  return in.mistakes.size() != mistakes;
}

// Of two equal keys in a mapping, only the first is read.
void checkKeys(Reading& in, const Value& value) {
  std::set<std::string_view> seen;
  for (const auto& [text, at] : value.keys) {
    if (!seen.insert(text).second) in.wrong(at, "the key '{}' appears a second time", text);
  }
  for (const Value& item : value.items) checkKeys(in, item);
}

// All commands in the file. Conditions may name only these.
void noteCommands(Reading& in) {
  in.cast.clients = in.scenario.clients.size();
  in.cast.commands.add(in.scenario);
  const Value* steps = in.root.find("steps");
  for (const Value& step : steps ? steps->items : std::vector<Value>()) {
    const Value* proposal = step.find("propose");
    if (proposal && proposal->isMapping()) proposal = proposal->find("command");
    if (!proposal) continue;
    for (const Value& command : proposal->isSequence() ? proposal->items : std::vector{*proposal}) {
      in.cast.commands.add(command.text);
      // After a mistake in a command, which is reported, any other may be right.
      const bool isRead = command.quoted || isMalformed(command.text);
      if (!isRead && !unreadable(command.text).empty()) in.cast.commands.admitAll();
    }
  }
}

void readFile(Reading& in, Contradictions contradictions) {
  const Value& root = in.root;
  if (root.isNothing()) {
    return in.wrong(root.at, "the file is empty: expected a scenario, such as `servers: 3`");
  }
  if (root.isScalar()) {
    return in.wrong(root.at, "'{}' has no key: expected `key: value`, such as `servers: 3`",
                    root.text);
  }
  if (!in.hasMembers(root, "a scenario", fileKeys())) return;
  readServers(in);
  for (const Field<Scenario>& each : fileFields()) {
    if (each.key == "steps") noteCommands(in);
    if (const Value* value = root.find(each.key)) each.read(in, *value, in.scenario);
  }
  if (const Value* violates = root.find("violates")) in.scenario.violatesAt = violates->at;
  checkTimes(in);
  // After a mistake in one part of the file, checks that involve several would mislead.
  if (in.mistakes.empty() && root.find("start")) checkStart(in);
  if (in.scenario.skipsImpossible) contradictions = Contradictions::AreLeftToTheRun;
  if (in.mistakes.empty() && contradictions == Contradictions::AreMistakes) checkSteps(in);
  if (in.mistakes.empty()) checkSettings(in);
}

}  // namespace

std::vector<std::string> fileKeys() {
  std::vector<std::string> out;
  for (const Field<Scenario>& each : fileFields()) out.emplace_back(each.key);
  return out;
}

Read readScenario(const Value& root, Contradictions contradictions) {
  Reading in{.root = root};
  if (!hasCommasInNumbers(in, root)) {
    checkKeys(in, root);
    readFile(in, contradictions);
  }
  Read out{.mistakes = in.mistakes.sorted()};
  if (out.mistakes.empty()) out.scenario = std::move(in.scenario);
  return out;
}

std::vector<std::string> usualNames(std::uint32_t servers) {
  std::vector<std::string> out;
  for (std::uint32_t i = 0; i < servers; ++i) {
    out.push_back(servers <= 26 ? std::string(1, static_cast<char>('A' + i))
                                : "s" + std::to_string(i + 1));
  }
  return out;
}

std::string textOf(const Scenario& scenario) {
  return yamlText(printed(scenario, fileFields(), scenario.names));
}

}  // namespace raft::scenario

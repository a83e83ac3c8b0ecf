#include "autograder/script.h"

#include <algorithm>
#include <array>
#include <format>

#include "autograder/limits.h"
#include "autograder/record.h"
#include "autograder/words.h"
#include "raft/fields.h"
#include "scenario/language/form.h"
#include "scenario/language/print.h"
#include "scenario/yaml.h"

namespace raft::autograder {
namespace {

using scenario::Mistakes;
using scenario::Value;

template <class Enum>
std::vector<std::string> wordsOf(auto... words) {
  static_assert(sizeof...(words) == enumeratorCount<Enum>);
  return {std::string(words)...};
}
const auto demandWords =
    wordsOf<Demand>("a leader", "a stable leader", "a command", "progress", "the last command",
                    "few messages", "a small store", "answers");
const auto requestWords = wordsOf<Request::Kind>("read", "retry");
const std::vector<std::string> scriptKeys = {"title",   "about", "servers", "seed",
                                             "network", "steps", "until",   "grader"};
const std::vector<std::string> scriptStepKeys = {
    "at",   "propose", "crash",   "restart", "pause",  "resume", "partition", "cut",
    "mend", "heal",    "network", "message", "copies", "read",   "retry"};

Value* memberOf(Value& mapping, std::string_view key) {
  return const_cast<Value*>(mapping.find(key));
}

struct RequestText {
  Request::Kind kind;
  std::string rest;  // "x -> n1"
};
std::optional<RequestText> takeRequestWord(const std::string& note) {
  const std::size_t space = note.find(' ');
  const auto word = std::ranges::find(requestWords, note.substr(0, space));
  if (word == requestWords.end() || space == std::string::npos) return {};
  return RequestText{static_cast<Request::Kind>(word - requestWords.begin()),
                     note.substr(space + 1)};
}

// Calls visit(key, value) for each member of each step.
void forEachStepMember(Value& root, auto visit) {
  Value* steps = memberOf(root, "steps");
  if (!steps) return;
  for (Value& step : steps->items) {
    for (std::size_t i = 0; i < step.keys.size(); ++i) visit(step.keys[i], step.items[i]);
  }
}

// Sets the unit of `torn after`. The scenario language counts log entries, and the grader's file
// counts output lines.
void setTornUnit(Value& crash, std::string_view one, std::string_view many) {
  Value* torn = memberOf(crash, "torn after");
  if (!torn) return;
  const auto count = text::parseCount(torn->text.substr(0, torn->text.find(' ')));
  if (count) torn->text = text::counted(*count, one, many);
}

void rejectUnknownKey(const scenario::Key& key, const std::vector<std::string>& known,
                      Mistakes& mistakes) {
  if (std::ranges::count(known, key.text) != 0) return;
  mistakes.add(key.at, std::format("the grader cannot play {}{}", text::quoted(key.text),
                                   text::suggestion(key.text, known, text::orList(known))));
}

void readGraderKey(const Value& grader, Script& script, Mistakes& mistakes) {
  const auto choice = [&](const Value& value, const std::vector<std::string>& words) {
    const auto found = std::ranges::find(words, value.text);
    if (found == words.end()) mistakes.add(value.at, "expected " + text::orList(words));
    return found - words.begin();
  };
  if (!grader.isMapping()) mistakes.add(grader.at, "expected such as {rules: paper}");
  for (const scenario::Key& key : grader.keys) {
    rejectUnknownKey(key, {"test", "rules", "demands"}, mistakes);
  }
  if (const Value* test = grader.find("test")) script.test = test->text;
  if (const Value* rules = grader.find("rules")) {
    const auto chosen = choice(*rules, {"challenge", "paper", "strict"});
    script.challenge = chosen == 0;
    script.strict = chosen == 2;
  }
  if (const Value* demand = grader.find("demands")) {
    script.demand = static_cast<Demand>(choice(*demand, demandWords));
  }
}

// Turns the grader's file into a plain scenario, and moves the key `grader` into `script`.
void translateTree(Value& root, Script& script, Mistakes& mistakes) {
  for (const scenario::Key& key : root.keys) rejectUnknownKey(key, scriptKeys, mistakes);
  forEachStepMember(root, [&](scenario::Key& key, Value& value) {
    rejectUnknownKey(key, scriptStepKeys, mistakes);
    const bool isRequest = std::ranges::count(requestWords, key.text) != 0;
    if (isRequest) value.text.insert(0, key.text + " ");
    if (isRequest || key.text == "copies") key.text = "note";
    if (key.text == "crash") setTornUnit(value, "entry", "entries");
  });
  const Value* grader = root.find("grader");
  if (!grader) return;
  readGraderKey(*grader, script, mistakes);
  const auto place = grader - root.items.data();
  root.keys.erase(root.keys.begin() + place);
  root.items.erase(root.items.begin() + place);
}

void checkPlayable(const scenario::Scenario& scenario, Mistakes& mistakes) {
  for (const scenario::Step& step : scenario.steps) {
    if (!step.time || step.spread != Duration(0) || step.actions.size() != 1) {
      mistakes.add(step.at, "expected one time and one action, such as {at: 1 s, crash: n1}");
    }
    for (const scenario::Action& action : step.actions) {
      const auto* note = action.what.as<scenario::Note>();
      if (!note || copiesIn(action) || requestIn(action)) continue;
      mistakes.add(action.at, takeRequestWord(note->text)
                                  ? "expected a key or a command and a server, such as x -> n1"
                                  : "expected who gets copies, such as n2 -> n1 or all -> n1");
    }
  }
}

void checkCluster(const scenario::Scenario& scenario, const Value& root, Mistakes& mistakes) {
  const std::uint32_t count = scenario.world.servers;
  if (count > maxServers || scenario.names != emptyScript("", false, count, 1, {}).scenario.names) {
    const Value* servers = root.find("servers");
    mistakes.add(servers ? servers->at : root.at,
                 std::format("expected `servers: [n1, n2, n3]`, up to n{}", maxServers));
  }
  const Time latest = Duration(maxScriptLength);
  const auto isLate = [&](const scenario::Step& step) { return step.time > latest; };
  if (scenario.until > latest || std::ranges::any_of(scenario.steps, isLate)) {
    mistakes.add(root.at, std::format("the run is too long: expected an end within {} days",
                                      maxScriptLength.count()));
  }
}

}  // namespace

scenario::Note noteOf(const Copies& copies) {
  return {
      std::format("{} -> {}", copies.from == ServerId(0) ? "all" : nameOf(copies.from), copies.to)};
}

std::optional<Copies> copiesIn(const scenario::Action& action) {
  const auto* note = action.what.as<scenario::Note>();
  for (std::uint32_t from = 0; note && from <= maxServers; ++from) {
    for (std::uint32_t to = 1; to <= maxServers; ++to) {
      if (noteOf(Copies{to, from}).text == note->text) return Copies{to, from};
    }
  }
  return {};
}

scenario::Note noteOf(const Request& request) {
  return {std::format("{} {} -> {}", requestWords[static_cast<std::size_t>(request.kind)],
                      request.what, request.to)};
}

std::optional<Request> requestIn(const scenario::Action& action) {
  const auto* note = action.what.as<scenario::Note>();
  const std::optional<RequestText> text = note ? takeRequestWord(note->text) : std::nullopt;
  for (std::uint32_t to = 1; text && to <= maxServers; ++to) {
    const std::string end = " -> " + nameOf(to);
    if (!text->rest.ends_with(end)) continue;
    return Request{text->kind, text->rest.substr(0, text->rest.size() - end.size()), to};
  }
  return {};
}

Script emptyScript(std::string test, bool challenge, std::uint32_t servers, std::uint64_t seed,
                   Duration latency) {
  Script script{.test = std::move(test), .challenge = challenge};
  sim::WorldSettings& world = script.scenario.world;
  scenario::setServers(world, servers);
  for (std::uint32_t id = 1; id <= servers; ++id) script.scenario.names.push_back(nameOf(id));
  world.seed = seed;
  world.link.latencyMin = world.link.latencyMax = latency;
  return script;
}

std::string textOf(const Script& script, const std::string& about) {
  scenario::Scenario described = script.scenario;
  described.about = about;
  if (described.until == Time()) described.until.reset();
  Value root = scenario::parseYaml(scenario::textOf(described)).root.value_or(Value());
  forEachStepMember(root, [](scenario::Key& key, Value& value) {
    if (key.text == "note") {
      const std::optional<RequestText> request = takeRequestWord(value.text);
      key.text = request ? requestWords[static_cast<std::size_t>(request->kind)] : "copies";
      if (request) value.text = request->rest;
    }
    if (key.text == "crash") setTornUnit(value, "line", "lines");
  });
  Value grader{.kind = Value::Kind::Mapping};
  addMember(grader, "test", scenario::scalar(script.test));
  addMember(grader, "rules",
            scenario::scalar(script.challenge ? "challenge"
                             : script.strict  ? "strict"
                                              : "paper"));
  if (script.demand) {
    addMember(grader, "demands",
              scenario::scalar(demandWords[static_cast<std::size_t>(*script.demand)]));
  }
  addMember(root, "grader", std::move(grader));
  return scenario::yamlText(root);
}

ReadScript readScript(const std::string& text) {
  scenario::ParsedYaml parsed = scenario::parseYaml(text);
  if (!parsed.root) return {.mistakes = readParsed(parsed, text).mistakes};
  Script script{.test = "replay"};
  Mistakes mistakes;
  translateTree(*parsed.root, script, mistakes);
  if (!mistakes.empty()) return {.mistakes = mistakes.sorted()};
  scenario::Read read = readParsed(parsed, text, scenario::Contradictions::AreLeftToTheRun);
  if (!read.scenario) return {.mistakes = read.mistakes};
  checkCluster(*read.scenario, *parsed.root, mistakes);
  checkPlayable(*read.scenario, mistakes);
  if (!mistakes.empty()) return {.mistakes = mistakes.sorted()};
  script.scenario = *std::move(read.scenario);
  const std::vector<scenario::Step>& steps = script.scenario.steps;
  const Time last = steps.empty() ? Time() : steps.back().time.value_or(Time());
  const Time end = script.demand ? last : last + scenario::untilAfterLastStep;
  script.scenario.until = script.scenario.until.value_or(end);
  return {.script = std::move(script)};
}

}  // namespace raft::autograder

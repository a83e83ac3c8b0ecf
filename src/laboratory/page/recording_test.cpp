// What a recording holds is what happened, moment by moment.
#include "page/recording.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "page/html.h"
#include "page/witness_test_support.h"
#include "raft/effort_test_support.h"

namespace raft::page::recording_test {
namespace {

const auto everywhere = [](std::size_t) { return true; };
const auto nowhere = [](std::size_t) { return false; };

scenario::Scenario shipped(const std::string& name) {
  return scenarioIn(RAFTLAB_SCENARIOS_DIR "/" + name + ".yaml");
}

// As RFC 7396 says it.
void merge(Json& target, const Json& patch) {
  if (!patch.is_object()) {
    target = patch;
    return;
  }
  if (!target.is_object()) target = Json::object();
  for (const auto& [key, value] : patch.items()) {
    if (value.is_null()) {
      target.erase(key);
    } else {
      merge(target[key], value);
    }
  }
}

// Objects are equal whatever the order of their keys. An empty log or state machine may be missing.
nlohmann::json comparable(Json state) {
  state.erase("timerSet");
  for (const char* key : {"log", "machine"}) {
    if (!state.contains(key)) state[key] = Json::object();
  }
  return nlohmann::json::parse(state.dump(-1, ' ', false, Json::error_handler_t::replace));
}

void expectShowsWhatTheProgramSees(const scenario::Scenario& scenario, const std::string& name) {
  const Witnessed seen = witness(scenario, {}, everywhere);
  const Json run = Json::parse(seen.text);
  ASSERT_EQ(run["facts"].size(), seen.facts);
  Json servers = Json::array();
  std::size_t next = 0;
  for (const auto& [place, states] : seen.states) {
    for (; next < run["changes"].size() && run["changes"][next][0] <= place; ++next) {
      const std::size_t server = run["changes"][next][1];
      if (server != 0) merge(servers[server - 1], run["changes"][next][2]);
    }
    for (std::size_t i = 0; i < states.size(); ++i) {
      const nlohmann::json now = comparable(servers[i]);
      const nlohmann::json expected = comparable(states[i]);
      ASSERT_EQ(now, expected) << name << ": server " << i + 1 << " after fact " << place << ", "
                               << run["facts"][place] << "\nA patch that would mend it: "
                               << nlohmann::json::diff(now, expected);
    }
  }
}

TEST(Recording, HasEachServerAsTheProgramSeesItAfterEachFact) {
  const std::vector<std::string> names = {"challenge/1-basic-election",
                                          "challenge/2-log-replication",
                                          "challenge/3-leader-failure",
                                          "snapshots/restart",
                                          "snapshots/leader-lost-midway",
                                          "failures/crash-of-all",
                                          "membership/a-learner-is-promoted",
                                          "membership/change-rolled-back",
                                          "disks/torn-tail",
                                          "disks/lost-disk",
                                          "clients/key-value",
                                          "elections/drifting-clocks"};
  for (std::size_t i = 0; i < names.size(); i += stride()) {
    expectShowsWhatTheProgramSees(shipped(names[i]), names[i]);
  }
}

// Keys that mean something to JavaScript, JSON or HTML, and bytes that are no text.
constexpr const char* strange = R"(
title: "</title><script>alert(1)</script>"
servers: [constructor, toString, valueOf]
steps:
  - when: there is a leader
    propose: ["put __proto__ </script><img/src=x/onerror=alert(1)>", "put constructor \"'`"]
  - after: 50 ms
    propose: ["put \xFF\x01 null", "del __proto__", "<!--"]
    note: "<img src=x onerror=alert(1)>"
)";

TEST(Recording, TakesAnyNameKeyAndCommandAsText) {
  scenario::Scenario scenario = scenarioOf(strange);
  expectShowsWhatTheProgramSees(scenario, "strange");
  scenario.names = {"__proto__", "</script><img src=x onerror=alert(1)>", "\"\\\n\xFF"};
  expectShowsWhatTheProgramSees(scenario, "stranger");
}

// Which of `run`'s flights begin or end at each place.
std::map<std::size_t, const Json*> flightsBy(const Json& run, std::size_t column) {
  std::map<std::size_t, const Json*> out;
  for (const Json& flight : run["flights"]) {
    if (flight[column].is_null()) continue;
    EXPECT_TRUE(out.emplace(flight[column], &flight).second) << "twice: " << flight;
  }
  return out;
}

TEST(Recording, FollowsEachMessageUntilItArrivesOrIsLost) {
  std::set<std::string> fates;
  for (const char* name : {"challenge/3-leader-failure", "network/loss-of-30-percent",
                           "network/duplicated-reordered", "failures/paused-leader"}) {
    const Json run = Json::parse(witness(shipped(name), {}, nowhere).text);
    const Json& facts = run["facts"];
    const auto sent = flightsBy(run, 0);
    const auto ended = flightsBy(run, 1);
    for (std::size_t place = 0; place < facts.size(); ++place) {
      const std::string kind = facts[place]["kind"];
      EXPECT_EQ(sent.contains(place), kind == "messageSent" || kind == "messageDuplicated")
          << name << ", " << place << ": " << facts[place];
      EXPECT_EQ(ended.contains(place), kind == "messageDelivered" || kind == "messageLost")
          << name << ", " << place << ": " << facts[place];
      if (!ended.contains(place)) continue;
      const Json& flight = *ended.at(place);
      EXPECT_EQ(flight[2], kind == "messageLost" ? "lost" : "arrives");
      EXPECT_LE(flight[0], place);
      EXPECT_EQ(facts[flight[0].get<std::size_t>()]["message"], facts[place]["message"]);
    }
    for (const Json& flight : run["flights"]) fates.insert(flight[2]);
  }
  EXPECT_EQ(fates, (std::set<std::string>{"arrives", "lost", "underWay"}));
}

// The parts of a run that is shown while it goes on: one after each `events` events.
std::vector<Json> partsOf(const scenario::Scenario& scenario, std::uint64_t events) {
  scenario::Run run(scenario);
  Recording recording(run);
  trace::Narrator narrator(recording, run.names());
  std::vector<Json> out;
  for (std::uint64_t i = 1; !run.done(); ++i) {
    run.advance(&narrator);
    recording.advanced();
    if (i % events == 0) out.push_back(Json::parse(recording.part("a path", "a text")));
  }
  out.push_back(Json::parse(recording.finish("a path", "a text")));
  return out;
}

TEST(Recording, CanBeTakenInPartsThatMakeTheWhole) {
  for (const char* name :
       {"clients/key-value", "snapshots/restart", "network/duplicated-reordered"}) {
    const scenario::Scenario scenario = shipped(name);
    const Json whole = Json::parse(witness(scenario, {}, nowhere).text);
    for (const std::uint64_t events : {1, 100}) {
      if (events < stride()) continue;  // so many parts take long under sanitizers
      const std::vector<Json> parts = partsOf(scenario, events);
      Json joined = parts.back();
      for (const char* list : {"facts", "deeds", "sentences", "marks", "notes", "changes",
                               "flights", "delays", "events", "steps", "texts", "answers"}) {
        joined[list] = Json::array();
        for (const Json& part : parts) {
          joined[list].insert(joined[list].end(), part[list].begin(), part[list].end());
        }
      }
      std::stable_sort(joined["changes"].begin(), joined["changes"].end(),
                       [](const Json& a, const Json& b) { return a[0] < b[0]; });
      EXPECT_EQ(joined, whole) << name << ", in parts of " << events;
    }
  }
}

TEST(Recording, OfEqualRunsIsTheSameToTheByte) {
  const scenario::Scenario scenario = shipped("failures/two-of-five");
  const std::string once = witness(scenario, 7, nowhere).text;
  EXPECT_EQ(witness(scenario, 7, nowhere).text, once);
  EXPECT_NE(witness(scenario, 8, nowhere).text, once);
  EXPECT_EQ(htmlOf("A run", {once}), htmlOf("A run", {once}));
}

TEST(Recording, HasTheTaskAndWhetherItIsSolved) {
  const auto runOf = [](const std::string& text) {
    return Json::parse(witness(scenarioOf(text), {}, nowhere).text);
  };
  const std::string steps = "steps:\n  - {at: 20 ms, crash: C}\n";
  EXPECT_FALSE(runOf(steps).contains("task"));
  EXPECT_EQ(runOf(steps + "task: {text: Stop C., goal: C is down}")["task"], Json::parse(R"({
    "text": "Stop C.", "hint": "", "closing": "", "opens": null, "shows": ["logs"],
    "allowed": null, "solved": 20000, "forbidden": null})"));
  const std::string strict =
      "task: {text: Stop C., goal: C is down, allowed: [cut, heal], hint: H, closing: C, "
      "opens: 5 ms, shows: servers}";
  EXPECT_EQ(runOf(steps + strict)["task"], Json::parse(R"({
    "text": "Stop C.", "hint": "H", "closing": "C", "opens": 5000, "shows": ["servers"],
    "allowed": ["cut", "cut one way", "mend", "heal"], "solved": null,
    "forbidden": {"line": 2, "action": "crash"}})"));
}

TEST(Html, KeepsWhatARunSaysOutOfItsMarkup) {
  const Witnessed run = witness(scenarioOf(strange), {}, nowhere);
  const std::string html = htmlOf("</title><script>alert(1)</script>", {run.text});
  EXPECT_EQ(html.find("alert(1)</script>"), html.npos);
  EXPECT_EQ(html.find("onerror"), html.npos);
  EXPECT_NE(html.find("<title>&lt;/title>&lt;script>alert(1)&lt;/script></title>"), html.npos);
  EXPECT_NE(html.find("Content-Security-Policy"), html.npos);
}

}  // namespace
}  // namespace raft::page::recording_test

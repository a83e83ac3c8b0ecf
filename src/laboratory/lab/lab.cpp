#include "lab/lab.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "lab/file.h"
#include "lab/futures.h"
#include "lab/measurement.h"
#include "page/recording.h"
#include "raft/assert.h"
#include "scenario/language/parse.h"
#include "scenario/language/print.h"
#include "scenario/language/scenario.h"
#include "scenario/run/lesson.h"
#include "scenario/run/run.h"

namespace raft::lab {
namespace {

std::string textOf(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Json listOf(const std::vector<scenario::Mistake>& mistakes) {
  Json out = Json::array();
  for (const scenario::Mistake& each : mistakes) {
    out.push_back({{"line", each.at.line}, {"column", each.at.column}, {"message", each.message}});
  }
  return out;
}

scenario::Read read(const File& file) {
  return scenario::readParsed(file.tree.finish(file.text), file.text);
}

constexpr std::size_t mostMeasurements = 16;  // that are kept in memory
constexpr std::string_view mutant = "# Mutant: commit-of-earlier-term";

}  // namespace

struct Lab::Playing {
  std::string path;
  std::string text;
  scenario::Scenario scenario;
  scenario::Run run{scenario};
  page::Recording recording{run};
  trace::Narrator narrator{recording, run.names()};
  struct Moment {  // after a call of Run::advance()
    std::uint32_t facts;
    Time time;
    scenario::Spot spot;
  };
  std::vector<Moment> moments = {};
  Futures futures{scenario};

  std::size_t momentAt(Time time) const {
    return static_cast<std::size_t>(std::ranges::upper_bound(moments, time, {}, &Moment::time) -
                                    moments.begin());
  }
};

Lab::Lab() = default;
Lab::~Lab() = default;

std::string Lab::load(Arguments arguments) {
  File file = fileOf(arguments);
  scenario::Read its = read(file);
  Json out = {{"mistakes", listOf(its.mistakes)}, {"warnings", Json::array()}};
  if (its.scenario) {
    out["warnings"] = listOf(its.scenario->warnings);
    playing_.reset(
        new Playing{std::move(file.path), std::move(file.text), std::move(*its.scenario)});
  }
  return textOf(out);
}

std::string Lab::run(std::uint32_t facts) {
  RAFT_ASSERT(playing_, "a scenario is loaded");
  auto& [path, text, scenario, run, recording, narrator, moments, futures] = *playing_;
  const std::size_t enough = recording.facts() + facts;
  while (!run.done() && recording.facts() < enough) {
    run.advance(&narrator);
    recording.advanced();
    moments.push_back(
        {static_cast<std::uint32_t>(recording.facts()), run.world().now(), run.spot()});
  }
  return "{\"over\":" + std::string(run.done() ? "true" : "false") +
         ",\"part\":" + (run.done() ? recording.finish(path, text) : recording.part(path, text)) +
         "}";
}

// Repeats the run up to that fact, and records what the condition needs. So the first run need not
// record everything.
std::string Lab::why(std::uint32_t place, std::string_view question) const {
  RAFT_ASSERT(playing_, "a scenario is loaded");
  const scenario::Parsed<scenario::Condition> condition =
      scenario::parseQuestion(question, scenario::castOf(playing_->scenario));
  if (!condition.value) return textOf({{"wrong", condition.wrong}});
  const std::vector<Playing::Moment>& moments = playing_->moments;
  const auto there = std::ranges::upper_bound(moments, place, {}, &Playing::Moment::facts);
  scenario::Run run(playing_->scenario, {.followed = &*condition.value});
  for (auto at = moments.begin(); at != moments.end() && at <= there; ++at) run.advance();
  const scenario::Explanation is = run.why(*condition.value);
  return textOf({{"condition", condition.value->text},
                 {"time", is.time.count()},
                 {"holds", is.holds},
                 {"understood", is.understood},
                 {"verdict", is.verdict},
                 {"answer", is.answer}});
}

// An event cannot be split, so the step follows all of its facts. It also follows what has happened
// without a fact until that time.
std::string Lab::spot(std::uint32_t place, Time time) const {
  RAFT_ASSERT(playing_ && !playing_->moments.empty(), "the run has begun");
  const std::vector<Playing::Moment>& moments = playing_->moments;
  auto at = std::ranges::upper_bound(moments, place, {}, &Playing::Moment::facts);
  if (at == moments.end()) --at;
  while (at + 1 != moments.end() && at[1].facts == at->facts && at[1].time <= time) ++at;
  Json out = {{"index", at->spot.step}, {"time", std::max(time, at->time).count()}};
  if (at->spot.afterEvents && at->time >= time) out["afterEvents"] = *at->spot.afterEvents;
  return textOf(out);
}

std::string Lab::judge(Arguments lesson) const {
  RAFT_ASSERT(playing_, "a scenario is loaded");
  const File file = fileOf(lesson);
  const scenario::Read original = read(file);
  RAFT_ASSERT(original.scenario, "a lesson of the course has no mistakes");
  const auto& [task, own] = std::tie(original.scenario->task, playing_->scenario.task);
  // The page shows the task of the text, and the verdict is about that of the lesson.
  if (!own || own->goal != task->goal || own->after != task->after) {
    return textOf({{"solved", nullptr}, {"objection", "the goal is not the lesson's"}});
  }
  const auto attempt = scenario::Attempt::of(*original.scenario, file.text, playing_->scenario);
  if (!attempt) return textOf({{"solved", nullptr}, {"objection", attempt.error()}});
  scenario::Run run = attempt->run();
  run.finish();
  const auto [solved, objection] = attempt->verdictOf(run);
  return textOf({{"solved", solved ? Json(solved->count()) : Json()}, {"objection", objection}});
}

std::string Lab::futures(Time from, std::string_view property, std::uint64_t first,
                         std::uint64_t count) {
  RAFT_ASSERT(playing_, "a scenario is loaded");
  const std::size_t moment = playing_->momentAt(from);
  Json out = Json::array();
  for (std::uint64_t i = first; i < first + count; ++i) {
    out.push_back(playing_->futures.violates(property, moment, i));
  }
  return textOf(out);
}

std::string Lab::future(Time from, std::uint64_t future) {
  RAFT_ASSERT(playing_, "a scenario is loaded");
  return remark() +
         scenario::textOf(playing_->futures.scenarioOf(playing_->momentAt(from), future));
}

std::string Lab::measure(std::uint32_t runs) {
  Measurement& its = measurement();
  its.goOn(runs);
  return textOf(its.told());
}

std::string Lab::measured(std::size_t measure, std::optional<std::int64_t> value) {
  return textOf(measurement().runWith(measure, value));
}

std::string Lab::print() const {
  RAFT_ASSERT(playing_, "a scenario is loaded");
  return remark() + scenario::textOf(playing_->scenario);
}

bool Lab::hasMutant() const { return playing_ && playing_->text.contains(mutant); }

Measurement& Lab::measurement() {
  RAFT_ASSERT(playing_, "a scenario is loaded");
  scenario::Scenario anySeed = playing_->scenario;  // a measurement has its own seeds
  anySeed.world.seed = 0;
  const std::string text = remark() + scenario::textOf(anySeed);
  if (measurements_.size() == mostMeasurements && !measurements_.contains(text)) {
    measurements_.clear();
  }
  return measurements_.try_emplace(text, playing_->scenario).first->second;
}

std::string Lab::remark() const { return hasMutant() ? std::string(mutant) + "\n" : ""; }

}  // namespace raft::lab

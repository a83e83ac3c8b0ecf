#include "hunt/hunt.h"

#include <algorithm>
#include <atomic>
#include <format>

#include <nlohmann/json.hpp>

#include "hunt/generate.h"
#include "scenario/in_order.h"
#include "trace/fact.h"

namespace raft::hunt {

namespace {

using nlohmann::ordered_json;

void addCounts(Coverage& all, const Coverage& more) {
  std::ranges::transform(all.told, more.told, all.told.begin(), std::plus());
  std::ranges::transform(all.runs, more.runs, all.runs.begin(), std::plus());
}

ordered_json jsonOf(const FindingClass& kind) {
  return {{"kind", kind.finding.kind},
          {"sentence", kind.finding.sentence},
          {"microseconds", kind.finding.time.count()},
          {"seed", kind.seed},
          {"count", kind.count}};
}

FindingClass kindOf(const ordered_json& json) {
  return {.finding = {.kind = json.at("kind"),
                      .sentence = json.at("sentence"),
                      .time = Time(json.at("microseconds").get<std::int64_t>())},
          .seed = json.at("seed"),
          .count = json.at("count")};
}

}  // namespace

void add(std::vector<FindingClass>& findings, const FindingClass& more) {
  const auto same = std::ranges::find(findings, more.finding.kind,
                                      [](const FindingClass& kind) { return kind.finding.kind; });
  if (same == findings.end()) {
    findings.push_back(more);
  } else {
    const std::uint64_t count = same->count + more.count;
    if (more.seed < same->seed) *same = more;
    same->count = count;
  }
  std::ranges::sort(findings, {}, &FindingClass::seed);
}

void Tally::add(std::uint64_t seed, const RunOutcome& outcome) {
  if (seeds.empty() || seeds.back().second + 1 != seed) seeds.emplace_back(seed, seed);
  seeds.back().second = seed;
  ++runs;
  events += outcome.events;
  simulated += outcome.end.sinceOrigin();
  addCounts(coverage, outcome.coverage);
  if (outcome.finding) hunt::add(findings, {.finding = *outcome.finding, .seed = seed});
}

std::string Tally::add(const Tally& other) {
  for (const auto& [first, last] : seeds) {
    for (const auto& [otherFirst, otherLast] : other.seeds) {
      if (otherLast < first || last < otherFirst) continue;
      return std::format("seed {} was hunted twice: in {}..{} and in {}..{}",
                         std::max(first, otherFirst), first, last, otherFirst, otherLast);
    }
  }
  seeds.insert(seeds.end(), other.seeds.begin(), other.seeds.end());
  std::ranges::sort(seeds);
  runs += other.runs;
  events += other.events;
  simulated += other.simulated;
  addCounts(coverage, other.coverage);
  for (const FindingClass& kind : other.findings) hunt::add(findings, kind);
  return {};
}

std::uint64_t Tally::findingCount() const {
  std::uint64_t count = 0;
  for (const FindingClass& kind : findings) count += kind.count;
  return count;
}

Tally hunt(const HuntOptions& options) {
  Tally tally;
  std::atomic<bool> found = false;
  const auto isOver = [&] {
    return (options.stop && options.stop()) || (options.untilFirstFinding && found);
  };
  const auto work = [&](std::uint64_t seed) {
    Scenario scenario = under(options.rules, generate(seed));
    scenario.judges = options.judges;
    RunOutcome outcome = run(scenario, seed % Coverage::sampled == 0);
    if (outcome.finding) found = true;
    return outcome;
  };
  const auto take = [&](std::uint64_t seed, const RunOutcome& outcome) {
    tally.add(seed, outcome);
    if (options.progress) options.progress(tally.runs, tally.findingCount());
  };
  scenario::inOrder(options.first, options.last, options.threads, isOver, work, take);
  return tally;
}

std::string textOf(const Tally& tally) {
  ordered_json out;
  out["seeds"] = tally.seeds;
  out["runs"] = tally.runs;
  out["events"] = tally.events;
  out["simulatedMicroseconds"] = tally.simulated.count();
  const Coverage& coverage = tally.coverage;
  for (std::size_t i = 0; i < Coverage::kinds; ++i) {
    out["coverage"][std::string(trace::kindName(i))] = {coverage.told[i], coverage.runs[i]};
  }
  out["finds"] = ordered_json::array();
  for (const FindingClass& kind : tally.findings) out["finds"].push_back(jsonOf(kind));
  return out.dump(1) + "\n";
}

std::string read(std::string_view text, Tally& out) {
  try {
    const ordered_json json = ordered_json::parse(text);
    json.at("seeds").get_to(out.seeds);
    out.runs = json.at("runs");
    out.events = json.at("events");
    out.simulated = Duration(json.at("simulatedMicroseconds").get<std::int64_t>());
    for (std::size_t i = 0; i < Coverage::kinds; ++i) {
      const auto counts = json.at("coverage").find(std::string(trace::kindName(i)));
      if (counts == json["coverage"].end()) continue;  // older hunts did not know this kind
      out.coverage.told[i] = counts->at(0);
      out.coverage.runs[i] = counts->at(1);
    }
    for (const ordered_json& each : json.at("finds")) out.findings.push_back(kindOf(each));
  } catch (const ordered_json::exception& e) {
    return std::string("is no record of a hunt: ") + e.what();
  }
  return {};
}

}  // namespace raft::hunt

// `raftlab run`: one scenario after another, as stories, JSON lines, diagrams or a page.
#include <format>

#include "cli/play.h"
#include "cli/quantities.h"
#include "cli/tell.h"
#include "page/diagram.h"
#include "page/html.h"
#include "page/recording.h"
#include "scenario/language/words.h"

namespace raft::cli {
namespace {

using scenario::Run;

// Returns the diagram. Prints a warning if Mermaid will refuse it.
std::string warnedIfLong(std::string diagram) {
  if (const std::size_t length = page::mermaidLength(diagram); length > page::mostMermaidLength) {
    printError(std::format(
        "raftlab: warning: the diagram has {} characters, and Mermaid draws at most {}: choose a "
        "shorter stretch, such as --mermaid 0ms..100ms\n",
        length, page::mostMermaidLength));
  }
  return diagram;
}

// `stretch` is like "100ms..300ms". A missing time means the beginning or the end of the run.
int draw(const Loaded& loaded, Diagram kind, const std::string& stretch, const Options& options) {
  const auto timeOf = [](const std::string& text, Time otherwise) -> std::optional<Time> {
    if (text.empty()) return otherwise;
    return parseTime(text).value;
  };
  const std::size_t dots = stretch.find("..");
  const bool has = dots != stretch.npos && !stretch.contains("...");  // 0...5s is not 0..0.5s
  const std::optional<Time> begin = timeOf(stretch.substr(0, dots), Time(0));
  const std::optional<Time> end = timeOf(has ? stretch.substr(dots + 2) : "", Time::max());
  if (!has || !begin || !end || *end < *begin) {
    return refuse(
        "{} is not a stretch of a run: expected, for example, 100ms..300ms, or .. for all of it",
        scenario::quoted(stretch));
  }
  scenario::RunOptions settings = options.run;
  if (!settings.until && *end != Time::max()) settings.until = *end;
  page::Stretch told(trace::Names(loaded.scenario.names), loaded.scenario.world.servers, *begin,
                     *end);
  Run run(loaded.scenario, settings);
  const Outcome outcome = play(run, &told);
  told.finish();
  if (!outcome.complete) return exitInterrupted;
  if (isRefused(loaded, outcome.result)) return exitBadInput;
  print(kind == Diagram::Mermaid  ? warnedIfLong(told.mermaid())
        : kind == Diagram::ShiViz ? told.shiviz()
                                  : told.svg());
  if (outcome.result.passed()) return exitHolds;
  printError(failureText(loaded, outcome, options) + verdict(outcome, options));
  return exitFails;
}

// Counting takes a small part of the time of recording, so a long run gets a quick refusal.
bool hasMoreFacts(const Loaded& loaded, const Options& options, std::size_t most) {
  struct Counter : trace::FactSink {
    void told(const trace::Fact&) override { ++facts; }
    bool readsReasons() const override { return false; }
    std::size_t facts = 0;
  } counter;
  Run run(loaded.scenario, options.run);
  playForResult(run, &counter, [&] { return counter.facts <= most; });
  return counter.facts > most;
}

// Writes all runs as one HTML file. Prints a line with the outcome of each.
int writePage(const std::vector<Loaded>& scenarios, const Options& options) {
  constexpr std::size_t mostFacts = 500'000;
  std::vector<std::string> runs;
  std::string outcomes;
  int code = exitHolds;
  for (const Loaded& loaded : scenarios) {
    if (hasMoreFacts(loaded, options, mostFacts)) {
      return refuse(
          "{}: more than {} facts are too many for a page: end the run earlier, as with --until "
          "500ms, or leave clients out",
          loaded.path, mostFacts);
    }
    Run run(loaded.scenario, options.run);
    page::Recording recording(run, /*checks=*/!options.abridged);
    const Outcome outcome = play(run, &recording, [&] {
      recording.advanced();
      return true;
    });
    if (!outcome.complete) return exitInterrupted;
    if (isRefused(loaded, outcome.result)) return exitBadInput;
    runs.push_back(recording.finish(loaded.path, loaded.text));
    if (!outcome.result.passed()) code = exitFails;
    outcomes += inShort(loaded, outcome, options);
  }
  const std::string page = page::htmlOf(titleOf(scenarios[0]) + " · Raftlab", runs);
  if (!writeFile(options.html, page, "--html: ")) return exitBadInput;
  print(std::format("{}{}: {} KB; open it in a browser\n", outcomes, options.html,
                    (page.size() + 1023) / 1024));
  return code;
}

}  // namespace

int run(const Options& options) {
  if (options.files.empty()) {
    return refuse("run needs a scenario: a file, a folder or a name from `raftlab list`");
  }
  if (!options.csv.empty() && !options.seeds) {
    return refuse("--csv writes a line for each seed: expected --seeds too, such as 1..1000");
  }
  const Found found = findFiles(options.files);
  const std::vector<Loaded> scenarios = loadAll(found.files);
  if (scenarios.empty()) return exitBadInput;
  for (const Loaded& each : scenarios) printError(each.warnings);
  if (options.diagram) {
    const auto& [kind, stretch] = *options.diagram;
    if (found.missing != 0) return exitBadInput;
    if (found.files.size() == 1) return draw(scenarios[0], kind, stretch, options);
    return refuse("a diagram shows one run: expected one scenario, not {}", found.files.size());
  }
  const int code = !options.html.empty() ? writePage(scenarios, options)
                   : options.seeds       ? sweep(scenarios, options)
                                         : playAll(scenarios, options);
  const std::size_t all = found.files.size() + found.missing;
  if (all == scenarios.size() || code == exitInterrupted) return code;
  return refuse("{} of {} files could not be run; the messages at the top say why",
                all - scenarios.size(), all);
}

}  // namespace raft::cli

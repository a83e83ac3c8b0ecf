#include "cli/tell.h"

#include <format>

#include "trace/json.h"
#include "trace/story.h"

namespace raft::cli {
namespace {

// `explained` are the notions that earlier stories have explained. Adds to them.
Outcome tellStory(const Loaded& loaded, const Options& options, trace::Notions& explained) {
  const bool sequel = options.abridged && explained != 0;
  const std::string& about = loaded.scenario.about;
  print(options.style().bold(options.shown(titleOf(loaded))) + "\n");
  if (!about.empty() && !options.abridged) {
    print("\n" + wrapped(options.shown(about), std::min(options.width, 100u)));
  }
  if (!sequel) print("\n");
  std::string page;
  trace::Story story({.names = trace::Names(loaded.scenario.names),
                      .servers = loaded.scenario.world.servers,
                      .width = options.width,
                      .colour = options.colour,
                      .ascii = options.ascii,
                      .details = options.details,
                      .explained = explained,
                      .checks = !options.abridged,
                      .sequel = sequel},
                     page);
  scenario::Run run(loaded.scenario, options.run);
  WithoutAsides shortened(story);
  trace::FactSink* sink = &story;
  if (options.abridged && !options.details) sink = &shortened;
  const Outcome out = play(run, sink, [&] {
    if (page.size() >= 4000) print(std::exchange(page, {}));
    return true;
  });
  story.finish();
  explained = story.explained();
  print(page);
  if (isRefused(loaded, out.result)) return out;
  if (!options.abridged || !out.result.passed() || !out.complete) {
    print("\n" + failureText(loaded, out, options) + taskText(loaded, out) + verdict(out, options));
  }
  return out;
}

Outcome tellJson(const Loaded& loaded, const Options& options) {
  std::string lines;
  const trace::Names names(loaded.scenario.names);
  trace::JsonLines json(names, lines);
  json.told({.time = Time(0), .what = trace::Said{titleOf(loaded)}});
  scenario::Run run(loaded.scenario, options.run);
  const Outcome out = play(run, &json, [&] {
    if (lines.size() >= 60'000) print(std::exchange(lines, {}));
    return true;
  });
  print(lines);
  if (isRefused(loaded, out.result)) return out;
  if (!out.result.passed() || !out.complete) {
    Options aside = options;
    aside.colour = wantsColour(stderr);
    aside.width = 100;
    printError(failureText(loaded, out, aside) + verdict(out, aside));
  }
  return out;
}

// Only the report of a violation needs facts, so such a run is played once more.
Outcome playQuietly(const Loaded& loaded, const Options& options) {
  scenario::Run run(loaded.scenario, options.run);
  Outcome outcome = playForResult(run);
  if (outcome.result.violations.empty() || interrupted()) return outcome;
  scenario::Run again(loaded.scenario, options.run);
  return play(again, nullptr);
}

}  // namespace

std::string titleOf(const Loaded& loaded) {
  return loaded.scenario.title.empty() ? loaded.path : loaded.scenario.title;
}

std::string inShort(const Loaded& loaded, const Outcome& outcome, const Options& options) {
  const std::string prefix = loaded.path + ": ";
  return failureText(loaded, outcome, options) + taskText(loaded, outcome, prefix) + prefix +
         verdict(outcome, options);
}

int playAll(const std::vector<Loaded>& scenarios, const Options& options,
            const std::function<void(const Loaded&, const Outcome&)>& afterEach,
            const std::function<std::string(const Loaded&)>& inPlaceOfStory) {
  const Style style = options.style();
  std::uint64_t failed = 0;
  std::uint64_t played = 0;
  trace::Notions explained = 0;
  bool stopped = false;
  bool refused = false;
  for (const Loaded& loaded : scenarios) {
    Outcome outcome;
    const std::string summary = inPlaceOfStory ? inPlaceOfStory(loaded) : "";
    if (options.json) {
      outcome = tellJson(loaded, options);
    } else if (options.quiet || !summary.empty()) {
      print(summary);
      outcome = playQuietly(loaded, options);
      const bool matters = options.quiet || !outcome.result.passed() || !outcome.complete;
      if (!isRefused(loaded, outcome.result) && matters) print(inShort(loaded, outcome, options));
    } else {
      const std::string rule = style.faint(std::string(options.width, '-'));
      if (played != 0) print(options.abridged ? "\n" : "\n" + rule + "\n\n");
      outcome = tellStory(loaded, options, explained);
    }
    if (afterEach) afterEach(loaded, outcome);
    ++played;
    if (!outcome.result.passed()) ++failed;
    refused = refused || !outcome.result.tooLarge.empty();
    stopped = !outcome.complete || interrupted();
    if (stopped) break;
  }
  if (scenarios.size() > 1 && !options.json) {
    print(std::format(
        "{}{}: {}{}\n", options.quiet ? "" : "\n", trace::counted(played, "scenario"),
        failed == 0 ? style.good("all as expected") : style.bad(std::to_string(failed) + " failed"),
        played < scenarios.size() ? std::format(", {} not played", scenarios.size() - played)
                                  : ""));
  }
  if (stopped) return exitInterrupted;
  if (refused) return exitBadInput;
  return failed == 0 ? exitHolds : exitFails;
}

}  // namespace raft::cli

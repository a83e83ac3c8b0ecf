// The flags that several subcommands share, and the subcommands for learning Raft.
#include "cli/flags.h"

#include <format>

#include "cli/examples.h"

namespace raft::cli {
namespace {

using scenario::Wrong;

// The limits of --width.
constexpr std::uint32_t narrowest = 60;
constexpr std::uint32_t widest = 1000;

scenario::Parsed<std::uint32_t> parseWidth(const std::string& text) {
  const std::optional<std::uint64_t> width = scenario::parseCount(text);
  if (width && *width >= narrowest && *width <= widest) return {static_cast<std::uint32_t>(*width)};
  return Wrong("'{}' is not a width: expected {} to {} columns", text, narrowest, widest);
}

scenario::Parsed<std::uint64_t> parseSeed(const std::string& text) {
  return {scenario::parseCount(text),
          std::format("'{}' is not a seed: expected a whole number", text)};
}

scenario::Parsed<Seeds> parseSeeds(const std::string& text) {
  const std::size_t dots = text.find("..");
  const auto first = scenario::parseCount(text.substr(0, dots));
  const auto last = dots == text.npos ? first : scenario::parseCount(text.substr(dots + 2));
  if (!first || !last) return Wrong("'{}' is not a range of seeds: expected 1..1000", text);
  if (*first > *last) {
    return Wrong("'{}' is in the wrong order: expected {}..{}", text, *last, *first);
  }
  if (*last - *first >= mostSeeds) {
    return Wrong("'{}' are too many: expected at most {}", text, mostSeeds);
  }
  return {Seeds{*first, *last}};
}

void addSeed(CLI::App& app, Options& options) {
  addOption<std::uint64_t>(app, "--seed", "N", options.run.seed, parseSeed,
                           "Use this seed, not the scenario's");
}

void addHtml(CLI::App& app, Options& options) {
  addOption(app, "--html", "OUT.html", options.html,
            "Write an HTML page to watch the run and step through it");
}

void addRun(CLI::App& run, Options& options) {
  addOption(run, "file", "FILE", options.files,
            "A scenario, a folder, or a name; - is standard input");
  addSeed(run, options);
  addSeeds(run, options, "Run each of these seeds: one line each, then a summary");
  addTime(run, "--until", options.run.until,
          "End the run at this time, not where the scenario ends");
  run.add_flag("--json", options.json,
               "Facts as JSON lines (docs/trace.schema.json); with --seeds, a line for each seed");
  addOption(run, "--csv", "OUT.csv", options.csv, "With --seeds, write a line for each seed");
  run.add_flag("-q,--quiet", options.quiet, "Print no story, only the outcome and what failed");
  addHtml(run, options);
  const auto addDiagram = [&](const char* flag, Diagram kind, const char* help) {
    const auto read = [&options, kind](const std::string& text) { options.diagram = {kind, text}; };
    run.add_option_function<std::string>(flag, read, help)->type_name("A..B");
  };
  addDiagram("--mermaid", Diagram::Mermaid,
             "Print a sequence diagram of this stretch, for a README");
  addDiagram("--shiviz", Diagram::ShiViz, "Print the same as a log for ShiViz");
  addDiagram("--svg", Diagram::Svg, "Print the same as a space-time diagram");
  addTelling(run, options);
}

void addSolution(CLI::App& solution, Options& options) {
  addOption(solution, "seed", "SEED", options.files,
            "The seed of the random election timeouts (default: 1)")
      ->expected(0, 1);
}

void addPlay(CLI::App& play, Options& options) {
  addOption(play, "file", "FILE", options.files, "A saved game to resume")->expected(0, 1);
  const auto parseServers = [](const std::string& text) { return parseBound(1, 9, text); };
  addOption<std::uint32_t>(play, "--servers", "N", options.servers, parseServers,
                           "The number of servers, 1 to 9 (default: 3)");
  addOption<std::uint64_t>(play, "--seed", "N", options.run.seed, parseSeed,
                           "The seed of the random election timeouts (default: 1)");
}

void addList(CLI::App& list, Options& options) {
  list.add_flag("--json", options.json, "Print one JSON object per scenario: name, title and file");
}

void addShow(CLI::App& show, Options& options) {
  addOption(show, "file", "FILE", options.files, "A name from `list`")->expected(0, 1);
}

void addLab(CLI::App& lab, Options& options) {
  addOption(lab, "file", "FILE", options.files,
            "Scenarios to begin with, or names; - is standard input");
  addOption(lab, "--html", "OUT.html", options.html,
            "Write the page to this file, and do not open it");
  addOption(lab, "--check", "DIR", options.submissions,
            "Check handed-in lessons against the shipped ones");
}

void addWhy(CLI::App& why, Options& options) {
  addOption(why, "file", "FILE CONDITION", options.files,
            "A scenario, and a condition or a question");
  addTime(why, "--at", options.run.until, "At this time of the run (default: at its end)");
  addSeed(why, options);
  why.add_flag("--json", options.json, "Print the question and its answer as one JSON object");
  addPage(why, options);
}

}  // namespace

void addAscii(CLI::App& app, Options& options) {
  app.add_flag("--ascii", options.ascii, "Draw with ASCII characters only");
}

void addPage(CLI::App& app, Options& options) {
  addOption<std::uint32_t>(
      app, "--width", "N", options.width, parseWidth,
      std::format("Columns, {} to {} (default: the terminal's)", narrowest, widest));
  addAscii(app, options);
}

void addTelling(CLI::App& app, Options& options) {
  addPage(app, options);
  app.add_flag("--details", options.details, "Show every message, write and acknowledgement");
}

void addLimits(CLI::App& app, Options& options) {
  const auto parseEvents = [](const std::string& text) -> scenario::Parsed<std::uint64_t> {
    return {scenario::parseCount(text),
            std::format("'{}' is not a number of events: expected a whole number", text)};
  };
  addOption<std::uint64_t>(app, "--max-events", "N", options.run.limits.events, parseEvents,
                           "Event limit per run (default: 1000000000)");
  addOption<std::uint64_t>(app, "--max-memory", "SIZE", options.run.limits.memory, parseMemory,
                           "Memory limit per run (default: 4GB)");
}

void addSeeds(CLI::App& app, Options& options, const char* help) {
  addOption<Seeds>(app, "--seeds", "A..B", options.seeds, parseSeeds, help);
}

void addLearningSubcommands(CLI::App& app, Options& options) {
  app.require_subcommand(0, 1);
  const SubcommandGroup add = {app, options, "Learn Raft"};
  add("solution", "Play the challenge on the small Raft in solution/", solutionExamples,
      addSolution);
  add("demo", "Play the challenge's three examples, and explain each step", demoExamples,
      addTelling, addHtml);
  add("play", "Send commands to a simulated cluster, and break it",
      (std::string(playExamples) + playActions).c_str(), addPlay, addTelling);
  add("lab", "Open a page that runs scenarios in your browser", labExamples, addLab);
  add("list", "List the scenarios that ship", listExamples, addList);
  add("show", "Print a scenario, to read it or to change a copy", showExamples, addShow);
  add("run", "Run scenarios: files, folders, or names from `list`", runExamples, addRun, addLimits);
  add("why", "Explain why something happens in a run, or why not", whyExamples, addWhy, addLimits);
}

std::vector<std::string> namesOf(const CLI::Option& option) {
  std::vector<std::string> out;
  for (const std::string& name : option.get_snames()) out.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) out.push_back("--" + name);
  return out;
}

}  // namespace raft::cli

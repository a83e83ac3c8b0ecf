#include <algorithm>
#include <functional>

#include "cli/command_line.h"
#include "cli/examples.h"
#include "cli/quantities.h"
#include "grade/grade.h"
#include "scenario/language/words.h"

namespace raft::cli {
namespace {

using scenario::Wrong;

// The limits of --width.
constexpr std::uint32_t narrowest = 60;
constexpr std::uint32_t widest = 1000;

template <class T>
using Choices = std::vector<std::pair<std::string, T>>;

Choices<const history::ModelEntry*> models() {
  Choices<const history::ModelEntry*> out = {{"auto", nullptr}};
  for (const history::ModelEntry& entry : history::modelEntries) {
    out.emplace_back(entry.flag, &entry);
  }
  return out;
}

const Choices<check::Judges> judges = {
    {"properties", {.invariants = false}},
    {"invariants", {.properties = false}},
    {"specification", {.properties = false, .invariants = false, .specification = true}}};
const Choices<check::Judges> judgesOfStates = {judges[0], judges[1]};
const Choices<bool> onOrOff = {{"on", true}, {"off", false}};
const Choices<bool> failedCas = {{"ignored", false}, {"compared", true}};
const Choices<std::string> languages = {{"python", "python"}, {"javascript", "javascript"},
                                        {"cpp", "cpp"},       {"c++", "cpp"},
                                        {"go", "go"},         {"java", "java"}};

Choices<std::string> gradeTopics() {
  Choices<std::string> out;
  for (const std::string& topic : grade::topics()) out.emplace_back(topic, topic);
  return out;
}

template <class T>
std::vector<std::string> wordsOf(const Choices<T>& choices) {
  std::vector<std::string> out;
  for (const auto& [word, choice] : choices) out.push_back(word);
  return out;
}

// An option without checks. --help shows `type` for its value.
template <class Out>
CLI::Option* add(CLI::App& app, const char* name, const char* type, Out& out, const char* help) {
  return app.add_option(name, out, help)->type_name(type);
}

// A flag with a value for `parse`, which reports mistakes in it. whatIsWrong() reports a missing
// value.
template <class T, class Out>
CLI::Option* add(CLI::App& app, const std::string& flag, const char* type, Out& out,
                 std::function<scenario::Parsed<T>(const std::string&)> parse,
                 const std::string& help) {
  const auto read = [flag, &out, parse = std::move(parse)](const std::string& text) {
    if (text.empty()) return;
    const scenario::Parsed<T> parsed = parse(text);
    if (!parsed.value) throw CLI::ValidationError(flag, parsed.wrong);
    out = *parsed.value;
  };
  return app.add_option_function<std::string>(flag, read, help)->type_name(type);
}

template <class TimeOrDuration>
void addTime(CLI::App& app, const std::string& flag, std::optional<TimeOrDuration>& out,
             const std::string& help) {
  add<Duration>(app, flag, "TIME", out, parseTime, help);
}

// A flag that is one of some words.
template <class T>
CLI::Option* addChoice(CLI::App& app, const std::string& flag, const char* type, T& out,
                       const Choices<T>& choices, const std::string& help) {
  const auto parse = [choices](const std::string& word) -> scenario::Parsed<T> {
    const auto choice = std::ranges::find(choices, word, &Choices<T>::value_type::first);
    if (choice != choices.end()) return {choice->second};
    const std::vector<std::string> words = wordsOf(choices);
    return Wrong("unknown value '{}'{}", word,
                 scenario::suggestion(word, words, scenario::orList(words)));
  };
  return add<T>(app, flag, type, out, parse, help);
}

scenario::Parsed<std::uint32_t> parseWidth(const std::string& text) {
  const std::optional<std::uint64_t> width = scenario::parseCount(text);
  if (width && *width >= narrowest && *width <= widest) return {static_cast<std::uint32_t>(*width)};
  return Wrong("'{}' is not a width: expected {} to {} columns", text, narrowest, widest);
}

scenario::Parsed<std::uint64_t> parseSeed(const std::string& text) {
  return {scenario::parseCount(text),
          fmt::format("'{}' is not a seed: expected a whole number", text)};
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

scenario::Parsed<history::Form> parseInitial(const std::string& text) {
  return {history::parseValue(text),
          scenario::quoted(text) + " is not a value: expected, for example, 0, \"a\" or nil"};
}

// As in scenarios. The limits, and milliseconds for plain numbers, are those of the protocol.
scenario::Parsed<scenario::DurationRange> parseElectionTimeout(const std::string& text) {
  scenario::Parsed<scenario::DurationRange> range = parseTimeRange(text);
  if (!range.value && scenario::digits.contains(text.back())) {
    range = parseTimeRange(text + "ms");
  }
  if (range.value && (range.value->most < std::chrono::milliseconds(1) ||
                      range.value->most > std::chrono::minutes(10))) {
    return Wrong("'{}' is no election timeout: expected a longest one of 1 ms to 10 min", text);
  }
  return range;
}

void addAscii(CLI::App& app, Options& options) {
  app.add_flag("--ascii", options.ascii, "Draw with ASCII characters only");
}

void addPage(CLI::App& app, Options& options) {
  add<std::uint32_t>(app, "--width", "N", options.width, parseWidth,
                     fmt::format("Columns, {} to {} (default: the terminal's)", narrowest, widest));
  addAscii(app, options);
}

void addTelling(CLI::App& app, Options& options) {
  addPage(app, options);
  app.add_flag("--details", options.details, "Show every message, write and acknowledgement");
}

void addSeed(CLI::App& app, Options& options) {
  add<std::uint64_t>(app, "--seed", "N", options.run.seed, parseSeed,
                     "Use this seed, not the scenario's");
}

void addLimits(CLI::App& app, Options& options) {
  const auto parseEvents = [](const std::string& text) -> scenario::Parsed<std::uint64_t> {
    return {scenario::parseCount(text),
            fmt::format("'{}' is not a number of events: expected a whole number", text)};
  };
  add<std::uint64_t>(app, "--max-events", "N", options.run.limits.events, parseEvents,
                     "Refuse a run with more events (default: 1000000000)");
  add<std::uint64_t>(app, "--max-memory", "SIZE", options.run.limits.memory, parseMemory,
                     "Refuse a run that needs more memory (default: 4GB)");
}

void addSeeds(CLI::App& app, Options& options, const char* help) {
  add<Seeds>(app, "--seeds", "A..B", options.seeds, parseSeeds, help);
}

void addHtml(CLI::App& app, Options& options) {
  add(app, "--html", "OUT.html", options.html,
      "Write an HTML page to watch the run and step through it");
}

void addCheck(CLI::App& check, Options& options) {
  add(check, "file", "FILE", options.files, "A history, as JSON lines or EDN; - is standard input");
  addChoice(check, "--model", "MODEL", options.reading.model, models(),
            "The object's model (default: auto, from the functions called)");
  addTime(check, "--timeout", options.judging.timeout,
          "Stop the search in a file after this time (default: never)");
  add<std::uint64_t>(check, "--memory", "SIZE", options.judging.memory, parseMemory,
                     "Stop beyond this much memory (default: 2GB)");
  add<history::Form>(check, "--initial", "VALUE", options.reading.initial, parseInitial,
                     "The initial value: 0, '\"a\"' (default: nothing)");
  check.add_flag("--independent", options.reading.independent,
                 "Read each value as [key value], even if it has another form");
  addChoice(check, "--failed-cas", "WHAT", options.reading.failedCasCompared, failedCas,
            "How to treat a failed cas: ignored (default), or compared: its expected value was not "
            "there");
  check.add_flag("-q,--quiet", options.quiet,
                 "Print only the verdict; stop at the first key without an order");
  check.add_flag("--json", options.json,
                 "Print one JSON object per file: the verdict and the order found");
  addPage(check, options);
}

void addRun(CLI::App& run, Options& options) {
  add(run, "file", "FILE", options.files, "A scenario, a folder, or a name; - is standard input");
  addSeed(run, options);
  addSeeds(run, options, "Run each of these seeds: one line each, then a summary");
  addTime(run, "--until", options.run.until,
          "End the run at this time, not where the scenario ends");
  run.add_flag("--json", options.json,
               "Facts as JSON lines (docs/trace.schema.json); with --seeds, a line for each seed");
  add(run, "--csv", "OUT.csv", options.csv, "With --seeds, write a line for each seed");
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

void addList(CLI::App& list, Options& options) {
  list.add_flag("--json", options.json, "Print one JSON object per scenario: name, title and file");
}

void addShow(CLI::App& show, Options& options) {
  add(show, "file", "FILE", options.files, "A name from `list`")->expected(0, 1);
}

void addLab(CLI::App& lab, Options& options) {
  add(lab, "file", "FILE", options.files, "Scenarios to begin with, or names; - is standard input");
  add(lab, "--html", "OUT.html", options.html, "Write the page to this file, and do not open it");
}

void addWhy(CLI::App& why, Options& options) {
  add(why, "file", "FILE CONDITION", options.files, "A scenario, and a condition or a question");
  addTime(why, "--at", options.run.until, "At this time of the run (default: at its end)");
  addSeed(why, options);
  why.add_flag("--json", options.json, "Print the question and its answer as one JSON object");
  addPage(why, options);
}

void addHunt(CLI::App& hunt, Options& options) {
  addSeeds(hunt, options, "A run for each of these seeds (default: 1..1000)");
  addTime(hunt, "--time", options.time, "Start no new run after this time, such as 60s");
  hunt.add_flag("--first", options.untilFirstFinding, "End with the first finding");
  hunt.add_flag("--conformance", options.judges.specification,
                "Compare each step with Ongaro's specification, too (docs/specification.md)");
  addChoice(hunt, "--judge", "JUDGE", options.judges, judges,
            "Look only for violations of properties, invariants or the specification")
      ->excludes("--conformance");
  add(hunt, "--out", "DIR", options.out, "A folder for the findings, as scenarios, and the record");
  hunt.add_flag("--json", options.json, "Print the result and the findings as one JSON object");
  addAscii(hunt, options);
}

void addExplore(CLI::App& app, Options& options) {
  const auto addBound = [&](const char* flag, auto& out, std::uint32_t min, std::uint32_t max,
                            const char* help) {
    add<std::uint32_t>(app, flag, "N", out, std::bind_front(parseBound, min, max), help);
  };
  explore::Bounds& bounds = options.bounds;
  addBound("--terms", bounds.terms, 1, explore::maxTerms, "The highest term (default: 2)");
  addBound("--commands", bounds.commands, 0, explore::maxCommands,
           "The most commands in a run (default: 1)");
  addBound("--crashes", bounds.crashes, 0, explore::maxCrashes,
           "The most crashes, each with a restart (default: 0)");
  addBound("--heartbeats", bounds.heartbeats, 0, explore::maxHeartbeats,
           "The most heartbeats, besides a leader's first (default: 0)");
  addBound("--in-flight", bounds.inFlight, 1, explore::maxInFlight,
           "The most messages in flight at once (default: no limit)");
  app.add_flag("--slow-disks", bounds.slowDisks, "A write may become durable at any later step");
  app.add_flag("--duplicates", bounds.duplicates, "A message may arrive twice");
  addChoice(app, "--no-op", "WHAT", bounds.noop, onOrOff,
            "Whether a new leader appends a no-op: on (default) or off");
  addChoice(app, "--judge", "JUDGE", options.judges, judgesOfStates,
            "Look only for violations of properties (Figure 3), or of invariants");
  add(app, "--until", "CONDITION", options.goal, "Find a shortest run to this state");
  add(app, "--out", "OUT.yaml", options.out, "Write the run that it finds as a scenario");
  addTime(app, "--time", options.time, "Stop after this time, such as 60s");
  add<std::uint64_t>(app, "--max-memory", "SIZE", options.run.limits.memory, parseMemory,
                     "Stop beyond this much memory (default: 4GB)");
}

void addReport(CLI::App& report, Options& options) {
  add(report, "folder", "DIR", options.files, "Folders that `hunt --out` has filled");
  addAscii(report, options);
}

void addMeasure(CLI::App& measure, Options& options) {
  add(measure, "file", "FILE", options.files,
      "A scenario with `measure`, or a name; - is standard input");
  addSeeds(measure, options, "A run for each of these seeds (default: 1..1000)");
  add(measure, "--vary", "'KEY: [A, B]'", options.vary,
      "Compare values of a setting; repeat it to combine settings")
      ->expected(1)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  add<std::uint32_t>(measure, "--over-time", "PERCENTILE", options.overTime, parsePercentile,
                     "Draw a percentile, such as p99, over the time of the run");
  add(measure, "--compare", "FILE.csv", options.compare, "Draw the curves of this CSV file, too");
  add(measure, "--svg", "OUT.svg", options.svg, "Write the curves as a picture");
  add(measure, "--csv", "OUT.csv", options.csv, "Write all samples, each with its seed");
  measure.add_flag("--json", options.json, "Print the samples as JSON lines");
  measure.add_flag("--merge", options.merge, "Show several CSV files as one measurement");
  addPage(measure, options);
}

void addGrade(CLI::App& grade, Options& options) {
  // For the help alone: takeProgram() reads these words.
  add(grade, "program", "PROGRAM", options.command, "After --: your program and its arguments");
  addChoice(grade, "--new", "LANGUAGE", options.language, languages,
            "Write a skeleton into this folder: python, javascript, cpp, go or java");
  addChoice(grade, "--topic", "WORD", options.topic, gradeTopics(),
            "Run only these tests: a part, such as challenge or paper, or the name of one");
  const std::string seeds =
      fmt::format("Run each test with these seeds (default: 1..{})", grade::defaultSeeds);
  addSeeds(grade, options, seeds.c_str());
  grade.add_flag("--keep-going", options.keepGoing, "Run all tests, also after a failure");
  grade.add_flag("--strict", options.strict, "Fail a program that gets a note");
  add(grade, "--replay", "FILE.yaml", options.replay, "Repeat the failure in this file");
  add<scenario::DurationRange>(
      grade, "--election-timeout", "A..B", options.electionTimeout, parseElectionTimeout,
      "Your program's own timeouts, such as 2000..4000ms (default: 150..300ms)");
  add(grade, "--html", "OUT.html", options.html, "Write a page to watch the failure or the replay");
  add(grade, "--junit", "OUT.xml", options.junit, "Write the results as JUnit XML, too");
  grade.add_flag("--json", options.json, "Print the results as one JSON object");
  addPage(grade, options);
}

}  // namespace

void addSubcommands(CLI::App& app, Options& options) {
  const std::string heading = "\nExamples:";
  std::string group;  // of the next subcommands, by their reader
  const auto add = [&](const char* name, const char* description, const char* footer,
                       auto... addFlags) {
    CLI::App& command = *app.add_subcommand(name, description);
    command.group(group)->footer(heading + footer);
    (addFlags(command, options), ...);
  };
  app.footer(heading + examples);
  app.require_subcommand(0, 1);
  group = "Learn Raft";
  add("demo", "Play four stories that solve the challenge", demoExamples, addTelling, addHtml);
  add("lab", "Open a page that runs scenarios in your browser", labExamples, addLab);
  add("list", "List the scenarios that ship", listExamples, addList);
  add("show", "Print a scenario, to read it or to change a copy", showExamples, addShow);
  add("run", "Run scenarios: files, folders, or names from `list`", runExamples, addRun, addLimits);
  add("why", "Explain why something happens in a run, or why not", whyExamples, addWhy, addLimits);
  group = "Grade your own Raft";
  add("grade", "Test your own Raft, in any language", gradeExamples, addGrade);
  group = "Find bugs and measure";
  add("hunt", "Search random runs for violations, and shrink them", huntExamples, addHunt);
  add("report", "Add up the records of hunts", reportExamples, addReport);
  add("explore", "Visit each state of three servers, within bounds", exploreExamples, addExplore,
      addTelling);
  add("check", "Check histories of clients for linearizability", checkExamples, addCheck);
  add("measure", "Measure how long something takes, over many seeds", measureExamples, addMeasure,
      addLimits);
  add("torment", "Test the server with real faults on real processes", tormentExamples);
  group = "Run a store";
  add("cluster", "Run a whole cluster on this machine, and tell its story", clusterExamples);
  add("serve", "Run one member of a store for Redis clients", serveExamples);
  add("admin", "Show or change the members of a running cluster, or back it up", adminExamples);
  add("inspect", "Verify a member's data folder or a backup", inspectExamples);
  add("recover", "Make a new cluster of one member, after the loss of a majority", recoverExamples);
  add("import", "Copy the data of a running Redis or Valkey into a backup", importExamples);
  add("export", "Copy the data of a backup into an empty Redis or Valkey", exportExamples);
  group = "Get help";
  add("help", "Show this help, or that of a subcommand", helpExamples);
}

std::vector<std::string> namesOf(const CLI::Option& option) {
  std::vector<std::string> out;
  for (const std::string& name : option.get_snames()) out.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) out.push_back("--" + name);
  return out;
}

std::vector<std::string> wordsFor(const CLI::App& command, const CLI::Option& option) {
  if (option.check_lname("model")) return wordsOf(models());
  if (option.check_lname("failed-cas")) return wordsOf(failedCas);
  if (option.check_lname("judge")) {
    return wordsOf(command.get_name() == "explore" ? judgesOfStates : judges);
  }
  if (option.check_lname("no-op")) return wordsOf(onOrOff);
  if (option.check_lname("new")) return wordsOf(languages);
  if (option.check_lname("topic")) return grade::topics();
  return {};
}

}  // namespace raft::cli

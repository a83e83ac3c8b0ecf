// The subcommands that grade, find bugs, measure and run a store, with their flags.
#include <format>
#include <ranges>
#include <set>

#include "autograder/grade.h"
#include "cli/examples.h"
#include "cli/flags.h"

namespace raft::cli {
namespace {

using scenario::Wrong;

Choices<const check::ModelEntry*> models() {
  Choices<const check::ModelEntry*> out = {{"auto", nullptr}};
  for (const check::ModelEntry& entry : check::modelEntries) {
    out.emplace_back(entry.flag, &entry);
  }
  return out;
}

const Choices<properties::Judges> judges = {
    {"properties", {.invariants = false}},
    {"invariants", {.properties = false}},
    {"specification", {.properties = false, .invariants = false, .specification = true}}};
const Choices<properties::Judges> judgesOfStates = {judges[0], judges[1]};
const Choices<bool> onOrOff = {{"on", true}, {"off", false}};
const Choices<bool> failedCas = {{"ignored", false}, {"compared", true}};
const Choices<std::string> languages = {{"python", "python"}, {"javascript", "javascript"},
                                        {"cpp", "cpp"},       {"c++", "cpp"},
                                        {"go", "go"},         {"java", "java"}};

scenario::Parsed<std::vector<std::string>> parseTopics(const std::string& list) {
  const std::vector<std::string> known = autograder::topics();
  std::vector<std::string> topics;
  for (const auto each : std::views::split(list, ',')) {
    const std::string& word = topics.emplace_back(text::trimmed(std::string_view(each)));
    if (std::ranges::contains(known, word)) continue;
    return Wrong("unknown value '{}'{}", word,
                 scenario::suggestion(word, known, scenario::orList(known)));
  }
  return {topics};
}

scenario::Parsed<std::vector<std::uint32_t>> parseSizes(const std::string& list) {
  using autograder::largestCluster, autograder::smallestCluster;
  std::set<std::uint32_t> sizes;
  for (const auto each : std::views::split(list, ',')) {
    const std::uint64_t size = text::parseCount(text::trimmed(std::string_view(each))).value_or(0);
    if (size < smallestCluster || size > largestCluster) {
      return Wrong("'{}' is no list of sizes: expected numbers from {} to {}, such as 3,5", list,
                   std::to_string(smallestCluster), std::to_string(largestCluster));
    }
    sizes.insert(static_cast<std::uint32_t>(size));
  }
  return {std::vector(sizes.begin(), sizes.end())};
}

scenario::Parsed<check::Form> parseInitial(const std::string& text) {
  return {check::parseValue(text),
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

void addCheck(CLI::App& check, Options& options) {
  addOption(check, "file", "FILE", options.files,
            "A history, as JSON lines or EDN; - is standard input");
  addChoice(check, "--model", "MODEL", options.reading.model, models(),
            "The object's model (default: auto, from the functions called)");
  addTime(check, "--timeout", options.judging.timeout,
          "Stop the search in a file after this time (default: never)");
  addOption<std::uint64_t>(check, "--memory", "SIZE", options.judging.memory, parseMemory,
                           "Stop beyond this much memory (default: 2GB)");
  addOption<check::Form>(check, "--initial", "VALUE", options.reading.initial, parseInitial,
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

void addHunt(CLI::App& hunt, Options& options) {
  addSeeds(hunt, options, "A run for each of these seeds (default: 1..1000)");
  addTime(hunt, "--time", options.time, "Start no new run after this time, such as 60s");
  hunt.add_flag("--first", options.untilFirstFinding, "End with the first finding");
  hunt.add_flag("--conformance", options.judges.specification,
                "Compare each step with Ongaro's specification, too (docs/specification.md)");
  addChoice(hunt, "--judge", "JUDGE", options.judges, judges,
            "Look only for violations of properties, invariants or the specification")
      ->excludes("--conformance");
  addOption(hunt, "--out", "DIR", options.out,
            "A directory for the findings, as scenarios, and the record");
  hunt.add_flag("--json", options.json, "Print the result and the findings as one JSON object");
  addAscii(hunt, options);
}

void addExplore(CLI::App& app, Options& options) {
  const auto addBound = [&](const char* flag, auto& out, std::uint32_t min, std::uint32_t max,
                            const char* help) {
    addOption<std::uint32_t>(app, flag, "N", out, std::bind_front(parseBound, min, max), help);
  };
  explore::Bounds& bounds = options.bounds;
  addBound("--terms", bounds.terms, 1, explore::maxTerms, "Maximum term (default: 2)");
  addBound("--commands", bounds.commands, 0, explore::maxCommands,
           "Maximum commands per run (default: 1)");
  addBound("--crashes", bounds.crashes, 0, explore::maxCrashes,
           "Maximum crashes, each with a restart (default: 0)");
  addBound("--heartbeats", bounds.heartbeats, 0, explore::maxHeartbeats,
           "Maximum heartbeats, besides a leader's first (default: 0)");
  addBound("--in-flight", bounds.inFlight, 1, explore::maxInFlight,
           "Maximum messages in flight (default: no limit)");
  app.add_flag("--slow-disks", bounds.slowDisks, "A write may become durable at any later step");
  app.add_flag("--duplicates", bounds.duplicates, "A message may arrive twice");
  addChoice(app, "--no-op", "WHAT", bounds.noop, onOrOff,
            "Whether a new leader appends a no-op: on (default) or off");
  addChoice(app, "--judge", "JUDGE", options.judges, judgesOfStates,
            "Look only for violations of properties (Figure 3), or of invariants");
  addOption(app, "--until", "CONDITION", options.goal, "Find a shortest run to this state");
  addOption(app, "--out", "OUT.yaml", options.out, "Write the run that it finds as a scenario");
  addTime(app, "--time", options.time, "Stop after this time, such as 60s");
  addOption<std::uint64_t>(app, "--max-memory", "SIZE", options.run.limits.memory, parseMemory,
                           "Memory limit of the search (default: 4GB)");
}

void addReport(CLI::App& report, Options& options) {
  addOption(report, "folder", "DIR", options.files, "Directories that `hunt --out` has filled");
  addAscii(report, options);
}

void addMeasure(CLI::App& measure, Options& options) {
  addOption(measure, "file", "FILE", options.files,
            "A scenario with `measure`, or a name; - is standard input");
  addSeeds(measure, options, "A run for each of these seeds (default: 1..1000)");
  addOption(measure, "--vary", "'KEY: [A, B]'", options.vary,
            "Compare values of a setting; repeat it to combine settings")
      ->expected(1)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  addOption<std::uint32_t>(measure, "--over-time", "PERCENTILE", options.overTime, parsePercentile,
                           "Draw a percentile, such as p99, over the time of the run");
  addOption(measure, "--compare", "FILE.csv", options.compare,
            "Draw the curves of this CSV file, too");
  addOption(measure, "--svg", "OUT.svg", options.svg, "Write the curves as a picture");
  addOption(measure, "--csv", "OUT.csv", options.csv, "Write all samples, each with its seed");
  measure.add_flag("--json", options.json, "Print the samples as JSON lines");
  measure.add_flag("--merge", options.merge, "Show several CSV files as one measurement");
  addPage(measure, options);
}

void addGrade(CLI::App& grade, Options& options) {
  // For the help alone: takeProgram() reads these words.
  addOption(
      grade, "program", "PROGRAM", options.command,
      "After --: your program and its arguments. Or a directory, such as a lab of MIT 6.5840");
  addChoice(grade, "--new", "LANGUAGE", options.language, languages,
            "Write starter code here: python, javascript, cpp, go or java");
  addOption<std::vector<std::string>>(grade, "--topic", "WORDS", options.topics, parseTopics,
                                      "Run only these tests or parts: challenge, paper, snapshots "
                                      "or clients; of an MIT lab A, B, C, D, kv or kv-snapshots");
  addOption<std::vector<std::uint32_t>>(
      grade, "--servers", "SIZES", options.sizes, parseSizes,
      "The sizes of the clusters, from 3 to 7 (default: 3,5, and in two tests also 4)");
  Choices<std::string> tests;
  for (const std::string& name : autograder::testNames()) tests.emplace_back(name, name);
  addChoice(grade, "--watch", "TEST", options.watch, tests,
            "Run one test, and show it as a story and a page even if it passes");
  const std::string seeds =
      std::format("Run each test with these seeds (default: 1..{})", autograder::defaultSeeds);
  addSeeds(grade, options, seeds.c_str());
  grade.add_flag("--keep-going", options.keepGoing,
                 "Continue after a failure, and print each failed test's error");
  grade.add_flag("--strict", options.strict, "Treat notes (warnings) as failures");
  grade.add_flag("--fair", options.fair,
                 "For a class: a program gains no points by reporting less of its state");
  addTime(grade, "--time", options.time,
          "Stop after this time, such as 60s; unfinished tests are `not run`");
  addOption(grade, "--user", "NAME", options.user,
            "Run the program as this user, who must be unable to write to the current directory or "
            "the results; needs root and setpriv");
  grade.add_flag("--sandbox", options.sandbox,
                 "Build and run a directory without the network, your variables and your files; "
                 "needs bubblewrap");
  addOption(grade, "--skeleton", "DIRECTORY", options.skeleton,
            "Lay the files of an MIT lab over this copy of the course's code, whose persister, RPC "
            "and tester count");
  addOption(grade, "--replay", "FILE.yaml", options.replay, "Replay the failure in this file");
  addOption<scenario::DurationRange>(
      grade, "--election-timeout", "A..B", options.electionTimeout, parseElectionTimeout,
      "Timeouts of a program that declares none, such as 2000..4000ms (default: 150..300ms)");
  addOption(grade, "--html", "OUT.html", options.html,
            "Write a page to watch the failure or the replay");
  addOption(grade, "--junit", "OUT.xml", options.junit, "Also write the results as JUnit XML");
  addOption(grade, "--gradescope", "OUT.json", options.gradescope,
            "Also write Gradescope's results.json");
  grade.add_flag("--json", options.json, "Print the results as one JSON object");
  addPage(grade, options);
}

}  // namespace

void addSubcommands(CLI::App& app, Options& options) {
  app.footer(std::string("\nExamples:") + examples);
  addLearningSubcommands(app, options);
  SubcommandGroup add = {app, options};
  add.heading = "Grade your own Raft";
  add("grade", "Test your own Raft, in any language", gradeExamples, addGrade);
  add.heading = "Find bugs and measure";
  add("hunt", "Search random runs for violations, and shrink them", huntExamples, addHunt);
  add("report", "Add up the records of hunts", reportExamples, addReport);
  add("explore", "Model-check three servers exhaustively, within bounds", exploreExamples,
      addExplore, addTelling);
  add("check", "Check histories of clients for linearizability", checkExamples, addCheck);
  add("measure", "Measure how long something takes, over many seeds", measureExamples, addMeasure,
      addLimits);
  add("torment", "Test a cluster of real processes with fault injection", tormentExamples);
  add.heading = "Run a store";
  add("cluster", "Run a local cluster, and print its events", clusterExamples);
  add("serve", "Run one member of the Redis-compatible store", serveExamples);
  add("admin", "Show a cluster's status, change its membership, or back it up", adminExamples);
  add("inspect", "Verify a data directory or a backup (read-only)", inspectExamples);
  add("recover", "Force a new cluster from one member after quorum is lost", recoverExamples);
  add("restore", "Make a backup the data directory of a new cluster", restoreExamples);
  add("rewind", "Write a backup of an earlier state from a data directory (read-only)",
      rewindExamples);
  add("import", "Copy the data of a running Redis or Valkey into a backup", importExamples);
  add("export", "Copy a backup into empty databases of Redis, Valkey or Raftlab", exportExamples);
  add.heading = "Get help";
  add("help", "Show this help, or that of a subcommand", helpExamples);
}

std::vector<std::string> wordsFor(const CLI::App& command, const CLI::Option& option) {
  if (option.check_lname("model")) return wordsOf(models());
  if (option.check_lname("failed-cas")) return wordsOf(failedCas);
  if (option.check_lname("judge")) {
    return wordsOf(command.get_name() == "explore" ? judgesOfStates : judges);
  }
  if (option.check_lname("no-op")) return wordsOf(onOrOff);
  if (option.check_lname("new")) return wordsOf(languages);
  if (option.check_lname("topic")) return autograder::topics();
  return {};
}

}  // namespace raft::cli

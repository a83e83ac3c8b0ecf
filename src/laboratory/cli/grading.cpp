// `raftlab grade`: grades a program or replays a failure, and writes what the flags ask for.
#include "cli/grading.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <format>
#include <system_error>

#include <unistd.h>

#include "autograder/words.h"
#include "check/cores.h"
#include "cli/load.h"

namespace raft::cli {
namespace {

constexpr std::size_t eventsPerFailure = 10;
constexpr std::size_t eventsPerStory = 200;

// The user that --user names. Prints why the program cannot run as that user, and returns none.
std::optional<autograder::User> userToRunAs(const std::string& name) {
  const std::optional<autograder::User> user = autograder::userNamed(name);
  const char* problem = !user            ? "there is no such user; create one with useradd"
                        : user->id == 0  ? "this user is root; name one without privileges"
                        : geteuid() != 0 ? "only root can change the user; run the grader with sudo"
                                         : nullptr;
  if (problem) refuse("--user {}: {}", printable(name), problem);
  return problem ? std::nullopt : user;
}

// The grader takes the end of its time for an interruption. This makes a result of that report.
void noteTimeLimit(autograder::Report& report, Duration limit) {
  report.interrupted = false;
  if (report.testsEnded) return;
  const std::string when =
      report.lastTest.empty() ? "before the first test" : "in the test " + report.lastTest;
  for (autograder::TestResult& test : report.tests) {
    if (test.outcome != autograder::Outcome::NotRun) continue;
    test.note =
        std::format("Grading reached its time limit of {} {}. An unfinished test earns no point.",
                    autograder::spanText(limit), when);
  }
}

autograder::Options graderOptions(const Options& options, Progress& progress) {
  const Seeds seeds = seedsToGrade(options);
  autograder::Options out = {
      .command = options.command,
      .topics = options.watch.empty() ? options.topics : std::vector{options.watch},
      .sizes = options.sizes,
      .firstSeed = seeds.first,
      .lastSeed = seeds.last,
      .threads = check::cores(),
      .stop = interrupted,
      .keepGoing = options.keepGoing,
      .strict = options.strict,
      .fair = options.fair,
      .keepsPassedRun = !options.watch.empty()};
  if (options.electionTimeout) out.longestTimeout = options.electionTimeout->most;
  if (options.time) {
    using Clock = std::chrono::steady_clock;
    out.stop = [start = Clock::now(), limit = *options.time] {
      return interrupted() || std::chrono::floor<Duration>(Clock::now() - start) >= limit;
    };
  }
  out.progress = [&progress](const std::string& doing, std::uint64_t done, std::uint64_t all) {
    progress.say("{}: {} of {} runs", doing, done, all);
  };
  return out;
}

// A program in PATH goes first, since its source directory often has its name.
bool namesDirectory(const std::vector<std::string>& command) {
  std::error_code error;
  if (command.size() != 1 || !std::filesystem::is_directory(command[0], error)) return false;
  return command[0].contains('/') || findInPath(command[0]).empty();
}

// Prints what is wrong.
bool hasDirectoriesForFlags(const Options& options) {
  const bool hasSkeleton = !options.skeleton.empty();
  if (hasSkeleton && !isSkeleton(options.skeleton)) {
    refuse("--skeleton: {} has no labrpc.go: expected the directory with the course's code",
           printable(options.skeleton));
    return false;
  }
  if ((!hasSkeleton && !options.sandbox) || namesDirectory(options.command)) return true;
  refuse("{} needs a directory as the program, and {} is none",
         hasSkeleton ? "--skeleton" : "--sandbox", printable(options.command[0]));
  return false;
}

// If the program is a directory, it builds that first, and sets `remarks`.
autograder::Replayed buildAndRun(const Options& options, autograder::Options grader,
                                 const std::optional<std::string>& replayed, Progress& progress,
                                 std::vector<std::string>& remarks) {
  std::optional<autograder::TempFolder> scratch;
  if (namesDirectory(grader.command)) {
    autograder::Options builder = grader;
    builder.stop = [&] {
      progress.say("building; the first time, that may take a minute");
      return grader.stop();
    };
    grader.isLab = isLab(options);
    Built built = buildDirectory(options, scratch.emplace(grader.confinement), builder);
    if (interrupted()) return {.report = {.interrupted = true}};
    if (built.failure)
      return {.report = {.cannotStart = built.failure, .tests = autograder::testsNotRun(grader)}};
    grader.command = std::move(built.command);
    grader.confinement = std::move(built.confinement);
    grader.fair &= !grader.isLab;  // the adapter then reports the same of each lab
    remarks = std::move(built.remarks);
  }
  if (replayed) return autograder::replay(grader, *replayed);
  autograder::Replayed out = {.report = autograder::grade(grader)};
  out.record = std::exchange(out.report.passedRun, {});
  return out;
}

// Runs the tests, or plays `replayed`.
autograder::Replayed runGrader(const Options& options, const std::optional<std::string>& replayed,
                               std::optional<autograder::User> user,
                               std::vector<std::string>& remarks) {
  Progress progress;
  autograder::Options grader = graderOptions(options, progress);
  grader.confinement.user = user;
  autograder::Replayed out;
  try {
    out = buildAndRun(options, grader, replayed, progress, remarks);
  } catch (const std::system_error& error) {
    if (error.code() == std::errc::resource_unavailable_try_again) throw;  // catchLackOfMemory()
    out.report.tests = autograder::testsNotRun(grader);
    out.report.cannotStart = {
        .rule = "protocol",
        .sentence = std::format("The servers get no temporary directories: {}.", error.what()),
        .advice = "Set TMPDIR to a writable directory on a disk with free space."};
  }
  if (options.time && out.report.interrupted && !interrupted()) {
    noteTimeLimit(out.report, *options.time);
  }
  return out;
}

// The command that grades the same program with these flags.
std::string commandWith(std::vector<std::string> words, const Options& options) {
  words.insert(words.begin(), {options.invoked, "grade"});
  if (!options.user.empty()) words.insert(words.end(), {"--user", options.user});
  if (options.sandbox) words.emplace_back("--sandbox");
  if (!options.skeleton.empty()) words.insert(words.end(), {"--skeleton", options.skeleton});
  if (options.strict) words.emplace_back("--strict");
  if (options.fair) words.emplace_back("--fair");
  if (options.electionTimeout) {
    std::string range = scenario::rangeText(*options.electionTimeout);
    std::erase(range, ' ');
    words.insert(words.end(), {"--election-timeout", range});
  }
  words.emplace_back("--");
  words.insert(words.end(), options.command.begin(), options.command.end());
  return forShell(words, options.ascii);
}

// Adds what belongs to the report's failure, and writes its file.
void explainFailure(const autograder::Failure& failure, Graded& graded, const Options& options) {
  graded.events = autograder::lastEvents(failure.record, eventsPerFailure);
  if (!options.replay.empty()) {
    graded.file = options.replay;
    graded.repeat = commandWith({"--replay", graded.file, "--html", "failure.html"}, options);
    return;
  }
  const bool repeats = !failure.scenario.empty();
  graded.file =
      repeats ? writeOwnFile(failure.scenario, "failure", ".yaml", options)
              : writeOwnFile(autograder::transcriptOf(failure.record), "failure", ".txt", options);
  if (graded.file.empty()) {
    graded.fileNotes.emplace_back("The failure cannot be written into the current directory.");
  }
  if (repeats && !graded.file.empty()) {
    const std::string page = std::filesystem::path(graded.file).replace_extension(".html");
    graded.repeat = commandWith({"--replay", graded.file, "--html", page}, options);
  } else {
    const std::string seed = std::to_string(failure.record.seed);
    std::vector<std::string> words = {"--topic", failure.test, "--seeds", seed};
    if (!graded.sizes.empty()) words.insert(words.end(), {"--servers", graded.sizes});
    graded.repeat = commandWith(words, options);
  }
}

// Writes the page of the failure, or else of `replayed`, and adds a note about it. Returns false if
// the file cannot be written.
bool writeGradedPage(Graded& graded, const autograder::Record& replayed, const std::string& text,
                     const Options& options) {
  const autograder::Report& report = graded.report;
  const std::optional<autograder::Failure>& failure = report.failure;
  // A failure that does not repeat can get its page only now.
  const bool isDue =
      failure ? failure->scenario.empty() || !options.watch.empty() : !graded.story.empty();
  if (report.cannotStart || (options.html.empty() && !isDue)) return true;
  if (!failure && replayed.events.empty()) {
    graded.fileNotes.push_back(std::format(
        "{} is not written: there is no failed run to show. Try --watch election.", options.html));
    return true;
  }
  const auto test =
      failure ? std::ranges::find(report.tests, failure->test, &autograder::TestResult::name)
              : report.tests.begin();
  const std::string title = test == report.tests.end() ? options.replay : test->title;
  const std::string page = failure ? autograder::pageOf(failure->record, title, failure->scenario)
                                   : autograder::pageOf(replayed, title, text);
  if (!options.html.empty() && !writeFile(options.html, page, "--html: ")) return false;
  const std::string file =
      !options.html.empty()
          ? options.html
          : writeOwnFile(page, failure ? "failure" : options.watch, ".html", options);
  if (!file.empty())
    graded.fileNotes.push_back(std::format("To watch the run, open {} in a browser.", file));
  return true;
}

// Returns false if a file cannot be written.
bool writeResultFiles(const Graded& graded, const Options& options) {
  const bool junit =
      options.junit.empty() || writeFile(options.junit, gradedAsJunit(graded), "--junit: ");
  const bool gradescope =
      options.gradescope.empty() ||
      writeFile(options.gradescope, gradedForGradescope(graded), "--gradescope: ");
  return junit && gradescope;
}

int exitCodeOf(Grade grade) {
  switch (grade) {
    case Grade::Passed: return exitHolds;
    case Grade::Failed: return exitFails;
    case Grade::CannotStart: return exitBadInput;
    case Grade::Inconclusive: return exitUnknown;
    case Grade::Interrupted: break;
  }
  return exitInterrupted;
}

// The grade without regard to notes.
Grade gradeOfTests(const autograder::Report& report) {
  const auto has = [&](autograder::Outcome outcome) { return countOf(report, outcome) != 0; };
  if (report.interrupted) return Grade::Interrupted;
  if (report.cannotStart) return Grade::CannotStart;
  if (report.failure || has(autograder::Outcome::Failed)) return Grade::Failed;
  // An optional part has tests only if the program has it, or if a topic has asked for it.
  const auto isLacking = [](const autograder::TestResult& test) {
    return test.outcome == autograder::Outcome::Skipped && test.part != "challenge" &&
           test.part != "paper";
  };
  const bool isOpen = has(autograder::Outcome::Inconclusive) || has(autograder::Outcome::NotRun) ||
                      std::ranges::any_of(report.tests, isLacking);
  return isOpen || !has(autograder::Outcome::Passed) ? Grade::Inconclusive : Grade::Passed;
}

bool failsByNotesAlone(const Graded& graded) {
  const Grade ofTests = gradeOfTests(graded.report);
  return graded.strict && !graded.report.notes.empty() &&
         (ofTests == Grade::Passed || ofTests == Grade::Inconclusive);
}

}  // namespace

std::uint64_t countOf(const autograder::Report& report, autograder::Outcome outcome) {
  return static_cast<std::uint64_t>(
      std::ranges::count(report.tests, outcome, &autograder::TestResult::outcome));
}

const std::string& scoredPartOf(const autograder::TestResult& test) {
  return test.labPart.empty() ? test.part : test.labPart;
}

std::vector<PartScore> scoresOf(const autograder::Report& report) {
  std::vector<PartScore> scores;
  for (const autograder::TestResult& test : report.tests) {
    auto score = std::ranges::find(scores, scoredPartOf(test), &PartScore::name);
    if (score == scores.end()) score = scores.insert(score, {scoredPartOf(test)});
    score->points += test.outcome == autograder::Outcome::Passed ? 1 : 0;
    ++score->maxPoints;
  }
  return scores;
}

Grade gradeOf(const Graded& graded) {
  return failsByNotesAlone(graded) ? Grade::Failed : gradeOfTests(graded.report);
}

std::string strictSentence(const Graded& graded) {
  if (!failsByNotesAlone(graded)) return {};
  return std::format("No test failed, but the program got {}, and --strict allows none.",
                     text::counted(graded.report.notes.size(), "note"));
}

Seeds seedsToGrade(const Options& options) {
  return options.seeds.value_or(Seeds{1, autograder::defaultSeeds});
}

int grade(const Options& options) {
  if (!options.language.empty()) return writeSkeleton(options);
  if (options.command.empty() || options.command[0].empty()) {
    return refuse(
        "grade needs a program, such as: raftlab grade -- python3 my_raft.py; to begin one: "
        "raftlab grade --new python");
  }
  // Even in a sandbox, root owns the devices and the system's private files.
  const std::string name =
      options.user.empty() && options.sandbox && geteuid() == 0 ? "nobody" : options.user;
  const auto user = name.empty() ? std::nullopt : userToRunAs(name);
  if (!name.empty() && !user) return exitBadInput;
  if (!hasDirectoriesForFlags(options) || !outputsAreFree(options)) return exitBadInput;
  if (options.sandbox && !canStartSandbox(user)) return exitBadInput;
  std::optional<std::string> text;
  if (!options.replay.empty()) {
    text = readFile(options.replay, mostOfAScenario);
    if (!text) return exitBadInput;
  }
  Graded graded = {.strict = options.strict, .fair = options.fair};
  for (const std::uint32_t size : options.sizes)
    graded.sizes += std::format("{}{}", graded.sizes.empty() ? "" : ",", size);
  autograder::Replayed ran = runGrader(options, text, user, graded.fileNotes);
  if (!ran.mistakes.empty()) {
    printError(mistakesText(options.replay, text.value_or(""), ran.mistakes));
    return exitBadInput;
  }
  // The files come first: a closed pipe ends the program when it prints.
  graded.report = std::move(ran.report);
  const autograder::Report& report = graded.report;
  if (report.failure) explainFailure(*report.failure, graded, options);
  if (!options.watch.empty() && !report.failure && !ran.record.events.empty())
    graded.story = autograder::lastEvents(ran.record, eventsPerStory);
  bool written = writeGradedPage(graded, ran.record, text.value_or(""), options);
  written = writeResultFiles(graded, options) && written;
  if (options.json) {
    print(gradedAsJson(graded, options));
  } else if (report.cannotStart) {
    Options plain = options;
    plain.colour = false;
    printError("raftlab: nothing was graded.\n" + findingText(*report.cannotStart, plain));
  } else {
    print(reportText(graded, options));
  }
  return written ? exitCodeOf(gradeOf(graded)) : exitBadInput;
}

}  // namespace raft::cli

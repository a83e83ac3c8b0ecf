// The parts of `raftlab grade`: its result, and the formats in which it is written.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "autograder/grade.h"
#include "autograder/process/temp_folder.h"
#include "autograder/story/story.h"
#include "cli/options.h"

namespace raft::cli {

struct Graded {
  autograder::Report report = {};
  bool strict = false;                      // a note of the report fails
  bool fair = false;                        // Options::fair
  std::string sizes = {};                   // the value of --servers
  std::vector<std::string> fileNotes = {};  // about files and the build; --strict allows them
  // The next three belong to the report's failure, and are empty without one.
  std::vector<autograder::StoryLine> events = {};
  std::string file = {};    // the failure's scenario or transcript; empty if not written
  std::string repeat = {};  // a command for a shell
  std::vector<autograder::StoryLine> story = {};  // of a passing run, for --watch
};

enum class Grade : std::uint8_t { Passed, Failed, CannotStart, Inconclusive, Interrupted };

// A skipped test prevents a pass only in an optional part, but at least one test must have passed.
Grade gradeOf(const Graded& graded);
// Why the grade is Failed although no test has failed, as a sentence. Otherwise empty.
std::string strictSentence(const Graded& graded);
std::uint64_t countOf(const autograder::Report& report, autograder::Outcome outcome);
// The points of a part, in the words of MIT's labs if the program is one.
struct PartScore {
  std::string name;
  std::uint64_t points = 0;
  std::uint64_t maxPoints = 0;
};
const std::string& scoredPartOf(const autograder::TestResult& test);
std::vector<PartScore> scoresOf(
    const autograder::Report& report);  // in the order of their first tests
// The seeds of each test.
Seeds seedsToGrade(const Options& options);

// grade_files.cpp

// What --new writes for a language, and how its user goes on.
struct Kit {
  std::string skeleton;
  std::string module;  // empty: the skeleton contains it
  std::vector<std::string> run;
  std::string build = {};     // empty: there is nothing to build
  std::string packages = {};  // the Debian packages that the build needs
};

Kit kitOf(std::string_view language);

// Writes the skeleton for Options::language into the current folder. Returns the exit code.
int writeSkeleton(const Options& options);
// Whether the files that the flags name can be written, and are no inputs. Prints why not.
bool outputsAreFree(const Options& options);
// Writes `stem` + `ending` into the current folder, or "STEM-2" and so on if that file is not
// the grader's. Returns the name, or prints the reason and returns an empty one.
std::string writeOwnFile(std::string text, std::string_view stem, std::string_view ending,
                         const Options& options);

// grade_build.cpp

// The program that a directory contains.
struct Built {
  std::optional<autograder::Finding> failure = {};  // if it is set, nothing else is
  std::vector<std::string> command = {};
  autograder::Confinement confinement = {};  // for the command
  std::vector<std::string> remarks = {};     // what the adapter has found out
};
// Whether the directory has the code that MIT's course gives to its students.
bool isSkeleton(const std::filesystem::path& directory);
// Whether the program is an MIT lab. Requires that the options name a directory.
bool isLab(const Options& options);
// Builds it in `scratch`, as the user of `grader`. It only reads the directory. Throws
// std::system_error.
Built buildDirectory(const Options& options, const autograder::TempFolder& scratch,
                     const autograder::Options& grader);

// grade_sandbox.cpp

// What a sandbox has besides the system's programs.
struct SandboxFiles {
  std::vector<std::filesystem::path> readable = {};
  std::vector<std::filesystem::path> writable = {};  // the first is its home
};
// For Confinement::sandbox. With `changesUser`, the first command in it may do that.
std::vector<std::string> sandboxCommand(const SandboxFiles& files, bool changesUser);
// Prints why no sandbox starts on this machine, and the way out.
bool canStartSandbox(const std::optional<autograder::User>& user);
// Empty if PATH has no such program.
std::filesystem::path findInPath(const std::string& program);

// grade_report.cpp

// "passed", "not run".
std::string_view outcomeWord(autograder::Outcome outcome);
// The whole report for a terminal. Requires a program that has started.
std::string reportText(const Graded& graded, const Options& options);
// What the program did, the advice, the rule and the end of the program's standard error, as lines.
std::string findingText(const autograder::Finding& finding, const Options& options);
// The failure's findingText(), its last events and the command that repeats it.
std::string failureText(const autograder::Failure& failure, const Graded& graded,
                        const Options& options);
// The tally, the notes and the failure, for a student who has none of the grader's files.
std::string feedbackText(const Graded& graded);

// grade_formats.cpp (docs/grading.md). All are valid, whatever a program has written.

std::string gradedAsJson(const Graded& graded, const Options& options);
std::string gradedAsJunit(const Graded& graded);
std::string gradedForGradescope(const Graded& graded);

}  // namespace raft::cli

// The options of all subcommands, and the functions that carry these out. See flags.h.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "check/judgement.h"
#include "cli/terminal.h"
#include "explore/bounds.h"
#include "scenario/language/words.h"
#include "scenario/run/run.h"

namespace raft::cli {

inline constexpr std::uint64_t mostSeeds = 1'000'000'000;

struct Seeds {
  std::uint64_t first = 1;
  std::uint64_t last = 1;
};

enum class Diagram { Mermaid, ShiViz, Svg };

// The flags of all subcommands. Each uses only its own.
struct Options {
  std::vector<std::string> files = {};  // or folders

  bool json = false;
  bool quiet = false;
  bool details = false;
  bool ascii = false;
  bool colour = false;
  std::uint32_t width = 80;

  scenario::RunOptions run = {};
  std::optional<Seeds> seeds = {};
  std::string html = {};
  std::optional<std::pair<Diagram, std::string>> diagram = {};  // and the part of the run

  std::optional<Duration> time = {};  // no run begins after this real time
  bool untilFirstFinding = false;
  std::string out = {};  // a folder or a file for the findings; empty: they are printed
  properties::Judges judges = {};
  std::string program = "raftlab";  // the program in the advice for a finding

  check::HistoryOptions reading = {};
  check::JudgeOptions judging = {};

  std::vector<std::string> vary = {};          // "pre-vote: [off, on]": a curve for each value
  std::optional<std::uint32_t> overTime = {};  // draw this percentile over the time of the run
  bool merge = false;        // the files are the CSV files of earlier measurements
  std::string compare = {};  // a CSV file with more curves to draw; empty: none
  std::string csv = {};      // a file for all samples; empty: none
  std::string svg = {};      // a file for the picture; empty: none

  bool abridged = false;  // stories leave out what is as expected, and what earlier ones have told
  std::string invoked = "raftlab";  // the program, as the user has called it

  std::vector<std::string> command = {};  // the program to grade, and its arguments
  std::string language = {};              // of a new program; empty: none is wanted
  std::vector<std::string> topics = {};   // of autograder::topics(); empty: all tests
  std::vector<std::uint32_t> sizes = {};  // of the graded clusters; empty: the usual ones
  std::string skeleton = {};              // the teacher's copy of an MIT lab; empty: none
  std::string watch = {};                 // the test to run and show; empty: none
  std::string replay = {};                // the file of a failure; empty: the tests run
  std::string junit = {};                 // a file for the results; empty: none
  std::string gradescope = {};            // a file for Gradescope's results; empty: none
  std::string user = {};                  // who runs the program; empty: the grader's user
  std::optional<scenario::DurationRange> electionTimeout = {};  // instead of the program's word
  bool keepGoing = false;  // all tests run, also after a failure
  bool strict = false;     // a note of the grader fails
  bool fair = false;       // reporting less earns no more points
  bool sandbox = false;    // the program sees only its own files

  explore::Bounds bounds = {};
  std::string goal = {};  // a condition at which a search ends; empty: none

  std::uint32_t servers = 3;  // of a game

  std::string submissions = {};  // a directory of handed-in lessons

  Style style() const { return {colour}; }
  // Escapes characters that could harm a terminal. With `ascii`, also replaces our signs.
  std::string shown(std::string_view text) const {
    return ascii ? inAscii(printable(text)) : printable(text);
  }
};

// All return the exit code (terminal.h).

// Plays scenarios: as stories, JSON lines, a page, a diagram, or over many seeds.
int run(const Options& options);
// Plays the scenarios of challenge/ for a learner.
int demo(const Options& options);
// Reads actions from standard input, and tells what each does to a simulated cluster.
int playGame(const Options& options);
// Prints the names and titles of the scenarios that ship.
int list(const Options& options);
// Prints a scenario's file, to read it or to begin a new one.
int show(const Options& options);
// Writes a page that runs these scenarios, and all that ship, in a browser.
int lab(const Options& options);
// Prints a table of which handed-in files solve their shipped lesson.
int checkLessons(const Options& options);
// Explains why a condition holds at a moment of a run, or why it does not. The files are a
// scenario, then the condition, as one argument or several.
int why(const Options& options);
// Checks histories, one after another. Returns the exit code of the worst result: bad input, then a
// violation, then an unknown result.
int check(const Options& options);
// Measures how long something takes, over many seeds.
int measure(const Options& options);
// Searches random runs for violations, and shrinks them.
int hunt(const Options& options);
// Visits the states of a small cluster within bounds.
int explore(const Options& options);
// Sums up the records of hunts.
int report(const Options& options);
// Tests a Raft in any language, or writes the skeleton of one.
int grade(const Options& options);

// "1..5000, 7001..8000". Joins adjacent ranges.
std::string textOf(std::vector<Seeds> ranges);

}  // namespace raft::cli

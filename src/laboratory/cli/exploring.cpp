// The subcommand `explore`: the search, its verdict, and the story of what it finds.
#include <chrono>
#include <format>

#include "cli/options.h"
#include "cli/tell.h"
#include "explore/goal.h"
#include "explore/replay.h"
#include "scenario/yaml.h"
#include "text/text.h"

namespace raft::cli {
namespace {

// "1,675,453 states".
std::string inGroups(std::uint64_t count, std::string_view thing) {
  std::string out = text::counted(count, thing);
  for (std::size_t at = out.find(' '); at > 3; at -= 3) out.insert(at - 3, ",");
  return out;
}

std::string boundsText(const explore::Bounds& bounds) {
  std::vector<std::string> most = {text::counted(bounds.terms, "term"),
                                   text::counted(bounds.commands, "command"),
                                   text::counted(bounds.crashes, "crash", "crashes"),
                                   text::counted(bounds.heartbeats, "heartbeat")};
  if (bounds.inFlight) most.push_back(text::counted(*bounds.inFlight, "message") + " in flight");
  std::vector<std::string> with;
  if (bounds.slowDisks) with.emplace_back("slow disks");
  if (bounds.duplicates) with.emplace_back("duplicates");
  if (!bounds.noop) with.emplace_back("no no-op");
  return std::format("{} servers and at most {}{}", explore::clusterSize, text::andList(most),
                     with.empty() ? "" : ", with " + text::andList(with));
}

std::string notModelledText(const explore::Bounds& bounds) {
  return std::format(
      "Not modelled: time and progress; {}; torn or failed writes; {}; snapshots, membership "
      "changes, reads, and the extensions that are off by default.",
      bounds.slowDisks ? "a disk that finishes only some of its writes"
                       : "slow disks (--slow-disks)",
      bounds.duplicates ? "a message that arrives three times" : "duplicates (--duplicates)");
}

class Exploring {
 public:
  explicit Exploring(const Options& options) : options_(options) {}

  int run() {
    if (options_.bounds.duplicates && options_.bounds.inFlight == 1U) {
      return refuse("--duplicates needs an --in-flight of at least 2, for a message and its copy");
    }
    if (!options_.goal.empty() && !setGoal()) return exitBadInput;
    if (!options_.out.empty() && !canWrite(options_.out, "--out: ")) return exitBadInput;
    Progress progress;
    search_.stop = [&](const explore::Counts& counts) {
      progress.say("depth {}, {}, {} MB", counts.depth, inGroups(counts.states, "state"),
                   counts.bytes / 1'000'000);
      return interrupted() || (options_.time && spent() >= *options_.time);
    };
    result_ = explore::search(search_);
    progress.clear();
    const bool isFound = result_.ending == Ending::Violation || result_.ending == Ending::Goal;
    const int code = isFound                              ? tellFinding()
                     : result_.ending == Ending::Complete ? tellComplete()
                                                          : tellIncomplete();
    say(std::format("{}, {}, depth {}, {:.1f} s.", inGroups(result_.counts.states, "state"),
                    inGroups(result_.counts.transitions, "transition"),
                    isFound ? result_.path.size() : result_.counts.depth, spent().count()));
    if (!result_.reductions.dropping) {
      say("This core may heed outdated messages, so the search kept them in flight.");
    }
    say(notModelledText(options_.bounds));
    return code;
  }

 private:
  using Ending = explore::Ending;

  bool setGoal() {
    const auto [goal, wrong] = explore::parseGoal(options_.goal, options_.bounds);
    if (!goal) {
      refuse("--until: {}", printable(wrong));
      return false;
    }
    search_.goal = std::bind_front(explore::holds, *goal);
    search_.reductions.symmetry = false;  // a condition can tell the servers apart
    return true;
  }

  int tellComplete() const {
    if (search_.goal) {
      say(std::format("✗ No run reaches {} within these bounds: {}.", goalText(), bounds_));
      return exitFails;
    }
    say(std::format("✓ {} hold in all states within these bounds: {}.", checksText(), bounds_));
    return exitHolds;
  }

  int tellIncomplete() const {
    const char* why = result_.ending == Ending::MemoryLimit ? "is out of memory (--max-memory)"
                      : interrupted()                       ? "was interrupted"
                                                            : "is out of time (--time)";
    say(std::format("The search {}, and is complete only up to depth {}.", why,
                    result_.counts.depth));
    say(std::format("{} hold in each run of up to {} within these bounds: {}.", checksText(),
                    text::counted(result_.counts.depth, "step"), bounds_));
    if (search_.goal) say(std::format("None of these runs reaches {}.", goalText()));
    return interrupted() ? exitInterrupted : exitUnknown;
  }

  int tellFinding() const {
    const std::string text = scenarioText();
    // The file comes first: a closed pipe ends the program.
    const bool isWritten = !options_.out.empty() && writeFile(options_.out, text, "--out: ");
    const std::optional<scenario::Scenario> scenario = scenario::readYaml(text).scenario;
    if (!scenario || !explore::confirms(*scenario, search_, result_)) {
      printError("raftlab: the simulator does not confirm this finding; please report it:\n" +
                 text);
      return exitUnknown;
    }
    Options telling = options_;
    telling.run = {.judges = options_.judges};
    playAll({{options_.out, text, *scenario}}, telling);
    print(isWritten ? "\nThe scenario is in " + printable(options_.out) + ".\n\n"
                    : "\nThe scenario:\n\n" + text + "\n");
    say(std::format("{} A run of {} reaches {}. No run is shorter within these bounds: {}.",
                    result_.violated ? "✗" : "✓", text::counted(result_.path.size(), "step"),
                    findingText(), bounds_));
    if (!isWritten && !options_.out.empty()) return exitBadInput;
    return result_.violated ? exitFails : exitHolds;
  }

  std::string scenarioText() const {
    const std::string file = "title: " + text::inQuotes("A shortest run to " + findingText()) +
                             "\n" + explore::scenarioOf(result_.path, options_.bounds);
    const std::string expecting = file + "expect: " + text::inQuotes(options_.goal) + "\n";
    // A file cannot speak of a command that it does not propose.
    return !result_.violated && scenario::readYaml(expecting).scenario ? expecting : file;
  }

  std::string findingText() const {
    if (!result_.violated) return goalText();
    if (result_.violated == explore::failedAssertion) return "a failed assertion";
    if (result_.violated == properties::Property::Invariant) return "a violation of an invariant";
    return std::string("a violation of ") + properties::nameOf(*result_.violated);
  }
  std::string goalText() const { return "'" + options_.goal + "'"; }
  const char* checksText() const {
    if (!options_.judges.properties) return "The invariants";
    return options_.judges.invariants ? "Figure 3 and the invariants"
                                      : "The properties of Figure 3";
  }

  void say(const std::string& text) const { print(wrapped(options_.shown(text), options_.width)); }
  std::chrono::duration<double> spent() const { return std::chrono::steady_clock::now() - begun_; }

  const Options& options_;
  const std::string bounds_ = boundsText(options_.bounds);
  const std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  explore::SearchOptions search_{
      .bounds = options_.bounds, .judges = options_.judges, .maxBytes = options_.run.limits.memory};
  explore::Result result_ = {};
};

}  // namespace

int explore(const Options& options) { return Exploring(options).run(); }

}  // namespace raft::cli

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <format>

#include "cli/fact_words.h"
#include "cli/json_line.h"
#include "cli/options.h"
#include "hunt/generate.h"
#include "hunt/hunt.h"
#include "hunt/shrink.h"
#include "scenario/in_order.h"
#include "scenario/language/print.h"
#include "text/text.h"
#include "trace/fact.h"
#include "trace/notation.h"

namespace raft::cli {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;

// "1 h 23 min", "4 min 5 s", "7.3 s".
std::string longTime(Duration time) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(time).count();
  if (seconds >= 3600) return std::format("{} h {} min", seconds / 3600, seconds / 60 % 60);
  if (seconds >= 60) return std::format("{} min {} s", seconds / 60, seconds % 60);
  return std::format("{:.1f} s", static_cast<double>(time.count()) / 1e6);
}

// The places of the kinds of facts that no counted run had. A hunt cannot have found a mistake in
// these. Nothing if no run was counted.
std::optional<std::vector<std::size_t>> missingKinds(const hunt::Coverage& coverage) {
  if (std::ranges::all_of(coverage.runs, [](std::uint64_t n) { return n == 0; })) return {};
  std::vector<std::size_t> missing;
  for (std::size_t i = 0; i < coverage.kinds; ++i) {
    if (coverage.told[i] == 0 && !factInWords(i).empty()) missing.push_back(i);
  }
  return missing;
}

std::string missingText(const hunt::Coverage& coverage) {
  std::vector<std::string> words;
  for (const std::size_t place : missingKinds(coverage).value_or(std::vector<std::size_t>())) {
    words.emplace_back(factInWords(place));
  }
  if (words.empty()) return {};
  return wrapped(std::format("never met in the sample of every {}th run: {}", coverage.sampled,
                             text::orList(words)),
                 terminalWidth(80));
}

std::string coverageText(const hunt::Coverage& coverage) {
  constexpr const char* row = "{:24}{:>14}{:>12}  {}\n";
  std::string out = std::format("\ncounted in every {}th run:\n", coverage.sampled) +
                    std::format(row, "fact", "times", "in runs", "meaning");
  for (std::size_t i = 0; i < coverage.kinds; ++i) {
    if (coverage.told[i] == 0) continue;
    out += std::format(row, trace::kindName(i), coverage.told[i], coverage.runs[i], factInWords(i));
  }
  return out + missingText(coverage);
}

// Without its findings.
nlohmann::ordered_json tallyAsJson(const hunt::Tally& tally) {
  nlohmann::ordered_json never;
  if (const auto missing = missingKinds(tally.coverage)) {
    never = nlohmann::ordered_json::array();
    for (const std::size_t place : *missing) never.push_back(trace::kindName(place));
  }
  return {{"passed", tally.findings.empty()},
          {"interrupted", interrupted()},
          {"seeds", tally.seeds},
          {"runs", tally.runs},
          {"events", tally.events},
          {"simulated", tally.simulated.count()},
          {"neverMet", never}};
}

std::string findsText(const hunt::Tally& tally, const Style& style) {
  std::string out;
  for (const hunt::FindingClass& kind : tally.findings) {
    out += std::format("{} {} in {}, first with seed {} at {}: {}\n", style.bad("✗"),
                       printable(kind.finding.kind), trace::counted(kind.count, "run"), kind.seed,
                       trace::text(kind.finding.time), printable(kind.finding.sentence));
  }
  return out;
}

std::string totals(const hunt::Tally& tally) {
  std::vector<Seeds> seeds;
  for (const auto& [first, last] : tally.seeds) seeds.push_back({first, last});
  return std::format("seeds {}: {}, {}, {} simulated", textOf(std::move(seeds)),
                     trace::counted(tally.runs, "run"), trace::counted(tally.events, "event"),
                     longTime(tally.simulated));
}

std::string conclusionText(const hunt::Tally& tally, const Style& style) {
  const std::uint64_t findings = tally.findingCount();
  return (findings == 0 ? style.good("nothing found")
                        : style.bad(trace::counted(findings, "run") + " found something")) +
         "\n";
}

int exitCodeOf(const hunt::Tally& tally) {
  return tally.findingCount() == 0 ? exitHolds : exitFails;
}

// "ElectionSafety-17.yaml", without characters that file names should not have.
std::string fileNameOf(const hunt::FindingClass& kind) {
  std::string name = kind.finding.kind;
  std::ranges::replace_if(name, [](unsigned char c) { return !std::isalnum(c); }, '-');
  return std::format("{}-{}.yaml", name, kind.seed);
}

class Hunting {
 public:
  explicit Hunting(const Options& options) : options_(options) {}

  int run() {
    if (!options_.out.empty() && !prepareFolder()) return exitBadInput;
    const auto [first, last] =
        options_.seeds.value_or(Seeds{1, options_.time ? mostSeeds : std::uint64_t{1000}});
    Progress progress;
    const auto tell = [&](std::uint64_t runs, std::uint64_t findings) {
      progress.say("{} runs, {:.0f} a second, {} with a finding", runs, rate(runs), findings);
    };
    const hunt::Tally tally = hunt::hunt({.first = first,
                                          .last = last,
                                          .threads = scenario::cores(),
                                          .untilFirstFinding = options_.untilFirstFinding,
                                          .rules = options_.run.rules,
                                          .judges = options_.judges,
                                          .stop = [this] { return isOver(); },
                                          .progress = tell});
    progress.clear();
    if (tally.runs == 0 && !interrupted()) {
      return refuse("--time ended before the first run: expected a longer time, such as 60s");
    }
    say(summary(tally));
    // The record comes first: a scheduler may kill the program while it shrinks.
    bool isWritten = writeRecord(tally);
    for (const hunt::FindingClass& kind : tally.findings) isWritten &= tellShrunk(kind);
    if (options_.json) {
      nlohmann::ordered_json result = tallyAsJson(tally);
      result["findings"] = findings_;
      printJson(result);
    }
    if (!isWritten) return exitBadInput;
    if (interrupted() && tally.runs <= last - first && (options_.seeds || !options_.time)) {
      say(std::format("interrupted: seeds {}..{} are not hunted\n", first + tally.runs, last));
    }
    say(conclusionText(tally, style_));
    return interrupted() ? exitInterrupted : exitCodeOf(tally);
  }

 private:
  void say(const std::string& text) const { sayExactly(options_.ascii ? inAscii(text) : text); }
  void sayExactly(const std::string& text) const {
    if (!options_.json) print(text);
  }

  // Returns false if the record is wanted, and cannot be written.
  bool writeRecord(const hunt::Tally& tally) const {
    if (options_.out.empty() || tally.seeds.empty()) return true;
    const auto [from, to] = tally.seeds[0];
    const fs::path path = fs::path(options_.out) / std::format("seeds-{}-{}.json", from, to);
    return writeFile(path, hunt::textOf(tally));
  }

  bool isOver() const {
    return interrupted() || (options_.time && Clock::now() - begun_ >= *options_.time);
  }

  bool prepareFolder() const {
    std::error_code error;
    fs::create_directories(options_.out, error);
    if (error) {
      refuse("--out: cannot create folder {}: {}", printable(options_.out), error.message());
    }
    return !error;
  }

  double rate(std::uint64_t runs) const {
    const std::chrono::duration<double> spent = Clock::now() - begun_;
    return static_cast<double>(runs) / std::max(spent.count(), 1e-6);
  }

  std::string summary(const hunt::Tally& tally) const {
    const auto spent = std::chrono::duration_cast<Duration>(Clock::now() - begun_);
    return std::format("{}, in {} ({:.0f} runs a second)\n", totals(tally), longTime(spent),
                       rate(tally.runs)) +
           missingText(tally.coverage) + "\n" + findsText(tally, style_);
  }

  // Shrinks the first finding of a kind, and writes or prints it.
  bool tellShrunk(const hunt::FindingClass& kind) {
    scenario::Scenario whole = hunt::under(options_.run.rules, hunt::generate(kind.seed));
    whole.judges = options_.judges;
    const hunt::Shrunk shrunk = hunt::shrink(
        whole, kind.finding, {.threads = scenario::cores(), .stop = [] { return interrupted(); }});
    const std::string text =
        scenario::textOf(hunt::described(shrunk, kind.seed, whole.steps.size()));
    say(std::format("\n{}, seed {}: shrunk from {} to {} in {}\n", kind.finding.kind, kind.seed,
                    trace::counted(whole.steps.size(), "step"), shrunk.scenario.steps.size(),
                    trace::counted(shrunk.runs, "run")));
    findings_.push_back({{"kind", kind.finding.kind},
                         {"runs", kind.count},
                         {"seed", kind.seed},
                         {"time", kind.finding.time.count()},
                         {"sentence", kind.finding.sentence},
                         {"scenario", text},
                         {"file", nullptr}});
    if (options_.out.empty()) {
      sayExactly("\n" + text + "\n");
      return true;
    }
    const fs::path path = fs::path(options_.out) / fileNameOf(kind);
    if (!writeFile(path, text)) return false;
    findings_.back()["file"] = path.string();
    sayExactly(std::format("see: {} run {}\n", options_.program, printable(path.string())));
    return true;
  }

  const Options& options_;
  const Style style_ = options_.style();
  const Clock::time_point begun_ = Clock::now();
  nlohmann::ordered_json findings_ = nlohmann::ordered_json::array();  // the shrunk ones
};

// The sum of the records that can be read. Prints what is wrong with the others.
struct Records {
  hunt::Tally sum;
  std::uint64_t leftOut = 0;  // folders and files
  bool overlap = false;       // a seed is in two records

  // Both return whether there is something to add.
  bool addFile(const fs::path& path) {
    const std::optional<std::string> text = readFile(path);
    if (!text) return false;
    hunt::Tally more;
    const std::string wrong = hunt::read(*text, more);
    if (!wrong.empty()) return blame(path.string(), "{}", printable(wrong));
    const std::string twice = sum.add(more);
    overlap = overlap || !twice.empty();
    return twice.empty() || blame(path.string(), "{}", twice);
  }

  bool addFolder(const std::string& folder) {
    std::error_code error;
    std::vector<fs::path> files;
    for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
      if (at->path().extension() == ".json") files.push_back(at->path());
    }
    if (error) return blame(folder, "cannot be read: {}", error.message());
    if (files.empty()) {
      return blame(
          folder,
          "there is no record of a hunt in this folder; one is made by: raftlab hunt --out {}",
          printable(folder));
    }
    std::ranges::sort(files);
    for (const fs::path& file : files) {
      if (!addFile(file)) ++leftOut;
    }
    return true;
  }
};

// The seeds between the hunted ones. Empty if there are none.
std::string gapsText(const hunt::Tally& tally) {
  std::vector<Seeds> gaps;
  for (std::size_t i = 1; i < tally.seeds.size(); ++i) {
    const Seeds gap{tally.seeds[i - 1].second + 1, tally.seeds[i].first - 1};
    if (gap.first <= gap.last) gaps.push_back(gap);
  }
  return gaps.empty() ? "" : textOf(std::move(gaps));
}

}  // namespace

int hunt(const Options& options) { return Hunting(options).run(); }

int report(const Options& options) {
  if (options.files.empty()) {
    return refuse("report needs a folder that `raftlab hunt --out FOLDER` has filled");
  }
  Records records;
  for (const std::string& folder : options.files) {
    if (!records.addFolder(folder)) ++records.leftOut;
  }
  if (interrupted()) return exitInterrupted;
  const hunt::Tally& all = records.sum;
  if (records.overlap || (records.leftOut != 0 && all.seeds.empty())) return exitBadInput;
  const Style style = options.style();
  const std::string gaps = gapsText(all);
  const std::string missing = gaps.empty() ? "" : "missing: seeds " + gaps + "\n";
  const std::string text =
      totals(all) + "\n" + missing + coverageText(all.coverage) + "\n" + findsText(all, style);
  print(options.ascii ? inAscii(text) : text);
  print(conclusionText(all, style));
  const int code = exitCodeOf(all);
  if (records.leftOut != 0) {
    refuse("the sum lacks {}; the messages at the top say why",
           trace::counted(records.leftOut, "part"));
  } else if (!gaps.empty()) {
    refuse("the sum lacks seeds {}: hunt them, or report each range by itself", gaps);
  } else {
    return code;
  }
  return code == exitFails ? code : exitBadInput;
}

}  // namespace raft::cli

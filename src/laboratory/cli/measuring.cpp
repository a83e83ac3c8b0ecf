#include <algorithm>
#include <format>
#include <unordered_map>

#include "cli/load.h"
#include "cli/options.h"
#include "cli/play.h"
#include "measure/csv.h"
#include "measure/json.h"
#include "measure/plot.h"
#include "measure/sample.h"
#include "measure/svg.h"
#include "measure/table.h"
#include "measure/vary.h"
#include "scenario/in_order.h"
#include "scenario/language/words.h"
#include "scenario/yaml.h"
#include "trace/notation.h"

namespace raft::cli {
namespace {

using measure::Distribution;
using measure::Samples;

// The reason why a measurement has no result: it never begins, or only ends before.
std::optional<scenario::Mistake> whatIsWrong(const scenario::Measure& measure,
                                             const measure::Curve& curve, bool endCameFirst,
                                             std::uint64_t runs) {
  const Distribution times(curve);
  const std::string name = scenario::quoted(measure.name);
  const std::string all = runs == 1 ? "in this run" : std::format("in any of {} runs", runs);
  const scenario::Position begin = measure.from.empty() ? measure.at : measure.from[0].at;
  if (times.count() == 0 && measure.what == scenario::Measure::What::Requests) {
    return {{begin, std::format("no client makes a request for {} {}: expected one between its "
                                "beginning and its end",
                                name, all)}};
  }
  if (times.count() == 0) {
    return {{begin, std::format("{} never begins {}: expected a condition that comes to hold", name,
                                all)}};
  }
  if (measure.until.empty() || measure.what != scenario::Measure::What::Duration) return {};
  // With `for`, the end may have come to hold later, but not for long enough.
  const bool someLater =
      measure.held != Duration(0) || (!times.values().empty() && times.values().back() > 0);
  if (someLater || !endCameFirst) return {};
  return {{measure.until[0].at,
           std::format("the end of {} comes before its beginning, and never after it {}: expected "
                       "a condition that comes to hold after '{}'",
                       name, all,
                       measure.from.empty() ? "the beginning of the run" : measure.from[0].text)}};
}

// The curves of these CSV files. If one has a mistake, prints it.
std::optional<std::vector<measure::Curve>> readCurves(const std::vector<std::string>& paths) {
  measure::CsvMerger merger;
  for (const std::string& path : paths) {
    const std::optional<std::string> text = readFile(path);
    if (!text) return std::nullopt;
    if (const std::optional<scenario::Mistake> wrong = merger.add(*text)) {
      printError(mistakeText(path, *wrong, ""));
      return std::nullopt;
    }
  }
  return std::move(merger).curves();
}

// A line for each curve that `others` have, too: how far the two are apart.
std::string distancesText(const std::vector<measure::Curve>& curves,
                          const std::vector<measure::Curve>& others) {
  std::unordered_map<std::string_view, const measure::Curve*> byName;
  for (const measure::Curve& other : others) byName[other.name] = &other;
  if (curves.size() == 1 && others.size() == 1) byName[curves[0].name] = &others[0];
  std::string out;
  for (const measure::Curve& each : curves) {
    const auto other = byName.find(each.name);
    if (other == byName.end() || each.unit != other->second->unit) continue;
    const Distribution one(each), two(*other->second);
    if (one.count() * two.count() == 0) continue;
    const measure::Distance distance = measure::distance(one, two);
    out += std::format("{}: the shares differ by up to {:.1f} %, at {} {}\n", printable(each.name),
                       100 * distance.share, measure::numberText(distance.at), each.unit);
  }
  return out;
}

// Both, the others named after their file.
std::vector<measure::Curve> together(std::vector<measure::Curve> curves,
                                     const std::vector<measure::Curve>& others,
                                     const std::string& file) {
  for (const measure::Curve& each : others) {
    curves.push_back(each);
    curves.back().name += " (" + file + ")";
  }
  return curves;
}

// Prints the table and the plot, or JSON, and writes the files. `others` come from the file of
// --compare. Returns whether something is compared with them, and all is written.
bool show(const std::vector<measure::Curve>& curves, const std::vector<measure::Curve>& others,
          const std::string& title, const Options& options) {
  std::vector<measure::Curve> both;
  if (!others.empty()) both = together(curves, others, options.compare);
  const std::vector<measure::Curve>& all = others.empty() ? curves : both;
  const std::vector<measure::Chart> charts =
      options.overTime ? measure::courseOf(all, *options.overTime) : measure::sharesOf(all);
  const std::string distances = distancesText(curves, others);
  if (options.json) {
    print(measure::jsonOf(curves));
  } else {
    std::string out = measure::tableOf(all);
    std::vector<Seeds> seeds;
    for (const measure::Curve& each : curves) {
      for (const measure::Sample& sample : each.samples) {
        seeds.push_back({sample.seed, sample.seed});
      }
      const std::uint64_t missing = Distribution(each).neverBegan();
      if (missing == 0) continue;
      out += std::format("{} never began in {}\n", printable(each.name),
                         trace::counted(missing, "run"));
    }
    for (const measure::Chart& each : charts) {
      out += "\n" + measure::plotOf(each, options.width, options.ascii);
    }
    out += std::format("\n{}seeds {}\n", distances, textOf(std::move(seeds)));
    print(options.ascii ? inAscii(out) : out);
  }
  bool good = options.csv.empty() || writeFile(options.csv, measure::csvOf(curves));
  if (!options.svg.empty()) good = writeFile(options.svg, measure::svgOf(charts, title)) && good;
  if (others.empty() || !distances.empty()) return good;
  refuse(
      "--compare: nothing is compared: expected a curve in {} with samples, and with the name and "
      "the unit of one of these",
      printable(options.compare));
  return false;
}

class Measuring {
 public:
  Measuring(const Loaded& loaded, const Options& options) : loaded_(loaded), options_(options) {}

  int run(const std::vector<measure::Variant>& variants,
          const std::vector<measure::Curve>& others) {
    const std::uint64_t all = variants.size() * (seeds_.last - seeds_.first + 1);
    std::vector<measure::Curve> curves;
    std::string failed;
    for (const measure::Variant& each : variants) {
      Samples samples = sample(each, all);
      if (!samples.tooLarge.empty()) {
        const std::string with = each.name.empty() ? "" : "with " + each.name + ", ";
        return refuseRun(loaded_, seeds_.first + samples.runs, with + samples.tooLarge);
      }
      if (samples.runs == 0) break;  // interrupted
      failed += failures(each, samples);
      if (!makesSense(each, samples)) {
        printError(failed);
        return exitBadInput;
      }
      addCurves(each, std::move(samples.curves), curves);
    }
    if (curves.empty()) return exitInterrupted;
    const bool isShown = show(curves, others, loaded_.scenario.title, options_);
    printError(failed);
    if (done_ < all) {
      printError(std::format("interrupted after {} of {} runs\n", done_, all));
      return exitInterrupted;
    }
    if (!isShown) return exitBadInput;
    return failed.empty() ? exitHolds : exitFails;
  }

 private:
  Samples sample(const measure::Variant& variant, std::uint64_t all) {
    Progress progress;
    const Samples out = measure::sample(
        variant.scenario,
        {.first = seeds_.first,
         .last = seeds_.last,
         .threads = scenario::cores(),
         .stop = [] { return interrupted(); },
         .progress = [&](std::uint64_t runs) { progress.say("{} of {} runs", done_ + runs, all); },
         .limits = options_.run.limits,
         .interrupted = interrupted});
    done_ += out.runs;
    return out;
  }

  // Names a curve after its measure, its variant, or both if there are several of each.
  static void addCurves(const measure::Variant& variant, std::vector<measure::Curve>&& curves,
                        std::vector<measure::Curve>& to) {
    for (measure::Curve& each : curves) {
      if (!variant.name.empty()) {
        each.name = curves.size() == 1 ? variant.name : each.name + ", " + variant.name;
      }
      to.push_back(std::move(each));
    }
  }

  bool makesSense(const measure::Variant& variant, const Samples& samples) const {
    bool good = true;
    for (std::size_t i = 0; i < samples.curves.size(); ++i) {
      const std::optional<scenario::Mistake> wrong = whatIsWrong(
          variant.scenario.measures[i], samples.curves[i], samples.endsCameFirst[i], samples.runs);
      if (!wrong) continue;
      good = false;
      printError(mistakeText(loaded_.path, *wrong, lineOf(loaded_.text, wrong->at.line)));
    }
    return good;
  }

  std::string failures(const measure::Variant& variant, const Samples& samples) const {
    if (samples.failed.empty()) return {};
    const std::string with = variant.name.empty() ? "" : " with " + variant.name;
    return std::format("{} failed{}; see: raftlab run {} --seed {}\n",
                       trace::counted(samples.failed.size(), "run"), printable(with),
                       printable(loaded_.path), samples.failed[0]);
  }

  const Loaded& loaded_;
  const Options& options_;
  const Seeds seeds_ = options_.seeds.value_or(Seeds{1, 1000});
  std::uint64_t done_ = 0;  // runs, of all variants
};

int merge(const Options& options, const std::vector<measure::Curve>& others) {
  const std::optional<std::vector<measure::Curve>> curves = readCurves(options.files);
  if (!curves) return exitBadInput;
  if (measure::tableOf(*curves).empty()) return refuse("these files have no sample");
  return show(*curves, others, "", options) ? exitHolds : exitBadInput;
}

}  // namespace

int measure(const Options& options) {
  if (options.files.empty()) {
    return options.merge ? refuse("--merge needs CSV files, such as `--csv` writes them")
                         : refuse("measure needs a scenario: a file or a name from `raftlab list`");
  }
  std::vector<measure::Curve> others;
  if (!options.compare.empty()) {
    std::optional<std::vector<measure::Curve>> read = readCurves({options.compare});
    if (!read) return exitBadInput;
    if (read->empty()) return refuse("--compare: {} has no sample", printable(options.compare));
    others = std::move(*read);
  }
  if (options.merge) return merge(options, others);
  const std::vector<Loaded> loaded = loadAll(findOne(options.files));
  if (loaded.empty()) return exitBadInput;
  printError(loaded[0].warnings);
  if (loaded[0].scenario.measures.empty()) {
    return refuse(
        "{} does not say what to measure: expected such as `measure: {{downtime: {{from: leader "
        "crashes, until: there is a leader}}}}`",
        printable(loaded[0].path));
  }
  const scenario::ParsedYaml file = scenario::parseYaml(loaded[0].text);
  const measure::Variants variants = measure::variantsOf(*file.root, options.vary);
  if (!variants.wrong.empty()) return refuse("--vary: {}", variants.wrong);
  return Measuring(loaded[0], options).run(variants.all, others);
}

std::string textOf(std::vector<Seeds> ranges) {
  std::ranges::sort(ranges, {}, &Seeds::first);
  std::string out;
  for (std::size_t i = 0; i < ranges.size();) {
    Seeds all = ranges[i];
    while (++i < ranges.size() && ranges[i].first <= all.last + 1) {
      all.last = std::max(all.last, ranges[i].last);
    }
    out += std::format("{}{}..{}", out.empty() ? "" : ", ", all.first, all.last);
  }
  return out;
}

}  // namespace raft::cli

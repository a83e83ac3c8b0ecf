// The subcommand `torment`: its flags, its folder, and what it prints at the end.
#include "torment/torment.h"

#include <cerrno>
#include <cstdlib>
#include <format>
#include <fstream>
#include <limits>
#include <memory>
#include <system_error>

#include <unistd.h>

#include "serve/flags/subcommand.h"
#include "serve/json.h"
#include "text/text.h"
#include "torment/run.h"

namespace raft::torment {
namespace {

constexpr const char* tormentFooter = R"(
Examples:
  raftlab torment --time 5min --seed 7 --html run.html
  raftlab torment --servers 5 --faults kill,partition,members
  raftlab torment --sync-time 100ms --round-trip 60ms

The faults: kill, pause, partition, one-way, delay, reset, slow-link, large, members, transfer,
bit-flip, wipe and spare; clock, with libfaketime; power-cut, full-disk and all-full, as root.
More: docs/checking.md.
Exit codes: 0 passed, 1 failed, 2 a bad flag or directory, 3 inconclusive, 130 interrupted.)";

// Most writes must still end within memberTimeout.
constexpr Duration maxSlowness = std::chrono::milliseconds(200);

struct TormentFlags {
  Duration time = std::chrono::minutes(1);
  std::uint64_t seed = 1;
  std::uint64_t servers = 3;
  std::string html = {};
  std::string out = {};
  FaultKinds faults = allFaultKinds();
  Slowness slowness = {};
  bool leaseReads = false;
  bool json = false;
};

std::vector<serve::Flag> tormentFlagsOf(TormentFlags& out) {
  const auto setFaults = [&out](const std::string& list) -> Result<> {
    const Result<FaultKinds> kinds = parseFaultKinds(list);
    if (!kinds) return std::unexpected(kinds.error());
    out.faults = *kinds;
    return {};
  };
  return {
      serve::timeFlag("time", out.time, {std::chrono::seconds(1), std::chrono::hours(24)},
                      "Duration of fault injection"),
      serve::countFlag("seed", out.seed, {0, std::numeric_limits<std::int64_t>::max()},
                       "Random seed of the fault schedule"),
      serve::countFlag("servers", out.servers, {3, 9}, "Number of members"),
      {"faults", "A,B", "Faults to inject (default: all that this machine supports)", setFaults},
      serve::timeFlag("sync-time", out.slowness.syncTime, {{}, maxSlowness},
                      "Latency added to each disk sync, for the whole run"),
      serve::timeFlag("round-trip", out.slowness.roundTrip, {{}, maxSlowness},
                      "Round-trip time between members, for the whole run"),
      serve::switchFlag("lease-reads", out.leaseReads, "Start the members with --lease-reads"),
      serve::pathFlag("html", "FILE", out.html, "Write a chart of throughput, latency and faults"),
      serve::pathFlag("out", "DIR", out.out,
                      "Parent of the working directory (default: the temporary directory)"),
      serve::switchFlag("json", out.json,
                        "Print the result as one JSON object, and the faults to stderr")};
}

std::string commandOf(const TormentFlags& flags) {
  std::string command =
      std::format("raftlab torment --time {:.15g}s --seed {} --servers {}",
                  std::chrono::duration<double>(flags.time).count(), flags.seed, flags.servers);
  for (const auto& [name, time] : {std::pair("sync-time", flags.slowness.syncTime),
                                   std::pair("round-trip", flags.slowness.roundTrip)}) {
    if (time != Duration::zero())
      command += std::format(" --{} {:.15g}ms", name,
                             std::chrono::duration<double, std::milli>(time).count());
  }
  if (flags.leaseReads) command += " --lease-reads";
  if (flags.faults == allFaultKinds()) return command;
  std::string list;
  for (const std::string& name : namesOf(flags.faults)) list += (list.empty() ? "" : ",") + name;
  return command + " --faults " + list;
}

// The members inherit the environment, and a user's settings, such as a password, would fail them.
// No other thread runs yet.
void dropMemberSettings() {
  std::vector<std::string> names;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string_view text = *variable;
    if (text.starts_with("RAFTLAB_")) names.emplace_back(text.substr(0, text.find('=')));
  }
  for (const std::string& name : names) ::unsetenv(name.c_str());  // NOLINT(concurrency-mt-unsafe)
}

// A new one, so that its removal can take nothing else with it.
Result<std::filesystem::path> makeRunFolder(const TormentFlags& flags) {
  std::error_code error;
  const std::filesystem::path parent = flags.out.empty()
                                           ? std::filesystem::temp_directory_path(error)
                                           : std::filesystem::absolute(flags.out, error);
  if (!error) std::filesystem::create_directories(parent, error);
  std::string path = parent / std::format("raftlab-torment-{}-XXXXXX", flags.seed);
  if (!error && ::mkdtemp(path.data()) == nullptr) error = {errno, std::generic_category()};
  if (!error) return std::filesystem::path(path);
  return notDone(std::format("Cannot create a directory in {}: {}. Name another with --out.",
                             flags.out.empty() ? "$TMPDIR" : text::quoted(flags.out),
                             error.message()));
}

// Takes out the kinds that this machine does not allow, and returns a sentence for each reason.
std::vector<std::string> dropUnavailableFaults(RunPlan& plan) {
  std::vector<std::string> sentences;
  const auto require = [&](FaultKinds kinds, const std::function<Result<>()>& check) {
    std::erase_if(kinds, [&](FaultKind kind) { return !plan.kinds.contains(kind); });
    const Result<> possible = kinds.empty() ? Result<>() : check();
    if (possible) return;
    for (const FaultKind kind : kinds) plan.kinds.erase(kind);
    sentences.push_back(
        std::format("Left out: {}. {}", text::andList(namesOf(kinds)), possible.error().message));
  };
  require({FaultKind::PowerCut, FaultKind::FullDisk, FaultKind::AllFull},
          [&] { return DiskImage::prepare(plan.folder); });
  require({FaultKind::Clock}, WallClock::check);
  return sentences;
}

Result<RunRecord> runInFolder(const TormentFlags& flags, const std::filesystem::path& folder) {
  RunPlan plan = {folder, flags.seed, flags.servers, flags.time, flags.faults, !flags.html.empty()};
  plan.slowness = flags.slowness;
  plan.leaseReads = flags.leaseReads;
  if (flags.json) plan.story = stderr;
  const std::vector<std::string> leftOut = dropUnavailableFaults(plan);
  if (plan.kinds.empty()) return notDone("--faults: none is possible here. " + leftOut.front());
  printLine(plan.story, commandOf(flags) + "\nThe working directory is " +
                            text::printable(folder.string()) + ".");
  for (const std::string& sentence : leftOut) printLine(plan.story, sentence);
  Result<RunRecord> record = runPlan(plan);
  if (record) record->summary.leftOut = leftOut;
  return record;
}

// Returns whether it could. An empty text leaves an older page as it is.
bool writePage(const std::string& path, const std::string& page) {
  std::ofstream file(path, page.empty() ? std::ios::app : std::ios::trunc);
  if (file << page << std::flush) return true;
  serve::printError(std::format("--html: cannot write {}: {}.", text::quoted(path),
                                std::generic_category().message(errno)));
  return false;
}

bool drawRun(const TormentFlags& flags, RunRecord& record, const Conclusion& conclusion) {
  Chart& chart = record.chart;
  chart.command = commandOf(flags);
  chart.hasPassed = conclusion.exitCode == serve::exitSuccess;
  chart.isConclusive = chart.hasPassed || conclusion.exitCode == serve::exitFailure;
  chart.verdict = chart.isConclusive ? conclusion.reason : conclusion.text();
  chart.notes = notesOf(record.summary);
  return writePage(flags.html, htmlOf(chart));
}

// `kept` is the folder of the run; empty if it is removed.
void printResult(const RunRecord& record, const std::string& kept) {
  const auto log = [](const std::string& line) { printLine(stdout, line); };
  log("\n" + tablesOf(record.summary));
  for (const std::string& note : notesOf(record.summary)) log(note);
  log("\n" + text::printable(conclusionOf(record.summary).text()));
  if (!kept.empty()) log("The histories, logs and data directories stay in " + kept + ".");
  if (!record.commandToCheck.empty()) log("To see it again: " + record.commandToCheck);
}

void printResultAsJson(const TormentFlags& flags, const RunRecord& record,
                       const std::string& kept) {
  const auto orNull = [](const std::string& text) {
    return text.empty() ? serve::Json() : serve::Json(text);
  };
  serve::Json result = jsonOf(record.summary);
  result["seed"] = flags.seed;
  result["repeat"] = commandOf(flags);
  result["folder"] = orNull(kept);
  result["check"] = orNull(record.commandToCheck);
  printLine(stdout, serve::toAsciiJson(result));
}

int runTorment(const TormentFlags& flags) {
  serve::catchStopSignals();
  dropMemberSettings();
  const Result<std::filesystem::path> folder = makeRunFolder(flags);
  if (!folder) return serve::reportBadInput(folder.error().message);
  std::error_code ignored;
  if (!flags.html.empty() && !writePage(flags.html, {})) {  // better now than in an hour
    std::filesystem::remove(*folder, ignored);
    return serve::exitBadInput;
  }
  Result<RunRecord> record = runInFolder(flags, *folder);
  const Conclusion conclusion =
      record ? conclusionOf(record->summary) : Conclusion{serve::exitBadInput};
  const bool keeps =
      conclusion.exitCode == serve::exitFailure || conclusion.exitCode == exitInconclusive;
  if (!keeps) std::filesystem::remove_all(*folder, ignored);
  if (!record) return serve::reportBadInput(record.error().message);

  const std::string kept = keeps ? folder->string() : "";
  if (flags.json) {
    printResultAsJson(flags, *record, kept);
  } else {
    printResult(*record, kept);
  }
  const bool isDrawn = flags.html.empty() || drawRun(flags, *record, conclusion);
  return isDrawn || conclusion.exitCode != serve::exitSuccess ? conclusion.exitCode
                                                              : serve::exitBadInput;
}

}  // namespace

serve::Subcommand tormentSubcommand() {
  const auto flags = std::make_shared<TormentFlags>();
  return {.name = "torment",
          .summary = "Test a cluster of real processes with fault injection",
          .footer = tormentFooter,
          .flags = tormentFlagsOf(*flags),
          .run = [flags] { return runTorment(*flags); }};
}

}  // namespace raft::torment

#include <algorithm>
#include <format>
#include <new>

#include <unistd.h>

#include "cli/load.h"
#include "cli/options.h"

namespace raft::cli {
namespace {

// The exit code for one file.
int readAndJudge(const std::string& path, const std::string& name, const Options& options) {
  const std::string shown = printable(name);
  check::Bytes bytes(path, interrupted);
  if (bytes.peek() == check::Bytes::end && !bytes.wrong().empty()) {
    blame(name, "{}", bytes.wrong());
    return exitBadInput;
  }
  check::HistoryOptions reading = options.reading;
  reading.bytes = options.judging.memory;
  const check::HistoryRead read = check::readHistory(bytes, reading);
  for (const check::MistakeInLine& each : read.mistakes) {
    printError(mistakeText(name, each.mistake, each.line));
  }
  if (read.interrupted) {
    print(std::format("? {}: interrupted while it was read\n", shown));
    return exitInterrupted;
  }
  if (read.tooLarge) {
    print(std::format(
        "? {}: unknown: the history is too large for the memory that --memory allows\n", shown));
    return exitUnknown;
  }
  if (!read.history) return exitBadInput;
  check::JudgeOptions judging = options.judging;
  judging.firstAlone = options.quiet;
  judging.interrupted = interrupted;
  Progress progress(isatty(fileno(stderr)) == 1);
  judging.onWait = [&](const std::string& text) {
    progress.say("{}: {} (Ctrl-C ends it)", shown, text);
  };
  const check::Judgement judgement = check::judge(*read.history, judging);
  progress.clear();
  if (judgement.refusal) {
    printError(mistakeText(name, *judgement.refusal, ""));
    return judgement.interrupted ? exitInterrupted : exitBadInput;
  }
  print(options.json ? jsonOf(judgement, name)
                     : textOf(judgement, name,
                              {options.quiet, {options.width, options.ascii, options.style()}}));
  if (!judgement.violated.empty()) return exitFails;
  if (judgement.interrupted) return exitInterrupted;
  return judgement.unknown() ? exitUnknown : exitHolds;
}

int checkOne(const std::string& path, const Options& options) {
  const std::string name = path == "-" ? "standard input" : path.empty() ? "''" : path;
  try {
    return readAndJudge(path, name, options);
  } catch (const std::bad_alloc&) {
    print(std::format("? {}: unknown: the system has no more memory\n", printable(name)));
    return exitUnknown;
  }
}

}  // namespace

int check(const Options& options) {
  if (options.files.empty()) {
    return refuse("check needs a history: a file, or - for standard input");
  }
  constexpr int order[] = {exitHolds, exitUnknown, exitFails, exitBadInput, exitInterrupted};
  const auto weight = [&](int code) { return std::ranges::find(order, code); };
  int worst = exitHolds;
  for (const std::string& file : options.files) {
    worst = std::ranges::max(worst, checkOne(file, options), {}, weight);
    if (interrupted()) break;
  }
  return worst;
}

}  // namespace raft::cli

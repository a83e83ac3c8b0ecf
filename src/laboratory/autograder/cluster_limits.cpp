// What a Cluster measures of its servers, and the limits at which it cannot go on.
#include <algorithm>
#include <filesystem>
#include <format>

#include "autograder/cluster.h"
#include "autograder/diagnosis.h"
#include "autograder/limits.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

constexpr std::uint64_t judgeBytesPerEntry = 240;  // the memory that the judge needs for it

bool changesNothing(const Step& step) {
  const auto applies = [](const Line& line) { return std::holds_alternative<AppliedLine>(line); };
  return step.before.term == step.after.term && step.before.log == step.after.log &&
         step.before.committed == step.after.committed &&
         std::ranges::none_of(step.answer.lines, applies);
}

}  // namespace

// A key cannot be deleted, so one that is null counts as gone.
std::uint64_t Cluster::storedBytes(ServerId server) const {
  std::uint64_t bytes = 0;
  for (const auto& [key, value] : node(server).stored) {
    if (value != "null") bytes += key.size() + value.size();
  }
  std::error_code error;
  std::filesystem::recursive_directory_iterator file(folder_.path() / nameOf(server), error);
  for (; !error && file != end(file); file.increment(error)) {
    std::error_code noSize;
    const std::uint64_t size = file->file_size(noSize);
    if (!noSize) bytes += size;
  }
  return bytes;
}

std::uint64_t Cluster::storedGrowth(ServerId server) const {
  return std::max(storedBytes(server), storedAtFirstCommand_) - storedAtFirstCommand_;
}

std::optional<ProcessError> Cluster::checkFloodLimits(Time now, Step& step) {
  if (now - windowStart_ > traits_.timeout) {
    windowStart_ = now;
    messagesInWindow_ = endlessInWindow_ = 0;
  }
  messagesInWindow_ += step.sent.size();
  recordBytes_ += sizeof(Event) + step.input.size() + 2 * step.answer.text.size();
  if (const auto& log = step.after.log; log != step.before.log) {
    const std::size_t kept = step.before.log ? commonLength(*step.before.log, *log) : 0;
    recordBytes_ += log->size() * sizeof(std::uint64_t) + (log->size() - kept) * judgeBytesPerEntry;
  }
  for (const std::string& line : step.answer.printed)
    printedBytes_ += sizeof(std::string) + line.size();
  if (printedBytes_ > maxPrintedBytesPerRun) step.answer.printed = {};
  if (messagesInWindow_ > maxMessagesPerTimeout) {
    return ProcessError{.sentence = std::format(
                            "floods the network: the servers sent more than {} messages within {}",
                            maxMessagesPerTimeout, spanText(traits_.timeout))};
  }
  if (recordBytes_ <= maxRecordBytes) return {};
  return ProcessError{
      .sentence = std::format("floods the grader: the record of one run needs more than {} MB",
                              maxRecordBytes / 1'000'000)};
}

// A few long exchanges are legal: a leader may search a long log, or poll its followers. But those
// that never end pile up, since each heartbeat starts another.
void Cluster::checkEndlessExchange(const Step& step) {
  if (step.cause != Step::Cause::Message || !changesNothing(step)) return;
  for (const std::uint64_t id : step.sent) {
    Message& message = record_.messages[id];
    if (message.to == message.from) continue;
    message.idleHops = record_.messages[step.message].idleHops + 1;
    if (message.idleHops >= endlessHops && ++endlessInWindow_ == stormMessages) {
      return fail(whyEndless(*this, message));
    }
  }
}

void Cluster::failWithProcessError(Time now, ServerId server, ProcessError processError) {
  Finding finding = findingOf(rule::protocol, now, {server},
                              std::format("{} {}.", server, processError.sentence), "");
  finding.stderrTail = std::move(processError.stderrTail);
  processError_ = processError.kind;
  fail(std::move(finding));
}

// The judge cannot place the rest of such a log.
void Cluster::failWithUnknownSnapshot(Time now, ServerId server) {
  const ReportedState& told = state(server);
  if (!told.snapshotTerm) {
    return failWithProcessError(
        now, server, {.sentence = "wrote a `state` with `snapshotIndex`, but no `snapshotTerm`"});
  }
  fail(findingOf(
      rule::snapshot, now, {server},
      std::format("{} has a snapshot that ends with entry {} of term {}, but no log has "
                  "had such an entry.",
                  server, told.snapshotIndex.value_or(0), told.snapshotTerm.value_or(0)),
      "`snapshotIndex` is the number of entries that a snapshot covers, and `snapshotTerm` "
      "is the term of the last of them."));
}

}  // namespace raft::autograder

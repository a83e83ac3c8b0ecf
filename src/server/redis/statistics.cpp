#include "redis/statistics.h"

#include <algorithm>

#include "raft/assert.h"

namespace raft::redis {

namespace {

std::string countsAsText(const CommandStats::Counts& counts) {
  using std::to_string;
  const auto nanos = static_cast<std::uint64_t>(counts.time.count());
  const std::uint64_t hundredths = nanos / 10 / std::max<std::uint64_t>(counts.calls, 1);
  return "calls=" + to_string(counts.calls) + ",usec=" + to_string(nanos / 1000) +
         ",usec_per_call=" + to_string(hundredths / 100) + "." +
         to_string(100 + (hundredths % 100)).substr(1) +
         ",rejected_calls=" + to_string(counts.rejectedCalls) +
         ",failed_calls=" + to_string(counts.failedCalls);
}

std::string moreOf(std::uint64_t count, std::string_view things) {
  return "... (" + std::to_string(count) + " more " + std::string(things) + ")";
}

std::string shortenedWord(std::string_view word) {
  std::string shown(word.substr(0, maxSlowLogWordBytes));
  if (shown.size() < word.size()) shown += moreOf(word.size() - shown.size(), "bytes");
  return shown;
}

}  // namespace

CommandStats::Counts& CommandStats::countsOf(const CommandSpec& command) {
  const std::string_view name = command.name;
  const std::size_t first = (name.size() * 211) +
                            (static_cast<unsigned char>(name.front()) * std::size_t{29}) +
                            static_cast<unsigned char>(name.back());
  for (std::size_t slot = first;; ++slot) {
    Counts& counts = slots_[slot % commandStatsSlots];
    if (counts.command == nullptr) counts.command = &command;
    if (counts.command == &command) return counts;
    RAFT_ASSERT(slot < first + commandStatsSlots, "Each row of the command table has a slot.");
  }
}

std::vector<std::pair<std::string, std::string>> CommandStats::fields() const {
  std::vector<std::pair<std::string, std::string>> all;
  for (const Counts& counts : slots_) {
    if (counts.command == nullptr) continue;
    all.emplace_back("cmdstat_" + std::string(counts.command->name), countsAsText(counts));
  }
  std::ranges::sort(all);
  return all;
}

// AUTH and HELLO are never part of a request. But a client may try CONFIG SET requirepass.
void SlowWords::add(Args command) {
  if (commands_++ != 0) words_.emplace_back(";");
  const std::size_t room = maxSlowLogWords - words_.size();
  const std::size_t shown = command.size() <= room ? command.size() : room - 1;
  const bool hasSecrets =
      equalsIgnoreCase(command[0], "config") || equalsIgnoreCase(command[0], "acl");
  for (std::size_t i = 0; i < shown; ++i) {
    words_.push_back(hasSecrets && i > 2 ? "(redacted)" : shortenedWord(command[i]));
  }
  if (shown < command.size()) words_.push_back(moreOf(command.size() - shown, "arguments"));
}

std::vector<std::string> SlowWords::take(std::uint64_t commands) {
  if (commands > commands_) words_.push_back(moreOf(commands - commands_, "commands"));
  return std::move(words_);
}

void SlowLog::add(Entry entry) {
  entry.id = nextId_++;
  entry.unixSeconds = wallClock() / 1000;
  entries_.push_front(std::move(entry));
  if (entries_.size() > maxSlowLogEntries) entries_.pop_back();
}

}  // namespace raft::redis

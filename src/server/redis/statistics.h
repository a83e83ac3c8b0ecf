// What a member counts of its own clients' commands, for INFO commandstats and SLOWLOG. None of it
// is replicated. The server measures the times.
#pragma once
#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raft/types.h"
#include "redis/commands/command.h"

namespace raft::redis {

class CommandStats {
 public:
  struct Counts {
    const CommandSpec* command = nullptr;
    std::uint64_t calls = 0;
    std::uint64_t failedCalls = 0;    // among `calls`: those whose reply was an error
    std::uint64_t rejectedCalls = 0;  // not among them: the session did not let them run
    std::chrono::nanoseconds time = {};
  };

  void addCall(const CommandSpec& command, bool hasFailed, std::chrono::nanoseconds time) {
    Counts& counts = countsOf(command);
    ++counts.calls;
    counts.failedCalls += hasFailed ? 1 : 0;
    counts.time += time;
  }
  void addRejection(const CommandSpec& command) { ++countsOf(command).rejectedCalls; }
  // The fields of INFO commandstats, by name.
  std::vector<std::pair<std::string, std::string>> fields() const;

 private:
  Counts& countsOf(const CommandSpec& command);

  // A hash table with open addressing.
  std::vector<Counts> slots_ = std::vector<Counts>(commandStatsSlots);
};

// The words of a request's commands, cut as Redis cuts them. A `;` stands between two commands.
class SlowWords {
 public:
  // A full one shows no further command.
  bool isFull() const { return words_.size() + 2 >= maxSlowLogWords; }
  // Requires that it is not full.
  void add(Args command);
  // Returns the words, given how many commands the request has in all.
  std::vector<std::string> take(std::uint64_t commands);

 private:
  std::vector<std::string> words_ = {};
  std::uint64_t commands_ = 0;
};

class SlowLog {
 public:
  struct Entry {
    std::int64_t id = 0;
    std::int64_t unixSeconds = 0;
    Duration time = {};
    std::vector<std::string> words = {};
    std::string address = {};
    std::string clientName = {};
    acl::UserId user = acl::defaultUserId;
  };

  bool isSlow(Duration time) const { return threshold && time >= *threshold; }
  // Fills in the id and the date, and may forget the oldest entry.
  void add(Entry entry);
  // The newest comes first.
  const std::deque<Entry>& entries() const { return entries_; }
  void clear() { entries_.clear(); }

  std::optional<Duration> threshold = {};  // nothing: no request is slow
  std::function<Millis()> wallClock = [] { return 0; };

 private:
  std::deque<Entry> entries_ = {};
  std::int64_t nextId_ = 0;
};

// Failed logins and denied commands, by the ends of INFO's names `acl_access_denied_*`.
enum class Denied : std::uint8_t { Auth, Command, Key, Channel, Database };
constexpr std::array deniedNames = {"auth", "cmd", "key", "channel", "db"};
using DeniedCounts = std::array<std::uint64_t, deniedNames.size()>;

struct Statistics {
  CommandStats commands = {};
  SlowLog slowLog = {};
  bool hasRefusedForMemory = false;  // the store has answered a client with OOM
  std::uint64_t receivedBytes = 0;
  std::uint64_t sentBytes = 0;
  // The replies of limitErrorText(), and requests that are too large.
  std::uint64_t limitErrors = 0;
  std::string lastLimitError = {};
  DeniedCounts denied = {};
  acl::DenialLog denials = {};
  std::function<void()> onReset = [] {};  // for the server's own counters, at CONFIG RESETSTAT

  void addDenied(Denied reason) { ++denied.at(std::to_underlying(reason)); }
  void addLimitError(std::string_view text) {
    ++limitErrors;
    lastLimitError = text;
  }
};

}  // namespace raft::redis

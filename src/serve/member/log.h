// A member's log on standard error: "2030-01-31T23:59:59.123456Z A sentence.", or the same as JSON.
#pragma once
#include <chrono>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

namespace raft::serve {

struct LogLine {
  std::chrono::system_clock::time_point time;
  std::string sentence;
};

// The runtime logs this, with the number and the address, as soon as a member has a number.
constexpr std::string_view memberSentence = "This is member ";
constexpr std::string_view httpSentence = "Listening for HTTP at ";
// A member logs the first, with its address, when it takes clients, and the second at a signal.
constexpr std::string_view listeningSentence = "Listening for clients at ";
constexpr std::string_view stoppingSentence =
    "This member stops after a signal. A second one ends it at once.";

// From now on, each line is an object with `time`, `kind`, `member` and `message`.
void logAsJson();
// Writes one whole line, with control characters and invalid bytes as \xNN. Any thread may call it.
// While the log's reader takes nothing, lines are dropped, and a later line says how many.
void logEvent(std::string_view kind, std::string_view sentence);
// The same, with its kindOfSentence().
void logSentence(std::string_view sentence);
// The latest lines as a JSON array, whatever the log's format is. The oldest comes first.
nlohmann::ordered_json recentLogAsJson();

// Reads a line that is a sentence. One without a time, such as a refusal to start, gets the
// present time.
LogLine parseLogLine(const std::string& line);
// "23:59:59.123", in the local time zone.
std::string timeOfDay(std::chrono::system_clock::time_point time);

}  // namespace raft::serve

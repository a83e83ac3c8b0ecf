// A member's log on standard error: "2030-01-31T23:59:59.123456Z A sentence.", or the same as JSON.
// docs/server/monitoring.md lists the kinds and the fields.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "node/event.h"

namespace raft::serve {

// Programs decide by the kind, the event and its fields. Only people read the message.
struct LogEntry {
  std::string kind = {};
  std::string event = {};  // a node::nameOf(), a trace::kindName(), or one of the server's own
  std::string message = {};

  std::optional<std::uint64_t> peer = {};  // the other member, if the event is about one
  std::vector<std::uint64_t> voters = {};  // set for a committed configuration
  std::vector<std::uint64_t> learners = {};
  bool isDiskFull = false;                    // set for a failure
  bool isRequested = false;                   // set for a stop
  std::optional<std::uint64_t> version = {};  // the version that has come into force
  std::string alarm = {};                     // the name of one that begins or ends

  // For the page alone: the message in two parts, if it has a reason.
  std::string headline = {};
  std::string reason = {};

  // For the audit log: who has made the change, and the index and the cluster's time of its entry.
  struct Change {
    std::string user;
    std::string client;  // empty if unknown
    std::uint64_t index;
    std::string time;
  };
  std::optional<Change> change = {};

  // Whether it tells of an event of this type of node::event.
  template <class Event>
  bool is() const {
    return event == node::nameOf(Event());
  }
};

// Events of the server that `cluster` and `torment` look for.
constexpr const char* listeningEvent = "listening";  // the member accepts clients
constexpr const char* stoppingEvent = "stopping";    // after a signal
// The kind of the lines of --log-replication.
constexpr const char* replicationKind = "replication";

// From now on, each line is an object of JSON.
void logAsJson();
// Writes one whole line, with control characters and invalid bytes as \xNN. Any thread may call it.
// While the log's reader takes nothing, lines are dropped, and a later line says how many.
void writeLog(const LogEntry& entry);
// Like writeLog(), for an event of the runtime.
void logNodeEvent(const node::Event& event);
// The latest lines as a JSON array, whatever the log's format is. The oldest comes first. Those of
// --log-replication are left out, and so is the audit log, which names users and addresses.
nlohmann::ordered_json recentLogAsJson();

// A line of a child's log.
struct LogLine : LogEntry {
  std::chrono::system_clock::time_point time = std::chrono::system_clock::now();
};
// Reads a line of a JSON log. Any other line, such as an error about a flag, becomes the message of
// an entry without a kind, at the present time.
LogLine parseLogLine(const std::string& line);
// A time since 1970, as the lines of the log begin with it.
std::string logTimeOf(Duration time);
// "23:59:59.123", in the local time zone.
std::string timeOfDay(std::chrono::system_clock::time_point time);

}  // namespace raft::serve

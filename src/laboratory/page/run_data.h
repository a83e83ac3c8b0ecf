// The data of one run in a page. ui/data/run.ts reads it, and describes each field.
//
// Recording fills it for a simulated run, and autograder/ for the run of a foreign program.
#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "page/server_state.h"
#include "raft/types.h"

namespace raft::page {

// A place is an index into the facts of the whole run.
struct RunData {
  struct Sentence {
    std::vector<std::uint64_t> steps = {};
    std::string text = {};
    std::vector<std::string> explanations = {};
    std::vector<std::string> printed = {};  // by a foreign server
    bool alarm = false;
  };
  enum class Mark : std::uint8_t { Election, Leader, Commit, Cut, Heal, Crash, Restart, Violation };
  struct Note {
    std::size_t place = 0;
    int rank = 0;  // 0 is the most important
  };
  struct Change {
    Change(std::size_t atPlace, ServerId ofServer, const Json& ofPatch);

    std::size_t place;
    ServerId server;    // 0: the network
    std::string patch;  // RFC 7396; as text, which takes far less memory
  };
  struct Flight {
    std::size_t sent = 0;                 // a place
    std::optional<std::size_t> end = {};  // absent: the message is still under way
    bool isLost = false;
    std::optional<Time> due = {};  // when it was to arrive; a foreign run does not tell
  };
  struct Foreign {
    std::vector<std::string> told = {};  // the keys of ServerState that the program reports
    std::optional<std::vector<std::string>> indexes = {};  // only if it reports no log
  };

  std::string title = {};
  std::string about = {};
  std::string path = {};
  std::uint64_t seed = 0;
  Time end = {};
  std::string digest = {};
  std::vector<std::string> servers = {};
  std::vector<std::pair<Duration, Duration>> electionTimeouts = {};
  std::string scenario = {};

  // JSON objects with commas between them. They are text, because they are most of a run.
  std::string facts = {};
  std::vector<std::string> deeds = {};
  std::vector<Sentence> sentences = {};
  std::vector<std::pair<std::size_t, Mark>> marks = {};  // each with its place
  std::vector<Note> notes = {};
  std::vector<Change> changes = {};  // in the order of their places
  std::vector<Flight> flights = {};

  // Only of a simulated run.
  Json properties = Json::array();
  Json delays = Json::array();
  Json events = Json::array();
  Json steps = Json::array();
  Json impossible = Json::array();
  Json failures = Json::array();
  Json earlier = Json::object();
  Json texts = Json::array();
  Json answers = Json::array();
  Json task = nullptr;  // null: none

  // Only of a foreign program's run.
  std::optional<Foreign> foreign = {};
};

// JSON on one line. Bytes that are no UTF-8 become U+FFFD.
std::string compactJson(const Json& value);

// The run as JSON, for htmlOf().
std::string runJson(RunData run);

}  // namespace raft::page

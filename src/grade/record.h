// All that happened in one run of a program. The judge, the story and the page read nothing else.
#pragma once
#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "grade/process/protocol.h"
#include "raft/server_set.h"
#include "trace/observer.h"

namespace raft::grade {

inline constexpr std::uint32_t mostServers = 9;

struct Message {
  std::uint64_t id = 0;  // its place in Record::messages
  ServerId from;
  ServerId to;
  Time sent;
  std::uint64_t step = 0;  // the place of that step in Record::events
  std::size_t line = 0;    // the place of its SendLine in that step's Answer::lines
};

// One line of the grader, and the program's answer.
struct Step {
  enum class Cause : std::uint8_t { Start, Restart, Message, Time, Command };
  ServerId server;
  Cause cause = Cause::Start;
  std::uint64_t message = 0;  // the id of the message or of the command
  std::string asked = {};     // the grader's line
  Answer answer = {};         // not `done` if the run ends with a trouble of this step
  // All that the server has told since its last start.
  State before = {};
  State after = {};
  std::vector<std::uint64_t> sent = {};  // the id of each message, in order
  std::optional<Time> wake = {};         // absent: it is woken every 10 ms
  // A crash has cut the step: only so many of Answer::lines count, and `after` does not.
  std::optional<std::size_t> counted = {};

  std::span<const Line> countedLines() const {
    return std::span(answer.lines).first(std::min(counted.value_or(SIZE_MAX), answer.lines.size()));
  }
};
struct Crash {
  ServerId server;
};
struct Stop {
  ServerId server;
};
struct Resume {
  ServerId server;
};
struct MessageLost {
  std::uint64_t message = 0;
  trace::Lost why = {};
};
struct
    MessageCopied {  // the network will deliver it once more; perhaps now, and long after it left
  std::uint64_t message = 0;
};
using NetworkChange = std::variant<trace::Partitioned, trace::LinkChanged, trace::Healed>;

struct Event {
  Time time;
  std::variant<Step, Crash, Stop, Resume, MessageLost, MessageCopied, NetworkChange> what;
};

// A rule that a program has broken.
struct Finding {
  std::string rule;           // its name in docs/grading-protocol.md: "one vote"; or "protocol"
  std::string section = {};   // "§5.2", "Figure 2"; empty for "protocol"
  std::string sentence = {};  // what the program did, in whole sentences
  std::string advice = {};    // what the rule asks for, and perhaps the usual cause; may be empty
  Time time = {};
  ServerSet servers = {};                   // those that the sentence is about; empty: all
  std::vector<std::string> lastWords = {};  // Trouble::lastWords
};

struct Record {
  std::uint32_t servers = 0;
  std::uint64_t seed = 0;
  Duration timeout = {};  // the longest election timeout
  bool paperMessages = false;
  std::vector<Event> events = {};  // in order
  std::vector<Message> messages = {};
  std::vector<std::string> commands = {};  // [0] has the id 1
  std::optional<Finding> finding = {};     // which has ended the run
  Time end = {};

  const Step& stepOf(const Message& message) const {
    return std::get<Step>(events[message.step].what);
  }
  // Whether the message has left its sender: a crash may have come first.
  bool hasLeft(const Message& message) const {
    return message.line < stepOf(message).countedLines().size();
  }
  const SendLine& lineOf(const Message& message) const {
    return std::get<SendLine>(stepOf(message).answer.lines[message.line]);
  }
};

}  // namespace raft::grade

// The record of one run of a program. The judge, the story and the page read nothing else.
#pragma once
#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "autograder/limits.h"
#include "autograder/process/protocol.h"
#include "raft/server_set.h"
#include "trace/observer.h"

namespace raft::autograder {

struct Message {
  std::uint64_t id = 0;  // the index in Record::messages
  ServerId from;
  ServerId to;
  Time sent;
  std::uint64_t step = 0;      // the index of the sending step in Record::events
  std::size_t line = 0;        // the index of its SendLine in that step's Answer::lines
  std::uint64_t idleHops = 0;  // the messages in a row that led to it, and changed nothing
};

// One input line from the grader, and the program's answer to it.
struct Step {
  enum class Cause : std::uint8_t { Start, Restart, Message, Time, Command, Read };
  ServerId server;
  Cause cause = Cause::Start;
  std::uint64_t message = 0;  // the id of the message, the command or the read
  std::string input = {};     // the grader's line
  Answer answer = {};         // not `done` if the process failed in this step
  // The server's state, merged from all its reports since it last started.
  ReportedState before = {};
  ReportedState after = {};
  std::vector<std::uint64_t> sent = {};  // the ids of its messages, in order
  std::optional<Time> wake = {};         // absent: it is woken every 10 ms
  // Set if the server crashed inside this step. Then only this many of Answer::lines took effect,
  // and `after` never became its state.
  std::optional<std::size_t> linesBeforeCrash = {};

  bool restores() const {
    return std::ranges::any_of(
        answer.lines, [](const Line& line) { return std::holds_alternative<RestoredLine>(line); });
  }
  std::span<const Line> effectiveLines() const {
    return std::span(answer.lines)
        .first(std::min(linesBeforeCrash.value_or(SIZE_MAX), answer.lines.size()));
  }
};
struct Crash {
  ServerId server;
};
// The server is paused: it keeps its memory, and takes no steps.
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
// The network will deliver the message once more, perhaps long after it was sent.
struct MessageCopied {
  std::uint64_t message = 0;
};
using NetworkChange = std::variant<trace::Partitioned, trace::LinkChanged, trace::Healed>;

struct Event {
  Time time;
  std::variant<Step, Crash, Stop, Resume, MessageLost, MessageCopied, NetworkChange> what;
};

// A rule that a program has broken.
struct Finding {
  std::string rule;           // the name in docs/grading-protocol.md: "one vote"; or "protocol"
  std::string section = {};   // "§5.2", "Figure 2"; empty for "protocol"
  std::string sentence = {};  // what the program did, in whole sentences
  std::string advice = {};    // what the rule asks for, and perhaps the usual cause; may be empty
  Time time = {};
  ServerSet servers = {};                    // those that the sentence is about; empty: all
  std::vector<std::string> stderrTail = {};  // ProcessError::stderrTail
  std::string cause = {};                    // tells the causes of one rule apart; never shown
  bool isEndless = false;                    // the servers answer each other without end
  std::optional<std::uint64_t> falseMessage = {};  // the id of one that misstates its sender
};

struct Record {
  std::uint32_t servers = 0;
  std::uint64_t seed = 0;
  Duration timeout = {};  // the longest election timeout
  bool paperMessages = false;
  std::vector<Event> events = {};  // in order
  std::vector<Message> messages = {};
  std::vector<std::string> commands = {};  // [0] has the id 1
  std::optional<Finding> finding = {};     // the violation that ended the run
  Time end = {};
  Parts parts = {};
  std::vector<std::string> reads = {};  // their keys; [0] has the id firstReadId
  std::vector<Finding> notes = {};      // departures that have not ended the run
  bool clientRules = true;              // the rules of §8 apply

  bool isCommand(std::uint64_t id) const { return id >= 1 && id <= commands.size(); }
  bool isRead(std::uint64_t id) const {
    return id >= firstReadId && id - firstReadId < reads.size();
  }
  // The command that this line applies or replies to. Empty if there is none.
  std::string_view confirmedBy(const Line& line) const {
    if (const auto* applied = std::get_if<AppliedLine>(&line)) return applied->command;
    const auto* reply = std::get_if<ReplyLine>(&line);
    return reply && isCommand(reply->id) ? commands[reply->id - 1] : std::string_view();
  }
  const Step& stepOf(const Message& message) const {
    return std::get<Step>(events[message.step].what);
  }
  // Whether the step gets a snapshot, in a program that cannot tell what it restores from it.
  bool getsUnannouncedSnapshot(const Step& step) const {
    return !parts.snapshots && step.cause == Step::Cause::Message &&
           lineOf(messages[step.message]).isNamedSnapshot;
  }
  // Whether the message has left its sender: a crash may have come first.
  bool hasLeft(const Message& message) const {
    return message.line < stepOf(message).effectiveLines().size();
  }
  const SendLine& lineOf(const Message& message) const {
    return std::get<SendLine>(stepOf(message).answer.lines[message.line]);
  }
};

}  // namespace raft::autograder

// The lines between the grader and a program (docs/grading-protocol.md), as values.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "autograder/limits.h"
#include "raft/fact.h"
#include "raft/types.h"

namespace raft::autograder {

// "n1".
std::string nameOf(ServerId server);

// The grader's lines, each with its line break. `now` is in milliseconds.

// Each key is a string of JSON without its quotes. Each value is JSON, as the program wrote it.
using Store = std::map<std::string, std::string>;

struct Init {
  ServerId server;
  std::uint32_t servers = 0;
  std::uint32_t seed = 0;
  std::int64_t electionMin = 0;
  std::int64_t electionMax = 0;
  std::int64_t heartbeat = 0;
  std::string directory = {};
  std::string labPart = {};  // the part that an MIT lab is to run; empty for other programs
};
std::string initLine(std::int64_t now, const Init& init, const Store& stored);
std::string messageLine(std::int64_t now, ServerId from, std::string_view body);
std::string timeLine(std::int64_t now);
// `client` is empty for a program that has not announced clients.
std::string commandLine(std::int64_t now, std::uint64_t id, std::string_view command,
                        std::string_view client = {});
std::string readKeyLine(std::int64_t now, std::uint64_t id, std::string_view key);

// The two sides of a command `key=value`. Any other command is a key, with an empty value.
std::string_view keyOf(std::string_view command);
std::string_view valueOf(std::string_view command);

// The program's lines.

using Terms = std::vector<std::uint64_t>;  // a log's terms; [0] is that of entry 1

// The state that a server reports. A member that it does not report is absent.
struct ReportedState {
  std::optional<RoleName> role = {};  // a pre-candidate is a follower
  std::optional<std::uint64_t> term = {};
  std::optional<ServerId> votedFor = {};  // 0: nobody
  std::shared_ptr<const Terms> log = {};
  std::optional<std::uint64_t> committed = {};
  // In an Answer, `log` begins after the snapshot. In a record, it is the whole log.
  std::optional<std::uint64_t> snapshotIndex = {};
  std::optional<std::uint64_t> snapshotTerm = {};
};

// The optional parts of the protocol that a program has announced.
struct Parts {
  bool snapshots = false;
  bool clients = false;
  // The calls of an MIT lab's clerks (autograder/clerks.h). None: it has no key-value service.
  enum class Clerks : std::uint8_t { None, Appends, Versions } clerks = Clerks::None;
  bool serviceSnapshots = false;

  bool hasClerks() const { return clerks != Clerks::None; }
};

// What the lines of a program may contain. Those of a part that it has not announced are its own.
struct Dialect {
  Dialect(std::uint32_t servers, Parts parts = {}) : servers(servers), parts(parts) {}
  std::uint32_t servers;
  Parts parts;
};

struct Ready {
  std::optional<Duration> longestTimeout = {};
  std::optional<Duration> shortestTimeout = {};
  bool paperMessages = false;
  bool reusable = false;
  bool orderedLinks = false;
  Parts parts = {};
};

// A body that names one of Figure 2's four messages in its `type`.
struct Rpc {
  enum class Kind : std::uint8_t { RequestVote, VoteResponse, AppendEntries, AppendResponse };
  Kind kind = Kind::RequestVote;
  // Why it lacks the paper's form, such as "has no `prevLogTerm`". The other members are valid only
  // if this is empty.
  std::string formatError = {};
  std::uint64_t term = 0;
  std::uint64_t logIndex = 0;  // lastLogIndex or prevLogIndex
  std::uint64_t logTerm = 0;   // lastLogTerm or prevLogTerm
  Terms entries = {};
  std::uint64_t leaderCommit = 0;
  bool accepted = false;  // voteGranted or success
  std::optional<std::uint64_t> matchIndex = {};
};

struct SendLine {
  ServerId to;
  std::string body = {};  // JSON, as the program wrote it
  std::optional<Rpc> rpc = {};
  bool isNamedSnapshot = false;  // such as by the `type` InstallSnapshot
};
struct StoreLine {
  Store set = {};
};
struct AppliedLine {
  std::int64_t index = 0;
  std::string command = {};
};
struct ReplyLine {
  std::uint64_t id = 0;
  std::optional<std::string> value = {};  // a read's result; absent: the key has none
};
using KeyValues = std::map<std::string, std::string, std::less<>>;
struct RestoredLine {
  std::int64_t index = 0;
  KeyValues state = {};
};
using Line = std::variant<SendLine, StoreLine, AppliedLine, ReplyLine, RestoredLine>;

// All that a program writes in one step.
struct Answer {
  std::vector<Line> lines = {};  // except an `applied` whose command is no string
  std::optional<Ready> ready = {};
  std::optional<double> wake = {};  // in milliseconds, from 0 to maxWake
  ReportedState state = {};         // only the keys of this `done`
  std::string text = {};            // the program's lines of the protocol, unchanged
  // Debug output from both streams. It may contain any bytes; long lines are cut.
  std::vector<std::string> printed = {};
  bool done = false;
  std::string abortCause = {};  // why the program is about to exit, without its subject
};

// Adds a line of debug output within the limits, and marks where it cuts. Skips an empty line.
void keepPrinted(std::string_view line, std::vector<std::string>& printed);

// Adds a line of a program, without its line break, to `answer`. Returns what is wrong with it, as
// a sentence without its subject: "wrote a `send` whose `to` is …". Empty if nothing is.
std::string readLine(std::string_view line, Dialect dialect, Answer& answer);

}  // namespace raft::autograder

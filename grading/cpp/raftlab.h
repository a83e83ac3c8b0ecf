// Connects a Raft in C++ to `raftlab grade`. Derive a class from Node, and pass it to run().
// Times are milliseconds of virtual time. The manual is docs/grading.md in Raftlab.
#pragma once
#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>
#include <unistd.h>

namespace raftlab {

using Json = nlohmann::json;

// Two requests may have the same command. Only a retry has the same id.
struct Request {
  std::int64_t id = 0;
  std::string client = {};  // only with the option "clients"
  std::string command = {};
};

// What the grader learns after each step.
struct State {
  std::string role = "follower";  // or "candidate" or "leader"
  int term = 0;
  std::string votedFor = {};  // empty: nobody
  std::vector<int> log = {};  // the terms of the entries after the snapshot, without a dummy
  int committed = 0;          // how many entries are committed, with those of the snapshot
  int snapshotIndex = 0;
  int snapshotTerm = 0;
};

// One server. Each start, also the one after a crash, makes a new object.
class Node {
 public:
  virtual ~Node() = default;

  // These are set after the constructor, and before onStart().
  std::string name;                            // "n1"
  std::vector<std::string> nodes;              // all servers
  std::vector<std::string> peers;              // the other servers
  double now = 0;                              // stands still while a hook runs
  std::array<double, 2> electionTimeout = {};  // a suggestion: the shortest and the longest
  double heartbeatInterval = 0;                // a suggestion
  std::string directory;                       // for files that survive a crash
  std::mt19937 random;                         // seeded by the grader

  // The server starts. `stored` has all that it gave to store() before a crash.
  virtual void onStart(const Json& stored) = 0;
  virtual void onTimer(const std::string& timer) = 0;
  virtual void onMessage(const std::string& sender, const Json& message) = 0;
  // A client offers a command. A server that does not lead may ignore it.
  virtual void onCommand(const Request& request) = 0;
  // Only with the option "clients": a client reads a key. Answer with replyToRead().
  virtual void onRead(std::int64_t /*id*/, const std::string& /*key*/) {}
  virtual State report() const = 0;

  // Sends a copy of `message`. It may get lost.
  void send(const std::string& to, const Json& message) {
    write({{"type", "send"}, {"to", to}, {"body", message}});
  }
  // Calls onTimer(timer) once, after that time. Replaces the timer of that name.
  void setTimer(const std::string& timer, double afterMs) { timers_[timer] = now + afterMs; }
  void cancelTimer(const std::string& timer) { timers_.erase(timer); }
  // A random number between the two.
  double uniform(double least, double most) {
    return std::uniform_real_distribution<double>(least, most)(random);
  }
  // Keeps the values of an object for onStart(), all or none. Other keys stay as they are.
  void store(const Json& values) {
    if (!values.is_object()) {
      throw std::invalid_argument("store() got " + values.dump() +
                                  R"(: expected {{"key", value}})");
    }
    write({{"type", "store"}, {"set", values}});
  }
  // Applies the committed command at that index of the log.
  void apply(int index, const std::string& command) {
    write({{"type", "applied"}, {"index", index}, {"command", command}});
  }
  // Promises that the command of this request is committed.
  void reply(std::int64_t id) { write({{"type", "reply"}, {"id", id}}); }
  // No value means that there is no such key.
  void replyToRead(std::int64_t id, const std::optional<std::string>& value) {
    write({{"type", "reply"}, {"id", id}, {"value", value ? Json(*value) : Json()}});
  }
  // Only with the option "snapshots": the state machine has this state, up to that index.
  void restored(int index, const std::map<std::string, std::string>& state) {
    write({{"type", "restored"}, {"index", index}, {"state", state}});
  }

 private:
  template <class Raft>
  friend int run(const Json& options);

  void write(const Json& line) { lines_ += line.dump() + "\n"; }

  void begin(const Json& init, const Json& options) {
    init.at("node").get_to(name);
    init.at("nodes").get_to(nodes);
    init.at("election").get_to(electionTimeout);
    init.at("heartbeat").get_to(heartbeatInterval);
    init.at("directory").get_to(directory);
    peers = nodes;
    std::erase(peers, name);
    random.seed(init.at("seed").get<unsigned>());
    std::srand(init.at("seed").get<unsigned>());
    Json ready = {{"type", "ready"}, {"reusable", true}};
    ready.update(options);
    // The grader looks for `{"` at the start of a line, and the program may have begun one.
    lines_ += "\n";
    write(ready);
  }

  // Handles one line of the grader, and returns all lines of the answer.
  std::string step(const Json& line) {
    line.at("now").get_to(now);
    // A timer that is set in this step waits for the next, so every step ends.
    std::vector<std::pair<double, std::string>> due;
    for (const auto& [timer, at] : timers_) {
      if (at <= now) due.emplace_back(at, timer);
    }
    std::ranges::sort(due);
    dispatch(line);
    for (const auto& [at, timer] : due) {
      const auto found = timers_.find(timer);
      if (found == timers_.end() || found->second != at) continue;
      timers_.erase(found);
      hook_ = "onTimer(\"" + timer + "\")";
      onTimer(timer);
    }
    finish();
    return std::exchange(lines_, {});
  }

  void dispatch(const Json& line) {
    const Json& type = line.at("type");
    if (type == "init") {
      hook_ = "onStart()";
      onStart(line.at("stored"));
    } else if (type == "message") {
      hook_ = "onMessage()";
      onMessage(line.at("from"), line.at("body"));
    } else if (type == "command") {
      hook_ = "onCommand()";
      onCommand({line.at("id"), line.value("client", ""), line.at("command")});
    } else if (type == "read") {
      hook_ = "onRead()";
      onRead(line.at("id"), line.at("key"));
    }
  }

  void finish() {
    double wake = now + 86'400'000;  // without a `wake`, an idle server is woken every 10 ms
    for (const auto& [timer, at] : timers_) wake = std::min(wake, at);
    hook_ = "report()";
    const State told = report();
    Json state = {{"role", told.role},
                  {"term", told.term},
                  {"votedFor", told.votedFor.empty() ? Json() : Json(told.votedFor)},
                  {"log", told.log},
                  {"committed", told.committed}};
    if (told.snapshotIndex > 0) {
      state["snapshotIndex"] = told.snapshotIndex;
      state["snapshotTerm"] = told.snapshotTerm;
    }
    write({{"type", "done"}, {"wake", wake}, {"state", state}});
  }

  std::string lines_;
  std::map<std::string, double> timers_;
  std::string hook_;  // the one that runs, since an exception does not tell its place
};

// Serves the grader until it closes the input, and returns the exit code. `options` are keys of the
// line `ready`, such as {{"messages", "paper"}}.
template <class Raft>
int run(const Json& options) {
  if (isatty(STDIN_FILENO) != 0) {
    std::cerr << "The grader starts this program: raftlab grade -- ./my_raft\n";
    return 1;
  }
  // Only the protocol keeps the real standard output, so std::cout and printf cannot disturb it.
  std::FILE* grader = fdopen(dup(STDOUT_FILENO), "w");
  if (!grader || dup2(STDERR_FILENO, STDOUT_FILENO) < 0) return 1;
  if (std::setvbuf(stdout, nullptr, _IONBF, 0) != 0) return 1;
  std::unique_ptr<Node> node;
  std::string text;
  try {
    while (std::getline(std::cin, text)) {
      const Json line = Json::parse(text);
      if (line.at("type") == "init") {
        node.reset();
        node = std::make_unique<Raft>();
        node->begin(line, options);
      }
      if (!node) continue;
      if (std::fputs(node->step(line).c_str(), grader) < 0 || std::fflush(grader) != 0) return 1;
    }
  } catch (const std::exception& error) {
    std::cerr << "The grader's last line: " << text.substr(0, 300) << "\n"
              << (node ? node->hook_ : "The constructor") << " threw: " << error.what() << "\n";
    return 1;
  }
  return 0;
}

template <class Raft>
int run() {
  return run<Raft>(Json::object_t());
}

}  // namespace raftlab

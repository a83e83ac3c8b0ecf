// The subcommand `cluster`: members as processes of this machine, their story, and typed commands.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <format>
#include <sstream>
#include <utility>

#include <poll.h>
#include <unistd.h>

#include "raft/quorum.h"
#include "serve/cluster/member_process.h"
#include "serve/cluster/plan.h"
#include "serve/cluster/ports.h"
#include "serve/cluster/story.h"
#include "serve/cluster/terminal.h"
#include "serve/flags/subcommand.h"
#include "text/text.h"

namespace raft::serve {
namespace {

constexpr const char* clusterFooter = R"(
Examples:
  raftlab cluster                           three members on client ports 7001 to 7003
  raftlab cluster --servers 5 --port 9001 --data five
  raftlab cluster --election-timeout 3s     wait longer for a leader that hangs

While it runs, type `kill leader`, `kill 2`, `start 2`, `status` or `quit`. Ctrl-C stops all
members and keeps the data. The next start reuses it, with its --servers, --port and --peer-port.
`stop` is an alias of `kill`, and `restart` of `start`. A killed leader is replaced at once,
whatever --election-timeout is, because its port refuses connections.
Without --peer-port, each peer port is the client port + 1000, or - 1000 if that is out of range.
Members read the environment variables of `serve`. Each serves a status page and metrics on its
client port + 100, or on a free port if that one is in use. More: docs/server/README.md.
Exit codes: 0 stopped, 1 the members have failed, 2 a bad flag, directory or port, 130 ended by a
second signal.)";

constexpr const char* typedCommands = "`kill leader`, `kill N`, `start N`, `status` or `quit`";

// A job in the background must leave the terminal's input to its shell.
bool isInBackground() {
  const pid_t foreground = ::tcgetpgrp(STDIN_FILENO);
  return foreground > 0 && foreground != ::getpgrp();
}

// "leader in term 2, committed up to entry 5".
std::string roleAt(std::uint64_t port) {
  const std::string info = fetchRaftInfo(port);
  const auto field = [&](const std::string& name) {
    const std::size_t at = info.find("raft_" + name + ":");
    if (at == std::string::npos) return std::string();
    const std::size_t begin = info.find(':', at) + 1;
    return text::printable(info.substr(begin, info.find('\r', begin) - begin));
  };
  if (field("role").empty()) return info.empty() ? "runs, but does not answer" : "runs";
  return std::format("{} in term {}, committed up to entry {}", field("role"), field("term"),
                     field("commit_index"));
}

class LocalCluster {
 public:
  LocalCluster(ClusterPlan plan, std::string data)
      : plan_(std::move(plan)), data_(std::move(data)) {
    for (const PlannedMember& planned : plan_.members) {
      members_.push_back({.number = members_.size() + 1, .planned = planned});
    }
  }

  int run() {
    for (LocalMember& member : members_) start(member);
    const auto isStarting = [](const LocalMember& each) {
      return each.isAlive() && !each.hasListened;
    };
    while (!isStopRequested() && std::ranges::any_of(members_, isStarting)) pollMembers(-1);
    if (!isStopRequested() && !isAnyAlive()) {
      writeError(story_.take());
      return reportBadInput("no member has started");
    }
    show(introduction());
    isStarted_ = true;
    while (!isStopRequested() && !shouldQuit_) {
      show(story_.take());
      if (!isAnyAlive() && input_.isClosed()) {
        printError("no member runs any more");
        return exitFailure;
      }
      const bool readsInput = !isInBackground();
      pollMembers(readsInput ? input_.descriptor() : -1);
      if (!readsInput || isInBackground()) continue;
      for (const std::string& line : input_.readLines()) runTypedCommand(line);
    }
    return stopAll();
  }

 private:
  using State = MemberProcess::State;
  struct LocalMember {
    std::uint64_t number;
    PlannedMember planned;
    std::unique_ptr<MemberProcess> process = {};
    State reportedState = State::Ended;  // as the story last reported it
    bool hasListened = false;
    std::uint64_t httpPort = 0;
    std::optional<std::chrono::system_clock::time_point> leadsSince = {};  // as its log tells
    bool isAlive() const { return reportedState != State::Ended; }
  };

  bool isAnyAlive() const { return std::ranges::any_of(members_, &LocalMember::isAlive); }

  // Without a reader, as after `| head`, the cluster stops.
  void show(const std::string& lines) {
    if (lines.empty()) return;
    if (std::fputs(fittedToTerminal(lines).c_str(), stdout) < 0 || std::fflush(stdout) != 0)
      shouldQuit_ = true;
  }

  static std::string rowOf(const LocalMember& member) {
    const std::string process =
        member.isAlive() ? std::format("process {}", member.process->pid()) : "down";
    return std::format("  member {}  port {}  {}", member.number, member.planned.port, process);
  }

  static std::string pageOf(const LocalMember& member) {
    return "http://" + loopbackAt(member.httpPort) + "/";
  }

  std::string introduction() const {
    std::string out =
        std::format("A cluster of {} on 127.0.0.1, with {} data in {}:\n", members_.size(),
                    plan_.hasOldData ? "the earlier" : "its", text::printable(data_));
    for (const LocalMember& member : members_) out += rowOf(member) + "\n";
    std::string pages;
    for (const LocalMember& member : members_) pages += pageOf(member) + " ";
    out += "Watch it in a browser, at any member:\n" + text::wrapped(pages, 80, 2);
    return out + std::format(
                     "In another terminal, try: redis-cli -p {} set x 10\n"
                     "Here, type {}.\n"
                     "Ctrl-C stops all; the data stays.\n\n",
                     members_[members_.size() / 2].planned.port, typedCommands);
  }

  void start(LocalMember& member) {
    const std::uint64_t before =
        std::exchange(member.httpPort, freeHttpPortFor(member.planned.port));
    std::vector<std::string> flags = member.planned.flags;
    flags.insert(flags.end(), {"--http", loopbackAt(member.httpPort)});
    Result<std::unique_ptr<MemberProcess>> process = MemberProcess::start(flags);
    if (!process)
      return story_.add(std::format("Member {}: {}", member.number, process.error().message));
    member.process = std::move(*process);
    member.reportedState = State::Running;
    member.hasListened = false;
    if (!isStarted_) return;
    story_.add(std::format("Member {} is process {} now.", member.number, member.process->pid()));
    if (member.httpPort == before) return;
    story_.add(std::format("Member {} has its page at {} now.", member.number, pageOf(member)));
  }

  // Waits for a log, for `input`, or for a signal. Only the timeout notices a paused member.
  void pollMembers(int input) {
    constexpr int pollMilliseconds = 100;
    std::vector<pollfd> all = {{input, POLLIN, 0}};
    for (const LocalMember& member : members_) {
      if (member.isAlive()) all.push_back({member.process->descriptor(), POLLIN, 0});
    }
    ::poll(all.data(), all.size(), pollMilliseconds);
    collectEvents();
  }

  // A member logs an event before it sends the messages that follow from it. So after a round
  // without lines, the story has the cause of each of its lines.
  void collectEvents() {
    constexpr int maxRounds = 100;
    for (int round = 0; round < maxRounds && readLogs();) ++round;
    for (LocalMember& member : members_) {
      if (member.isAlive() && member.process->state() != member.reportedState) reportState(member);
    }
  }

  bool readLogs() {
    bool hasRead = false;
    for (LocalMember& member : members_) {
      if (!member.isAlive()) continue;
      for (const LogLine& line : member.process->update()) {
        member.hasListened = member.hasListened || line.event == listeningEvent;
        if (line.kind == "role") member.leadsSince.reset();
        if (line.event == "becameLeader") member.leadsSince = line.time;
        story_.addLine(member.number, line);
        hasRead = true;
      }
    }
    return hasRead;
  }

  void reportState(LocalMember& member) {
    const MemberProcess& process = *member.process;
    member.reportedState = process.state();
    const std::string name = std::format("Member {} (process {})", member.number, process.pid());
    if (member.reportedState == State::Running) return story_.add(name + " resumes.");
    if (member.reportedState == State::Paused) return story_.add(name + " pauses.");
    member.leadsSince.reset();
    const std::string how =
        process.endSignal() != 0  ? std::format("crashes, by signal {}", process.endSignal())
        : process.exitCode() != 0 ? std::format("fails, with exit code {}", process.exitCode())
                                  : "stops";
    story_.addEnd(member.number,
                  std::format("{} {}. To restart it, type `start {}`.", name, how, member.number));
    const auto alive =
        static_cast<std::uint32_t>(std::ranges::count_if(members_, &LocalMember::isAlive));
    const std::uint32_t needed = majority(static_cast<std::uint32_t>(members_.size()));
    if (alive + 1 != needed) return;
    story_.add(
        std::format("That leaves {} of {}, and a majority is {}. Commands fail until more "
                    "members run.",
                    alive, members_.size(), needed));
  }

  void runTypedCommand(const std::string& line) {
    std::istringstream words(line);
    std::string verb;
    std::string rest;
    if (shouldQuit_ || !(words >> verb)) return;
    std::getline(words, rest);
    collectEvents();
    show(story_.take());
    const bool stops = verb == "kill" || verb == "stop";
    if (verb == "quit" || verb == "exit") {
      shouldQuit_ = true;
    } else if (verb == "status") {
      for (const LocalMember& member : members_) show(statusOf(member));
    } else if (stops || verb == "start" || verb == "restart") {
      const Result<LocalMember*> member = memberNamed(text::trimmed(rest), verb);
      if (!member) return show(member.error().message + "\n");
      stops ? kill(**member) : restart(**member);
    } else {
      show(std::format("Type {}. Send Redis commands with a client, such as redis-cli -p {}.\n",
                       typedCommands, members_[0].planned.port));
    }
  }

  // `name` is a number or "leader". A paused leader does not know of its successor, so the one that
  // was elected last counts.
  Result<LocalMember*> memberNamed(std::string_view name, const std::string& verb) {
    if (name == "leader") {
      LocalMember& latest = *std::ranges::max_element(members_, {}, &LocalMember::leadsSince);
      if (latest.leadsSince) return &latest;
      return notDone("No member leads at the moment. Wait for an election, or give a member's ID.");
    }
    const std::uint64_t number = text::parseCount(name).value_or(0);
    if (number != 0 && number <= members_.size()) return &members_[number - 1];
    return notDone(std::format("`{}` needs `leader` or the ID of a member, from 1 to {}.", verb,
                               members_.size()));
  }

  static std::string statusOf(const LocalMember& member) {
    if (!member.isAlive()) return rowOf(member) + "\n";
    const bool isPaused = member.reportedState == State::Paused;
    return rowOf(member) + "  " + (isPaused ? "paused" : roleAt(member.planned.port)) + "\n";
  }

  void kill(LocalMember& member) {
    if (!member.isAlive()) return show(std::format("Member {} is down already.\n", member.number));
    member.process->kill();
    while (member.isAlive()) pollMembers(-1);
  }

  void restart(LocalMember& member) {
    if (!member.isAlive()) return start(member);
    const auto down = std::ranges::find_if_not(members_, &LocalMember::isAlive);
    const std::string hint =
        down == members_.end()
            ? ""
            : std::format(" Member {0} is down: type `start {0}`.", down->number);
    show(std::format("Member {} runs already.{}\n", member.number, hint));
  }

  // Shows the story of the shutdown only if a member fails, since the elections are expected.
  int stopAll() {
    show(story_.take());
    std::erase_if(members_, [](const LocalMember& each) { return !each.isAlive(); });
    for (const LocalMember& member : members_) member.process->requestStop();
    while (isAnyAlive()) pollMembers(-1);
    const bool hasFailed = std::ranges::any_of(members_, [](const LocalMember& each) {
      const int signal = each.process->endSignal();  // SIGTERM: it had no handler yet
      return signal != 0 ? signal != SIGTERM : each.process->exitCode() != exitSuccess;
    });
    if (hasFailed) show(story_.take());
    show(
        std::format("\nAll members have stopped. The data stays in {}.\n", text::printable(data_)));
    return hasFailed ? exitFailure : exitSuccess;
  }

  const ClusterPlan plan_;
  const std::string data_;
  std::vector<LocalMember> members_;
  ClusterStory story_;
  posix::LineReader input_{STDIN_FILENO};
  bool isStarted_ = false;
  bool shouldQuit_ = false;
};

}  // namespace

Subcommand clusterSubcommand() {
  const auto options = std::make_shared<ClusterOptions>();
  const auto run = [options] {
    catchStopSignals();
    Result<ClusterPlan> plan = planCluster(*options);
    if (!plan) return reportBadInput(plan.error().message);
    return LocalCluster(std::move(*plan), options->data).run();
  };
  return {.name = "cluster",
          .summary = "Run a local cluster, and print its events",
          .footer = clusterFooter,
          .flags = clusterFlags(*options),
          .run = run};
}

}  // namespace raft::serve

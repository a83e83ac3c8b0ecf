// Runs a program's processes as the servers of a simulated world, and records and judges their
// steps.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "autograder/judge/departures.h"
#include "autograder/judge/judge.h"
#include "autograder/process/program.h"
#include "autograder/process/temp_folder.h"
#include "autograder/record.h"
#include "autograder/requests.h"
#include "autograder/script.h"
#include "autograder/whole_logs.h"
#include "sim/foreign.h"

namespace raft::autograder {

// The settings for a program, from its `ready` line and the user's flags.
struct Traits {
  Duration timeout = std::chrono::milliseconds(300);           // the longest election timeout
  Duration suggestedTimeout = std::chrono::milliseconds(300);  // the one in `init`
  bool paperMessages = false;                                  // the RPCs follow Figure 2
  bool orderedLinks = false;  // the program assumes that messages arrive once and in order
  Duration tick = std::chrono::milliseconds(10);  // between two `time` lines without a `wake`
  Parts parts = {};
  bool clientRules = true;   // the rules of §8 apply
  std::string labPart = {};  // see Init
};

class Cluster final : public sim::Foreign {
 public:
  // For the servers, the seed and the rules of this script.
  Cluster(Program& program, const Traits& traits, const Script& script);
  ~Cluster() override;
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  // sim::Foreign. `mirror` is the simulator's own Server, which only reflects the reported role and
  // term.
  void start(Time now, Server& mirror, Effects& out) override;
  void step(Time now, Server& mirror, const Input& input, Effects& out) override;
  void stop(Time now, ServerId server, std::optional<std::uint64_t> linesBeforeCrash) override;
  Time deadline(ServerId server) const override { return node(server).deadline; }
  void duplicated(Time now, const Envelope& envelope) override;
  void lost(Time now, const Envelope& envelope, trace::Lost why) override;
  void changed(Time now, ServerId server, const trace::WorldChange& change) override;

  const Record& record() const { return record_; }
  const ReportedState& state(ServerId server) const { return node(server).state; }
  // The server's latest step since it started, if that happened at `time`. Otherwise null.
  const Step* stepAt(Time time, ServerId server) const;
  const Requests& requests() const { return requests_; }
  std::uint64_t newestApplied(ServerId server) const { return requests_.newestApplied(server); }
  ServerId firstToApply() const { return requests_.firstToApply(); }
  // By how many bytes the server's keys and files exceed those of any server at the first command.
  std::uint64_t storedGrowth(ServerId server) const;
  // The envelope that stands for this message in the simulated network.
  static Envelope envelopeOf(const Message& message);
  // The envelope for a client's request, to be delivered at once. Absent if that is impossible.
  std::optional<Envelope> envelopeOf(const Request& request);

  // Judges all events before `time`. The steps of the present instant must wait, since a crash may
  // still interrupt them.
  void judgeBefore(Time time);
  // Ends the run with this finding, unless an earlier step has one.
  void fail(Finding finding);
  // Calls fail(), except that a note ends only a strict run.
  void report(Finding finding);
  // Whether a finding has ended the run. Then no server takes another step.
  bool isOver() const { return record_.finding.has_value(); }
  std::optional<ProcessError::Kind> processError() const { return processError_; }
  const std::string& formatError() const { return judge_.formatError(); }
  // Judges the remaining events. The cluster must not be used afterwards.
  Record finish(Time now);

 private:
  struct Node {
    std::unique_ptr<Process> process = {};
    bool reusable = false;
    bool hasStarted = false;
    ReportedState state = {};
    std::shared_ptr<const Terms> toldLog = {};   // the entries after the snapshot
    Store stored = {};                           // without the latest step, which may crash
    std::optional<std::size_t> latestStep = {};  // the index of that step
    Time deadline = Time::max();
    Time wake = {};  // the last `wake` that it asked for
  };
  Node& node(ServerId server) { return nodes_[server.value - 1]; }
  const Node& node(ServerId server) const { return nodes_[server.value - 1]; }

  void runStep(Time now, Step step, Server& mirror, Effects& out);
  void runRequest(Time now, std::uint64_t id, Server& mirror, Effects& out);
  bool updateState(Node& node, const Step& step);
  void failWithUnknownSnapshot(Time now, Step step);
  std::uint64_t storedBytes(ServerId server) const;
  void recordOutput(Time now, Step& step, Effects& out);
  void scheduleWakeUp(Time now, Step& step);
  std::optional<ProcessError> checkFloodLimits(Time now, Step& step);
  void checkEndlessExchange(const Step& step);
  void failWithProcessError(Time now, ServerId server, ProcessError processError);
  void persistLatestStep(Node& node);
  void release(Node& node);
  void addEvent(Time now, decltype(Event::what) what);

  Program& program_;
  Traits traits_;
  Random seeds_;
  std::vector<std::uint32_t> usedSeeds_ = {};  // each start gets a different seed
  std::int64_t tickPhase_;                     // shifts the 10 ms ticks
  TempFolder folder_{program_.confinement()};  // outlives the processes
  std::vector<Node> nodes_;
  Record record_;
  Judge judge_;
  std::optional<Departures> departures_ = {};  // absent in the challenge
  bool strict_;
  Requests requests_;
  WholeLogs wholeLogs_ = {};
  std::uint64_t storedAtFirstCommand_ = 0;
  std::optional<ProcessError::Kind> processError_ = {};
  std::vector<bool> arrived_ = {};  // by message
  std::uint64_t recordBytes_ = 0;   // the estimated size of the record
  std::uint64_t printedBytes_ = 0;  // the size of the debug output
  Time windowStart_ = {};           // a window lasts one timeout
  std::uint64_t messagesInWindow_ = 0;
  std::uint64_t endlessInWindow_ = 0;  // those of them with endlessHops
};

}  // namespace raft::autograder

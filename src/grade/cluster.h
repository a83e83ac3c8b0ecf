// The processes of a program as the servers of a simulated world. Records and judges their steps.
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "grade/judge/judge.h"
#include "grade/process/program.h"
#include "grade/record.h"
#include "grade/script.h"
#include "sim/foreign.h"

namespace raft::grade {

// How the grader treats a program: what its `ready` and the user have said.
struct Traits {
  Duration timeout = std::chrono::milliseconds(300);    // its longest election timeout
  Duration suggested = std::chrono::milliseconds(300);  // the one in `init`
  bool paperMessages = false;
  bool orderedLinks = false;
};

class Cluster final : public sim::Foreign {
 public:
  // For the servers, the seed and the rules of this script.
  Cluster(Program& program, const Traits& traits, const Script& script);
  ~Cluster() override;
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  void start(Time now, Server& mirror, Effects& out) override;
  void step(Time now, Server& mirror, const Input& input, Effects& out) override;
  void stop(Time now, ServerId server, std::optional<std::uint64_t> whole) override;
  Time deadline(ServerId server) const override { return node(server).deadline; }
  void duplicated(Time now, const Envelope& envelope) override;
  void lost(Time now, const Envelope& envelope, trace::Lost why) override;
  void changed(Time now, ServerId server, const trace::WorldChange& change) override;

  const Record& record() const { return record_; }
  const State& state(ServerId server) const { return node(server).state; }
  // Its latest step since it started, if that is at this time.
  const Step* stepAt(Time time, ServerId server) const;
  // The highest id of a command that the server has applied; 0: none.
  std::uint64_t newestApplied(ServerId server) const { return node(server).newestApplied; }
  // The server that was the first to apply the newest command; 0: none.
  ServerId firstToApply() const { return firstToApply_; }
  // What carries this message through the simulated network.
  static Envelope envelopeOf(const Message& message);

  // Judges all events before `time`. A crash may still cut a step until its instant is over.
  void judgeBefore(Time time);
  // Ends the run with this finding, unless an earlier step has one.
  void fail(Finding finding);
  // Whether the run has ended, with a finding or a trouble. Then no server takes another step.
  bool isOver() const { return record_.finding.has_value(); }
  std::optional<Trouble::Kind> trouble() const { return trouble_; }
  const std::string& flaw() const { return judge_.flaw(); }
  // Judges the rest, and ends the cluster's use.
  Record finish(Time now);

 private:
  struct Node {
    std::unique_ptr<Process> process = {};
    bool reusable = false;
    bool hasStarted = false;
    State state = {};
    Store stored = {};                       // without its latest step, which a crash may cut
    std::optional<std::size_t> latest = {};  // the place of that step
    Time deadline = Time::max();
    Time wake = {};  // the latest that it has asked for
    std::uint64_t newestApplied = 0;
  };
  Node& node(ServerId server) { return nodes_[server.value - 1]; }
  const Node& node(ServerId server) const { return nodes_[server.value - 1]; }

  void take(Time now, Step step, Server& mirror, Effects& out);
  void note(Time now, Step& step, Effects& out);
  void schedule(Time now, Step& step);
  std::optional<Trouble> flood(Time now, Step& step);
  void blame(Time now, ServerId server, Trouble trouble);
  void keepStored(Node& node);
  void release(Node& node);
  void add(Time now, decltype(Event::what) what);

  Program& program_;
  Traits traits_;
  Random seeds_;
  std::vector<std::uint32_t> drawn_ = {};  // from seeds_
  std::int64_t phase_;                     // of the ticks
  Folder folder_;                          // outlives the processes
  std::vector<Node> nodes_;
  Record record_;
  Judge judge_;
  std::optional<Trouble::Kind> trouble_ = {};
  std::vector<bool> arrived_ = {};  // by message
  std::uint64_t newestApplied_ = 0;
  ServerId firstToApply_ = 0;
  std::uint64_t bytes_ = 0;    // of all steps
  std::uint64_t printed_ = 0;  // bytes of the author's own lines
  Time counting_ = {};         // since then, the program has sent so many messages:
  std::uint64_t counted_ = 0;
};

}  // namespace raft::grade

// Rewinds copies of the members' folders, before a start and now and then. Each must give the state
// that the members had at that index or time, and must reach as far back as the history promises.
// Only a loss that the member reports, with a cause that the run has given, shortens that.
// A restart takes nothing: within the history's time, each state that a rewind has reached before
// the stop is still there after the start, even beyond a gap.
#pragma once
#include <cstdint>
#include <map>
#include <string>

#include "node/offline/rewind.h"
#include "node/simulator/cause_judge.h"

namespace raft::node::simulator {

class RewindJudge final : public Judge {
 public:
  RewindJudge(Cluster& cluster, CauseJudge& causes) : cluster_(cluster), causes_(causes) {}

  // After the faults: a second after the member knows all its commits, its folder must know them.
  void checkIdle(const SimulatedMember& member);

  void beforeStart(SimulatedMember& member) override;
  void afterTurn(const SimulatedMember& member) override;
  void stepped(const SimulatedMember& member, const Effects& effects,
               const Server& server) override;
  void reported(const SimulatedMember& member, const Event& event) override;
  void lostHistory(const SimulatedMember& member, const HistoryLoss& loss) override;

 private:
  // The highest of all of a member's steps, which the judges of Raft have checked.
  struct Progress {
    Index known = 0;    // as committed
    Index stored = 0;   // known, and durable at that member
    Index applied = 0;  // by its present process
    Index excused = 0;  // the history up to there may be gone
    Index deleted = 0;  // the same, but not for a gap
    Index fetched = 0;
    std::uint64_t unwrittenBytes = 0;  // of the entries that wait for its disk
    bool hasLackedRoom = false;
    std::map<std::string, std::string> filesAtStop = {};  // until they are compared
    Time compareAt = Time::max();
  };

  bool hasFlippedBit(const SimulatedMember& member);
  void noteRoom(const SimulatedMember& member);
  void noteCommit(Index index, const Entry& entry);
  void check(const SimulatedMember& member);
  Index checkAt(const SimulatedMember& member, const RewindTarget& target, bool mustReach,
                Index lastWholeSnapshot = UINT64_MAX);
  bool isWithinHistory(const SimulatedMember& member, Index index) const;
  void noteStop(const SimulatedMember& member);
  void checkRestart(const SimulatedMember& member);

  Cluster& cluster_;
  CauseJudge& causes_;
  Timeline& timeline_ = cluster_.timeline;
  std::map<Index, std::uint64_t> digests_ = {};
  std::map<Index, Duration> times_ = {};  // of the committed entries that have one
  Duration lead_ = {};                    // no entry's time was further ahead of the true time
  bool hasTimeFallen_ = false;
  std::map<std::uint32_t, Progress> members_ = {};
};

}  // namespace raft::node::simulator

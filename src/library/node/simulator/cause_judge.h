// Judges needless harm: each alarm and failed call needs a cause that the run has
// really given. It reads the causes from the simulated machines, except that of a lost reply.
#pragma once
#include <cstdint>
#include <map>

#include "node/simulator/cluster.h"

namespace raft::node::simulator {

class CauseJudge final : public Judge {
 public:
  explicit CauseJudge(Cluster& cluster) : cluster_(cluster) {}

  // The operator has emptied or moved a directory, or has given a wrong list.
  void onMixUp() {
    hasMixUp_ = true;
    timeline_.disturb();
  }
  // That member has got a copy of a directory, or an ID that another directory may have.
  void onCopy(const SimulatedMember& member) {
    given_[member.number()].copy = hasCopy_ = true;
    onMixUp();
  }
  // The operator or a fault has deleted or changed a file of that member.
  void onDamage(const SimulatedMember& member) { given_[member.number()].damage = true; }
  // Call it before a disk gets its room back: a paused member's workers may have met the limit.
  void beforeRoom(const SimulatedMember& member) { look(member); }
  // Whether all members run, and have had the time to get over the last fault before `time`.
  bool isCalmSince(Time time) const;
  // Whether that member may now raise that alarm, or fail a call with that error.
  bool hasCause(const SimulatedMember& member, Error::Code code);
  bool hasDamage(const SimulatedMember& member) { return given_[member.number()].damage; }
  // Whether its node has failed a call at `time` or later. With `code`, only such a failure counts.
  bool hasFailedSince(const SimulatedMember& member, Time time,
                      std::optional<Error::Code> code = {});

  void beforeStart(SimulatedMember& member) override;
  void beforeTurn(const SimulatedMember& member) override;
  void reported(const SimulatedMember& member, const Event& event) override;
  void failed(const SimulatedMember& member, const Error& error, bool isLate) override;

 private:
  // What has happened to a member.
  struct Given {
    bool copy = false;
    bool damage = false;
    bool fetch = false;
    // When it has last had these.
    std::optional<Time> wrongClock = {};
    std::optional<Time> fullDisk = {};
    std::optional<Time> loading = {};  // of a snapshot
    std::map<Error::Code, Time> failures = {};
  };

  Given& look(const SimulatedMember& member);
  bool isRecent(std::optional<Time> time) const;
  std::optional<Time> latest(std::optional<Time> Given::* cause);

  Cluster& cluster_;
  Timeline& timeline_ = cluster_.timeline;
  std::map<std::uint32_t, Given> given_ = {};
  bool hasMixUp_ = false;
  bool hasCopy_ = false;
};

}  // namespace raft::node::simulator

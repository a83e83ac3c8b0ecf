// The steps that an operator takes with two clusters on one pool of addresses.
#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/simulator/nemesis.h"
#include "node/simulator/operator_judge.h"

namespace raft::node::simulator {

class Operator {
 public:
  explicit Operator(std::uint64_t seed);

  // Takes random steps, and then carries out the remedies that the members name.
  void play();
  const Timeline& timeline() const { return timeline_; }

 private:
  friend struct Rows;
  // What the operator gives a member at its start.
  struct Configuration {
    std::vector<std::string> list = {};
    std::string password = {};
  };
  struct Copy {
    const Volume* origin;
    std::map<std::string, std::string> files;
    Lineage lineage;
    StoreFile store;
  };
  using Step = std::function<void(Volume&)>;
  static constexpr std::uint64_t maxVolumes = 9;

  // operator.cpp
  bool isOver() const { return judge_.isOver() || !timeline_.failure().empty(); }
  void wait(Duration duration);
  void takeRandomStep();
  void sufferFaults();
  void keepCalling();
  Configuration& configurationOf(const Volume& volume);
  std::vector<Volume*> volumesOf(Side side);
  Volume& newVolume(Side side, const std::string& address);
  std::vector<std::string> drawList();
  bool isFree(const std::string& address) const;
  bool mayPassForOriginal(Volume& volume);
  void launch(Volume& volume);
  const Copy& takeCopy(Volume& volume);
  void overwrite(Volume& volume, const Copy& copy);
  bool tryToRecover(Volume& volume, bool mustRetire = false);
  // The steps that the operator draws from.
  void stop(Volume& volume);
  void stopForLong(Volume& volume);
  void start(Volume& volume);
  void copy(Volume& volume);
  void putBack(Volume& volume);
  void wipe(Volume& volume);
  void deleteFile(Volume& volume);
  void move(Volume& volume);
  void startElsewhere(Volume& volume);
  void changeList(Volume& volume);
  void changePassword(Volume& volume);
  void remove(Volume& volume);
  void recover(Volume& volume);

  // operator_sequences.cpp
  void restoreAllButOne();
  void undoAddition();
  void revertOneVolume();
  void cloneMajority();
  void loseSite() { replaceSite(&Operator::recover); }
  void restoreSite() { replaceSite(&Operator::restore); }
  void replaceSite(void (Operator::*rescue)(Volume&));
  void restore(Volume& volume);
  void rehearse() { recoverCopy(false); }
  void drill() { recoverCopy(true); }
  void recoverCopy(bool stopsOriginal);
  void revertOnlyVoter(const std::vector<Volume*>& volumes);

  // operator_remedies.cpp
  std::vector<Volume*> repair();
  std::set<const Volume*> probe(const std::vector<Volume*>& volumes);
  bool correctConfigurations(const std::vector<Volume*>& volumes);
  void carryOutRemedies(const std::vector<Volume*>& volumes,
                        const std::set<const Volume*>& serving);
  void replace(Volume& volume);

  Cluster cluster_;
  Timeline& timeline_ = cluster_.timeline;
  Swarm swarm_;
  Nemesis nemesis_{swarm_};
  OperatorJudge judge_{timeline_};
  std::vector<std::string> pool_ = {};
  std::vector<std::string> plan_ = {};                // production's first list
  std::array<Configuration, 2> configurations_ = {};  // by Side
  std::deque<Volume> volumes_ = {};
  std::vector<Copy> copies_ = {};
  std::vector<Step> steps_ = {};  // each as often as its weight
  // Where each identity has run, and for which side.
  std::map<std::pair<std::uint64_t, std::string>, Side> places_ = {};
  std::uint64_t oddStarts_ = 0;  // how many of 8 starts lack `bootstrap`
  std::uint64_t passwords_ = 0;
  std::uint64_t directories_ = 0;
  bool isStopMeant_ = false;  // by the present step
  bool isRepairing_ = false;  // the other side has stopped
};

}  // namespace raft::node::simulator

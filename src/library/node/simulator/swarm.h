// Swarm testing: each seeded run draws a few rows of one list (rows.cpp), and leaves the others
// out. So the drawn ones meet often, and a judge can tell that some harm had no cause.
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <ranges>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/simulator/cause_judge.h"
#include "node/simulator/cluster.h"
#include "node/simulator/excuses.h"
#include "node/simulator/grant_judge.h"
#include "node/simulator/local_read_judge.h"
#include "node/simulator/promise_checks.h"
#include "node/simulator/repair_judge.h"
#include "node/simulator/rewind_judge.h"
#include "node/simulator/standby_judge.h"
#include "node/simulator/stop_judge.h"

namespace raft::node::simulator {

class Faults;
class Nemesis;
class Operator;
struct Volume;

// The kinds of run. Each is a column of weights.
enum class Profile : std::uint8_t { Faults, Operator, Slow, Stores, Leases, Server, Calm };

struct Row {
  // Runs for each new member. `random` gives all members of a run the same numbers.
  using Setting = void (*)(Cluster& cluster, SimulatedMember& member, Random random);

  std::string_view name;
  std::array<std::uint8_t, 7> percent;  // of the runs that draw it, by Profile
  // Without one, the run asks Swarm::has() for a setting, and Swarm::strikes() for a fault.
  std::variant<std::monostate, Setting, void (Nemesis::*)(), void (Faults::*)(),
               void (Operator::*)(), void (Operator::*)(Volume&)>
      effect = {};
  std::string_view needs = {};  // a run without that row lacks this one, too
};

struct Rows {
  static std::span<const Row> settings();
  static std::span<const Row> faults();  // with the operators' steps
  static auto all() { return std::array{settings(), faults()} | std::views::join; }
  // Null if the list lacks it.
  static const Row* find(std::string_view name);
  // Why no run can have both. Empty if one can.
  static std::string_view whyApart(const Row& setting, const Row& fault);
  // Every run draws these, whatever their weights.
  static inline std::set<std::string, std::less<>> forced = {};

 private:
  static const Row settings_[];
  static const Row faults_[];
};

// How many founders that run has.
std::uint32_t drawFounders(std::uint64_t seed, Profile profile);

// The rows and the judges of one run. A counter with a row's name shows that the run has that
// setting, or how often that fault has begun.
class Swarm {
 public:
  // Gives its settings and judges to each member, also to later ones. Most count from a start.
  Swarm(Cluster& its, std::uint64_t seed, Profile profile);
  Swarm(const Swarm&) = delete;
  ~Swarm();

  // Requires that the list has that row.
  bool has(std::string_view name) const;
  // The same, for a fault that then begins.
  bool strikes(std::string_view name) const;
  void count(std::string_view name) const { ++cluster.timeline.counters[Rows::find(name)->name]; }
  // For an action that only plans its fault: it counts if `tally` rises within a few seconds.
  void countIfRises(std::function<std::uint64_t()> tally) { tally_ = std::move(tally); }
  // The drawn rows that are functions of `actor`. One that finds nothing to do adds nothing to the
  // story, and does not count.
  template <class... Arguments, class Actor>
  std::vector<std::function<void(Arguments...)>> actionsOf(Actor& actor) {
    std::vector<std::function<void(Arguments...)>> actions;
    for (const Row* row : drawn_) {
      const auto* act = std::get_if<void (Actor::*)(Arguments...)>(&row->effect);
      if (act == nullptr) continue;
      actions.emplace_back([this, &actor, row, act](Arguments... arguments) {
        perform(*row, [&] { std::invoke(*act, actor, arguments...); });
      });
    }
    return actions;
  }

  // Also watches every run, unless it is null.
  static inline Judge* guest = nullptr;

  Cluster& cluster;
  Excuses excuses{cluster.timeline, cluster.checks};
  CauseJudge causes{cluster};
  RewindJudge rewinds{cluster, causes};
  StandbyJudge standbys{cluster};

 private:
  void equip(SimulatedMember& member);
  void perform(const Row& row, const std::function<void()>& action);
  void awaitRise(const Row& row, const std::function<std::uint64_t()>& tally, Time until);

  std::uint64_t seed_;
  std::function<std::uint64_t()> tally_ = {};
  std::vector<const Row*> drawn_ = {};
  PromiseChecks promises_{cluster.timeline, causes};
  GrantJudge grants_{cluster};
  LocalReadJudge localReads_{cluster};
  RepairJudge repairs_{cluster.timeline};
  StopJudge stops_{cluster.timeline};
};

}  // namespace raft::node::simulator

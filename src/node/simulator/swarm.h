// Swarm testing: each seeded run draws a few rows of one list (rows.cpp), and leaves the others
// out. So the drawn ones meet often, and a judge can tell that some harm had no cause.
#pragma once
#include <array>
#include <cstdint>
#include <functional>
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
#include "node/simulator/promise_checks.h"

namespace raft::node::simulator {

class Faults;
class Nemesis;
class Operator;
struct Volume;

// The kinds of run. Each is a column of weights.
enum class Profile : std::uint8_t { Faults, Operator, Slow, Stores, Leases, Server };

struct Row {
  // Runs for each new member. `random` gives all members of a run the same numbers.
  using Setting = void (*)(Cluster& cluster, SimulatedMember& member, Random random);

  std::string_view name;
  std::array<std::uint8_t, 6> percent;  // of the runs that draw it, by Profile
  // Without one, the run asks Swarm::has().
  std::variant<std::monostate, Setting, void (Nemesis::*)(), void (Faults::*)(),
               void (Operator::*)(), void (Operator::*)(Volume&)>
      effect = {};
};

struct Rows {
  static std::span<const Row> all();
  static bool has(std::string_view name);
  // Every run draws these, whatever their weights.
  static inline std::set<std::string, std::less<>> forced = {};

 private:
  static const Row list[];
};

// The rows and the judges of one run. A counter with a row's name tells how often it was tried.
class Swarm {
 public:
  // Gives its settings and judges to each member, also to later ones. Most count from a start.
  Swarm(Cluster& its, std::uint64_t seed, Profile profile);
  Swarm(const Swarm&) = delete;

  // Requires that the list has that row.
  bool has(std::string_view name) const;
  // The drawn rows that are functions of `actor`.
  template <class... Arguments, class Actor>
  std::vector<std::function<void(Arguments...)>> actionsOf(Actor& actor) const {
    std::vector<std::function<void(Arguments...)>> actions;
    for (const Row* row : drawn_) {
      const auto* act = std::get_if<void (Actor::*)(Arguments...)>(&row->effect);
      if (act == nullptr) continue;
      actions.emplace_back([this, &actor, row, act](Arguments... arguments) {
        ++cluster.timeline.counters[row->name];
        std::invoke(*act, actor, arguments...);
      });
    }
    return actions;
  }

  // Also watches every run, unless it is null.
  static inline Judge* guest = nullptr;

  Cluster& cluster;
  Excuses excuses{cluster.timeline, cluster.checks};
  CauseJudge causes{cluster};

 private:
  void equip(SimulatedMember& member);

  std::uint64_t seed_;
  std::vector<const Row*> drawn_ = {};
  PromiseChecks promises_{cluster.timeline};
  GrantJudge grants_{cluster};
};

}  // namespace raft::node::simulator

// The classes that bank.cpp and bank2.cpp replicate, under the hunter.
//
// usage: bank_hunt hunt|run|report …      as raftlab has them (docs/hunting.md)
#include <optional>
#include <string>

#include <raftlab/cli/app.h>
#include <raftlab/sim/world.h>

#include "bank.h"
#include "bank2.h"

class BankRules : public raft::sim::Rules {
 public:
  // Until a run rises to version 2, the second bank must do what the first one does. A class
  // without an earlier release stands alone: `return Bank{};`.
  raft::sim::AnyStateMachine machine() const override { return {Bank2{}, Bank{}}; }

  std::string command(raft::Random& chance) const override {
    const bool isMove = chance.below(3) != 0;
    std::string out = isMove ? "move " : "deposit ";
    out += std::to_string(chance.below(chance.below(4) == 0 ? 2000 : 50));
    out += " a" + std::to_string(chance.below(3));
    if (isMove) out += " a" + std::to_string(chance.below(3));
    return out;
  }

  std::optional<raft::sim::Broken> broken(const raft::sim::World& world) const override {
    for (std::uint32_t id = 1; id <= world.size(); ++id) {
      for (const auto& [name, balance] : world.machine(id).as<Bank2>()->bank.accounts) {
        if (balance < 0) return raft::sim::Broken{"{s1} has overdrawn " + name, {id}};
      }
    }
    return std::nullopt;
  }
  const char* property() const override { return "NoOverdraft"; }
};

int main(int argc, char** argv) {
  const BankRules rules;
  return raft::cli::runProgram(argc, argv, &rules);
}

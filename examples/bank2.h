// The second version of the bank (docs/versions.md). It refuses large deposits, which the first one
// took, and counts them.
#pragma once
#include <cstdint>
#include <sstream>
#include <string>

#include <raftlab/machine/state_machine.h>

#include "bank.h"

struct Bank2 {
  static constexpr std::uint32_t machineVersion = 2;

  Bank bank;
  std::uint64_t refusals = 0;

  std::string apply(const raft::Context& context, std::string_view command) {
    if (context.version < 2 || !isLargeDeposit(command)) return bank.apply(command);
    return "refused: a deposit is at most 1000 (refusal " + std::to_string(++refusals) + ")";
  }
  std::string save(raft::MachineVersion version) const {
    return version < 2 ? bank.save() : std::to_string(refusals) + '\n' + bank.save();
  }
  bool load(std::string_view bytes, raft::MachineVersion version) {
    if (version >= 2) {
      if (!(std::istringstream(std::string(bytes)) >> refusals)) return false;
      bytes.remove_prefix(bytes.find('\n') + 1);
    }
    bank.load(bytes);
    return true;
  }

  static bool isLargeDeposit(std::string_view command) {
    std::istringstream in{std::string(command)};
    std::string verb;
    std::int64_t amount = 0;
    return in >> verb >> amount && verb == "deposit" && amount > 1000;
  }
};

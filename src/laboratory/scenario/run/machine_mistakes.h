// The mistakes of a user's state machine, as violations.
#pragma once
#include <optional>
#include <string_view>

#include "properties/violation.h"
#include "sim/world.h"

namespace raft::scenario {

// The mistake that a server's state machine has noted (sim::AnyStateMachine::mistake()), if any.
std::optional<properties::Violation> machineMistakeIn(const sim::World& world);

// The violation for an exception with this text, which has just left the world. Returns nothing if
// it has not come from a state machine.
std::optional<properties::Violation> machineExceptionIn(const sim::World& world,
                                                        std::string_view text);

}  // namespace raft::scenario

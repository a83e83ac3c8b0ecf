// Slightly simpler variants of a scenario, for the shrinker.
//
// Requires steps with a time and one action, without conditions (generate.h).
#pragma once
#include <vector>

#include "scenario/language/scenario.h"

namespace raft::hunt {

using scenario::Scenario;

// Lacks `count` consecutive steps from step `from` on.
Scenario withoutPart(const Scenario& scenario, std::size_t from, std::size_t count);
// Each lacks two steps, such as a crash and its restart. Only for short scenarios.
std::vector<Scenario> withoutPairs(const Scenario& scenario);
// Each lacks a client, or has one that does less.
std::vector<Scenario> withFewerClients(const Scenario& scenario);
// Lacks the last server and all actions on it, if there is another server.
std::vector<Scenario> withFewerServers(const Scenario& scenario);
// Each has the default for one setting, of all servers or of one, or a time instead of a range.
std::vector<Scenario> withSimplerSettings(const Scenario& scenario);
// Each has one simpler action.
std::vector<Scenario> withSimplerSteps(const Scenario& scenario);
// They have times in hundreds, tens and whole milliseconds: for all steps, then for each.
std::vector<Scenario> withRounderTimes(const Scenario& scenario);

// Random message faults as single steps (messages.cpp).

// The same run, with a latency of two milliseconds and a step for each message that is lost, late
// or duplicated before `end`. So the shrinker can remove these faults one by one.
Scenario withSingleMessages(const Scenario& scenario, Time end);

// Whether the scenario has settings or steps about messages.
bool speaksOfTheNetwork(const Scenario& scenario);

// Whether the step is about a message.
bool isOfMessage(const scenario::Step& step);

}  // namespace raft::hunt

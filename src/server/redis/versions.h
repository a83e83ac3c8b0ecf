// The versions of the store. An entry is applied by the version in force at its index, for ever.
//
//   1   the commands of release 0.5.0
//   2   adds the rows of the command table that have `.since = 2` and databases 1 to 15, counts all
//       errors alike, and charges INCRBYFLOAT for numbers of hundreds of digits or places; it has
//       the members' own commands of waiting/parking.h
//   3   undoes what reaches a limit of passed_limit.h, hashes whole strings in Lua, and sorts small
//       sets of integers; it has the rows with `.since = 3` and the reports of pubsub/census.h, and
//       PUBLISH gives a script 1, or an error on Sentinel's channels; its snapshots have their
//       digest; it has isDiskFull of request.h, and charges more for lookups in a large Lua heap
//   4   gives scripts a budget of their own, and a price that no other client's scripts change;
//       undoes a script that calls what only Redis has; has the settings for memory, and eviction
//   5   lets a script catch a call that only Redis has; keeps scripts while there is room; counts
//       errors by their size; evicts by age across databases, and spares those that are not listed;
//       gives a reply room for its largest value; rewords some lines of HELP; has named users, and
//       requests that carry a user and an address
//   6   keeps the ages of keys when the time is set back; undoes a script that any unknown command
//       ends, and lets a rule deny one; can switch `default` off; has the members' own command of
//       acl/logout.h; lets a named user add classes of keyspace events; has the rows with
//       `.since = 6`, deadlines of hash fields, and the options of Redis 7.4
//   7   switches redelivery on in a new cluster; lets parked pops follow a flush or a swap; counts
//       subscribers for scripts; refuses new deadlines of fields and longer names at full memory,
//       and frees expired keys within a pipeline there; demands `showsValue` and
//       `needsOfAllKeys` of the rows, and lists only the keys that a user's patterns match;
//       keeps each TTL when the time jumps ahead, and has isTimeAhead of request.h; takes requests
//       of several parts, and ends one at a blocking command that has to wait; charges a count of
//       an intersection only up to its LIMIT, a HyperLogLog by its size, and nothing for moving a
//       string; keeps the order of a small hash's fields, and samples a sorted set by rank
//
// A released version never changes: not its commands, options, prices or words. The recorded logs
// in tests/released/ guard that.
#pragma once
#include "machine/state_machine.h"
#include "redis/protocol/reply.h"

namespace raft::redis {

// The highest version that this program knows.
constexpr MachineVersion latestVersion = 7;
constexpr MachineVersion firstEvictingVersion = 4;
constexpr MachineVersion firstVersionWithUsers = 5;
constexpr MachineVersion firstVersionWithAnyName = 6;  // see commands/absent.h
constexpr MachineVersion firstVersionWithLogouts = 6;  // also that of `default`, by `off`
constexpr MachineVersion firstVersionOfRedis74 = 6;
constexpr MachineVersion firstVersionThatFollowsClocks = 7;
constexpr MachineVersion firstVersionWithParts = 7;  // of a request

constexpr bool undoesAtLimits(MachineVersion version) { return version.value >= 3; }
constexpr bool pricesCacheMisses(MachineVersion version) { return version.value >= 3; }
constexpr bool savesDigest(MachineVersion version) { return version.value >= 3; }
constexpr bool budgetsScripts(MachineVersion version) { return version.value >= 4; }
constexpr bool undoesUnsupported(MachineVersion version) { return version.value >= 4; }
constexpr bool catchesUnsupported(MachineVersion version) { return version.value >= 5; }
constexpr bool keepsScriptsWhileRoom(MachineVersion version) { return version.value >= 5; }
constexpr bool undoesByPatches(MachineVersion version) { return version.value >= 4; }
constexpr bool evictsAcrossDatabases(MachineVersion version) { return version.value >= 5; }
constexpr bool fitsLargestValue(MachineVersion version) { return version.value >= 5; }
constexpr bool rewordsHelp(MachineVersion version) { return version.value >= 5; }
constexpr bool discountsCache(MachineVersion version) { return version.value >= 5; }
constexpr bool keepsAgesAtTimeSet(MachineVersion version) { return version.value >= 6; }
constexpr bool letsUsersAddEvents(MachineVersion version) { return version.value >= 6; }
constexpr bool followsRedis74(MachineVersion version) { return version >= firstVersionOfRedis74; }
constexpr bool parksEveryPop(MachineVersion version) { return version.value >= 7; }
constexpr bool redeliversByDefault(MachineVersion version) { return version.value >= 7; }
constexpr bool countsSubscribers(MachineVersion version) { return version.value >= 7; }
constexpr bool limitsAllGrowth(MachineVersion version) { return version.value >= 7; }
constexpr bool ordersFields(MachineVersion version) { return version.value >= 7; }
constexpr bool pricesByAnswer(MachineVersion version) { return version.value >= 7; }
constexpr bool samplesByRank(MachineVersion version) { return version.value >= 7; }
constexpr bool guardsAllData(MachineVersion version) { return version.value >= 7; }

// In versions 2 to 4, no budget, limit or price depends on the words or length of an error. What
// a script itself does with an error's text, such as to store or to search it, cannot be helped.
// The errors that Lua and its standard libraries raise are such strings of the script's own, too.
// From version 5 on, an error counts as its length, but never as more than in version 4.
constexpr ErrorSize errorSizeIn(MachineVersion version) {
  if (version.value >= 5) return ErrorSize::Capped;
  return version.value >= 2 ? ErrorSize::Fixed : ErrorSize::Actual;
}

// Whether each reply of a pipeline has the whole limit, wherever the pipeline is cut.
constexpr bool limitsRepliesSingly(MachineVersion version) { return version.value >= 5; }

}  // namespace raft::redis

// The limits of one user's rules. The store applies them, so they are stored data.
#pragma once
#include <cstddef>
#include <cstdint>

#include "redis/limits.h"

namespace raft::redis::acl {

constexpr std::size_t maxRuleWords = 1024;  // in one ACL SETUSER
constexpr std::size_t maxPasswords = 16;
constexpr std::size_t maxPasswordBytes = 1024;
constexpr std::size_t maxPatterns = 64;  // for keys, and as many for channels
constexpr std::size_t maxPatternBytes = 256;
// A user has at most one rule for each name of a command or a category.
constexpr std::size_t maxCommandRules = 512;
constexpr std::size_t maxUnknownNameBytes = 64;

// The steps to match the keys or channels of one command. Trying a pattern takes one. Unless it is
// a prefix, so does each byte of it that is read. A command that needs more is denied.
constexpr std::uint64_t maxMatchSteps = 30'000'000;
constexpr std::uint64_t maxCheapMatchSteps = 4096;  // once a request has passed maxWork
constexpr std::uint64_t workPerMatchStep = 8;

// A change copies the list of users, and reads and hashes the rules of one.
constexpr std::uint64_t workPerUserChange = 256 * workPerLookup;

static_assert(maxPasswords + (2 * maxPatterns) + maxCommandRules + 8 <= maxRuleWords,
              "One ACL SETUSER can carry all rules of a user.");

}  // namespace raft::redis::acl

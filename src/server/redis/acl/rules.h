// What one user may do, in the language of Redis's ACL SETUSER. Nothing here knows of sessions or
// of other users. The store calls these functions, so their results are stored data.
#pragma once
#include <bitset>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "redis/acl/limits.h"
#include "redis/commands/traits.h"
#include "redis/limits.h"
#include "redis/protocol/words.h"
#include "redis/versions.h"

namespace raft::redis {
struct CommandSpec;
}

namespace raft::redis::acl {

struct Pattern {
  std::string text = {};
  Access access = Access::ReadWrite;
  bool isPrefix = false;  // its only special byte is a final star

  bool operator==(const Pattern&) const = default;
};

using CommandSet = std::bitset<maxCommandRules>;  // by the index in catalog.h
using DatabaseSet = std::bitset<databaseCount>;

// The default value is a new user. Change it only through applyRules().
struct Rules {
  bool isEnabled = false;                        // `on`; check() ignores it
  bool takesAnyPassword = false;                 // `nopass`
  std::vector<std::string> passwordHashes = {};  // SHA-256, in lower-case hexadecimal digits
  std::vector<Pattern> keys = {};
  std::vector<Pattern> channels = {};
  DatabaseSet databases = DatabaseSet().set();
  bool beginsWithAllCommands = false;          // `+@all` comes before `commandRules`
  std::vector<std::string> commandRules = {};  // such as `-@dangerous`, in order
  CommandSet commands = {};                    // the result of those two

  bool operator==(const Rules&) const = default;
};

// Applies the words of an ACL SETUSER that follow the name, or returns the error reply. An error
// quotes only a rule for commands, keys, channels or databases. It gives the number of any other.
std::expected<Rules, std::string> applyRules(Rules rules, Args words,
                                             MachineVersion version = latestVersion);

// Turns `>password` into `#hash` and `<password` into `!hash`, so that the words may go to the log.
// Returns the error reply if a word is no valid rule, since it may be a password without its `>`.
std::expected<std::vector<std::string>, std::string> hashPasswords(
    Args words, MachineVersion version = latestVersion);
std::string hashOfPassword(std::string_view password);
// Whether the user is on, and has `nopass` or this password. Hashes are compared in constant time.
bool acceptsHash(const Rules& rules, std::string_view hash);

// The words of ACL LIST and of snapshots. applyRules({}, those) succeeds, and gives equal rules.
// No word is empty or holds a space.
std::vector<std::string> canonicalWords(const Rules& rules);

// The parts of ACL GETUSER, besides Rules::passwordHashes.
struct Description {
  std::vector<std::string_view> flags = {};
  std::string commands = {};
  std::string keys = {};
  std::string channels = {};
  std::string databases = {};
};
Description describe(const Rules& rules);

struct Denial {
  enum class Reason : std::uint8_t { Command, Key, Channel, Database, TooManySteps };
  Reason reason = Reason::Command;
  std::string_view command = {};      // its name in the table, which outlives the words
  std::string_view object = command;  // the key or the channel among the words, if it is one

  // The error reply, which begins with "NOPERM ".
  std::string text(std::string_view user) const;
};

// Returns nothing if the user may run this resolved command while `database` is selected. It adds
// the matching to the request's `work`, and allocates nothing.
// It does not know the admin's powers: the caller refuses those.
std::optional<Denial> check(const Rules& rules, const CommandSpec& command, Args args,
                            std::size_t database, std::uint64_t& work,
                            MachineVersion version = latestVersion);

// For a key that no command names. It adds the matching to `work`, and returns nothing if that
// takes too many steps.
std::optional<bool> allowsKey(const Rules& rules, std::string_view key, Access needed,
                              std::uint64_t& work);

// Whether the rules for channels and databases allow this subscription.
bool maySubscribe(const Rules& rules, std::string_view name, bool isPattern);
// These two take their matching from `steps`, and return nothing if those run out.
// Whether a message that matches an allowed subscription may be delivered. It may not if it is a
// keyspace notification of a forbidden database or key.
std::optional<bool> mayDeliver(const Rules& rules, std::string_view channel,
                               std::string_view message, std::uint64_t& steps);
// Whether the user may learn that somebody has subscribed to this channel.
std::optional<bool> maySeeChannel(const Rules& rules, std::string_view name, std::uint64_t& steps);

// The names of categories have no `@`.
std::vector<std::string_view> categoriesOf(const CommandSpec& command);
// The names of our commands in a category, ignoring case. Returns nothing if it is unknown.
std::optional<std::vector<std::string_view>> commandsInCategory(std::string_view category);

}  // namespace raft::redis::acl

// The named users. This is replicated state, from version 5 of the store on. `default` is not
// among them: its passwords are in each member's files.
#pragma once
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "machine/state_machine.h"
#include "redis/acl/rules.h"

namespace raft::redis::acl {

// An ID is never reused, so no request of a deleted user runs as a later one of the same name.
using UserId = std::uint64_t;
constexpr UserId defaultUserId = 0;
constexpr std::string_view defaultUserName = "default";

struct User {
  UserId id = defaultUserId;
  std::string name = {};
  Rules rules = {};
  std::uint64_t digest = 0;        // of the fields above
  std::uint64_t sparedClient = 0;  // see Users::spares()
};
// A change makes a new User, so an equal pointer means equal rules.
using UserPointer = std::shared_ptr<const User>;

// Returns the error reply if no named user can have this name, or an empty string.
std::string checkUserName(std::string_view name);

// From version 6 on, a request of `default` tells how many logouts its login follows, and whether
// that had the admin's password. No named user's ID has the highest bit.
constexpr UserId idOfDefault(std::uint64_t logouts, bool isAdmin) {
  if (logouts == 0 && !isAdmin) return defaultUserId;
  return (UserId{1} << 63) | (logouts << 1) | (isAdmin ? 1U : 0U);
}
constexpr bool isOfDefault(UserId id) { return id == defaultUserId || id > INT64_MAX; }

// What is replicated of `default`, from version 6 on.
struct DefaultUser {
  bool isOff = false;
  std::uint64_t logouts = 0;

  // Whether a request with this ID, for which isOfDefault(), may run. `off` does not bind the
  // admin.
  bool admits(UserId id) const {
    return id == idOfDefault(logouts, true) || (!isOff && id == idOfDefault(logouts, false));
  }
  bool operator==(const DefaultUser&) const = default;
};

// A copy is cheap, and another thread may read, save and destroy it.
class Users {
 public:
  // In the order of their IDs. The results of these three are valid until the next change.
  std::span<const UserPointer> all() const;
  // Returns null if there is none.
  const UserPointer& find(std::string_view name) const;
  // Returns null unless that user may log in with this password.
  const UserPointer& findByLogin(std::string_view name, std::string_view password) const;
  // Returns null if the user is deleted or off.
  const UserPointer& findEnabled(UserId id) const;

  // Adds or changes a user, whose name must be valid. Returns false if that would pass maxUsers.
  bool set(std::string_view name, Rules rules, std::uint64_t sparedClient = 0);
  // Returns whether the user existed.
  bool remove(std::string_view name);
  // Ends all logins of a user, which may be `default`, but for that of one client. A named user
  // gets a new ID, so no request of an earlier login runs. Returns whether the user exists.
  bool logOut(std::string_view name, std::uint64_t sparedClient);
  // Whether the user's last logOut() has spared this client. That is not stored: only sessions ask.
  bool spares(std::string_view name, std::uint64_t client) const;

  // Whether nothing has ever changed. The digest is 0 then.
  bool isUnused() const { return lastId_ == defaultUserId && ofDefault == DefaultUser(); }
  std::uint64_t digest() const;

  // A stored format: the size of the rest in eight little-endian bytes, and then, in the encodings
  // of raft/wire.h, the last ID and a vector of each user's ID, name and canonicalWords().
  // A changed `default` comes first, with its logouts as its ID, and the word `on` or `off`.
  void save(SnapshotSink& sink) const;
  // Reads what save() wrote for a table in use. Returns false if the bytes are invalid.
  bool load(SnapshotSource& source);

  DefaultUser ofDefault = {};

 private:
  using List = std::vector<UserPointer>;

  std::shared_ptr<const List> list_ = {};
  UserId lastId_ = defaultUserId;
  std::uint64_t sparedClientOfDefault_ = 0;
};

}  // namespace raft::redis::acl

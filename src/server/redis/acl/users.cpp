#include "redis/acl/users.h"

#include <algorithm>
#include <utility>

#include "raft/little_endian.h"
#include "raft/wire.h"
#include "redis/keyspace/item.h"

namespace raft::redis::acl {
namespace {

static_assert(maxUsers + 1 <= wire::mostElements && maxRuleWords <= wire::mostElements);

struct StoredUser {
  UserId id = defaultUserId;
  std::string name = {};
  std::vector<std::string> words = {};
};

struct StoredUsers {
  UserId lastId = defaultUserId;
  std::vector<StoredUser> users = {};
};

constinit const UserPointer noUser;

std::uint64_t digestOfUser(const StoredUser& user) { return xxh3(wire::bytesOf(user), 0); }

StoredUser storedFormOf(const DefaultUser& user) {
  return {user.logouts, std::string(defaultUserName), {user.isOff ? "off" : "on"}};
}

UserPointer makeUser(UserId id, std::string_view name, Rules rules, std::uint64_t sparedClient) {
  const std::uint64_t digest = digestOfUser({id, std::string(name), canonicalWords(rules)});
  return std::make_shared<const User>(
      User{id, std::string(name), std::move(rules), digest, sparedClient});
}

}  // namespace

std::string checkUserName(std::string_view name) {
  if (name == defaultUserName) {
    return "ERR The 'default' user cannot be changed: each member has its passwords in "
           "--password-file and --admin-password-file";
  }
  if (std::ranges::any_of(name, [](unsigned char c) { return c <= ' ' || c == 0x7f; })) {
    return "ERR Usernames can't contain spaces or null characters";
  }
  // Such a word is a password whose user was left out.
  if (name.starts_with('>') || name.starts_with('<')) {
    return "ERR Usernames can't begin with '>' or '<': the name comes before the rules";
  }
  if (!name.empty() && name.size() <= maxUserNameBytes) return {};
  return "ERR Usernames have 1 to " + std::to_string(maxUserNameBytes) + " bytes";
}

std::span<const UserPointer> Users::all() const {
  return list_ ? std::span(*list_) : std::span<const UserPointer>();
}

const UserPointer& Users::find(std::string_view name) const {
  const std::span users = all();
  const auto found = std::ranges::find(users, name, &User::name);
  return found != users.end() ? *found : noUser;
}

const UserPointer& Users::findByLogin(std::string_view name, std::string_view password) const {
  const std::string hash = hashOfPassword(password);  // an unknown name takes that time, too
  const UserPointer& user = find(name);
  return user && acceptsHash(user->rules, hash) ? user : noUser;
}

const UserPointer& Users::findEnabled(UserId id) const {
  const std::span users = all();
  const auto found = std::ranges::lower_bound(users, id, {}, &User::id);
  return found != users.end() && (*found)->id == id && (*found)->rules.isEnabled ? *found : noUser;
}

bool Users::set(std::string_view name, Rules rules, std::uint64_t sparedClient) {
  List list = list_ ? *list_ : List();
  if (const auto old = std::ranges::find(list, name, &User::name); old != list.end()) {
    *old = makeUser((*old)->id, name, std::move(rules), sparedClient);
  } else {
    if (list.size() == maxUsers) return false;
    list.push_back(makeUser(++lastId_, name, std::move(rules), sparedClient));
  }
  list_ = std::make_shared<const List>(std::move(list));
  return true;
}

bool Users::remove(std::string_view name) {
  const UserPointer& user = find(name);
  if (!user) return false;
  List list = *list_;
  std::erase(list, user);
  list_ = std::make_shared<const List>(std::move(list));
  return true;
}

bool Users::logOut(std::string_view name, std::uint64_t sparedClient) {
  if (name == defaultUserName) {
    ++ofDefault.logouts;
    sparedClientOfDefault_ = sparedClient;
    return true;
  }
  const UserPointer old = find(name);
  return remove(name) && set(name, old->rules, sparedClient);
}

bool Users::spares(std::string_view name, std::uint64_t client) const {
  if (name == defaultUserName) return client == sparedClientOfDefault_;
  return find(name) && client == find(name)->sparedClient;
}

std::uint64_t Users::digest() const {
  std::uint64_t digest = lastId_;
  if (ofDefault != DefaultUser()) digest += digestOfUser(storedFormOf(ofDefault));
  for (const UserPointer& user : all()) digest += user->digest;
  return digest;
}

void Users::save(SnapshotSink& sink) const {
  StoredUsers stored = {.lastId = lastId_};
  if (ofDefault != DefaultUser()) stored.users.push_back(storedFormOf(ofDefault));
  for (const UserPointer& user : all()) {
    stored.users.push_back({user->id, user->name, canonicalWords(user->rules)});
    if (digestOfUser(stored.users.back()) != user->digest) sink.isCorrupt = true;
  }
  const std::string bytes = wire::bytesOf(stored);
  std::string head;
  appendLittleEndian(head, bytes.size());
  sink.write(head);
  sink.write(bytes);
}

bool Users::load(SnapshotSource& source) {
  if (source.left() < 8) return false;
  const std::uint64_t size = loadLittleEndian(source.read(8));
  if (size > source.left()) return false;
  const auto stored = wire::valueOf<StoredUsers>(source.read(size));
  if (!stored || stored->lastId > INT64_MAX) return false;
  std::span named = stored->users;
  if (!named.empty() && named[0].name == defaultUserName) {
    ofDefault = {.isOff = std::ranges::count(named[0].words, "off") != 0, .logouts = named[0].id};
    if (ofDefault == DefaultUser() || storedFormOf(ofDefault).words != named[0].words) return false;
    named = named.subspan(1);
  }
  for (const auto& [id, name, words] : named) {
    if (id <= lastId_ || id > stored->lastId) return false;
    if (find(name) || !checkUserName(name).empty()) return false;
    auto rules = applyRules({}, std::vector<std::string_view>(words.begin(), words.end()));
    lastId_ = id - 1;
    if (!rules || canonicalWords(*rules) != words || !set(name, std::move(*rules))) return false;
  }
  lastId_ = stored->lastId;
  return !isUnused();
}

}  // namespace raft::redis::acl

// ACL LOG: the latest denials of this member's clients. None of it is replicated.
#pragma once
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "redis/acl/rules.h"

namespace raft::redis::acl {

constexpr std::size_t maxLoggedDenials = 128;
constexpr std::size_t maxLoggedNameBytes = 256;
constexpr std::size_t maxLoggedCallsPerRequest = 16;

// The first two are literals, with the words of Redis.
struct DeniedAttempt {
  std::string_view reason = {};
  std::string_view context = {};
  std::string object = {};

  bool operator==(const DeniedAttempt&) const = default;
};
DeniedAttempt attemptOf(const Denial& denial, std::string_view context);

// Times are milliseconds since 1970.
class DenialLog {
 public:
  using OnlyUser = std::optional<std::string_view>;  // nothing: all users

  // An attempt that repeats within a minute is counted in its entry.
  void add(const DeniedAttempt& attempt, std::string_view user, std::string client,
           std::int64_t now);
  void clear(OnlyUser user);
  // Replies with up to `count` entries, the newest first.
  void write(OnlyUser user, std::int64_t count, std::int64_t now, Reply& reply) const;

 private:
  struct Entry {
    DeniedAttempt attempt = {};
    std::string user = {};
    std::int64_t id = 0;
    std::int64_t createdAt = 0;
    std::int64_t updatedAt = 0;
    std::int64_t count = 0;
    std::string client = {};  // the last one's line of CLIENT LIST

    bool isOf(OnlyUser only) const { return !only || user == *only; }
    void write(std::int64_t now, Reply& reply) const;
  };

  std::deque<Entry> entries_ = {};
  std::int64_t nextId_ = 0;
};

}  // namespace raft::redis::acl

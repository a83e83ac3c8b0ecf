#include "redis/acl/denial_log.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "raft/fields.h"
#include "redis/commands/doubles.h"

namespace raft::redis::acl {

DeniedAttempt attemptOf(const Denial& denial, std::string_view context) {
  constexpr std::array reasons = {"command", "key", "channel", "database", "command"};
  static_assert(std::size(reasons) == enumeratorCount<Denial::Reason>);
  return {reasons.at(std::to_underlying(denial.reason)), context,
          std::string(denial.object.substr(0, maxLoggedNameBytes))};
}

void DenialLog::add(const DeniedAttempt& attempt, std::string_view user, std::string client,
                    std::int64_t now) {
  constexpr std::int64_t minute = 60'000;
  user = user.substr(0, maxLoggedNameBytes);
  const auto same = std::ranges::find_if(entries_, [&](const Entry& entry) {
    return entry.attempt == attempt && entry.user == user && now - entry.updatedAt <= minute;
  });
  if (same != entries_.end()) {
    std::rotate(entries_.begin(), same, same + 1);
  } else {
    if (entries_.size() == maxLoggedDenials) entries_.pop_back();
    entries_.push_front({attempt, std::string(user), nextId_++, now});
  }
  Entry& entry = entries_.front();
  entry.updatedAt = now;
  entry.client = std::move(client);
  ++entry.count;
}

void DenialLog::clear(OnlyUser user) {
  std::erase_if(entries_, [&](const Entry& entry) { return entry.isOf(user); });
}

void DenialLog::write(OnlyUser user, std::int64_t count, std::int64_t now, Reply& reply) const {
  std::vector<const Entry*> shown;
  for (const Entry& entry : entries_) {
    if (entry.isOf(user) && std::ssize(shown) < count) shown.push_back(&entry);
  }
  reply.array(shown.size());
  for (const Entry* entry : shown) entry->write(now, reply);
}

void DenialLog::Entry::write(std::int64_t now, Reply& reply) const {
  const auto field = [&](std::string_view name) -> Reply& {
    reply.bulk(name);
    return reply;
  };
  reply.map(10);
  field("count").integer(count);
  field("reason").bulk(attempt.reason);
  field("context").bulk(attempt.context);
  field("object").bulk(attempt.object);
  field("username").bulk(user);
  replyWithDouble(field("age-seconds"), static_cast<double>(now - updatedAt) / 1000);
  field("client-info").bulk(client);
  field("entry-id").integer(id);
  field("timestamp-created").integer(createdAt);
  field("timestamp-last-updated").integer(updatedAt);
}

}  // namespace raft::redis::acl

#include "serve/transfer/server_clock.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <format>
#include <utility>

#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/stream_groups.h"
#include "redis/protocol/words.h"
#include "runtime/system.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/limits.h"

namespace raft::serve::transfer {
namespace {

template <class Clock>
redis::Millis millisBy() {
  return std::chrono::floor<std::chrono::milliseconds>(runtime::sinceEpochOf<Clock>()).count();
}

redis::Millis movedDeadline(redis::Millis deadline, redis::Millis by, redis::Millis latest) {
  if (deadline == redis::never) return deadline;
  return by > 0 && deadline > latest - by ? latest : std::max<redis::Millis>(deadline + by, 0);
}

void moveFieldDeadlines(redis::Elements& hash, redis::Millis by) {
  const redis::Elements before = hash;
  redis::fields::visitDeadlines(before, [&](std::string_view name, redis::Millis deadline) {
    redis::fields::setDeadline(hash, name, movedDeadline(deadline, by, latestFieldDeadline));
  });
}

}  // namespace

Clocks Clocks::ofSystem() {
  return {millisBy<std::chrono::system_clock>, millisBy<std::chrono::steady_clock>};
}

ServerClock::ServerClock(Remote& remote, Clocks clocks)
    : remote_(remote),
      clocks_(std::move(clocks)),
      steadyStart_(clocks_.steady()),
      start_(ask()),
      localStart_(clocks_.wall()) {
  const redis::Millis roundTrip = clocks_.steady() - steadyStart_;
  if (std::abs(localStart_ - start_) <= clockToleranceMillis + roundTrip) localStart_ = start_;
}

// A cluster whose time is ahead of its clocks stands still, so a slow time is no jump.
redis::Millis ServerClock::now() {
  const redis::Millis time = ask();
  const redis::Millis jump = time - std::clamp(time, start_, estimate());
  if (std::abs(jump) <= clockToleranceMillis) return time;
  throw Failure(std::format(
      "The clock of {} has jumped {} by {} s, which changes TTLs. Try again when it is steady.",
      remote_.address(), jump > 0 ? "ahead" : "back", std::abs(jump) / 1000));
}

void ServerClock::requireKnown() const {
  if (isKnown_) return;
  throw Failure(remote_.address() + " refuses TIME, and TTLs count by its clock. Give the user " +
                "the rule +time there.");
}

// A user with few rights may lack TIME.
redis::Millis ServerClock::ask() {
  remote_.send({"TIME"});
  const RespReply time = remote_.receive();
  if (!time.isError()) {
    return (1000 * integerIn(elementAt(time, 0))) + (integerIn(elementAt(time, 1)) / 1000);
  }
  if (time.errorCode() != "NOPERM" && time.errorCode() != "ERR") remote_.refuses("TIME", time);
  const auto micros = redis::parseInteger(remote_.info().field("server_time_usec"));
  if (!micros) isKnown_ = false;
  return micros ? *micros / 1000 : clocks_.wall();
}

void moveTimes(redis::ItemPointer& item, redis::Millis from, redis::Millis to) {
  if (from == to) return;
  if (item->hasFieldDeadlines()) moveFieldDeadlines(redis::Item::editElements(item), to - from);
  if (item->type() == redis::ValueType::Stream) {
    redis::streams::moveTimes(redis::Item::editElements(item), from, to);
  }
  redis::Item::setMetadata(item, movedDeadline(item->deadline(), to - from, redis::never - 1),
                           item->revision());
}

}  // namespace raft::serve::transfer

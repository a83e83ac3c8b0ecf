#include "redis/keyspace/hash_fields.h"

#include <algorithm>
#include <bit>
#include <string>

#include "raft/little_endian.h"
#include "redis/keyspace/hashed.h"

namespace raft::redis::fields {

namespace {

constexpr std::string_view byName = "\x80";
constexpr std::string_view byTime = "\x81";
constexpr std::size_t timeBytes = 8;

std::string bytesOf(Millis time) {
  std::string bytes;
  appendLittleEndian<timeBytes>(bytes, std::byteswap(static_cast<std::uint64_t>(time)));
  return bytes;
}

Millis timeIn(std::string_view bytes) {
  return static_cast<Millis>(std::byteswap(loadLittleEndian<timeBytes>(bytes)));
}

std::string nameKey(std::string_view name) { return std::string(byName).append(name); }

std::string timeKey(Millis time, std::string_view name = {}) {
  return std::string(byTime).append(bytesOf(time)).append(name);
}

// These two take an element with a timeKey().
Millis timeOf(Element element) { return timeIn(element.key.substr(byTime.size())); }
std::string_view fieldOf(Element element) { return element.key.substr(byTime.size() + timeBytes); }

}  // namespace

std::uint64_t count(const Elements& hash) { return hash.countBelow(byName); }

std::uint64_t countExpired(const Elements& hash, Millis now) {
  return hash.countBelow(timeKey(now)) - hash.countBelow(byTime);
}

Millis deadlineOf(const Elements& hash, std::string_view name) {
  return hash.find(nameKey(name)).transform(timeIn).value_or(never);
}

Millis firstDeadlineFrom(const Elements& hash, Millis time) {
  const std::uint64_t place = hash.countBelow(timeKey(time));
  return place == hash.size() ? never : timeOf(hash.at(place));
}

Millis end(const Elements& hash) {
  return !hash.empty() && hash.size() == 3 * count(hash) ? timeOf(hash.at(hash.size() - 1)) : never;
}

void visitDeadlines(const Elements& hash,
                    const std::function<void(std::string_view, Millis)>& visit) {
  hash.visit(hash.countBelow(byTime), hash.size(), [&](Element element) {
    visit(fieldOf(element), timeOf(element));
    return true;
  });
}

void setDeadline(Elements& hash, std::string_view name, Millis deadline) {
  const Millis old = deadlineOf(hash, name);
  if (old == deadline) return;
  if (old != never) hash.remove(timeKey(old, name));
  if (deadline == never) return void(hash.remove(nameKey(name)));
  hash.put(nameKey(name), bytesOf(deadline));
  hash.put(timeKey(deadline, name), {});
}

void remove(Elements& hash, std::string_view name) {
  setDeadline(hash, name, never);
  hash.remove(hashed::keyOf(name));
}

void removeEarliest(Elements& hash, std::uint64_t fields) {
  for (; fields > 0; --fields) remove(hash, std::string(fieldOf(hash.at(hash.countBelow(byTime)))));
}

void moveDeadlinesBack(Elements& hash, Millis by) {
  const Elements before = hash;
  visitDeadlines(before,
                 [&](std::string_view name, Millis at) { setDeadline(hash, name, at - by); });
}

bool isWellFormed(const Elements& hash) {
  const std::uint64_t names = count(hash);
  const std::uint64_t timed = hash.countBelow(byTime);
  const auto isDeadline = [&](Element element) {
    const std::string_view name = element.key.substr(byName.size());
    const Millis time = element.value.size() == timeBytes ? timeIn(element.value) : never;
    return time >= 0 && time != never && hash.find(hashed::keyOf(name)) &&
           hash.find(timeKey(time, name)) == "";
  };
  return timed - names == hash.size() - timed && hash.visit(0, names, hashed::hasValidKey) &&
         hash.visit(names, timed, isDeadline);
}

Live::Live(const Item* item, Millis now)
    : haveDeadlines_(item != nullptr && item->hasFieldDeadlines()), now_(now) {
  static const Elements none;
  hash_ = item != nullptr ? &item->elements() : &none;
}

std::optional<std::string_view> Live::find(std::string_view name) const {
  return deadlineOf(name) < now_ ? std::nullopt : hash_->find(hashed::keyOf(name));
}

}  // namespace raft::redis::fields

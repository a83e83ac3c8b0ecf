#include "redis/keyspace/hash_fields.h"

#include <algorithm>
#include <bit>
#include <ranges>
#include <string>
#include <utility>

#include "raft/little_endian.h"
#include "redis/keyspace/hashed.h"

namespace raft::redis::fields {

namespace {

constexpr std::string_view byName = "\x80";
constexpr std::string_view byTime = "\x81";
constexpr std::string_view orderKey = "\x82";
constexpr std::size_t timeBytes = 8;
constexpr std::uint64_t maxOrderedFields = 512;  // as in Redis by default
constexpr std::uint64_t maxFieldsOfShortOrder = 256;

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
Millis timeOf(Element element) { return timeIn(element.key.text.substr(byTime.size())); }
std::string_view fieldOf(Element element) {
  return element.key.text.substr(byTime.size() + timeBytes);
}

std::optional<std::string_view> packedOrderOf(const Elements& hash) {
  if (hash.empty() || hash.size() > (3 * maxOrderedFields) + 1) return std::nullopt;
  const Element last = hash.at(hash.size() - 1);
  if (last.key.head != ElementKey::Head::None || last.key.text != orderKey) return std::nullopt;
  return last.value;
}

std::vector<std::uint16_t> unpackOrder(std::string_view packed) {
  const std::size_t width = packed.size() > maxFieldsOfShortOrder ? 2 : 1;
  std::vector<std::uint16_t> order(packed.size() / width);
  for (std::size_t i = 0; i < order.size(); ++i) {
    order[i] = static_cast<std::uint16_t>(width == 2 ? loadLittleEndian<2>(packed.substr(2 * i))
                                                     : static_cast<std::uint8_t>(packed[i]));
  }
  return order;
}

std::string packOrder(const std::vector<std::uint16_t>& order) {
  if (order.size() <= maxFieldsOfShortOrder) return {order.begin(), order.end()};
  std::string packed(2 * order.size(), '\0');
  for (std::size_t i = 0; i < order.size(); ++i) storeLittleEndian<2>(&packed[2 * i], order[i]);
  return packed;
}

// The index after the fields and their deadlines.
std::uint64_t endOfDeadlines(const Elements& hash) {
  return hash.size() - (haveOrder(hash) ? 1 : 0);
}

bool hasValidOrder(const Elements& hash) {
  const std::optional<std::string_view> packed = packedOrderOf(hash);
  if (!packed) return true;
  std::vector<std::uint16_t> order = unpackOrder(*packed);
  if (order.size() < 2 || order.size() > maxOrderedFields || packOrder(order) != *packed)
    return false;
  std::ranges::sort(order);
  return std::ranges::equal(order, std::views::iota(std::uint64_t{0}, count(hash)));
}

}  // namespace

std::uint64_t count(const Elements& hash) { return hash.countBelow(byName); }

bool haveDeadlines(const Elements& hash) { return count(hash) != endOfDeadlines(hash); }

bool haveOrder(const Elements& hash) { return packedOrderOf(hash).has_value(); }

bool visit(const Elements& hash, const Elements::Visitor& visitor) {
  const std::optional<std::string_view> packed = packedOrderOf(hash);
  if (!packed) return hash.visit(0, count(hash), visitor);
  const std::vector<std::uint16_t> order = unpackOrder(*packed);
  std::vector<Element> all;
  all.reserve(order.size());
  hash.visit(0, order.size(), [&](const Element& field) {
    all.push_back(field);
    return true;
  });
  return std::ranges::all_of(order, [&](std::uint16_t index) { return visitor(all[index]); });
}

std::uint64_t countExpired(const Elements& hash, Millis now) {
  return hash.countBelow(timeKey(now)) - hash.countBelow(byTime);
}

Millis deadlineOf(const Elements& hash, std::string_view name) {
  return hash.find(nameKey(name)).transform(timeIn).value_or(never);
}

Millis firstDeadlineFrom(const Elements& hash, Millis time) {
  const std::uint64_t place = hash.countBelow(timeKey(time));
  return place == endOfDeadlines(hash) ? never : timeOf(hash.at(place));
}

Millis end(const Elements& hash) {
  const std::uint64_t size = endOfDeadlines(hash);
  return size != 0 && size == 3 * count(hash) ? timeOf(hash.at(size - 1)) : never;
}

void visitDeadlines(const Elements& hash,
                    const std::function<void(std::string_view, Millis)>& visit) {
  hash.visit(hash.countBelow(byTime), endOfDeadlines(hash), [&](Element element) {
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
  Editor editor(hash, false);
  editor.remove(name);
  editor.finish();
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
    const std::string_view name = element.key.text.substr(byName.size());
    const Millis time = element.value.size() == timeBytes ? timeIn(element.value) : never;
    return time >= 0 && time != never && hash.find(hashed::keyOf(name)) &&
           hash.find(timeKey(time, name)) == "";
  };
  return timed - names == endOfDeadlines(hash) - timed && hasValidOrder(hash) &&
         hash.visit(0, names, hashed::hasValidKey) && hash.visit(names, timed, isDeadline);
}

// Call it before a field is added or removed.
void Editor::loadOrder(bool begins) {
  if (!std::exchange(isLoaded_, true)) order_ = packedOrderOf(hash_).transform(unpackOrder);
  if (order_ || !begins || hash_.size() > 3 * maxOrderedFields) return;
  if (const auto size = static_cast<std::uint16_t>(count(hash_)); size < maxOrderedFields)
    order_ = std::views::iota(std::uint16_t{0}, size) | std::ranges::to<std::vector>();
}

bool Editor::put(std::string_view name, std::string_view value) {
  const Element field = {hashed::keyOf(name), value};
  const ElementPlace place = hash_.seek(field.key);
  if (place.value) {
    hash_.replace(place.index, field);
    return false;
  }
  loadOrder(beginsOrder_);
  hash_.insert(place.index, field);
  if (order_ && order_->size() == maxOrderedFields) {
    hash_.remove(orderKey);
    order_.reset();
  }
  if (!order_) return true;
  const auto added = static_cast<std::uint16_t>(place.index);
  for (std::uint16_t& index : *order_) index += index >= added ? 1 : 0;
  order_->push_back(added);
  return true;
}

bool Editor::remove(std::string_view name) {
  const ElementPlace place = hash_.seek(hashed::keyOf(name));
  if (!place.value) return false;
  loadOrder(false);
  hash_.erase(place.index);
  if (!order_) return true;
  const auto removed = static_cast<std::uint16_t>(place.index);
  std::erase(*order_, removed);
  for (std::uint16_t& index : *order_) index -= index > removed ? 1 : 0;
  return true;
}

void Editor::finish() {
  if (order_) order_->size() > 1 ? hash_.put(orderKey, packOrder(*order_)) : hash_.remove(orderKey);
}

Live::Live(const Item* item, Millis now, Millis* validUntil)
    : haveDeadlines_(item != nullptr && item->hasFieldDeadlines()),
      now_(now),
      validUntil_(validUntil) {
  static const Elements none;
  hash_ = item != nullptr ? &item->elements() : &none;
}

Millis Live::deadlineOf(std::string_view name) const {
  if (!haveDeadlines_) return never;
  const Millis deadline = fields::deadlineOf(*hash_, name);
  if (validUntil_ != nullptr && deadline >= now_) *validUntil_ = std::min(*validUntil_, deadline);
  return deadline;
}

std::optional<std::string_view> Live::find(std::string_view name) const {
  return deadlineOf(name) < now_ ? std::nullopt : hash_->find(hashed::keyOf(name));
}

}  // namespace raft::redis::fields

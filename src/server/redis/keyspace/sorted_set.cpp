#include "redis/keyspace/sorted_set.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <string>
#include <utility>
#include <vector>

#include "raft/little_endian.h"
#include "redis/keyspace/hashed.h"

namespace raft::redis::sorted_set {
namespace {

constexpr std::size_t scoreBytes = 8;
constexpr std::uint64_t signBit = std::uint64_t{1} << 63;

std::uint64_t bitsOf(double score) { return score == 0 ? 0 : std::bit_cast<std::uint64_t>(score); }

std::string valueOf(double score) {
  std::string value;
  appendLittleEndian(value, bitsOf(score));
  return value;
}

std::uint64_t orderOf(double score) { return score < 0 ? ~bitsOf(score) : bitsOf(score) | signBit; }

std::string orderKey(std::uint64_t order, std::string_view member) {
  std::string key = "\x80";
  appendLittleEndian(key, std::byteswap(order));
  key += member;
  return key;
}

std::string orderKey(Entry entry) { return orderKey(orderOf(entry.score), entry.member); }

// Decodes an element of the second half.
Entry entryIn(Element element) {
  const std::uint64_t order = std::byteswap(loadLittleEndian(element.key.substr(1)));
  return {std::bit_cast<double>(order >= signBit ? order - signBit : ~order),
          element.key.substr(1 + scoreBytes)};
}

}  // namespace

double scoreIn(std::string_view value) { return std::bit_cast<double>(loadLittleEndian(value)); }

std::optional<double> scoreOf(const Elements& set, std::string_view member) {
  const std::optional<std::string_view> value = set.find(hashed::keyOf(member));
  if (!value) return std::nullopt;
  return scoreIn(*value);
}

std::uint64_t rankOf(const Elements& set, Entry entry) {
  return set.countBelow(orderKey(entry)) - sizeOf(set);
}

std::uint64_t countUpTo(const Elements& set, double score) {
  return set.countBelow(orderKey(orderOf(score) + 1, {})) - sizeOf(set);
}

Entry at(const Elements& set, std::uint64_t rank) { return entryIn(set.at(sizeOf(set) + rank)); }

void visit(const Elements& set, std::uint64_t begin, std::uint64_t end, bool isBackward,
           const std::function<bool(Entry)>& visitor) {
  const auto visitEntry = [&](Element element) { return visitor(entryIn(element)); };
  const std::uint64_t half = sizeOf(set);
  isBackward ? set.visitBackward(half + begin, half + end, visitEntry)
             : set.visit(half + begin, half + end, visitEntry);
}

void eraseRanks(Elements& set, std::uint64_t first, std::uint64_t count) {
  // Each removal from the first half moves the next entry to this index.
  const std::uint64_t index = sizeOf(set) + first;
  for (std::uint64_t i = 0; i < count; ++i) {
    set.remove(hashed::keyOf(entryIn(set.at(index)).member));
  }
  set.erase(index - count, count);
}

void put(Elements& set, Entry entry, std::optional<double> oldScore) {
  if (oldScore) set.remove(orderKey({*oldScore, entry.member}));
  set.put(hashed::keyOf(entry.member), valueOf(entry.score));
  set.put(orderKey(entry), {});
}

bool remove(Elements& set, std::string_view member) {
  const std::optional<double> score = scoreOf(set, member);
  if (!score) return false;
  set.remove(hashed::keyOf(member));
  set.remove(orderKey({*score, member}));
  return true;
}

Elements make(std::span<const Entry> entries) {
  std::vector<std::pair<std::string, double>> scores;
  scores.reserve(entries.size());
  for (const Entry& entry : entries) scores.emplace_back(hashed::keyOf(entry.member), entry.score);
  std::ranges::sort(scores);
  Elements set;
  for (const auto& [key, score] : scores) set.insert(set.size(), {key, valueOf(score)});
  for (const Entry& entry : entries) set.insert(set.size(), {orderKey(entry), {}});
  return set;
}

// Different members have different keys in the second half, so those leave no room for others.
bool isWellFormed(const Elements& set) {
  return set.size() % 2 == 0 && set.visit(0, sizeOf(set), [&](Element element) {
    if (!hashed::hasValidKey(element) || element.value.size() != scoreBytes) return false;
    const double score = scoreIn(element.value);
    return !std::isnan(score) && element.value == valueOf(score) &&
           set.find(orderKey({score, hashed::nameOf(element)})) == std::string_view();
  });
}

}  // namespace raft::redis::sorted_set

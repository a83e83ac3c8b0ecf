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

using Head = ElementKey::Head;

constexpr std::size_t scoreBytes = 8;

std::uint64_t bitsOf(double score) { return score == 0 ? 0 : std::bit_cast<std::uint64_t>(score); }

std::string valueOf(double score) {
  std::string value;
  appendLittleEndian(value, bitsOf(score));
  return value;
}

ElementKey orderKey(Entry entry, Head head = Head::Score) {
  return {head, entry.member, sortableBitsOf(bitsOf(entry.score))};
}

Entry entryIn(const Element& element) { return {scoreIn(element), hashed::nameOf(element)}; }

// An empty set is.
bool isFolded(const Elements& set) {
  return set.empty() || (set.size() <= maxFoldedMembers && set.at(0).key.hasScore());
}

bool isShort(const Entry& entry) { return entry.member.size() <= maxFoldedMemberBytes; }

std::vector<Entry> entriesOf(const Elements& set) {
  std::vector<Entry> entries;
  entries.reserve(sizeOf(set));
  visit(set, 0, sizeOf(set), false, [&](Entry entry) {
    entries.push_back(entry);
    return true;
  });
  return entries;
}

Elements withBothHalves(std::span<const Entry> entries) {
  std::vector<std::pair<std::uint32_t, const Entry*>> byHash;
  byHash.reserve(entries.size());
  for (const Entry& entry : entries) byHash.emplace_back(hashOfName(entry.member), &entry);
  std::ranges::sort(byHash, {},
                    [](const auto& it) { return std::pair(it.first, it.second->member); });
  Elements set;
  for (const auto& [hash, entry] : byHash)
    set.insert(set.size(), {hashed::keyOf(entry->member), valueOf(entry->score)});
  for (const Entry& entry : entries) set.insert(set.size(), {orderKey(entry)});
  return set;
}

}  // namespace

std::uint64_t firstRankAt(const Elements& set) { return isFolded(set) ? 0 : set.size() / 2; }

Elements unfolded(const Elements& set) {
  return isFolded(set) ? withBothHalves(entriesOf(set)) : set;
}

void fold(Elements& set) {
  if (sizeOf(set) <= maxFoldedMembers) set = make(entriesOf(set));
}

double scoreIn(const Element& element) {
  return std::bit_cast<double>(element.key.hasScore() ? doubleBitsOf(element.key.score)
                                                      : loadLittleEndian(element.value));
}

std::optional<double> scoreOf(const Elements& set, std::string_view member) {
  if (isFolded(set)) return set.findByText(member).transform(scoreIn);
  const std::optional<std::string_view> value = set.find(hashed::keyOf(member));
  return value.transform([](std::string_view bytes) { return scoreIn({{}, bytes}); });
}

std::uint64_t rankOf(const Elements& set, Entry entry) {
  return set.countBelow(orderKey(entry)) - firstRankAt(set);
}

std::uint64_t countUpTo(const Elements& set, double score) {
  return set.countBelow({Head::Score, {}, sortableBitsOf(bitsOf(score)) + 1}) - firstRankAt(set);
}

Entry at(const Elements& set, std::uint64_t rank) {
  return entryIn(set.at(firstRankAt(set) + rank));
}

void visit(const Elements& set, std::uint64_t begin, std::uint64_t end, bool isBackward,
           const std::function<bool(Entry)>& visitor) {
  const auto visitEntry = [&](const Element& element) { return visitor(entryIn(element)); };
  const std::uint64_t first = firstRankAt(set);
  isBackward ? set.visitBackward(first + begin, first + end, visitEntry)
             : set.visit(first + begin, first + end, visitEntry);
}

void eraseRanks(Elements& set, std::uint64_t first, std::uint64_t count) {
  if (isFolded(set)) return set.erase(first, count);
  // Each removal from the first half moves the next entry to this index.
  const std::uint64_t index = firstRankAt(set) + first;
  for (std::uint64_t i = 0; i < count; ++i)
    set.remove(hashed::keyOf(hashed::nameOf(set.at(index))));
  set.erase(index - count, count);
}

void put(Elements& set, Entry entry, std::optional<double> oldScore) {
  const bool staysFolded =
      isFolded(set) && isShort(entry) && (oldScore || set.size() < maxFoldedMembers);
  if (!staysFolded && isFolded(set)) set = unfolded(set);
  if (oldScore) set.remove(orderKey({*oldScore, entry.member}));
  if (!staysFolded) set.put(hashed::keyOf(entry.member), valueOf(entry.score));
  set.put(orderKey(entry, staysFolded ? Head::ScoreAndHash : Head::Score), {});
}

bool remove(Elements& set, std::string_view member) {
  const std::optional<double> score = scoreOf(set, member);
  if (!score) return false;
  if (!isFolded(set)) set.remove(hashed::keyOf(member));
  set.remove(orderKey({*score, member}));
  return true;
}

Elements make(std::span<const Entry> entries) {
  if (entries.size() > maxFoldedMembers || !std::ranges::all_of(entries, isShort))
    return withBothHalves(entries);
  Elements set;
  for (const Entry& entry : entries) set.insert(set.size(), {orderKey(entry, Head::ScoreAndHash)});
  return set;
}

ElementKey parseKey(std::string_view bytes, std::string_view value) {
  if (!bytes.starts_with('\x80') || bytes.size() <= scoreBytes || !value.empty())
    return hashed::parseKey(bytes);
  return {Head::Score, bytes.substr(1 + scoreBytes),
          std::byteswap(loadLittleEndian(bytes.substr(1)))};
}

// Different members have different keys in the second half, so those leave no room for others.
bool isWellFormed(const Elements& set) {
  return set.size() % 2 == 0 && set.visit(0, set.size() / 2, [&](const Element& element) {
    if (!hashed::hasValidKey(element) || element.value.size() != scoreBytes) return false;
    const Entry entry = entryIn(element);
    return !std::isnan(entry.score) && element.value == valueOf(entry.score) &&
           set.find(orderKey(entry)) == std::string_view();
  });
}

}  // namespace raft::redis::sorted_set

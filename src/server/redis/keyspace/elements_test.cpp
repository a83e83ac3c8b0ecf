// Elements against a vector, with copies that must stay as they were.
#include "redis/keyspace/elements.h"

#include <algorithm>
#include <map>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "raft/random.h"
#include "redis/seeds_test_support.h"

namespace raft::redis::elements_test {
namespace {

using Model = std::vector<std::pair<std::string, std::string>>;

Model contentsOf(const Elements& elements, std::uint64_t begin, std::uint64_t end,
                 bool isBackward) {
  Model found;
  const auto add = [&](Element element) {
    found.emplace_back(element.key.bytes(), element.value);
    return true;
  };
  isBackward ? elements.visitBackward(begin, end, add) : elements.visit(begin, end, add);
  if (isBackward) std::ranges::reverse(found);
  return found;
}

// Builds a tree with equal contents in another shape, as loading a snapshot does.
Elements rebuilt(const Model& model) {
  Elements elements;
  for (const auto& [key, value] : model) elements.insert(elements.size(), {key, value});
  return elements;
}

void expectEqual(const Elements& elements, const Model& model) {
  ASSERT_EQ(elements.size(), model.size());
  EXPECT_TRUE(contentsOf(elements, 0, model.size(), false) == model);
  EXPECT_TRUE(contentsOf(elements, 0, model.size(), true) == model);
  const Elements other = rebuilt(model);
  EXPECT_EQ(elements.bytes(), other.bytes());
  EXPECT_EQ(elements.digest(), other.digest());
}

// Mostly short. Some fill half a leaf, and some more than one.
std::string randomText(Random& random, std::uint64_t longPercent) {
  const std::uint64_t size = random.below(100) < longPercent ? random.below(3000) : random.below(3);
  return std::string(size, 'x') + std::to_string(random.below(1000));
}

void changeByPosition(Elements& elements, Model& model, Random& random, std::uint64_t longPercent) {
  const std::uint64_t kind = random.below(1000);
  const std::uint64_t side = random.below(3);
  const std::uint64_t place = side == 0   ? 0
                              : side == 1 ? model.size()
                                          : random.below(model.size() + 1);
  const auto at = model.begin() + static_cast<std::ptrdiff_t>(place);
  const std::string value = randomText(random, longPercent);
  if (kind < 700) {
    elements.insert(place, {.value = value});
    model.emplace(at, "", value);
  } else if (kind < 800 && place < model.size()) {
    ASSERT_EQ(elements.at(place).value, at->second);
    elements.replace(place, {.value = value});
    at->second = value;
  } else {
    const std::uint64_t count = std::min(kind == 999 ? random.below(900) : 1, model.size() - place);
    ASSERT_TRUE(contentsOf(elements, place, place + count, side == 0) ==
                Model(at, at + static_cast<std::ptrdiff_t>(count)));
    elements.erase(place, count);
    model.erase(at, at + static_cast<std::ptrdiff_t>(count));
  }
}

TEST(Elements, ByPositionAgreeWithAVector) {
  for (const std::uint64_t longPercent : {0U, 5U, 90U}) {
    Random random = {.seed = longPercent};
    Elements elements;
    Model model;
    for (int round = 0; round < 6; ++round) {
      const Elements copy = elements;
      const Model before = model;
      for (int i = 0; i < 1500; ++i) changeByPosition(elements, model, random, longPercent);
      expectEqual(copy, before);
      expectEqual(elements, model);
    }
    while (!model.empty()) {
      const std::uint64_t first = random.below(model.size());
      const std::uint64_t count = 1 + random.below(model.size() - first);
      elements.erase(first, count);
      const auto at = model.begin() + static_cast<std::ptrdiff_t>(first);
      model.erase(at, at + static_cast<std::ptrdiff_t>(count));
      expectEqual(elements, model);
    }
    EXPECT_TRUE(elements.empty());
  }
}

TEST(Seeded, ElementsByKeyAgreeWithAMap) {
  seeds_support::forEachSeed(1, [&](std::uint64_t seed) {
    Random random = {.seed = seed};
    Elements elements;
    std::map<std::string, std::string> model;
    // Keys that share eight bytes, that are shorter, and that have bytes above 127 or zeros.
    const std::vector<std::string> stems = {"", "the same stem", "\xff\x80", std::string(7, '\0')};
    for (int i = 0; i < 30'000; ++i) {
      const std::string& stem = stems[random.below(4)];
      const std::string key = stem + std::to_string(random.below(2000));
      const auto old = model.find(key);
      ASSERT_EQ(elements.find(key),
                old != model.end() ? std::optional<std::string_view>(old->second) : std::nullopt);
      if (i % 100 == 0) {
        ASSERT_EQ(elements.countBelow(key), std::distance(model.begin(), model.lower_bound(key)));
      }
      if (random.below(10) < (i < 15'000 ? 8U : 1U)) {
        const std::string value = randomText(random, 3);
        ASSERT_EQ(elements.put(key, value), model.insert_or_assign(key, value).second);
      } else {
        ASSERT_EQ(elements.remove(key), model.erase(key) == 1);
      }
      if (i % 5000 == 4999) expectEqual(elements, {model.begin(), model.end()});
    }
  });
}

TEST(Elements, TheDigestTellsAKeyFromItsValue) {
  EXPECT_NE(rebuilt({{"a", "b"}}).digest(), rebuilt({{"b", "a"}}).digest());
  EXPECT_NE(rebuilt({{"ab", ""}}).digest(), rebuilt({{"a", "b"}}).digest());
  EXPECT_NE(rebuilt({{"a", "1"}, {"b", "2"}}).digest(), rebuilt({{"a", "2"}, {"b", "1"}}).digest());
}

TEST(Elements, ALargeElementIsNotCopiedForItsNeighbours) {
  Elements elements = rebuilt({{"", std::string(100'000, 'x')}});
  const Elements copy = elements;
  elements.insert(0, {.value = "before"});
  elements.insert(2, {.value = "after"});
  elements.erase(0);
  EXPECT_EQ(&elements.at(0).value.front(), &copy.at(0).value.front());
}

TEST(Elements, AreFreedLeafByLeafAndLeaveACopyWhole) {
  const Model model(10'000, {"", "v"});
  std::vector<Elements> garbage = {rebuilt(model)};
  Elements copy = garbage[0];
  copy.erase(5000);
  copy.insert(5000, {.value = "v"});
  int steps = 0;
  for (; !garbage.empty(); ++steps) Elements::freeSome(garbage);
  EXPECT_GT(steps, 10);
  expectEqual(copy, model);

  garbage = {std::exchange(copy, {})};
  for (steps = 0; !garbage.empty(); ++steps) Elements::freeSome(garbage);
  EXPECT_GE(steps, 10'000 / ElementLeaf::maxCount);
}

TEST(Elements, AnotherThreadMayReadAndDestroyACopy) {
  Random random = {.seed = 2};
  Elements elements;
  Model model;
  for (int round = 0; round < 5; ++round) {
    const std::jthread reader([copy = elements, before = model] { expectEqual(copy, before); });
    for (int i = 0; i < 1000; ++i) changeByPosition(elements, model, random, 5);
  }
}

}  // namespace
}  // namespace raft::redis::elements_test

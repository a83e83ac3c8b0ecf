// The keyspace and its tree, beside a std::map.
#include "redis/keyspace/keyspace.h"

#include <map>
#include <set>
#include <string>
#include <thread>

#include <gtest/gtest.h>

#include "redis/keyspace/keyspace_test_support.h"

namespace raft::redis::keyspace_test {
namespace {

using keyspace_support::loadBytes;
using keyspace_support::savedBytes;

std::string keyOf(std::uint64_t number) { return "k" + std::to_string(number); }

Keyspace filled(std::uint64_t count, Millis deadline = never) {
  Keyspace keys;
  keys.advance(1000, 7);
  for (std::uint64_t i = 0; i < count; ++i) keys.set(keyOf(i), "value", deadline);
  return keys;
}

Keyspace reloaded(const Keyspace& keys) {
  Keyspace loaded;
  EXPECT_TRUE(loadBytes(loaded, savedBytes(keys.freeze())));
  return loaded;
}

std::vector<std::string> scanned(const Keyspace& keys, std::uint64_t count) {
  std::vector<std::string> all;
  std::uint64_t cursor = 0;
  do {
    cursor = keys.scan(cursor, count, [&](const Item& item) { all.emplace_back(item.key()); });
    EXPECT_LT(cursor, std::uint64_t{1} << 53);
  } while (cursor != 0);
  return all;
}

using Places = std::set<std::pair<std::uint64_t, std::string>>;

void expectSame(const ItemTree& tree, const Places& places) {
  ASSERT_EQ(tree.size(), places.size());
  std::uint64_t index = 0;
  std::map<std::uint64_t, std::uint64_t> firstOfRank;
  for (const auto& [rank, key] : places) {
    firstOfRank.emplace(rank, index);
    ASSERT_EQ(tree.at(index).key(), key);
    ASSERT_EQ(tree.find({rank, key}), &tree.at(index++));
  }
  for (const auto& [rank, first] : firstOfRank) {
    ASSERT_EQ(tree.countBelow(rank), first);
    const Item* visited = nullptr;
    tree.visitFrom(rank, [&](std::uint64_t, const Item& item) { return (visited = &item, false); });
    ASSERT_EQ(visited, &tree.at(first));
  }
}

// Few ranks stand for hashes that collide, and for keys with one deadline.
TEST(ItemTree, KeepsItsOrderAndItsCopiesWhileItGrowsAndShrinks) {
  for (const std::uint64_t ranks : {1U, 7U, 1'000'000U}) {
    Random random = {.seed = ranks};
    ItemTree tree;
    Places places;
    for (const std::uint32_t share : {900'000U, 500'000U, 50'000U, 0U}) {
      const std::pair<ItemTree, Places> before = {tree, places};
      for (int i = 0; i < 6000; ++i) {
        const std::string key = keyOf(random.below(2000));
        const std::uint64_t rank = hashOf(key) % ranks;
        const bool adds = random.chance(share);
        const bool had = adds ? !places.emplace(rank, key).second : places.erase({rank, key}) == 1;
        const ItemPointer old =
            tree.exchange({rank, key}, adds ? Item::make(key, "") : ItemPointer());
        ASSERT_EQ(bool(old), had);
      }
      expectSame(tree, places);
      expectSame(before.first, before.second);
    }
    for (const auto& [rank, key] : places) ASSERT_TRUE(tree.exchange({rank, key}, {}));
    expectSame(tree, {});
  }
}

TEST(ItemTree, IsFreedInSmallSteps) {
  std::vector<ItemPointer> items;
  std::vector<ItemTree> trees(1);
  for (std::uint64_t i = 0; i < 2000; ++i) {
    items.push_back(Item::make(keyOf(i), ""));
    trees[0].exchange({hashOf(i), items.back()->key()}, items.back());
  }
  std::int64_t held = std::ssize(items);
  while (!trees.empty()) {
    ItemTree::freeSome(trees, [](const Item&) {});
    const std::int64_t left = std::ranges::count_if(items, &ItemPointer::isShared);
    ASSERT_LT(left, held);
    ASSERT_LE(held - left, 32);
    held = left;
  }
  EXPECT_EQ(held, 0);
}

// Applies each change to a map, a keyspace, and a twin that often comes from a snapshot.
class Model {
 public:
  explicit Model(std::uint64_t seed) : random_{.seed = seed} {}

  void step() {
    const std::string key = keyOf(random_.below(700));
    const std::uint64_t kind = random_.below(100);
    const bool isThere = map_.contains(key);
    const Millis deadline = random_.below(2) == 0 ? never : now_ + Millis(random_.below(300));
    if (kind < 10) return advance();
    if (kind < 60) {
      map_[key] = {text(), deadline};
      both([&](Keyspace& keys) { keys.set(key, map_[key].value, deadline); });
    } else if (kind < 75) {
      both([&](Keyspace& keys) { EXPECT_EQ(keys.erase(key), isThere); });
      map_.erase(key);
    } else if (!isThere) {
      return;
    } else if (kind < 85) {
      map_[key].deadline = deadline;
      both([&](Keyspace& keys) { keys.setDeadline(key, deadline); });
    } else {
      write(key);
    }
    if (isThere || map_.contains(key)) touched_.insert(key);
  }

  void clear() {
    both([](Keyspace& keys) { keys.clear(); });
    for (const auto& [key, entry] : map_) touched_.insert(key);
    map_.clear();
  }

  // Also begins to watch every key anew.
  void check() {
    std::map<std::string, Entry> found;
    for (const std::string& key : scanned(keys_, 7)) {
      found[key] = {std::string(keys_.find(key)->value()), keys_.find(key)->deadline()};
    }
    ASSERT_TRUE(found == map_);
    ASSERT_EQ(keys_.size(), map_.size());
    ASSERT_EQ(keys_.expiringCount(), std::ranges::count_if(map_, [](const auto& each) {
                return each.second.deadline != never;
              }));
    checkWatches();
    checkTwin();
    ASSERT_EQ(savedBytes(frozen_), frozenBytes_);
    frozen_ = keys_.freeze();
    frozenBytes_ = savedBytes(frozen_);
  }

 private:
  struct Entry {
    std::string value;
    Millis deadline = never;
    bool operator==(const Entry&) const = default;
  };

  void both(const std::function<void(Keyspace&)>& change) {
    change(keys_);
    change(twin_);
  }
  std::string text() {
    std::string out(random_.below(random_.below(20) == 0 ? 3000 : 20), 'a');
    if (!out.empty()) out.back() = static_cast<char>(random_.below(256));
    return out;
  }
  void advance() {
    now_ += Millis(random_.below(4));
    both([&](Keyspace& keys) { keys.advance(now_, 1); });
    std::erase_if(map_, [&](const auto& each) {
      return each.second.deadline < now_ && (touched_.insert(each.first), true);
    });
  }
  void write(const std::string& key) {
    std::string& value = map_[key].value;
    const std::uint64_t offset = random_.below(value.size() + 30);
    const std::string bytes = text();
    value.resize(std::max(value.size(), offset + bytes.size()));
    value.replace(offset, bytes.size(), bytes);
    both([&](Keyspace& keys) { keys.write(key, offset, bytes); });
  }
  void checkWatches() {
    int tooMany = 0;
    for (std::uint64_t i = 0; i < 700; ++i) {
      const std::string key = keyOf(i);
      const bool existed = watched_.contains(key);
      const bool hasChanged = keys_.hasChanged(key, frozen_.revision, existed);
      ASSERT_EQ(twin_.hasChanged(key, frozen_.revision, existed), hasChanged);
      if (hasChanged == touched_.contains(key)) continue;
      ASSERT_TRUE(hasChanged && !existed && !map_.contains(key)) << key;
      ++tooMany;
    }
    ASSERT_LE(tooMany, 5);
    watched_ = map_;
    touched_.clear();
  }
  void checkTwin() {
    ASSERT_EQ(savedBytes(twin_.freeze()), savedBytes(keys_.freeze()));
    twin_ = reloaded(twin_);
    ASSERT_EQ(twin_.digest(), keys_.digest());
    ASSERT_EQ(twin_.bytes(), keys_.bytes());
    ASSERT_EQ(twin_.nextDeadline(), keys_.nextDeadline());
    ASSERT_EQ(scanned(twin_, 100), scanned(keys_, 1));
    if (map_.empty()) return;
    Random same = random_;
    std::uint64_t passed = 0;
    ASSERT_EQ(twin_.randomItem(same, passed)->key(), keys_.randomItem(random_, passed)->key());
  }

  Random random_;
  Millis now_ = 1000;
  std::map<std::string, Entry> map_ = {};
  std::map<std::string, Entry> watched_ = {};
  std::set<std::string> touched_ = {};
  Keyspace keys_ = filled(0);
  Keyspace twin_ = filled(0);
  Keyspace::Frozen frozen_ = keys_.freeze();
  std::string frozenBytes_ = savedBytes(frozen_);
};

TEST(Keyspace, AgreesWithAMapAndWithItsSnapshots) {
  Model model(1);
  for (int round = 1; round <= 30; ++round) {
    for (int i = 0; i < 500; ++i) model.step();
    if (round % 12 == 0) model.clear();
    ASSERT_NO_FATAL_FAILURE(model.check()) << "round " << round;
  }
}

TEST(Keyspace, HidesExpiredKeysAtOnceAndFreesThemInSteps) {
  Keyspace keys = filled(3000, 2000);
  keys.set("late", "", 5000);
  keys.advance(2000, 0);
  EXPECT_EQ(keys.size(), 3001U);
  keys.advance(2001, 0);
  EXPECT_EQ(keys.nextDeadline(), 2000);
  EXPECT_EQ(keys.nextLiveDeadline(), 5000);
  EXPECT_EQ(keys.size(), 1U);
  EXPECT_EQ(scanned(keys, 10), std::vector<std::string>{"late"});
  Random random;
  std::uint64_t passed = 0;
  for (int i = 0; i < 5; ++i) EXPECT_EQ(keys.randomItem(random, passed)->key(), "late");
  EXPECT_GT(passed, 0U);
  EXPECT_EQ(reloaded(keys).bytes(), keys.bytes());
  for (int i = 0; i < 200; ++i) keys.advance(1, 0);
  EXPECT_EQ(keys.now(), 2001);
  EXPECT_EQ(keys.nextDeadline(), 5000);
  EXPECT_EQ(keys.bytes(), keyOverheadBytes + 4);
}

TEST(Keyspace, AScanFindsTheKeysThatStayWhileOthersComeAndGo) {
  Keyspace keys = filled(600);
  std::multiset<std::string> found;
  std::uint64_t cursor = 0;
  std::uint64_t other = 100;
  do {
    cursor = keys.scan(cursor, 5, [&](const Item& item) { found.emplace(item.key()); });
    for (int i = 0; i < 10; ++i, ++other) {
      keys.erase(keyOf(other));
      if (i < 7) keys.set(keyOf(other + 500), "");
    }
  } while (cursor != 0);
  for (std::uint64_t i = 0; i < 100; ++i) EXPECT_EQ(found.count(keyOf(i)), 1U) << i;
}

TEST(Keyspace, TheFirstSeedSaltsTheOrder) {
  Keyspace other;
  other.advance(1000, 8);
  other.advance(1000, 7);
  for (std::uint64_t i = 0; i < 20; ++i) other.set(keyOf(i), "value");
  EXPECT_NE(scanned(other, 10), scanned(filled(20), 10));
}

TEST(Keyspace, AWatchSeesAKeyThatCameAndWentHoweverMuchFollows) {
  for (const bool clears : {false, true}) {
    Keyspace keys = filled(0);
    const std::uint64_t watched = keys.revision();
    for (std::uint64_t i = 0; i < 5000; ++i) keys.set(keyOf(i), "");
    for (std::uint64_t i = 0; i < 5000 && !clears; ++i) keys.erase(keyOf(i));
    keys.clear();
    keys = reloaded(keys);
    for (std::uint64_t i = 0; i < 5000; ++i) {
      ASSERT_TRUE(keys.hasChanged(keyOf(i), watched, false));
      ASSERT_FALSE(keys.hasChanged(keyOf(i), keys.revision(), false));
    }
  }
}

TEST(Keyspace, AKeyThatHadExpiredBeforeTheWatchIsNoChange) {
  Keyspace keys = filled(1, 999);
  const std::uint64_t watched = keys.revision();
  EXPECT_FALSE(keys.erase("k0"));
  EXPECT_FALSE(keys.hasChanged("k0", watched, false));
  keys.advance(1001, 0);
  ASSERT_EQ(keys.bytes(), 0U);
  EXPECT_FALSE(keys.hasChanged("k0", watched, false));
}

TEST(Keyspace, AppendsSeldomMoveTheValue) {
  Keyspace keys = filled(1, 5000);
  int moves = 0;
  for (int i = 0; i < 3000; ++i) {
    const Item* before = keys.find("k0");
    keys.write("k0", before->value().size(), "0123456789");
    moves += keys.find("k0") != before ? 1 : 0;
  }
  EXPECT_LT(moves, 50);
}

TEST(Keyspace, OverwritesAValueInPlaceUnlessACopyHoldsItOrItWouldWasteMemory) {
  Keyspace keys;
  keys.set("key", std::string(100, 'a'), 5000);
  const Item* first = keys.find("key");
  keys.set("key", first->value().substr(5), 6000);
  EXPECT_EQ(keys.find("key"), first);
  EXPECT_EQ(keys.nextDeadline(), 6000);
  const Keyspace copy = keys;
  keys.set("key", std::string(95, 'b'));
  EXPECT_EQ(copy.find("key")->value(), std::string(95, 'a'));
  EXPECT_EQ(keys.expiringCount(), 0U);
  const Item* second = keys.find("key");
  keys.set("key", "short");
  EXPECT_NE(keys.find("key"), second);
}

TEST(Keyspace, TheDigestTellsEachPartOfAnItem) {
  const auto digestOf = [](std::string_view key, const std::string& value, Millis deadline) {
    Keyspace keys = filled(0);
    keys.set(key, value, deadline);
    return keys.digest();
  };
  const std::string a(1024, 'a');
  const std::string b(1024, 'b');
  const std::set digests = {digestOf("k", a + b, never), digestOf("k", b + a, never),
                            digestOf("l", a + b, never), digestOf("k", a + b, 9999)};
  EXPECT_EQ(digests.size(), 4U);
}

TEST(Keyspace, AnotherThreadSavesAndDestroysWhatIsFrozen) {
  Keyspace keys = filled(1000, 5000);
  for (int round = 0; round < 5; ++round) {
    const std::string expected = savedBytes(keys.freeze());
    std::string saved;
    std::thread saver([&saved, frozen = keys.freeze()]() mutable {
      saved = savedBytes(frozen);
      frozen = {};
    });
    for (std::uint64_t i = 0; i < 2000; ++i) keys.write(keyOf(i % 1000), i % 5, keyOf(i + round));
    saver.join();
    EXPECT_EQ(saved, expected);
  }
}

Keyspace small() {
  Keyspace keys = filled(2, 2000);
  keys.erase("k0");
  keys.set("a", "b");
  return keys;
}

TEST(Keyspace, ASnapshotKeepsItsBytes) {
  std::string hex;
  for (const unsigned char byte : savedBytes(small().freeze())) {
    hex += {"0123456789abcdef"[byte >> 4], "0123456789abcdef"[byte & 15]};
  }
  EXPECT_EQ(hex,
            "0115df177b2330ae12e8030000000000000400000000000000"
            "00000000000000000100000000000000"
            "a9f1df2ba15630b601000000000000000000000000000000"
            "0200000000000000"
            "00ffffffffffffff7f040000000000000001000000010000006162"
            "00d007000000000000020000000000000002000000050000006b3176616c7565");
}

TEST(Keyspace, LoadsADamagedSnapshotExactlyOrNotAtAll) {
  const std::string bytes = savedBytes(small().freeze());
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    Keyspace cut;
    EXPECT_FALSE(loadBytes(cut, bytes.substr(0, i))) << i;
    for (const int bits : {0x01, 0x80, 0xff}) {
      std::string damaged = bytes;
      damaged[i] = static_cast<char>(damaged[i] ^ bits);
      Keyspace keys;
      if (!loadBytes(keys, damaged)) continue;
      EXPECT_EQ(savedBytes(keys.freeze()), damaged) << i;
      EXPECT_NE(keys.digest(), small().digest()) << i;
    }
  }
}

}  // namespace
}  // namespace raft::redis::keyspace_test

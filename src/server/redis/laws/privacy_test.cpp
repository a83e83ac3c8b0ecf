// A user's replies, pushes and errors do not depend on data that it may not read, and it changes
// nothing that it may not write. The two layouts are those of docs/server/users.md.
#include <algorithm>
#include <array>

#include <gmock/gmock.h>

#include "raft/effort_test_support.h"
#include "redis/laws/member_test_support.h"
#include "redis/seeds_test_support.h"

namespace raft::redis::laws::privacy_test {
namespace {

struct Layout {
  std::string_view rules;
  DatabaseIndex own;
  bool (*mayWrite)(int database, std::string_view key);
  bool hasPrefixes;
};

// DBSIZE and the cursor of SCAN depend on all keys of a database, so the second layout denies them.
constexpr auto layouts = std::to_array<Layout>({
    {"db=1 ~* &* +@all -@admin", 1, [](int database, auto) { return database == 1; }, false},
    {"db=0,1 ~a:* %R~r:* %W~w:* &a:* &__key* +@all -@admin -scan -dbsize", 0,
     [](int database, std::string_view key) {
       return database < 2 && (key.starts_with("a:") || key.starts_with("w:"));
     },
     true},
});

bool writesItsKeysAlone(const CommandSpec& row) {
  const bool hasKeys = row.keys.first != 0 || row.has(CommandSpec::MovableKeys);
  return row.has(CommandSpec::Write) && hasKeys && row.operands != Operands::Move &&
         row.operands != Operands::Copy;
}

// `ann` knows no other password.
bool isNoLogin(const CommandSpec& row) {
  return !row.is(CommandKind::Auth) && !row.is(CommandKind::Hello);
}

// One of two worlds, which differ only in what `ann` may not read.
struct World {
  World(const Moment& now, const Layout& layout, const std::vector<Texts>& greeting)
      : member(now, layout.rules), ann(member, 1, greeting) {
    member.useAllDatabases();
  }

  Member member;
  Client ann;
};

class Trial {
 public:
  explicit Trial(std::uint64_t seed) : seed_(seed) {}

  void step() {
    now_.advance(random_);
    for (World& world : worlds_) {
      world.member.enter(now_);
      world.member.tidy();
      const bool isRestricted = world.ann.session->subscriber.isRestricted();
      if (world.ann.isCutOff() || (isRestricted && now_.seed % 4 == 0)) world.ann.reconnect();
    }
    writeHiddenData();
    const Drawn shared = shared_.draw();
    for (World& world : worlds_) {
      // A garbled command may copy a hidden key.
      if (!shared.isGarbled) world.member.apply(shared.words, layout_.own);
      world.member.tidy();
    }
    actAsAnn();
  }

 private:
  void writeHiddenData() {
    Member& member = worlds_.at(random_.below(2)).member;
    member.apply(ofAnyOwner_.draw().words, layout_.hasPrefixes || random_.below(2) == 0 ? 2 : 0);
    if (!layout_.hasPrefixes) return;
    member.apply(hidden_.draw().words, DatabaseIndex(random_.below(2)));
    // The right to write shows that a key exists, its type and its size, but not its value.
    if (random_.below(4) != 0) return;
    worlds_[0].member.apply({"SET", "w:string0", "x"});
    worlds_[1].member.apply({"SET", "w:string0", "y"});
    worlds_[0].member.apply({"HSET", "w:hash0", "f0", "x"});
    worlds_[1].member.apply({"HSET", "w:hash0", "f0", "y"});
    worlds_[0].member.apply({"RPUSH", "w:list0", "0"});
    worlds_[1].member.apply({"RPUSH", "w:list0", "1"});
  }

  void actAsAnn() {
    std::vector<Texts> words = wordsOf(ofAnn_.draw(1, random_.below(4) == 0 ? 6 : 1));
    if (words.size() > 1 && random_.below(2) == 0) words = inTransaction(words);
    if (worlds_[0].ann.session->transaction && random_.below(3) == 0) words.push_back({"EXEC"});
    const auto before = forbidden();
    Texts& heard = worlds_[0].member.replica.heard;
    heard.clear();
    EXPECT_EQ(worlds_[0].ann.send(words), worlds_[1].ann.send(words));
    EXPECT_EQ(forbidden(), before);
    const auto isForeign = [](const std::string& each) { return each.contains("message b:"); };
    EXPECT_FALSE(layout_.hasPrefixes && std::ranges::any_of(heard, isForeign));
    if (testing::Test::HasFailure()) ADD_FAILURE() << shown(words);
  }

  std::tuple<Contents, std::uint64_t, bool> forbidden() const {
    const Dataset& data = worlds_[0].member.data();
    Contents contents = contentsOf(data);
    std::erase_if(contents, [&](const auto& each) {
      return layout_.mayWrite(each.first.first, each.first.second);
    });
    return std::tuple(contents, data.users.digest(), data.settings == settings_);
  }

  std::vector<Texts> greeting() const {
    std::vector<Texts> all = {Client::ann, {"SELECT", std::to_string(layout_.own)}};
    if (seed_ % 3 == 0) return all;
    all.append_range(
        std::vector<Texts>{{"HELLO", "3"}, {"PSUBSCRIBE", "*"}, {"PSUBSCRIBE", "a:*", "__key*"}});
    all.push_back(seed_ % 3 == 1 ? Texts{"CLIENT", "TRACKING", "ON", "BCAST"}
                                 : Texts{"CLIENT", "TRACKING", "ON"});
    return all;
  }

  const std::uint64_t seed_;
  const Layout& layout_ = layouts.at(seed_ % 2);
  Random random_ = {.seed = seed_};
  Moment now_ = {};
  Generator ofAnn_{seed_, now_.clock, {isNoLogin, {"a:", "a:", "a:", "r:", "w:", "b:"}}};
  Generator shared_{seed_, now_.clock, {writesItsKeysAlone, {"a:", "r:"}}};
  Generator hidden_{seed_, now_.clock, {writesItsKeysAlone, {"b:"}}};
  Generator ofAnyOwner_{seed_, now_.clock, {writesItsKeysAlone, {"a:", "b:", "r:"}}};
  std::array<World, 2> worlds_ = {World(now_, layout_, greeting()),
                                  World(now_, layout_, greeting())};
  const ClusterSettings settings_ = worlds_[0].member.data().settings;
};

TEST(Seeded, NoUserLearnsOrChangesWhatItsRulesForbid) {
  seeds_support::forEachSeed(2 + scaled(100), [](std::uint64_t seed) {
    Trial trial(seed);
    for (int step = 0; step < 200 && !HasFailure(); ++step) trial.step();
  });
}

}  // namespace
}  // namespace raft::redis::laws::privacy_test

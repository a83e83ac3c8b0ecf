// Which scripts the cache keeps.
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/lua/eval_test_support.h"

namespace raft::redis::script_room_test {
namespace {

constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20;

class ScriptRoom : public eval_support::ScriptTest {
 protected:
  static std::string large(int number) {
    return std::string("--").append(std::to_string(number)).append(mebibyte - 1000, ' ');
  }
  void loadLarge(int count) {
    for (int i = 0; i < count; ++i) say({"SCRIPT", "LOAD", large(i)});
  }
  const ScriptCache& scripts() const { return store.data().scripts; }
};

TEST_F(ScriptRoom, OnlyVersion4LimitsTheNumberOfScripts) {
  using enum ScriptCache::Pool;
  for (const ScriptCache::Pool pool : {Loaded, Reused, Evaluated}) {
    ScriptCache cache;
    const auto use = [&](const std::string& text, MachineVersion version) {
      cache.use(sha1Hex(text), text, pool, version);
    };
    for (std::uint64_t i = 0; i <= maxScriptsPerPool; ++i) use(std::to_string(i), 5);
    EXPECT_NE(cache.find(sha1Hex("0")), nullptr);
    use("last", 4);
    EXPECT_EQ(cache.find(sha1Hex("0")), nullptr);
  }
}

TEST_F(ScriptRoom, InheritedScriptsStayExceptUnderVersion4) {
  context.version = 3;
  loadLarge(18);
  context.version = 5;
  eval("return 1");
  EXPECT_EQ(scripts().size(), 18U + 1);
  context.version = 4;
  eval("return 2");
  EXPECT_EQ(scripts().size(), 16U + 2);
}

TEST_F(ScriptRoom, IdleScriptsGiveWayToData) {
  header.limits.memoryBytes = 20 * mebibyte;
  loadLarge(22);
  EXPECT_EQ(scripts().size(), 20U);
  EXPECT_EQ(say({"EVALSHA", sha1Hex(large(2)), "0"}), "$-1");
  for (const auto& [key, left] : {std::pair("a", 17U), {"b", 16U}, {"c", 16U}}) {
    EXPECT_EQ(say({"SET", key, std::string(3 * mebibyte, 'x')}), "+OK");
    EXPECT_EQ(scripts().size(), left);
  }
  EXPECT_EQ(say({"SCRIPT", "EXISTS", sha1Hex(large(2)), sha1Hex(large(3))}), "*2 :1 :0");
}

TEST_F(ScriptRoom, ThoseOfEvalStayWhileTheirPoolHasBytes) {
  for (int i = 0; i < 17; ++i) eval(large(i));
  EXPECT_EQ(scripts().size(), 16U);
  header.isTransaction = true;
  EXPECT_TRUE(say({"EVALSHA", sha1Hex(large(0)), "0"}).starts_with("-EXECABORT"));
}

TEST_F(ScriptRoom, AFullPoolIsTheSameAfterAnUndoAndAfterASnapshot) {
  for (int i = 0; i < 16; ++i) eval(large(i));
  Store loaded;
  ASSERT_TRUE(keyspace_support::loadBytes(loaded, keyspace_support::savedBytes(store)));
  refuses(large(16) + "\nredis.call('info')", "does not support");
  EXPECT_EQ(store.digest(), loaded.digest());
  std::string request = beginRequest({});
  appendCommand(request, std::vector<std::string_view>{"EVAL", large(17), "0"});
  ++context.index;
  EXPECT_EQ(store.apply(context, request), loaded.apply(context, request));
  EXPECT_TRUE(scripts().hasDropped());
  EXPECT_EQ(store.digest(), loaded.digest());
}

}  // namespace
}  // namespace raft::redis::script_room_test

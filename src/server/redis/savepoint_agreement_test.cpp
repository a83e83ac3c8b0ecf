// Commands that never meet a savepoint are the reference for one that is kept or rolled back.
#include <algorithm>
#include <map>
#include <utility>

#include <gmock/gmock.h>

#include "raft/effort_test_support.h"
#include "redis/eviction.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/random_commands_test_support.h"
#include "redis/request.h"
#include "redis/savepoint.h"
#include "redis/seeds_test_support.h"
#include "redis/store.h"

namespace raft::redis::savepoint_agreement_test {
namespace {

using random_commands::Command;
using Commands = std::vector<Command>;
using Texts = std::vector<std::string>;
using Words = std::vector<std::string_view>;

// These change a key's type, a large string, or what lies outside the keys.
constexpr auto morePatterns = std::to_array<std::string_view>(
    {"RENAME lK zK", "SET lK V", "COPY zK zK DB K REPLACE", "PEXPIRE xK N", "XGROUP DESTROY xK g",
     "SETRANGE bK 5000 V", "PERSIST bK", "DEL bK", "SCRIPT LOAD return", "SCRIPT FLUSH",
     "CONFIG SET notify-keyspace-events KEAn", "CONFIG SET notify-keyspace-events Egx"});

// More keys expire than the next request frees at its start, so its commands meet the rest.
Command massExpiry() {
  return {"EVAL",
          "for i = 1, ARGV[1] do redis.call('set', i, 1, 'px', 1) end "
          "for i = 0, 3 do redis.call('set', 's' .. i, 1, 'px', 2) redis.call('pexpire', 'l' .. i, "
          "2) end",
          "0", std::to_string(maxKeysFreedAtNewTime)};
}

Commands drawCommands(Random& random, MachineVersion version) {
  Commands commands;
  for (std::uint64_t left = 1 + random.below(12); left > 0; --left) {
    Command command = random_commands::drawCommand(random);
    if (!resolve(Words(command.begin(), command.end()), version) || random.below(6) == 0) {
      command = random_commands::fillIn(morePatterns.at(random.below(morePatterns.size())), random);
    } else if (random.below(10) == 0) {
      command = random_commands::asScript({command});
    }
    commands.push_back(std::move(command));
  }
  if (random.below(100) == 0) commands.push_back(massExpiry());
  return commands;
}

// What a member hears. It serves blocked clients after the request, so only the first change of a
// key counts.
struct Heard {
  Texts wokenKeys = {};
  bool wakesAll = false;
  Texts messages = {};
  std::uint64_t expiredKeys = 0;

  auto fields() const { return std::tie(wokenKeys, wakesAll, messages, expiredKeys); }
};

Observer observerFor(Heard& heard) {
  const auto publisher = [&heard](const char* kind) {
    return [&heard, kind](std::string_view channel, std::string_view text) {
      heard.messages.push_back(std::string(kind).append(channel).append(" ").append(text));
    };
  };
  const auto wake = [&heard](std::string_view key) {
    if (std::ranges::count(heard.wokenKeys, key) == 0) heard.wokenKeys.emplace_back(key);
  };
  return {.onKeyChanged = wake,
          .onAllKeysChanged = [&heard] { heard.wakesAll = true; },
          .onPublish = publisher("message "),
          .onShardPublish = publisher("smessage "),
          .onExpired = [&heard] { ++heard.expiredKeys; }};
}

// The rest are pipelines, in which only some commands get a savepoint.
bool isTransaction(const Context& context) { return context.seed % 4 != 0; }

// Runs commands without a Store, which would choose the savepoints itself.
struct Bare {
  Bare() { data.setObserver(&observer); }

  void begin(const Context& context) {
    heard = {};
    request = {.version = context.version,
               .random = {.seed = context.seed},
               .observer = &observer,
               .isTransaction = isTransaction(context)};
    const std::uint64_t salt = request.random.next();
    for (Keyspace& keys : data.databasesInUse())
      keys.advance(context.time / std::chrono::milliseconds(1), salt);
  }

  Texts run(const Commands& commands) {
    Texts replies;
    request.database = 0;
    for (const Command& command : commands) {
      const Words words(command.begin(), command.end());
      Reply reply(replies.emplace_back(), Protocol::Resp2);
      execute(*resolve(words, request.version).value(), WriteCall{words, reply, data, request});
    }
    return replies;
  }

  Heard heard = {};
  Observer observer = observerFor(heard);
  Dataset data = {};
  RequestState request = {};
};

Texts runInStore(Store& store, const Context& context, const Commands& commands) {
  std::string request = beginRequest({.isTransaction = isTransaction(context)});
  for (const Command& each : commands) appendCommand(request, Words(each.begin(), each.end()));
  const std::string answer = store.apply(context, request);
  std::string_view rest = answer;
  if (isTransaction(context)) takeReply(rest);
  Texts replies;
  while (!rest.empty()) replies.emplace_back(takeReply(rest));
  return replies;
}

auto stateOf(const Dataset& data) {
  return std::tuple(data.digest(), data.bytes(), evictableBytes(data), data.nextDeadline(),
                    hashOf(keyspace_support::savedBytes(data.freeze())));
}

class WithoutASavepoint : public testing::Test {
 protected:
  // `run` must do to `data` and `heard` what the commands do without a savepoint.
  void compare(std::uint64_t seed, const Dataset& data, const Heard& heard,
               const std::function<Texts(const Context&, const Commands&, Random&)>& run) {
    Random random = {.seed = seed};
    const MachineVersion version = seed % 4 == 0 ? MachineVersion{3} : latestVersion;
    Bare reference;
    for (std::uint64_t index = 1; index <= 100; ++index) {
      const Context context = {index, std::chrono::milliseconds(20 * index), random.next(),
                               version};
      const Commands commands = drawCommands(random, version);
      const auto shown = [&] { return testing::PrintToString(std::pair(index, commands)); };
      reference.begin(context);
      ASSERT_EQ(run(context, commands, random), reference.run(commands)) << shown();
      ASSERT_EQ(heard.fields(), reference.heard.fields()) << shown();
      ASSERT_EQ(stateOf(data), stateOf(reference.data)) << shown();
      seen_["woken keys"] += heard.wokenKeys.size();
      seen_["all woken"] += heard.wakesAll ? 1 : 0;
      seen_["messages"] += heard.messages.size();
      seen_["expired keys"] += heard.expiredKeys;
    }
  }

  void TearDown() override {
    if (HasFailure() || !seeds_support::areSeedsUsual()) return;
    for (const auto& [what, count] : seen_) EXPECT_GT(count, 10U) << what;
  }

 private:
  std::map<std::string, std::uint64_t> seen_;
};

TEST_F(WithoutASavepoint, AllIsAsWithOneThatIsKept) {
  seeds_support::forEachSeed(3 + scaled(17), [&](std::uint64_t seed) {
    Heard heard;
    const Observer observer = observerFor(heard);
    Store store(&observer);
    compare(seed, store.data(), heard, [&](const auto& context, const auto& commands, Random&) {
      heard = {};
      return runInStore(store, context, commands);
    });
  });
}

TEST_F(WithoutASavepoint, AllIsAsAfterOneThatIsRolledBack) {
  seeds_support::forEachSeed(3 + scaled(17), [&](std::uint64_t seed) {
    Bare bare;
    compare(seed, bare.data, bare.heard,
            [&](const auto& context, const auto& commands, Random& random) {
              bare.begin(context);
              Savepoint savepoint(bare.data, bare.request);
              bare.run(drawCommands(random, context.version));
              savepoint.rollBack();
              return bare.run(commands);
            });
  });
}

}  // namespace
}  // namespace raft::redis::savepoint_agreement_test

// Commands give the same replies, events and data alone, in a pipeline, and in a transaction.
#include <algorithm>
#include <set>
#include <tuple>

#include <gmock/gmock.h>

#include "raft/effort_test_support.h"
#include "redis/laws/member_test_support.h"
#include "redis/seeds_test_support.h"

namespace raft::redis::laws::batches_test {
namespace {

// One way to send the commands, at a member of its own.
struct Way {
  Way(const Moment& now, const std::vector<Texts>& greeting)
      : member(now, "~a:* %R~b:* &* +@all db=0,1"), client(member, 1, greeting) {
    member.useAllDatabases();
  }

  void enter(const Moment& now) {
    member.enter(now);
    if (client.isCutOff()) client.reconnect();
  }

  // An entry frees expired keys and a read does not, so only the events of commands have an order.
  auto outcome() {
    member.tidy();
    Texts heard = std::exchange(member.replica.heard, {});
    std::set<std::string> others;  // such as the keys that wake blocked clients
    std::erase_if(heard, [&](const std::string& each) {
      if (!each.contains("message ")) others.insert(each);
      return !each.contains("message ");
    });
    const auto expiries = std::ranges::stable_partition(
        heard, [](const std::string& each) { return !each.contains("expired"); });
    std::ranges::sort(expiries);
    return std::tuple(contentsOf(member.data()), heard, others);
  }

  Member member;
  Client client;
};

// Eviction draws from the request's seed, too.
bool isByChance(const CommandSpec& row) {
  return row.hasTrait(trait::byChance) || row.is(CommandKind::SetConfig);
}

std::vector<Texts> drawGreeting(std::uint64_t seed) {
  return {seed % 4 == 0 ? Client::ann : Client::admin, {"HELLO", seed % 3 == 0 ? "3" : "2"}};
}

Texts withoutPushes(Texts values) {
  std::erase_if(values, isPush);
  return values;
}

// A refusal before the store, or a limit, would end the whole transaction.
bool fitsTransaction(const Texts& words, const std::string& reply, Client& scratch) {
  const Texts replies = scratch.send({{"MULTI"}, words, {"DISCARD"}});
  return replies.at(1) == "+QUEUED\r\n" && !reply.contains(nothingHasChanged) &&
         !reply.starts_with("-NOPERM");
}

void compareWithTransactions(std::uint64_t seed) {
  Random random = {.seed = seed};
  Moment now;
  // A change of the users may end the session.
  const auto admits = [](const CommandSpec& row) {
    return runsInStore(row) && !isByChance(row) && !row.hasTrait(trait::onlyForAdmin) &&
           !row.is(CommandKind::Watch);
  };
  Generator generator(seed, now.clock, {.admits = admits, .scriptsArePlain = true});
  Way alone(now, drawGreeting(seed));
  Way together(now, drawGreeting(seed));
  Client scratch(alone.member, 2);
  for (int step = 0; step < 60 && !testing::Test::HasFailure(); ++step) {
    now.advance(random);
    for (Way* way : {&alone, &together}) way->enter(now);
    std::vector<Texts> commands;
    Texts replies;
    for (const Texts& words : wordsOf(generator.draw(1, 10))) {
      const std::string reply = alone.client.send({words}).at(0);
      if (!fitsTransaction(words, reply, scratch)) continue;
      commands.push_back(words);
      replies.push_back(reply);
    }
    EXPECT_EQ(elementsOf(together.client.send(inTransaction(commands)).back()), replies);
    EXPECT_EQ(together.outcome(), alone.outcome());
    if (testing::Test::HasFailure()) ADD_FAILURE() << shown(commands);
  }
}

// A report or a log may describe the connection's buffers. An invalidation may close the
// connection, and that follows a whole request.
void compareWithPipelines(std::uint64_t seed) {
  Random random = {.seed = seed};
  Moment now;
  const auto admits = [](const CommandSpec& row) {
    return !isByChance(row) && !row.has(CommandSpec::Report) && row.name != "acl|log" &&
           !row.is(CommandKind::Tracking);
  };
  Generator generator(seed, now.clock, {.admits = admits, .scriptsArePlain = true});
  Way alone(now, drawGreeting(seed));
  Way together(now, drawGreeting(seed));
  for (int step = 0; step < 60 && !testing::Test::HasFailure(); ++step) {
    now.advanceHarshly(random);
    now.limits.replyBytes = std::max<std::uint64_t>(now.limits.replyBytes, 1500);  // for HELP
    for (Way* way : {&alone, &together}) way->enter(now);
    std::vector<Texts> commands = wordsOf(generator.draw(1, 6));
    while (random.below(2) == 0) {
      const std::vector<Texts> more = wordsOf(generator.draw(1, 3));
      commands.append_range(random.below(3) == 0 ? more : inTransaction(more));
    }
    Texts replies;
    for (const Texts& words : commands) replies.append_range(alone.client.send({words}));
    EXPECT_EQ(withoutPushes(together.client.send(commands)), withoutPushes(replies));
    EXPECT_EQ(together.outcome(), alone.outcome());
    if (testing::Test::HasFailure()) ADD_FAILURE() << shown(commands);
    for (Way* way : {&alone, &together}) {
      if (way->client.session->subscriber.isRestricted()) way->client.reconnect();
    }
  }
}

TEST(Seeded, CommandsDoTheSameAloneAndInATransaction) {
  seeds_support::forEachSeed(2 + scaled(100), compareWithTransactions);
}

TEST(Seeded, CommandsDoTheSameAloneAndInAPipeline) {
  seeds_support::forEachSeed(2 + scaled(100), compareWithPipelines);
}

}  // namespace
}  // namespace raft::redis::laws::batches_test

// The whole server on the simulator: seeded runs.
#include "simulator/run.h"

#include <array>
#include <vector>

#include <gmock/gmock.h>

#include "node/simulator/seeds.h"
#include "raft/effort_test_support.h"
#include "simulator/world.h"

namespace raft::simulator::run_test {
namespace {

// What the rows are meant to bring about.
constexpr std::array effects{"kills",
                             "power cuts",
                             "pauses",
                             "partitions",
                             "stalls",
                             "crashes in a job of the log",
                             "clean stops",
                             "transfers",
                             "snapshots on request",
                             "snapshots fetched",
                             "rewinds",
                             "rewinds behind a snapshot",
                             "rewinds with uncommitted entries",
                             "calls not done",
                             "calls unknown",
                             "clients vanished",
                             "clients refused",
                             "sockets paused",
                             "reads",
                             "long reads",
                             "writes",
                             "transactions",
                             "watched keys changed",
                             "scripts",
                             "jobs popped",
                             "jobs moved",
                             "jobs delivered again",
                             "pops timed out",
                             "pops that excuse no loss",
                             "messages received",
                             "streams followed",
                             "commands of the table",
                             "replies in pipelines",
                             "pipelined transactions",
                             "pipelined transactions aborted",
                             "pipelined pops",
                             "pipelined denials",
                             "pages cached",
                             "pages refused",
                             "locks released",
                             "unions stored",
                             "users deleted",
                             "default switched off",
                             "an element must pass",
                             "a message must pass",
                             "a pop is denied after a wait",
                             "a change of users must be denied",
                             "logs of popsRedelivered",
                             "logs of subscribersDropped",
                             "logs of slowClientDropped",
                             "logs of clientsDismissed"};

void expectEffects(node::simulator::Counters& all) {
  std::vector<std::string> lacking(effects.begin(), effects.end());
  for (const std::string what : {"a login", "a SELECT", "a read", "a write", "a script", "an EXEC",
                                 "a pop", "a subscription", "a session's command"}) {
    lacking.insert(lacking.end(), {what + " must pass", what + " must be denied"});
  }
  std::erase_if(lacking,
                [&](const std::string& name) { return all.contains(name) && all.at(name) >= 3; });
  EXPECT_THAT(lacking, testing::IsEmpty());
  EXPECT_GT(all["calls done"], all["calls not done"] + all["calls unknown"]);
}

TEST(Seeded, NoRunOfTheServerFails) {
  node::simulator::runChosenSeeds(runServer, node::simulator::Profile::Server, 300, expectEffects);
}

TEST(Seeded, RunsWithACacheFindEachFaultOfVersion4) {
  std::vector<const char*> lacking{"a session is evicted", "a rate limit's counter",
                                   "SET that does not fit: OOM",
                                   "ZUNIONSTORE that does not fit: OOM the data would grow"};
  for (std::uint64_t seed = 1; seed <= 200 && !lacking.empty(); ++seed) {
    const std::string failure = runCache(seed, 4).failure;
    std::erase_if(lacking, [&](const char* words) { return failure.contains(words); });
  }
  EXPECT_THAT(lacking, testing::IsEmpty());
}

// The unacknowledged reply to a client that has vanished keeps the member from stopping at once.
TEST(AStoppingServer, LetsNoPopTimeOutBesideAJob) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    World world(seed);
    world.timeline.run(3s);
    world.insist({{"CONFIG", "SET", "redelivery", "yes"}});
    std::vector<Answer> answers;
    const auto send = [&](const Words& command) -> Client& {
      Client& client = world.newClient();
      client.onlyServer = 0;
      client.call({command}, [&](const Answer& answer) { answers.push_back(answer); });
      world.timeline.run(100ms);
      return client;
    };
    send({"BLPOP", "queue", "0"}).leave(Departure::Vanish);
    send({"BLPOP", "queue", "0.6"});
    send({"RPUSH", "queue", "first"}).leave(Departure::Close);
    world.servers[0].process->stop();
    send({"RPUSH", "queue", "second"});
    world.timeline.run(2s);
    ASSERT_EQ(answers.size(), 4U);
    for (const Answer& answer : answers)
      EXPECT_FALSE(answer.call.isDone() && answer.reply.kind == RespReply::Kind::Null) << seed;
  }
}

TEST(Seeded, OneSeedGivesOneRunOfTheServer) {
  for (std::uint64_t seed = 1; seed <= scaled(20); ++seed) {
    EXPECT_EQ(runServer(seed).fingerprint, runServer(seed).fingerprint) << seed;
  }
  EXPECT_NE(runServer(1).fingerprint, runServer(2).fingerprint);
}

}  // namespace
}  // namespace raft::simulator::run_test

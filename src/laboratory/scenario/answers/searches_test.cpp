#include "scenario/answers/searches.h"

#include <string>

#include <gtest/gtest.h>

#include "scenario/run/run_test_support.h"

namespace raft::scenario::searches_test {
namespace {

// The log without its snapshot, entry by entry.
Log spelledOut(const Log& log, const Log& committed) {
  Log out;
  for (Index i = 1; i <= log.lastIndex(); ++i)
    out.append(i <= log.baseIndex() ? committed[i] : log[i]);
  out.takeChange();
  return out;
}

// Leaders are cut off with entries that others replace, and servers restart from snapshots.
const std::string stormy = R"(servers: 3
snapshot after: 7
entries kept: 2
disk latency: 0..3 ms
network: {latency: 1..9 ms, loss: 5 %}
clients: [{session: on, commands: [put x 1, get y], requests: 999, timeout: 40 ms, interval: 60 ms}]
steps:
  - {every: 500..900 ms, partition: [[leader], [others]], propose: [put z 1, put x 1]}
  - {every: 700..1100 ms, heal: all}
  - {every: 600..900 ms, crash: a follower}
  - {every: 300..400 ms, restart: all}
until: 4 s
)";

void expectAsFromScratch(Searches& kept, const sim::World& world, const Log& committed) {
  Log previous;
  for (const ServerId id : ServerSet::firstServers(world.size())) {
    const Log whole = spelledOut(world.server(id).log, committed);
    const Log log = kept.whole({id}, world.server(id).log, committed);
    ASSERT_EQ(log.from(1), whole.from(1));
    ASSERT_EQ(kept.agree(1, previous, id, log), previous.from(1) == whole.from(1));
    previous = log;
    const EntryPattern rare{.command = "put z 1"};
    ASSERT_EQ(kept.first(rare, {id}, log), indexOf(rare, whole, whole.lastIndex()));
    Log applied = log;
    applied.truncateFrom(world.server(id).lastApplied + 1);
    const EntryPattern frequent{.command = "put x 1"};
    ASSERT_EQ(kept.carriedOut(frequent, id, applied, world.machine(id)),
              Searches().carriedOut(frequent, id, applied, world.machine(id)));
  }
}

// Further searches of these use an index.
Searches afterManySearches() {
  Searches searches;
  for (std::size_t i = 0; i < Searches::manySearches; ++i) {
    const EntryPattern other{.command = "get k" + std::to_string(i)};
    EXPECT_EQ(searches.first(other, {}, {}), std::nullopt);
    EXPECT_TRUE(searches.carriedOut(other, 1, {}, {}).empty());
  }
  return searches;
}

TEST(Searches, ThatContinueFindWhatNewOnesFind) {
  const Scenario scenario = read(stormy);
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    scenario::Run run(scenario, {.seed = seed});
    Searches kept;
    Searches indexed = afterManySearches();
    Log committed;
    for (std::uint64_t event = 0; !run.done(); ++event) {
      run.advance();
      for (const ServerId id : ServerSet::firstServers(3)) {
        const Server& server = run.world().server(id);
        if (server.commitIndex <= committed.lastIndex()) continue;
        committed.append(server.log.between(committed.lastIndex() + 1, server.commitIndex));
      }
      // Much may change between two searches.
      if (event % (seed * seed * seed) != 0) continue;
      ASSERT_NO_FATAL_FAILURE(expectAsFromScratch(kept, run.world(), committed)) << seed;
      ASSERT_NO_FATAL_FAILURE(expectAsFromScratch(indexed, run.world(), committed)) << seed;
    }
    EXPECT_GT(run.world().server(1).log.baseIndex(), Index(0));
  }
}

// A search that read the old entries again would find the one that this test changes in place.
TEST(Searches, ReadOnlyWhatIsNew) {
  Log log;
  log.append({.term = 1, .command = Command(std::string_view("put a 1"))});
  const EntryPattern wanted{.command = "put z 1"};
  const Entry found{.term = 1, .command = Command(std::string_view("put z 1"))};
  Searches searches;
  EXPECT_EQ(searches.first(wanted, {}, log), std::nullopt);
  EXPECT_TRUE(searches.carriedOut(wanted, 1, log, {}).empty());
  const_cast<Entry&>(log[1]) = found;
  log.append(found);
  EXPECT_EQ(searches.first(wanted, {}, log), Index(2));
  EXPECT_EQ(searches.carriedOut(wanted, 1, log, {}), std::vector<Index>{2});
}

TEST(Searches, ForManyCommandsReadTheLogOnce) {
  Log log;
  log.append({.term = 1, .command = Command(std::string_view("put a 1"))});
  Searches searches = afterManySearches();
  EXPECT_EQ(searches.first({.command = "put a 1"}, {}, log), Index(1));
  EXPECT_EQ(searches.carriedOut({.command = "put a 1"}, 1, log, {}), std::vector<Index>{1});
  const Entry found{.term = 1, .command = Command(std::string_view("put z 1"))};
  const_cast<Entry&>(log[1]) = found;
  log.append(found);
  EXPECT_EQ(searches.first({.command = "put z 1"}, {}, log), Index(2));
  EXPECT_EQ(searches.carriedOut({.command = "put z 1"}, 1, log, {}), std::vector<Index>{2});
}

TEST(Searches, ARepeatedStepDoesNotPileUpEqualChecks) {
  const Result result = play(
      "steps: [{every: 1 ms, never: A is down}, {at: 50.5 ms, crash: A}, {restart: A}]\n"
      "until: 60 ms\n");
  EXPECT_GE(result.expectations, 49u);
  EXPECT_EQ(result.failures.size(), 1u);
}

}  // namespace
}  // namespace raft::scenario::searches_test

// The premise under which the operator's judge excuses a lost commit.
#include "node/simulator/operator_ledger.h"

#include <gtest/gtest.h>

#include "node/simulator/cluster.h"

namespace raft::node::simulator::operator_ledger_test {
namespace {

TEST(OperatorLedger, ACopyTakesOnlyTheEntriesThatItsMemberHasPromisedSince) {
  Cluster cluster(1, 2);
  OperatorLedger ledger(cluster.timeline);
  const ClusterKey key{1, Side::Production};
  const StoredLog log{{}, {1, 11}, {1, 12}, {1, 13}};
  const auto promise = [&](Volume& volume, Index last) {
    Persistent stored{.currentTerm = 1};
    while (stored.log.lastIndex() < last) stored.log.append(Entry{.term = 1});
    ledger.stepped(key, volume, {}, Server::start(1, ServerSet{1, 2, 3}, {}, 1, {}, stored));
  };
  Volume original{cluster.members[0], {.entries = log}};
  promise(original, 2);
  EXPECT_FALSE(ledger.wasTaken(key, log, 2));

  Volume copy{cluster.members[1], {.entries = log, .hasGivenId = true}};
  copy.lineage.promises = {.entries = {log[0], log[1]}, .term = 1};
  promise(copy, 1);
  EXPECT_TRUE(ledger.isForked(key));
  EXPECT_FALSE(ledger.wasTaken(key, log, 1));  // the copy has it
  EXPECT_TRUE(ledger.wasTaken(key, log, 2));
  EXPECT_FALSE(ledger.wasTaken(key, log, 3));  // never promised
  EXPECT_FALSE(ledger.wasTaken(key, {{}, {1, 11}, {1, 99}}, 2));
  EXPECT_FALSE(ledger.wasTaken({1, Side::Staging}, log, 2));
  EXPECT_EQ(cluster.timeline.failure(), "");
}

}  // namespace
}  // namespace raft::node::simulator::operator_ledger_test

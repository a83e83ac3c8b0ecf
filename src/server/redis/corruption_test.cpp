// A save finds the bits that have flipped in memory, and a load those in a snapshot.
#include <gtest/gtest.h>

#include "redis/keyspace/keyspace_test_support.h"
#include "redis/keyspace/snapshot.h"
#include "redis/session_test_support.h"

namespace raft::redis::corruption_test {
namespace {

struct Saved final : SnapshotSink {
  Saved(const Store& store, MachineVersion inForce) {
    version = inForce;
    store.save(*this);
  }
  void write(std::string_view bytes) override { all += bytes; }
  std::string all;
};

class Corruption : public testing::Test {
 protected:
  void SetUp() override {
    server.version = 2;  // the lowest that the tests save
    server.talk(session, "SET owner alice\nRPUSH list a b\nHSET hash f v\nSCRIPT LOAD return\n");
  }

  InProcessServer server;
  RespSession session{server.service, 1, "127.0.0.1:1"};
};

TEST_F(Corruption, ASaveFindsAFlippedBitInEachPart) {
  const Keyspace& keys = server.store.data().database(0);
  const std::string_view script = *server.store.data().scripts.find(sha1Hex("return"));
  for (const std::string_view part : {keys.find("owner")->key(), keys.find("owner")->value(),
                                      keys.find("list")->elements().at(1).value,
                                      keys.find("hash")->elements().at(0).key.text, script}) {
    for (const bool isFlipped : {true, false}) {
      const_cast<char&>(part.back()) ^= 1;
      EXPECT_EQ(Saved(server.store, 2).isCorrupt, isFlipped) << part;
    }
  }
}

TEST_F(Corruption, FromVersion3OnALoadChecksTheDigest) {
  EXPECT_TRUE(Saved(server.store, 2).all.starts_with(snapshotMagic));
  std::string bytes = Saved(server.store, 3).all;
  for (const bool isWhole : {true, false}) {
    Store store;
    EXPECT_EQ(keyspace_support::loadBytes(store, bytes), isWhole);
    bytes[bytes.find("alic") + 4] ^= 1;
  }
}

}  // namespace
}  // namespace raft::redis::corruption_test

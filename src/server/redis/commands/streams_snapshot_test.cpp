// Damaged streams in snapshots.
#include <array>

#include "redis/commands/streams_test_support.h"
#include "redis/keyspace/stream.h"

namespace raft::redis::streams_test::streams_snapshot_test {
namespace {

using keyspace_support::loadBytes;
using keyspace_support::savedBytes;

class DamagedStreams : public Streams {
 protected:
  DamagedStreams() {
    fill(2);
    say("XGROUP CREATE s g1 0;XGROUP CREATE s g2 0;XREADGROUP GROUP g1 c1 COUNT 1 STREAMS s >;"
        "XREADGROUP GROUP g1 c2 STREAMS s >");
    whole = keys().find("s")->elements();
  }

  bool loads(const Elements& stream) {
    keys().set("s", ValueType::Stream, stream);
    Dataset loaded;
    return loadBytes(loaded, savedBytes(data.freeze()));
  }

  // Replaces one record. If the snapshot loads, all commands must work, and keep it well formed.
  bool loadsWith(std::uint64_t position, Element record) {
    Elements stream = whole;
    stream.replace(position, record);
    if (!loads(stream)) return false;
    say("XINFO STREAM s FULL;XINFO CONSUMERS s g1;XADD s * f v;XREADGROUP GROUP g1 c1 STREAMS s 0;"
        "XGROUP CREATE s g3 0;XCLAIM s g1 c3 1 1;XGROUP DELCONSUMER s g1 c2;XACK s g1 1;"
        "XREADGROUP GROUP g2 c1 STREAMS s >;XGROUP DESTROY s g2");
    EXPECT_TRUE(streams::isWellFormed(keys().find("s")->elements())) << position;
    return true;
  }

  Elements whole;
};

TEST_F(DamagedStreams, OnlyEntriesAndEmptyGroupsMayBeMissing) {
  ASSERT_TRUE(loads(whole));
  for (std::uint64_t position = 0; position < whole.size(); ++position) {
    Elements stream = whole;
    stream.erase(position);
    EXPECT_EQ(loads(stream), position < 2 || whole.at(position).key.text == "\2g2") << position;
  }
}

TEST_F(DamagedStreams, AValueOfAnotherSizeIsRefused) {
  for (std::uint64_t position = 0; position < whole.size(); ++position) {
    const auto [stored, value] = whole.at(position);
    const std::string_view key = stored.text;
    EXPECT_FALSE(loadsWith(position, {key, std::string(value) + 'x'})) << position;
    for (std::size_t size = 0; size < value.size(); ++size) {
      EXPECT_FALSE(loadsWith(position, {key, value.substr(0, size)})) << position;
    }
  }
}

TEST_F(DamagedStreams, CommandsWorkOnEachChangeThatLoads) {
  int accepted = 0;
  for (std::uint64_t position = 0; position < whole.size(); ++position) {
    const auto [stored, value] = whole.at(position);
    const std::string_view key = stored.text;
    for (std::size_t i = 0; i < key.size() + value.size(); ++i) {
      if (i < key.size()) loadsWith(position, {key.substr(0, i), value});
      for (const int bit : {0x01, 0x80}) {
        std::string bytes = std::string(key).append(value);
        bytes[i] = static_cast<char>(bytes[i] ^ bit);
        accepted += loadsWith(position, {bytes.substr(0, key.size()), bytes.substr(key.size())});
      }
    }
  }
  EXPECT_GT(accepted, 0);
}

}  // namespace
}  // namespace raft::redis::streams_test::streams_snapshot_test

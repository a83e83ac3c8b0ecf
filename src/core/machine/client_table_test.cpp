#include "machine/client_table.h"

#include <gmock/gmock.h>

namespace raft::machine::client_table_test {
namespace {

using enum ClientTable::Verdict;

TEST(ClientTable, ForgetsOnlyTheOldestClientAndOnlyAfterItsTime) {
  ClientTable table;
  for (std::uint64_t i = 0; i < maxClients; ++i)
    ASSERT_EQ(table.admit({std::to_string(i), 1}, "a", i), New);
  const auto life = static_cast<std::uint64_t>(minClientLife.count());
  EXPECT_EQ(table.admit({"0", 2}, "a", life - 1), New);
  EXPECT_EQ(table.admit({"new", 1}, "a", life), NoRoom);
  EXPECT_EQ(table.admit({"new", 1}, "a", life + 1), New);
  for (const char* kept : {"0", "2"}) EXPECT_EQ(table.admit({kept, 0}, "a", life + 1), Superseded);
}

TEST(ClientTable, DropsTheOldestRepliesButNotTheirCommandsAlsoAfterALoad) {
  ClientTable saved;
  for (const char* client : {"a", "b", "c"}) {
    ASSERT_EQ(saved.admit({client, 1}, "x", 0), New);
    saved.setReply(client, std::string(maxKeptReplyBytes / 2, 'r'));
  }
  std::string bytes;
  saved.save(bytes);
  wire::Reader reader{.rest = bytes, .version = UINT8_MAX};
  ClientTable loaded;
  loaded.load(reader);
  ASSERT_EQ(reader.problem, nullptr);
  for (ClientTable* table : {&saved, &loaded}) {
    EXPECT_EQ(table->admit({"a", 1}, "x", 0), ReplyLost);
    EXPECT_EQ(table->admit({"b", 1}, "x", 0), Repeated);
    EXPECT_EQ(table->admit({"c", 1}, "y", 0), OtherCommand);
  }
}

}  // namespace
}  // namespace raft::machine::client_table_test

// What a comparison of SORT with Redis cannot show.
#include "redis/acl/users_test_support.h"

namespace raft::redis::sort_test {
namespace {

using namespace acl::users_support;
using Sort = NamedUsers;

TEST_F(Sort, ComparesBytesAndBreaksTiesByTheElement) {
  byAdmin("RPUSH l b a B c\nHSET wa f 2\nHSET wb f 2\nHSET wc f -1");
  EXPECT_EQ(byAdmin("SORT l ALPHA"), inResp({"B", "a", "b", "c"}));
  EXPECT_EQ(byAdmin("SORT l BY w*->f"), inResp({"c", "B", "a", "b"}));
  EXPECT_EQ(byAdmin("SORT l BY w*->f ALPHA DESC LIMIT 0 1 GET # GET w*->f"), inResp({"b", "2"}));
}

TEST_F(Sort, PagesInEitherDirectionWithAndWithoutSorting) {
  byAdmin("RPUSH l 3 1 4 2\nZADD z 1 3 2 1 3 4 4 2");
  for (const std::string key : {"l", "z"}) {
    EXPECT_EQ(byAdmin("SORT " + key + " BY nosort LIMIT 1 2"), inResp({"1", "4"}));
    EXPECT_EQ(byAdmin("SORT " + key + " BY nosort DESC LIMIT 2 9"), inResp({"1", "3"}));
    EXPECT_EQ(byAdmin("SORT " + key + " DESC LIMIT -1 3"), inResp({"4", "3", "2"}));
    EXPECT_EQ(byAdmin("SORT " + key + " BY nosort LIMIT 9 1"), "*0\r\n");
  }
}

TEST_F(Sort, RefusesAWeightThatIsOutOfRange) {
  byAdmin("RPUSH huge 1e999\nRPUSH endless inf 1");
  EXPECT_THAT(byAdmin("SORT huge"), StartsWith("-ERR One or more scores"));
  EXPECT_EQ(byAdmin("SORT endless"), inResp({"1", "inf"}));
}

TEST_F(Sort, IsAReadWithoutStore) {
  byAdmin("RPUSH l 2 1");
  const std::uint64_t entries = server.entries;
  EXPECT_EQ(byAdmin("SORT l"), inResp({"1", "2"}));
  EXPECT_EQ(server.entries, entries);
  EXPECT_EQ(byAdmin("SORT l STORE l\nLRANGE l 0 -1"), ":2\r\n" + inResp({"1", "2"}));
}

TEST_F(Sort, StaysWithinTheKeysOfItsUser) {
  byAdmin("RPUSH a 1\nMSET a1 mine b1 secret");
  EXPECT_EQ(byAnn("SORT a GET a*"), inResp({"mine"}));
  for (const char* rest : {"GET b*", "BY b*", "STORE b", "STORE a2 STORE b", "GET b* STORE a2"})
    EXPECT_EQ(byAnn(std::string("SORT a ") + rest), noKey) << rest;
}

TEST_F(Sort, PaysForEachLookup) {
  std::string push = "RPUSH l";
  std::string sort = "SORT l STORE copy";
  for (int i = 0; i < 8000; ++i) {
    push += " 1";
    sort += " GET *";
  }
  byAdmin(push);
  EXPECT_THAT(byAdmin(sort + "\nEXISTS copy"), AllOf(StartsWith("-ERR"), EndsWith(":0\r\n")));
}

}  // namespace
}  // namespace raft::redis::sort_test

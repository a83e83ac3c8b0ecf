// Transactions, SELECT and blocking pops share a request with their neighbours in a pipeline.
#include "redis/acl/users_test_support.h"

namespace raft::redis::pipelines_test {
namespace {

using namespace acl::users_support;

class Pipelines : public NamedUsers {
 protected:
  // The replies with blanks for their line ends, and the number of entries that they took.
  std::pair<std::string, int> send(const std::string& lines) {
    const std::uint64_t before = server.entries;
    const std::string replies = plain(byAdmin(lines));
    return {replies, server.entries - before};
  }
  std::string failure(RespSession& session, const std::string& lines) {
    begin(session, lines);
    session.fail(true, "Why.", out);
    return plain(std::exchange(out, {}));
  }
  static std::string plain(std::string replies) {
    std::erase(replies, '\r');
    std::ranges::replace(replies, '\n', ' ');
    return replies;
  }
  static std::pair<std::string, int> in(int entries, const std::string& replies) {
    return {replies, entries};
  }
};

TEST_F(Pipelines, AThousandTransactionsTakeOneEntry) {
  std::string lines;
  std::string replies;
  for (int i = 1; i <= 1000; ++i) {
    lines += "MULTI\nINCR a\nEXEC\n";
    replies += "+OK +QUEUED *1 :" + std::to_string(i) + " ";
  }
  EXPECT_EQ(send(lines), in(1, replies));
}

TEST_F(Pipelines, AnEarlierVersionGetsOneTransactionInARequest) {
  server.version = 6;
  EXPECT_EQ(send("MULTI\nINCR a\nEXEC\nINCR a\nSELECT 1\nINCR a"),
            in(3, "+OK +QUEUED *1 :1 :2 +OK :1 "));
  std::string request = beginRequest({});
  beginPart(request, true);
  EXPECT_THAT(server.answer({request}), HasSubstr("cannot read the request"));
}

TEST_F(Pipelines, EachPartHasItsDatabase) {
  EXPECT_EQ(send("INCR a\nSELECT 1\nINCR a\nMULTI\nSELECT 2\nINCR a\nEXEC\nINCR a"),
            in(1, ":1 +OK :1 +OK +QUEUED +QUEUED *2 +OK :1 :2 "));
  EXPECT_EQ(admin.client.database, 2);
}

TEST_F(Pipelines, AnUndoneTransactionLeavesItsNeighboursAlone) {
  const auto [replies, entries] =
      send("INCR a\nMULTI\nSELECT 1\nINCR a\nEVAL \"redis.call('nosuch')\" 0\nEXEC\nINCR a");
  EXPECT_THAT(replies, AllOf(StartsWith(":1 +OK +QUEUED +QUEUED +QUEUED -EXECABORT"),
                             EndsWith("Nothing has changed. :2 ")));
  EXPECT_EQ(entries, 2);  // a stopped script counts with its whole limit, and that ends an entry
  EXPECT_EQ(send("SELECT 1\nEXISTS a"), in(0, "+OK :0 "));
}

TEST_F(Pipelines, WatchesHoldOnlyForTheNextTransaction) {
  byAdmin("WATCH a");
  byAnn("SET a 1");
  EXPECT_EQ(send("MULTI\nINCR a\nEXEC\nMULTI\nINCR a\nEXEC"),
            in(1, "+OK +QUEUED *-1 +OK +QUEUED *1 :2 "));
  EXPECT_EQ(send("WATCH a\nINCR a\nMULTI\nINCR a\nEXEC"), in(2, "+OK :3 +OK +QUEUED *-1 "));
}

TEST_F(Pipelines, ATransactionThatOnlyReadsIsARead) {
  byAdmin("SET a 1 PX 10\nWATCH a");
  EXPECT_EQ(send("MULTI\nGET a\nLPOP b\nEXEC"), in(0, "+OK +QUEUED +QUEUED *2 $1 1 $-1 "));
  byAdmin("WATCH a");
  server.clock += 11;
  EXPECT_EQ(send("MULTI\nGET b\nEXEC"), in(1, "+OK +QUEUED *-1 "));
}

TEST_F(Pipelines, ATransactionThatHasNotRunIsSentAgain) {
  byAdmin("MULTI\nINCR a");
  begin(admin, "EXEC\nMULTI\nINCR a\nEXEC");
  admin.complete({}, out);
  EXPECT_EQ(out, "");
  EXPECT_EQ(send(""), in(1, "*1 :1 +OK +QUEUED *1 :2 "));
}

TEST_F(Pipelines, AFailureTellsOfEachPartWhetherItMayHaveRun) {
  EXPECT_EQ(failure(admin, "MULTI\nINCR a\nEXEC\nMULTI\nGET a\nEXEC\nSELECT 1"),
            "+OK +QUEUED -UNKNOWN Why. +OK +QUEUED -CLUSTERDOWN Why. +OK ");
  EXPECT_EQ(admin.client.database, 1);
  EXPECT_EQ(failure(ann, "INCR a\nSELECT 1\nINCR a"), "-UNKNOWN Why. ");
  EXPECT_TRUE(ann.isClosed());
}

TEST_F(Pipelines, TheStoreJudgesEachTransactionOfAUser) {
  const PendingRequest request = begin(ann, "MULTI\nINCR a1\nEXEC\nMULTI\nINCR a2\nEXEC\nINCR a1");
  byAdmin("ACL SETUSER ann resetkeys ~a1");
  EXPECT_THAT(plain(end(ann, request)),
              AllOf(StartsWith("+OK +QUEUED *1 :1 +OK +QUEUED -EXECABORT"), EndsWith(" :2 ")));
  EXPECT_THAT(byAdmin("ACL LOG"), HasSubstr("a2"));
}

TEST_F(Pipelines, APopOfAFullListIsParkedWithinItsBatch) {
  EXPECT_EQ(send("RPUSH q 1 2\nBLPOP q 0\nBLPOP q 0\nLLEN q"),
            in(1, ":2 *2 $1 q $1 1 *2 $1 q $1 2 :0 "));
  EXPECT_THAT(delivered, ElementsAre(1, 2));
  EXPECT_EQ(server.store.data().parked.size(), 2);
  EXPECT_FALSE(waiters.hasOpenPops());
}

TEST_F(Pipelines, NothingRunsAfterAPopThatHasToWait) {
  for (const std::string pop :
       {"BLPOP q 0", "BLMOVE q r LEFT LEFT 0", "XREAD BLOCK 0 STREAMS s $"}) {
    RespSession session(server.service, 103, "h:3");
    session.complete(server.answer(begin(session, "SET a 1\n" + pop + "\nSET a 2")), out);
    EXPECT_EQ(std::exchange(out, {}), ok);
    EXPECT_TRUE(begin(session, "").mayBlock);
    EXPECT_EQ(send("GET a"), in(0, "$1 1 "));
    EXPECT_FALSE(waiters.hasOpenPops());
  }
}

TEST_F(Pipelines, ATryTakesNothingAfterItsTimeHasRunOut) {
  byAdmin("RPUSH q 1");
  const PendingRequest request = begin(admin, "FLUSHDB ASYNC WRONG\nBRPOPLPUSH q taken 0\nPING");
  EXPECT_EQ(checks, 1);
  server.clock = requestDeadline() + 1;
  EXPECT_EQ(server.answer(request), "");
}

TEST_F(Pipelines, LittleIsLoggedInVainAfterATryHasMissed) {
  std::string lines;
  for (int i = 0; i < 1000; ++i) lines += "INCR n\nBLPOP none 0.001\n";
  admin.complete(server.answer(begin(admin, lines)), out);
  const PendingRequest wait = begin(admin, "");
  admin.complete(BlockingCommand(wait.bytes).answerAtTimeout(), out);
  EXPECT_LT(begin(admin, "").bytes.size(), 200);
}

TEST_F(Pipelines, AReadNeedsNoFreeMemory) {
  byAdmin("RPUSH l 2 1");
  server.service.limits.memoryBytes = 1;
  EXPECT_EQ(send("MULTI\nSORT l\nEXEC"), in(0, "+OK +QUEUED *1 *2 $1 1 $1 2 "));
  EXPECT_EQ(send("DEL a\nMULTI\nSORT l\nEXEC"), in(1, ":0 +OK +QUEUED *1 *2 $1 1 $1 2 "));
}

TEST_F(Pipelines, APopDoesNotOvertakeAWaiter) {
  block(1, {"BLPOP", "q", "0"});
  endAll();
  admin.complete(server.answer(begin(admin, "RPUSH q 1\nBLPOP q 0\nPING")), out);
  advance();
  endAll();
  EXPECT_EQ(out, ":1\r\n");
  EXPECT_EQ(replies[1], inResp({"q", "1"}));
}

TEST_F(Pipelines, PopsWithoutAReplyGoBackInTheirOrder) {
  byAdmin("RPUSH a 1 2 3 4");
  EXPECT_EQ(failure(admin, "BLPOP a 0\nBLPOP a 0"), "-UNKNOWN Why. -UNKNOWN Why. ");
  const PendingRequest request = begin(admin, "LLEN a\nBLPOP a 0\nBLPOP a 0\nLLEN a");
  left.insert(admin.client.id);
  EXPECT_EQ(end(admin, request), ":4\r\n");
  EXPECT_TRUE(admin.isClosed());
  EXPECT_THAT(abandoned, ElementsAre(2, 1, 4, 3));
  EXPECT_FALSE(waiters.hasOpenPops());
}

}  // namespace
}  // namespace raft::redis::pipelines_test

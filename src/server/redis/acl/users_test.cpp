#include "redis/acl/users.h"

#include "redis/acl/users_test_support.h"

namespace raft::redis::acl::users_test {
namespace {

using namespace users_support;

TEST_F(NamedUsers, LogInAndOut) {
  EXPECT_THAT(byAnn("AUTH ann wrong"), StartsWith("-WRONGPASS"));
  EXPECT_THAT(byAnn("AUTH bob secret"), StartsWith("-WRONGPASS"));
  EXPECT_THAT(byAnn("CLIENT INFO"), HasSubstr(" user=ann "));
  EXPECT_THAT(byAnn("RESET\nACL WHOAMI"), EndsWith("default\r\n"));
  EXPECT_THAT(byAnn("HELLO 3 SETNAME auth AUTH ann secret\nACL WHOAMI"), EndsWith("ann\r\n"));
  byAdmin("ACL SETUSER ann <secret");
  EXPECT_EQ(byAnn("SET a 1"), ok);
  EXPECT_EQ(byAdmin("CLIENT KILL USER ann"), ":1\r\n");
}

TEST_F(NamedUsers, HaveNoneOfTheAdminsPowers) {
  for (const char* line : {"ACL SETUSER ann ~b", "ACL DELUSER ann", "RAFT BACKUP",
                           "CONFIG SET maxmemory 1", "CONFIG SET redelivery yes"}) {
    EXPECT_THAT(byAnn(line), StartsWith("-NOPERM")) << line;
  }
  EXPECT_THAT(byAdmin("ACL SETUSER default -get"), HasSubstr("cannot be changed"));
  server.service.adminPasswords = {"root"};
  EXPECT_THAT(byAdmin("ACL DELUSER ann"), StartsWith("-NOPERM"));
  EXPECT_THAT(byAdmin("AUTH root\nAUTH ann secret\nACL DELUSER ann"), HasSubstr("-NOPERM"));
  EXPECT_THAT(audit, IsEmpty());
}

TEST_F(NamedUsers, NoPasswordLeavesTheSession) {
  server.service.statistics.slowLog.threshold = Duration(1);
  for (const char* lines : {"ACL SETUSER bob >hush", "MULTI\nACL SETUSER bob <hush\nEXEC",
                            "AUTH bob hush", "ACL SETUSER bob hush", "ACL SETUSER >hush"}) {
    const PendingRequest request = begin(admin, lines);
    if (admin.isWaiting()) admin.complete(server.answer(request), out, Duration(9));
    EXPECT_THAT(request.bytes + out + byAdmin("SLOWLOG GET"), Not(HasSubstr("hush"))) << lines;
  }
  EXPECT_THAT(audit, ElementsAre("default h:1 ACL SETUSER bob #(hidden)",
                                 "default h:1 ACL SETUSER bob !(hidden)"));
  EXPECT_EQ(byAdmin("SLOWLOG LEN"), ":2\r\n");
  EXPECT_EQ(byAnn("SLOWLOG LEN"), ":2\r\n");
  EXPECT_THAT(byAnn("SLOWLOG GET"), AllOf(StartsWith("*2"), Not(HasSubstr("bob"))));
  EXPECT_THAT(byAdmin("ACL SETUSER bob >x\nACL LIST"), HasSubstr(hashOfPassword("x")));
  EXPECT_THAT(byAnn("ACL LIST\nACL GETUSER bob"), Not(HasSubstr(hashOfPassword("x"))));
}

TEST_F(NamedUsers, ACommandGoesByTheRulesAtItsAnswer) {
  for (const char* lines :
       {"SET a 1", "GET a", "LPOP anone", "INFO", "PING", "SELECT 1", "MULTI\nGET a\nEXEC",
        "MULTI\nKEYS *\nEXEC", "MULTI\nINFO\nEXEC", "SUBSCRIBE a"}) {
    byAdmin("ACL SETUSER ann +@all");
    const PendingRequest revoked = begin(ann, lines);
    byAdmin("ACL SETUSER ann -@all +multi +exec");
    EXPECT_THAT(end(ann, revoked), HasSubstr("NOPERM User ann has no")) << lines;
    const PendingRequest granted = begin(ann, lines);
    byAdmin("ACL SETUSER ann +@all");
    EXPECT_THAT(end(ann, granted), Not(HasSubstr("NOPERM"))) << lines;
  }
}

TEST_F(NamedUsers, TakeOneRoundTripForAPipeline) {
  for (const char* lines : {"SET a 1\nGET a", "MULTI\nSET a 1\nEXEC", "AUTH a b\nAUTH a c\nPING"}) {
    const std::uint64_t before = server.reads + server.entries;
    byAnn(lines);
    EXPECT_EQ(server.reads + server.entries, before + 1) << lines;
  }
}

TEST_F(NamedUsers, AReadIndexServesNoCommandThatArrivesLater) {
  const PendingRequest request = begin(ann, "PING");
  ann.receive("PING\n");
  ann.complete(server.answer(request), out);
  EXPECT_TRUE(ann.processInput(out));
  EXPECT_EQ(out, "+PONG\r\n");
}

TEST_F(NamedUsers, NeedAQuorumExceptAtTheSentinelPort) {
  begin(ann, "ACL WHOAMI\nSELECT 1\nSET a 1");
  ann.fail(false, "Why.", out);
  ASSERT_TRUE(ann.processInput(out));
  ann.fail(false, "Why.", out);
  EXPECT_EQ(std::exchange(out, {}), "-CLUSTERDOWN Why.\r\n");
  EXPECT_TRUE(ann.isClosed());
  admin.subscriber.isAtSentinelPort = true;
  begin(admin, "AUTH ann secret\nPING");
  EXPECT_EQ(out, "+OK\r\n+PONG\r\n");
}

// The member applies the new user only after the login has arrived.
TEST_F(NamedUsers, TheSentinelPortAsksAQuorumOnlyBeforeItRefusesALogin) {
  RespSession session(server.service, 103, "h:3");
  session.subscriber.isAtSentinelPort = true;
  const PendingRequest login = begin(session, "AUTH bob hush");
  ASSERT_TRUE(session.isWaiting());
  byAdmin("ACL SETUSER bob on >hush");
  EXPECT_EQ(end(session, login), ok);
  begin(session, "INFO");
  ASSERT_FALSE(session.isWaiting());
  EXPECT_THAT(std::exchange(out, {}), StartsWith("-NOPERM"));
  EXPECT_THAT(server.talk(session, "AUTH bob wrong\n"), StartsWith("-WRONGPASS"));
  begin(session, "AUTH bob wrong");
  session.fail(false, "Why.", out);
  EXPECT_TRUE(session.isClosed() && out.empty());
}

TEST_F(NamedUsers, NothingRunsAsTheFormerUserAfterALoginWithoutAQuorum) {
  begin(admin, "AUTH ann secret\nSET b 1");
  admin.fail(false, "Why.", out);
  EXPECT_EQ(out, "");
  EXPECT_TRUE(admin.isClosed());
}

TEST_F(NamedUsers, ACommandThatSetsUpAConnectionGetsNoClusterDown) {
  for (const char* line : {"HELLO 3 AUTH ann secret", "PING", "INFO", "ROLE", "SELECT 1",
                           "CLIENT SETNAME a", "CLIENT SETINFO lib-name a", "SUBSCRIBE a",
                           "PSUBSCRIBE a*", "SSUBSCRIBE a", "SENTINEL MASTERS", "COMMAND"}) {
    RespSession session(server.service, 103, "h:3");
    server.talk(session, "AUTH ann secret\n");
    begin(session, line);
    ASSERT_TRUE(session.isWaiting()) << line;
    session.fail(false, "Why.", out);
    EXPECT_TRUE(session.isClosed() && out.empty()) << line;
  }
}

TEST_F(NamedUsers, AddClassesOfEventsAndRemoveNone) {
  byAdmin("CONFIG SET notify-keyspace-events Ex");
  EXPECT_EQ(byAnn("CONFIG SET notify-keyspace-events Kl"), ok);
  EXPECT_THAT(byAnn("CONFIG GET notify*"), EndsWith("\nlxKE\r\n"));
  EXPECT_THAT(byAnn("CONFIG SET notify-keyspace-events K redelivery yes"), StartsWith("-NOPERM"));
  server.version = 5;
  EXPECT_THAT(byAnn("CONFIG SET notify-keyspace-events K"), StartsWith("-NOPERM"));
}

TEST_F(NamedUsers, NoPartOfARefusedTransactionRuns) {
  EXPECT_THAT(byAdmin("MULTI\nAUTH ann secret\nSET b 1\nEXEC"), HasSubstr("EXECABORT"));
  byAdmin("ACL SETUSER ann -@transaction");
  EXPECT_THAT(byAnn("MULTI\nSET a 1\nEXEC"), StartsWith("-NOPERM"));
  EXPECT_EQ(server.store.data().keyCount(), 0U);
}

TEST_F(NamedUsers, HearOfAFailoverWithoutARuleForItsChannel) {
  EXPECT_THAT(byAnn("SUBSCRIBE +switch-master b"), StartsWith("-NOPERM"));
  byAnn("SUBSCRIBE +switch-master");
  byAdmin("ACL SETUSER ann resetchannels");
  server.service.broker.announce("+switch-master", "news");
  EXPECT_THAT(messages(), HasSubstr("news"));
}

TEST_F(NamedUsers, ATransactionIsCheckedWholeAndFollowsItsSelects) {
  byAnn("MULTI\nSET a 1\nSELECT 1\nSET a 1");
  byAdmin("ACL SETUSER ann db=0");
  EXPECT_THAT(byAnn("EXEC"), StartsWith("-EXECABORT"));
  EXPECT_EQ(server.store.data().keyCount(), 0U);
  byAdmin("ACL SETUSER ann db=1");
  EXPECT_THAT(byAnn("MULTI\nSELECT 1\nSET a 1\nEXEC"), EndsWith("*2\r\n+OK\r\n+OK\r\n"));
}

TEST_F(NamedUsers, ScriptsAreCheckedAndDenialsCounted) {
  EXPECT_THAT(byAnn("EVAL \"redis.call('set','b',1)\" 0"), StartsWith("-ERR ACL failure"));
  EXPECT_EQ(byAnn("EVAL \"local f = redis.acl_check_cmd return {f('get','a'), f('get','b')}\" 0"),
            "*2\r\n:1\r\n$-1\r\n");
  byAnn("GET b\nAUTH ann x\nSUBSCRIBE b\nSELECT 2\nRAFT BACKUP");
  EXPECT_THAT(server.service.statistics.denied, ElementsAre(1, 1, 2, 1, 1));
}

TEST_F(NamedUsers, ARefusedScriptIsResentOnlyForAUserWithEval) {
  begin(ann, "SCRIPT LOAD return(7)");
  ann.fail(false, "Why.", out);
  const std::string call = "EVALSHA " + sha1Hex("return(7)") + " 0";
  byAdmin("ACL SETUSER ann -eval");
  EXPECT_THAT(byAnn(call), StartsWith("-NOSCRIPT"));
  byAdmin("ACL SETUSER ann +eval -evalsha");
  EXPECT_THAT(byAnn(call), StartsWith("-NOPERM"));
  byAdmin("ACL SETUSER ann +evalsha");
  EXPECT_EQ(byAnn(call), ":7\r\n");
}

TEST_F(NamedUsers, ADeletedUsersRequestDoesNotRunAsItsNamesake) {
  const PendingRequest request = begin(ann, "SET a 1");
  byAdmin("ACL DELUSER ann\nACL SETUSER ann on ~* +@all");
  EXPECT_TRUE(ann.isClosed());
  EXPECT_THAT(server.service.broker.endTurn(), ElementsAre(ann.client.id));
  EXPECT_THAT(end(ann, request), StartsWith("-NOPERM"));
}

TEST_F(NamedUsers, ASubscriberHearsOnlyOfItsOwnKeys) {
  byAdmin("ACL SETUSER ann resetkeys %W~a:* &*\nCONFIG SET notify-keyspace-events KEA");
  byAnn("PSUBSCRIBE *");
  byAdmin("SET b:secret 1");
  EXPECT_EQ(messages(), "");
  byAdmin("RENAME b:secret a:own");
  EXPECT_THAT(messages(), AllOf(HasSubstr("__keyspace@0__:a:own"), HasSubstr("__:rename_to"),
                                Not(HasSubstr("secret"))));
}

TEST_F(NamedUsers, ASubscriberWhoseKeysTakeTooLongToMatchIsCutOff) {
  byAdmin("ACL SETUSER ann resetkeys ~*" + std::string(200, '?') + "x &*");
  byAdmin("CONFIG SET notify-keyspace-events KA");
  byAnn("PSUBSCRIBE *");
  byAdmin("SET " + std::string(20'000, 'k') + " 1");
  EXPECT_EQ(ann.subscriber.loss(), pubsub::Loss::Pattern);
}

TEST_F(NamedUsers, AUserListsOnlyItsOwnChannels) {
  byAdmin("ACL SETUSER ann resetkeys ~a:* resetchannels &a:* &__key* db=0");
  byAdmin("SUBSCRIBE a:news b:news __keyspace@0__:a:1 __keyspace@0__:b:1 __keyspace@1__:a:1");
  EXPECT_EQ(byAnn("PUBSUB CHANNELS"), "*2\r\n$18\r\n__keyspace@0__:a:1\r\n$6\r\na:news\r\n");
  EXPECT_EQ(byAnn("PUBSUB NUMSUB a:news b:news"),
            "*4\r\n$6\r\na:news\r\n:1\r\n$6\r\nb:news\r\n:0\r\n");
}

TEST_F(NamedUsers, ASubscriberGetsNothingThatItHasLost) {
  byAdmin("ACL SETUSER ann &*\nCONFIG SET notify-keyspace-events KA");
  byAnn("PSUBSCRIBE *");
  byAdmin("SET a 1");
  EXPECT_THAT(messages(), HasSubstr("__keyspace@0__:a"));
  byAdmin("ACL SETUSER ann db=1\nSET a 2");
  EXPECT_EQ(messages(), "");
  EXPECT_FALSE(ann.isClosed());
  byAdmin("MULTI\nACL SETUSER ann resetchannels\nPUBLISH a x\nEXEC");
  EXPECT_EQ(messages(), "");
  EXPECT_EQ(ann.subscriber.loss(), pubsub::Loss::Revoked);
}

TEST_F(NamedUsers, BlockedAndParkedPopsEndWithTheirRight) {
  byAdmin("CONFIG SET redelivery yes");
  block(1, {"BLPOP", "a1", "0"}, "AUTH ann secret\n");
  block(2, {"BLPOP", "a2", "0"}, "AUTH ann secret\n");
  endReads();
  run({"RPUSH", "a2", "job"});
  run({"ACL", "SETUSER", "ann", "resetkeys", "%R~*"});
  endAll();
  EXPECT_EQ(replies[1], noKey);
  EXPECT_EQ(replies[2], noKey);
  EXPECT_EQ(byAnn("LLEN a2"), ":1\r\n");
  EXPECT_EQ(byAnn("LPOP none"), noKey);
}

TEST_F(NamedUsers, AJobGoesBackWhenItsUserIsOff) {
  server.version = 6;  // parks no pop by default
  server.store = Store(&observer);
  byAdmin("ACL SETUSER ann on >secret ~a* +@all");
  run({"RPUSH", "a", "job"});
  block(1, {"BLPOP", "a", "0"}, "AUTH ann secret\n");
  left.insert(1);
  endCall();
  EXPECT_EQ(byAdmin("ACL SETUSER ann off\nLLEN a"), "+OK\r\n:0\r\n");
  EXPECT_TRUE(ann.isClosed());
  endAll();
  EXPECT_EQ(byAdmin("LLEN a"), ":1\r\n");
}

TEST_F(NamedUsers, AnUndoneTransactionChangesAndLogsNothing) {
  server.service.limits.scriptInstructions = 1000;
  EXPECT_THAT(byAdmin("MULTI\nACL DELUSER ann\nFLUSHALL\nEVAL 'while 1 do end' 0\nEXEC"),
              HasSubstr("-EXECABORT"));
  EXPECT_EQ(byAnn("SET a 1"), ok);
  EXPECT_THAT(audit, IsEmpty());
}

TEST_F(NamedUsers, OutliveAFlushAndASnapshot) {
  const std::uint64_t before = server.store.data().users.digest();
  byAdmin("ACL SETUSER bob\nACL DELUSER bob\nFLUSHALL");
  EXPECT_NE(server.store.data().users.digest(), before);
  Store loaded;
  ASSERT_TRUE(keyspace_support::loadBytes(loaded, keyspace_support::savedBytes(server.store)));
  EXPECT_EQ(loaded.digest(), server.store.digest());
  server.store = loaded;
  EXPECT_EQ(byAnn("GET b"), noKey);
  byAdmin("ACL SETUSER bob");
  EXPECT_EQ(server.store.data().users.find("bob")->id, 3U);
}

TEST_F(NamedUsers, HaveALimit) {
  for (std::size_t i = 1; i < maxUsers; ++i)
    ASSERT_EQ(byAdmin("ACL SETUSER " + std::to_string(i)), ok);
  EXPECT_THAT(byAdmin("ACL SETUSER more"), HasSubstr("at most 1024"));
  EXPECT_EQ(byAdmin("ACL SETUSER ann on"), ok);
}

TEST_F(NamedUsers, TheAuditNamesUserAndAddress) {
  byAdmin("ACL SETUSER ann allkeys");
  audit.clear();
  byAnn("SET a 1\nFLUSHDB\nFLUSHALL\nMULTI\nSWAPDB 0 1\nEXEC");
  byAdmin("GET a\nEVAL \"redis.call('flushall')\" 0\nCONFIG SET maxmemory default\nFLUSHDB x");
  EXPECT_THAT(audit,
              ElementsAre("ann h:2 FLUSHDB in database 0", "ann h:2 SWAPDB 0 1",
                          "default h:1 FLUSHALL", "default h:1 CONFIG SET maxmemory 'default'"));
  audit.clear();
  byAnn("EVAL \"for i = 1, 150 do redis.call('flushdb') end\" 0");
  EXPECT_EQ(audit.size(), maxAuditedActions + 1);
  EXPECT_EQ(audit.back(), "ann h:2 50 more of the audited commands");
  EXPECT_THAT(begin(admin, "SET a 1").bytes, StartsWith(beginRequest({})));
}

TEST_F(NamedUsers, UnderVersion4OnlyTheClientsMemberKnowsTheAddress) {
  server.version = server.service.seenInForce = 4;
  server.service.logSender = [this](std::string_view command, std::string_view address) {
    audit.emplace_back(address).append(" ").append(command);
  };
  EXPECT_THAT(byAdmin("ACL SETUSER bob"), HasSubstr("needs version 5"));
  EXPECT_THAT(byAdmin("EVAL \"return redis.pcall('acl','list')\" 0"), HasSubstr("Unknown Redis"));
  byAdmin("SET a 1\nFLUSHALL");
  EXPECT_THAT(audit, ElementsAre("default  FLUSHALL", "h:1 flushall"));
}

}  // namespace
}  // namespace raft::redis::acl::users_test

// CLIENT KILL USER, and `default` that is off.
#include "redis/acl/users_test_support.h"

namespace raft::redis::acl::logout_test {
namespace {

using namespace users_support;

using Logouts = NamedUsers;

TEST_F(Logouts, NoRequestOfAKilledLoginRuns) {
  for (const char* lines : {"CLIENT KILL USER ann", "MULTI\nSET b 1\nCLIENT KILL USER ann\nEXEC"}) {
    ServerContext lagging = {.data = server.service.data};
    RespSession elsewhere(lagging, 201, "h:3");
    RespSession here(server.service, 103, "h:4");
    ann.close();
    for (RespSession* each : {&elsewhere, &here})
      EXPECT_EQ(server.talk(*each, "AUTH ann secret\n"), ok);
    EXPECT_THAT(byAdmin(lines), EndsWith(":1\r\n"));
    EXPECT_THAT(server.talk(elsewhere, "SET a 1\n"), StartsWith("-NOPERM"));
    lagging.onUsersChanged(server.store.data().users);
    EXPECT_TRUE(here.isClosed() && elsewhere.isClosed());
  }
}

TEST_F(Logouts, SpareTheirSenderUnlessItAsks) {
  EXPECT_EQ(byAnn("CLIENT KILL USER ann\nSET a 1"), ":0\r\n+OK\r\n");
  EXPECT_THAT(byAnn("MULTI\nCLIENT KILL USER ann\nEVAL \"return redis.call('incr','a')\" 0\nEXEC"),
              EndsWith(":0\r\n:2\r\n"));
  EXPECT_THAT(byAdmin("CLIENT KILL USER default\nSET a 1"), EndsWith(ok));
  EXPECT_THAT(byAdmin("CLIENT KILL USER bob"), HasSubstr("No such user"));
  EXPECT_EQ(byAnn("CLIENT KILL USER ann SKIPME no"), ":1\r\n");
  EXPECT_TRUE(ann.isClosed());
}

TEST_F(Logouts, OfDefaultReachOtherMembers) {
  ServerContext other = {.data = server.service.data};
  RespSession before(other, 201, "h:3");
  byAdmin("CLIENT KILL USER default");
  const RespSession after(other, 202, "h:4");
  EXPECT_EQ(server.talk(before, "SET a 1\n"), "");
  other.onUsersChanged(server.store.data().users);
  EXPECT_TRUE(before.isClosed());
  EXPECT_FALSE(after.isClosed() || ann.isClosed());
}

TEST_F(Logouts, DefaultStaysOffWhileTheMemberLoads) {
  ServerContext loading;
  Users users;
  users.ofDefault.isOff = true;
  loading.onUsersChanged(users);
  RespSession guest(loading, 201, "h:3");
  begin(guest, "SLOWLOG GET");
  EXPECT_THAT(out, StartsWith("-NOAUTH"));
}

TEST_F(Logouts, AMemberThatCatchesUpAsksBeforeItAdmitsDefault) {
  ServerContext behind = {.password = "client", .adminPasswords = {"admin"}};
  behind.isCatchingUp = [] { return true; };
  RespSession guest(behind, 201, "h:3");
  RespSession owner(behind, 202, "h:4");
  EXPECT_TRUE(begin(guest, "AUTH client").isReadOnly);
  EXPECT_EQ(out, "");
  begin(owner, "AUTH admin");
  EXPECT_EQ(out, ok);
}

TEST_F(Logouts, DefaultSeesOtherClientsOnlyAfterAReadIndex) {
  ServerContext replaying = {.adminPasswords = {"admin"}};
  RespSession guest(replaying, 201, "h:3");
  EXPECT_EQ(begin(guest, "ROLE\nSENTINEL MASTERS").bytes, "");
  out.clear();
  EXPECT_TRUE(begin(guest, "SLOWLOG GET").isReadOnly);
  EXPECT_EQ(out, "");
}

TEST_F(Logouts, HoldForTheOwnMemberWithoutAQuorum) {
  begin(admin, "CLIENT KILL USER ann");
  admin.fail(true, "Why.", out);
  EXPECT_EQ(out, "-UNKNOWN Why.\r\n");
  EXPECT_TRUE(ann.isClosed());
}

TEST_F(Logouts, HoldForTheOwnMemberUnderVersion5) {
  server.version = server.service.seenInForce = 5;
  const std::uint64_t before = server.store.digest();
  EXPECT_EQ(byAdmin("CLIENT KILL USER ann"), ":1\r\n");
  EXPECT_EQ(server.store.digest(), before);
}

TEST_F(Logouts, OnlyAnAdminWithAPasswordSwitchesDefaultOff) {
  EXPECT_THAT(byAdmin("ACL SETUSER default off"), HasSubstr("--admin-password-file"));
  server.service.adminPasswords = {"root"};
  RespSession open(server.service, 103, "h:3");
  const PendingRequest late = begin(open, "FLUSHALL");
  EXPECT_EQ(byAdmin("AUTH root\nACL SETUSER default off\nSET a 1"), "+OK\r\n+OK\r\n+OK\r\n");
  EXPECT_EQ(end(open, late), "");
  EXPECT_TRUE(open.isClosed());
  Store loaded;
  ASSERT_TRUE(keyspace_support::loadBytes(loaded, keyspace_support::savedBytes(server.store)));
  EXPECT_EQ(loaded.digest(), server.store.digest());
  server.store = loaded;
  EXPECT_THAT(byAnn("INCR a\nRESET\nGET a"), StartsWith(":2\r\n+RESET\r\n-NOAUTH"));
  EXPECT_THAT(byAnn("AUTH default any"), StartsWith("-WRONGPASS"));
  EXPECT_THAT(byAnn("AUTH root\nACL LIST"), HasSubstr("user default off"));
  EXPECT_THAT(byAnn("ACL SETUSER default on\nRESET\nINCR a"), EndsWith(":3\r\n"));
}

TEST_F(Logouts, AGuestSubscribesWhileDefaultIsOff) {
  server.service.adminPasswords = {"root"};
  server.service.admitsGuests = true;
  byAdmin("AUTH root\nACL SETUSER default off");
  RespSession guest(server.service, 103, "h:3");
  guest.subscriber.isAtSentinelPort = true;
  guest.complete(server.answer(begin(guest, "SUBSCRIBE +switch-master")), out);
  EXPECT_EQ(guest.subscriber.count(), 1U);
}

TEST_F(Logouts, AMemberThatLagsServesTheAdminAndPutsJobsBack) {
  server.service.adminPasswords = {"root"};
  server.version = 6;  // parks no pop by default
  server.store = Store(&observer);
  run({"RPUSH", "a", "job"});
  block(1, {"BLPOP", "a", "0"});
  left.insert(1);
  endCall();
  byAdmin("AUTH root\nACL SETUSER default off");
  endAll();
  server.version = 5;
  const PendingRequest request = begin(admin, "RPUSH a more");
  server.version = latestVersion;
  EXPECT_EQ(end(admin, request), ":2\r\n");
}

}  // namespace
}  // namespace raft::redis::acl::logout_test

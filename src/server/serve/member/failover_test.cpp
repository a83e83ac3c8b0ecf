#include "serve/member/failover.h"

#include "serve/limits.h"
#include "serve/member/client_test_support.h"

namespace raft::serve::failover_test {
namespace {

struct Outage : Clients {
  Outage() {
    settings.advertised.clients = "127.0.0.1:7001";
    settings.member.timeout = 25 * tickInterval;
    member.shown = {.id = 1, .members = {{.id = 1, .health = MemberHealth::Healthy}}};
  }
  void tickWithoutLeader(int count) {
    member.shown.leader.reset();
    member.shown.standing = Standing::Waits;
    for (; count > 0; --count) failover.tick();
  }

  IdleHost host;
  ServerStats stats;
  ServerSettings settings;
  ClientPool pool{host, shared, stats, settings};
  Failover failover{host, settings, shared, pool};
};

TEST_F(Outage, EndsWithALeaderThatNoTickHasSeen) {
  ASSERT_TRUE(pool.listen());
  tickWithoutLeader(20);
  member.shown.leader = 1;
  member.shown.standing = Standing::Serves;
  failover.announce();
  tickWithoutLeader(20);
  EXPECT_FALSE(shared.service.hasGivenUp());
  tickWithoutLeader(10);
  EXPECT_TRUE(shared.service.hasGivenUp());
}

TEST_F(Outage, TurnsGreetingsAwayButLetsAnOperatorIn) {
  ASSERT_TRUE(pool.listen());
  shared.service.adminPasswords = {"admin"};
  tickWithoutLeader(30);
  EXPECT_EQ(talk("HELLO 3\r\nPING\r\n"), "");
  EXPECT_TRUE(talk("PING\r\n").starts_with("-CLUSTERDOWN"));
  EXPECT_TRUE(talk("ROLE\r\n").starts_with("*5\r\n$5\r\nslave"));
  EXPECT_EQ(talk("AUTH admin\r\nPING\r\n"), "+OK\r\n+PONG\r\n");
  EXPECT_TRUE(talk("HELLO 3 AUTH default admin\r\n").starts_with("%7"));
}

}  // namespace
}  // namespace raft::serve::failover_test

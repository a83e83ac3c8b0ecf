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
  failover.announce();
  tickWithoutLeader(20);
  EXPECT_FALSE(shared.hasGivenUp());
  tickWithoutLeader(10);
  EXPECT_TRUE(shared.hasGivenUp());
}

}  // namespace
}  // namespace raft::serve::failover_test

#include "scenario/language/print.h"

#include <gtest/gtest.h>

#include "scenario/yaml.h"

namespace raft::scenario::print_test {
namespace {

std::string printed(const std::string& yaml) {
  const Read read = readYaml(yaml);
  if (!read.scenario) return read.mistakes[0].message;
  return textOf(*read.scenario);
}

TEST(Print, WritesAsAPersonWould) {
  const std::string yaml = R"(title: A leader that cannot write
about: |
  Its disk stalls.

  Another server leads.
servers: [A, B, C]
seed: 7
election timeout: {A: 100 ms, others: 200..400 ms}
pre-vote: on
priority: {B: 2}
replication: {messages in flight: 4, conflict hints: on}
snapshot after: 10
state machine: {apply: 0.1..1 ms, install: {C: 100 ms}}
write timeout: 250 ms
network:
  latency: 2 ms
  loss: 0.5 %
  links: {A -> B: 20 ms, C -> others: {latency: 3 ms, loss: 100 %}}
start:
  A: {votedFor: A, log: [1, 1 no-op, 3 SetX=10]}
  B: {term: 3, votedFor: A, log: [1, 1 no-op]}
clients: [{interval: 20 ms, keys: 3}, {commands: [put x 1, get x]}]
steps:
  - when: A is leader
    disk: {A: stalls for 1 s}
    as: slow
  - when: there is one leader
    for: 800 ms
    note: Quiet.
  - after: 1..1.5 s
    expect: [the leader is up, slow is not leader]
  - when: there is a new leader
    within: 3 s
    partition: [[leader, slow], [others]]
    never: [an entry commits, A and B are in term 9]
    for: 500 ms
  - every: 1..2 s
    crash: a follower
  - each time: [somebody crashes, A is up]
    after: 0..1 s
    restart: all
  - at: 6 s
    heal: all
always: there is one leader
until: 10 s
measure:
  downtime: {from: the leader crashes, until: there is a new leader}
  commit:
    from: [A is down, there is a leader]
    until: an entry commits
    for: 5 ms
    within: 20 s
  traffic: {count: messages, from: the leader crashes}
  latency: {of: requests}
)";
  EXPECT_EQ(printed(yaml), yaml);
}

TEST(Print, LeavesOutWhatIsSoAnyway) {
  EXPECT_EQ(printed("servers: 3\nseed: 1\nelection timeout: 150..300 ms\npre-vote: off\n"
                    "snapshot after: 5\nnetwork: 1..5 ms\nclients: 2\n"),
            "servers: [A, B, C]\nsnapshot after: 5\nclients: 2\n");
}

TEST(Print, WritesTheDistributionOfALatency) {
  const std::string yaml = R"(servers: [A, B, C]
network:
  latency: exponential 2.5 ms
  links:
    A -> B: {latency: {min: 1 ms, p50: 2 ms, p99.9: 40 ms, max: 300 ms}}
    B -> A: {latency: {p50: 2 ms}, loss: 10 %}
    C -> A: 1..5 ms
    C -> B: {bandwidth: 1.5 Mbit/s}
steps:
  - at: 1 s
    network: {links: {C -> B: {bandwidth: unlimited}}}
)";
  EXPECT_EQ(printed(yaml), yaml);
  EXPECT_EQ(printed("servers: 3\nnetwork: {latency: uniform 2..5 ms}\n"),
            "servers: [A, B, C]\nnetwork: 2..5 ms\n");
}

// Each is taken for something else, or for nothing, when it stands there as it is.
TEST(Print, PutsInQuotesWhatWouldMeanSomethingElse) {
  for (const char* step : {R"(propose: "hello there")", R"(propose: "@7#3 put x 1")",
                           R"(propose: ["a, b", "c: d", x=1])", R"(propose: put x "\x00 ")",
                           R"(read: "x from y")", R"(note: "#1: [a]")", R"(propose: "\u0001\n")"}) {
    const std::string yaml = "servers: [A, B, C]\nsteps:\n  - " + std::string(step) + "\n";
    EXPECT_EQ(printed(yaml), yaml);
  }
  const std::string yaml = R"(servers: [A, B, C]
steps:
  - propose: ["7", put x nothing, put A "1 on B"]
expect:
  - {applied: ["7", put x nothing]}
  - {values: {x: "nothing"}}
  - {values: {x: "not 1"}}
  - {values: {A: {A: 1 on B}}}
  - x is nothing on B
)";
  EXPECT_EQ(printed(yaml), yaml);
}

TEST(Print, SaysAnActionInOneLine) {
  const Target a{.kind = Target::Kind::Server, .server = 1};
  const Action cut{.what = Cut{.arrows = {{.from = {a}, .to = {{.kind = Target::Kind::Others}}}}}};
  EXPECT_EQ(textOf(cut, {"Ann", "Bob"}), "cut: Ann -> others");
}

}  // namespace
}  // namespace raft::scenario::print_test

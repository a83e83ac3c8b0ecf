title: "A partition cuts the leader off: only the majority commits"
about: |
  A leads term 1, and x = 10 is committed. Then a partition cuts A off. A keeps running, and a
  client still sends it a command, which no other server receives. B and C receive no more heartbeats:
  to them, A has failed. One of them times out first and wins the election of term 2 with the other's
  vote: two of three are a majority.

  When the partition ends, A still acts as leader of term 1. The first message of term 2 makes it a
  follower, and its log becomes equal to that of the new leader.

servers: [A, B, C]
first election timeout: {A: 10 ms}
election timeout:  # apart, so that whatever the seed, one of them stands alone in term 2
  B: 150..215 ms
  others: 220..300 ms
no-op: off
network:
  latency: 2 ms

# `raftlab demo` ticks a requirement if all expectations that are marked with it have held.
steps:
  - when: A is leader in term 1
    propose: SetX=10
  - when: SetX=10 is applied everywhere
    note: A does not notice that its network fails.
    partition: [[A], [B, C]]
    propose: {command: SetX=11, to: A}
    name: {old: A}
  - when: B or C is leader in term 2  # shows: a partition
    within: 5 s
    name: {new: leader}
    expect:
      - B and C have voted for new
      # A cannot know of the election.
      - A is leader in term 1  # shows: a partition
      - SetX=11 is not committed
  - after: 20 ms
    propose: {command: SetX=12, to: new}
  - when: SetX=12 is committed  # shows: a partition
    expect:
      - log: {A: [1 SetX=10, 1 SetX=11]}
      - the logs of B and C agree
  - after: 30 ms
    note: A has kept running, and still acts as leader.
    heal: all
  - when: old is follower in term 2  # shows: terms
    within: 200 ms
  - when: SetX=12 is applied everywhere
    within: 500 ms

never:
  - SetX=11 is committed  # shows: a partition; commit by a majority

expect:
  - leader: new
    roles: {A: follower}
    terms: {A: 2}
    log: {all: [1 SetX=10, 2 SetX=12]}  # shows: a partition
    applied: {all: [SetX=10, SetX=12]}

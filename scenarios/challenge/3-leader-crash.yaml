title: "Example 3: Leader failure"
about: |
  A leads term 1, and suddenly stops responding. B and C receive no more heartbeats. One of them
  times out first, and wins the election of term 2 with the other's vote: two of three are a majority.

  A returns as a follower, and learns of term 2 from the new leader's heartbeat.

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
  - at: 100 ms
    expect: A is leader in term 1  # shows: example 3, a new leader
    crash: A
  - when: B or C is leader in term 2  # shows: example 3, a new leader
    within: 1 s
    name: {new: leader}
    expect:
      - A is down  # shows: example 3, a new leader
      - B and C have voted for new
    restart: A
  - when: A follows new  # shows: example 3, a new leader
    within: 100 ms

expect:
  leader: new
  roles: {A: follower}  # shows: example 3, a new leader
  terms: {all: 2}  # shows: terms

until: 330 ms

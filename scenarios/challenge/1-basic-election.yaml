title: "Example 1: Basic election"
about: |
  A, B and C start as followers. A follower waits for a heartbeat from a leader. If its election
  timeout elapses without one, it starts an election. The timeouts are random; here A's is the
  shortest, 10 ms.

  A asks the others for their votes and becomes leader with a majority: two of three are enough.

servers: [A, B, C]
first election timeout: {A: 10 ms}  # B and C draw theirs from 150..300 ms
no-op: off
network:
  links:
    A -> B: 2 ms  # B hears of the candidate at 12 ms,
    A -> C: 3 ms  # C at 13 ms;
    B -> A: 2 ms  # both answers are back at 14 ms
    C -> A: 1 ms

# `raftlab demo` ticks a requirement if all expectations that are marked with it have held.
steps:
  - at: 5 ms
    expect:
      roles: {all: follower}  # shows: follower, candidate, leader
      terms: {all: 0}  # shows: terms
      leader: none
  - at: 10 ms
    expect:
      - A times out  # shows: example 1, an election
      - A becomes candidate  # shows: follower, candidate, leader
      - A is candidate in term 1  # shows: terms
      - A votes for A
      - A sends RequestVote to B and C  # shows: RequestVote
  - at: 12 ms
    expect:
      - B receives RequestVote from A  # shows: simulated messages
      - B votes for A  # shows: RequestVote; example 1, an election
      - B is follower in term 1  # shows: terms
  - at: 13 ms
    expect:
      - C receives RequestVote from A  # shows: simulated messages
      - C votes for A  # shows: RequestVote; example 1, an election
      # Its votes are still on their way.
      - A is candidate  # shows: election by a majority
  - at: 14 ms
    expect:
      - A receives the vote of B and C  # shows: simulated messages
      - A becomes leader  # shows: follower, candidate, leader; example 1, an election
      - A is leader in term 1  # shows: election by a majority
      - A sends heartbeats to B and C  # shows: heartbeats

never:
  - B or C is candidate  # shows: heartbeats; a stable leader
  - B or C is leader

expect:
  leader: A  # shows: a stable leader
  roles: {B and C: follower}  # shows: 3 to 5 servers
  terms: {all: 1}  # shows: a stable leader
  votes: {all: A}

until: 400 ms

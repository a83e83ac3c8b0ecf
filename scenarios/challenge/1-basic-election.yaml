title: "1. A basic election"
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

steps:
  - at: 5 ms
    expect:
      roles: {all: follower}
      terms: {all: 0}
      leader: none
  - at: 10 ms
    expect:
      - A times out
      - A becomes candidate
      - A is candidate in term 1
      - A votes for A
      - A sends RequestVote to B and C
  - at: 12 ms
    expect:
      - B receives RequestVote from A
      - B votes for A
      - B is follower in term 1
  - at: 13 ms
    expect:
      - C receives RequestVote from A
      - C votes for A
      - A is candidate  # its votes are still on their way
  - at: 14 ms
    expect:
      - A receives the vote of B and C
      - A becomes leader
      - A is leader in term 1
      - A sends heartbeats to B and C

never:
  - B or C is candidate
  - B or C is leader

expect:
  leader: A
  roles: {B and C: follower}
  terms: {all: 1}
  votes: {all: A}

until: 400 ms

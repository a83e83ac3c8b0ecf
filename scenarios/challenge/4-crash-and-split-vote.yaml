title: "Five servers split their vote, and random timeouts settle it"
about: |
  A leads five servers, and crashes. B and D time out at the same moment. Each gets one more vote,
  because a server votes once in a term. Two of five are no majority, so term 2 has no leader. The
  next timeouts are random: one server is the first, and wins.

  A restarts with the term and the vote on its disk, and follows the new leader.

servers: [A, B, C, D, E]
seed: 5
first election timeout: {A: 10 ms}
no-op: off
network:
  latency: 2 ms
  links:
    D -> C: 3 ms  # C hears first of B,
    B -> E: 3 ms  # and E of D

# `raftlab demo` ticks a requirement if all expectations that are marked with it have held.
steps:
  - at: 100 ms
    expect:
      roles: {A: leader, B and C and D and E: follower}  # shows: 3 to 5 servers
    crash: A
  - expect:
      - A is down  # shows: stopping and restarting
      - there is no leader  # shows: the failure of a leader
  - at: 200 ms
    time out: [B, D]
    expect: B and D are candidates in term 2  # shows: a split vote
  - at: 203 ms
    expect:
      - C refuses D  # shows: one vote a term
      - E refuses B  # shows: one vote a term
      - votes: {B and C: B, D and E: D}  # shows: one vote a term; a split vote
    note: The vote is split. B and D have 2 of 5 votes each, and neither has a majority.
  - at: 300 ms
    expect:
      - B and D are candidates in term 2  # shows: election by a majority; a split vote
      - there is no leader  # shows: election by a majority; a split vote
  # With equal timeouts, B and D would split the votes for ever.
  - when: there is a leader  # shows: random election timeouts; the failure of a leader
    within: 10 s
    name: {new: leader}
    restart: A
    expect:
      - A is follower in term 1  # shows: stopping and restarting
      - A has voted for A  # shows: stopping and restarting
  - when: A follows new  # shows: stopping and restarting
    within: 1 s

expect:
  - there is one leader
  - all are in the same term

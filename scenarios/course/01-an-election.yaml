title: "1. A basic election"
about: |
  Consensus lets several servers agree on one list of commands, so that a service goes on when some
  of them fail. In Raft, they first elect a leader.

  A follower that hears from no leader waits for its timer, then asks for votes. A's timer is about
  to run out first.
servers: [A, B, C]
no-op: off
first election timeout: {A: 10 ms}
election timeout: {B: 150..200 ms, others: 240..300 ms}  # apart, so that no vote is split
network: 2 ms

task:
  text: Let B or C lead instead of A. Click a server to see what you can do to it.
  goal: B or C is leader
  allowed: [crash, restart, pause, resume, partition, cut, heal, message, propose]
  hint: Click A and crash it, before or after its election. The timers of B and C then run out.
  closing: >-
    A follower heard from no leader until its timer ran out, and asked for votes. Two of three votes
    are a majority, so the cluster does not depend on any one server.
  opens: 0 ms

until: 2 s

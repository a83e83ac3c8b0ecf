title: States, changes and instants, from logs that differ
servers: [A, B, C]
no-op: off
election timeout: {A: 300 ms, others: 2 s}
first election timeout: {A: 10 ms}
network: 2 ms
start:
  A: {term: 3, votedFor: A, log: [1, 1 no-op, 3 SetX=10]}
  B: {term: 3, votedFor: A, log: [1, 1 no-op]}
  C: {term: 2, log: [1, 1 no-op, 1 SetX=9]}
steps:
  - at: 1 ms
    note: Nobody leads yet.
    expect: [there is no leader, C has voted for nobody, B follows nobody, B has no entry 3]
  - when: A times out
    expect: [A becomes candidate, A sends RequestVote to B, A is candidate in term 4]
  - when: B votes for A
    expect: {happens: [B receives RequestVote from A]}
  - when: A becomes leader
    name: {first: leader}
    expect: A sends AppendEntries to B
  - when: C deletes entry 3
  - at: 200 ms
    propose: [SetX=11, put y "a b"]
  - when: an entry commits
  - when: SetX=11 is applied everywhere
    for: 100 ms
    propose: {command: SetX=12, to: B}
    why: [SetX=12 is committed, there is a leader]
    expect:
      - there is one leader
      - first is leader
      - B and C are not leaders
      - B or C is follower
      - all are in term 4
      - B has voted for A
      - C follows A
      - C has entry 3 of term 3
      - A has SetX=10
      - entry 5 is committed
      - SetX=11 is applied once
      - X is 11 everywhere
      - the logs agree
      - A has no snapshot
  - after: 10 ms
    read: {key: X, from: a follower, local: yes}
    expect: [the read is answered, the read returned 11]
  - after: 10 ms
    snapshot: B
    crash: C
    always: A is leader
    for: 100 ms
expect:
  leader: A
  roles: {A: leader, B: follower}
  terms: {A and B: 4}
  votes: {B: A}
  log: {A: [1, 1 no-op, 3 SetX=10, 4 SetX=11, 4]}
  committed: {A: 5}
  applied: {all: 5}
  values: {X: 11}
  up: A and B
  down: [C]
never: [there are two leaders, A steps down, SetX=12 is committed]
until: 1 s

title: A hint that the leader is down saves the election timeout
about: |
  A host may learn of a crash at once, for example from a refused connection, and give its server
  a hint. The first hint here is false. It causes no election, because the others refuse their
  pre-votes. Then the leader crashes, and its followers take turns. B lacks an entry, so C wins,
  long before a whole election timeout has passed.
servers: [A, B, C]
seed: 1
first election timeout: {A: 20 ms}
network: 1 ms
pre-vote: on
leader stickiness: on

steps:
  - at: 100 ms
    suspect: {servers: A, by: B}
  - at: 200 ms
    expect: A is leader
    cut: A -> B
    propose: SetX=1
  - after: 10 ms
    crash: A
    suspect: A
  - when: C is leader
    within: 15 ms
  - when: SetX=1 is applied on B

expect:
  - C is leader

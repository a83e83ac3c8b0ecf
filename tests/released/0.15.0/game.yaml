title: A game of raftlab play
servers: 5
seed: 7
no-op: off
network: 2 ms
steps:
  - at: 3172 ms
    propose: "SetX=10"
  - at: 6172 ms
    pause: [A]
  - at: 9172 ms
    resume: [A]
  - at: 12172 ms
    cut: [A <-> B]
  - at: 15172 ms
    mend: [A -> B, B -> A]
  - at: 18172 ms
    cut: [A -> C]
  - at: 21172 ms
    partition: [[E], [A, B, C, D]]
  - at: 24172 ms
    heal: all
  - at: 27172 ms
    propose: "SetY=2"
  - at: 30172 ms
    propose: "delete X"
until: 33172 ms

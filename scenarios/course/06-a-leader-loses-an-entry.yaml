title: "6. A leader loses an entry"
about: |
  A is cut off and still acts as leader of term 1. Only A has SetX=11: the dashed outline shows that
  the entry is not committed. Meanwhile B and C have elected B in term 2.

  Until an entry is committed, another leader may put its own entry in the same place.
servers: [A, B, C]
no-op: off
first election timeout: {A: 10 ms}
election timeout: {B: 150 ms, others: 300..400 ms}
network: 2 ms

steps:
  - at: 40 ms
    propose: SetX=10
  - at: 100 ms
    partition: [[A], [B, C]]
    propose: {command: SetX=11, to: A}

task:
  text: Make A replace SetX=11 with another entry.
  goal: [A has no SetX=11, A has entry 2]
  after: A has SetX=11
  # Too late: SetX=11 is safe
  allowed: [crash, restart, pause, resume, partition, cut, heal, message, propose]
  hint: Send B a command, so that it has an entry 2 of its own. Then connect A again.
  closing: >-
    A leader of a newer term had another entry at index 2, so A deleted its own and took that one.
    SetX=11 was never committed, and no client was told that it was done.
  opens: 250 ms

until: 2 s

title: "4. A split vote"
about: |
  The timers of A and B are about to run out at the same moment. C will hear from A first, D from B,
  and a server votes once in a term.

  So A and B will have two votes each. A majority of four servers is three, and nobody will lead
  term 1.
servers: [A, B, C, D]
no-op: off
first election timeout: {A and B: 100 ms, others: 1 s}
network:
  latency: 2 ms
  links: {A -> D: 6 ms, B -> C: 6 ms}

task:
  text: Let the first election, that of term 1, have a winner.
  goal: somebody is leader in term 1
  # Too late: term 1 has no winner
  allowed: [crash, restart, pause, resume, partition, cut, heal, message]
  hint: Crash A or B before their timers run out. The other one then gets the votes of C and D.
  closing: >-
    One candidate got three of the four votes, so no other could get a majority. Without your help,
    Raft ends a split vote by chance: timeouts are random, so one server usually tries again first.
  opens: 50 ms

until: 2 s

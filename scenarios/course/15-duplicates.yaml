title: "15. A vote that arrives twice"
about: |
  A network may deliver a message twice. A has asked for votes and reached only B, whose vote has
  arrived twice. With its own, that makes three votes, and three of five are a majority.

  But A does not lead, because it counts servers, not messages. Look at the votes beside A.
servers: [A, B, C, D, E]
no-op: off
first election timeout: {A: 20 ms, others: 10 s}
election timeout: {A: 500 ms, others: 10 s}
network: 2 ms

steps:
  - at: 10 ms
    partition: [[A, B], [C, D, E]]
    message: {B -> A: takes 2 ms and its copy 6 ms}

task:
  text: Make A the leader.
  goal: A is leader
  allowed: [partition, cut, heal, message]
  hint: A needs the vote of one more server. Heal the link between A and C, and A asks C again.
  closing: >-
    A won when three different servers had voted for it. If it counted messages, two candidates
    could each count a majority in the same term.
  opens: 40 ms

until: 2 s

title: "7. No part has a majority"
about: |
  The network is in three parts, and none of them has three of the five servers. A still leads,
  since it cannot know. It has accepted a command and cannot commit it.

  In the other parts, every election fails. Look at the terms of C, D and E: each election begins a
  new one.
servers: [A, B, C, D, E]
first election timeout: {A: 10 ms}
election timeout: {C: 200 ms, others: 400 ms}
network: 2 ms

steps:
  - at: 100 ms
    partition: [[A, B], [C, D], [E]]
  - at: 120 ms
    propose: {command: SetX=1, to: A}

task:
  text: Make two leaders at the same time, each in a term of its own.
  goal: there are two leaders
  allowed: [partition, cut, heal, message, propose]
  hint: >-
    Leave A and B alone, and heal the link between C and E. Then C reaches three of five servers.
  closing: >-
    A majority elected a leader in a newer term, and the old leader has not heard of it. That is
    safe: every majority includes a server of the newer term, which refuses the old leader's
    entries.
  opens: 500 ms

until: 2500 ms

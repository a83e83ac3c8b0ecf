title: "13. A server that disturbs"
about: |
  E is cut off. It hears from no leader and starts one election after another, each in a new term.
  It never wins, and the others work as if nothing had happened.

  Compare E's term with that of the others.
servers: [A, B, C, D, E]
first election timeout: {A: 10 ms}
can lead: {A and E: on, others: off}  # so only E's term can bring A down
network: 2 ms

steps:
  - at: 100 ms
    partition: [[A, B, C, D], [E]]

task:
  text: Let E bring down the leader.
  goal: A becomes follower
  allowed: [partition, cut, heal, propose]
  hint: E has a newer term than A. Connect E again.
  closing: >-
    E's newer term reached A, and a leader that sees a newer term becomes a follower. With
    `pre-vote: on` in the scenario, E would first ask whether it could win, and keep its term.
  opens: 700 ms

until: 3 s

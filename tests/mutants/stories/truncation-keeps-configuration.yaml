title: A leader's change is truncated, and another leader changes the members
servers: [A, B, C, D]
first election timeout: {A: 10 ms}
steps:
  - when: entry 1 is committed everywhere
    partition: [[A], [others]]
    members: {remove: D}
    time out: C
  - when: C is leader
    heal: all
  - when: the logs agree
    partition: [[A, B], [others]]
    members: {remove: A}

title: A snapshot replaces a leader's change, and another leader changes the members
servers: [A, B, C, D]
first election timeout: {A: 10 ms}
steps:
  - when: entry 1 is committed everywhere
    partition: [[A], [others]]
    members: {remove: D}
    time out: C
  - when: entry 2 is committed on C
    snapshot: C
    heal: all
  - when: A installs a snapshot
    partition: [[A, B], [others]]
    members: {remove: A}

title: Two leaders change the members before they commit an entry
servers: [A, B, C, D]
no-op: off
first election timeout: {A: 10 ms}
steps:
  - when: A is leader
    partition: [[A], [others]]
    members: {remove: D}
    time out: C
  - when: C is leader
    partition: [[A, B], [others]]
    members: {remove: A}

title: A leader without followers removes one after the other
servers: [A, B, C]
first election timeout: {A: 10 ms}
steps:
  - when: an entry commits
    partition: [[A], [others]]
    members: {remove: B}
  - after: 1 ms
    members: {remove: C}

title: An entry that conflicts is kept
servers: [A, B, C]
first election timeout: {A: 10 ms}
steps:
  - when: A is leader
    partition: [[A], [B, C]]
    propose: {command: SetX=1, to: A}
  - after: 1 s
    heal: all

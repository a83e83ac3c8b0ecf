title: The consistency check looks at the index alone
servers: [A, B, C]
first election timeout: {A: 10 ms}
steps:
  - when: A is leader
    partition: [[A], [B, C]]
    propose: {command: SetX=1, to: A}
  - when: there is a new leader
    transfer: a follower
  - after: 1 s
    heal: all

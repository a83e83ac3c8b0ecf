title: A server returns with entries that the leader takes for its own
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - at: 100 ms
    snapshot: all
    partition: [[A], [B, C]]
    propose: [SetX=1, SetX=2, SetX=3]
    time out: B
  - after: 20 ms
    members: {remove: A}
  - when: A is no member
    heal: all
    members: {add: A}
until: 10 s

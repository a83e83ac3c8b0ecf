title: A game of raftlab play
servers: 5
seed: 7
no-op: off
network: 2 ms
steps:
  - at: 3172 ms
    propose: "SetX=10"
  - at: 4172 ms
    crash: [leader]
  - at: 7172 ms
    propose: "hello"
  - at: 8172 ms
    restart: [all]
  - at: 11172 ms
    partition: [[A], [others]]
  - at: 14172 ms
    heal: all
  - at: 17172 ms
    time out: [followers]
  - at: 20172 ms
    propose: "SetX=11"
until: 21172 ms

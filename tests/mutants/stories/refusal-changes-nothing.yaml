title: A refusal does not tell the leader that a message is lost
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
replication: {messages in flight: 10000}
steps:
  - at: 100 ms
    message: {A -> C: is lost}
  - every: 3 ms
    propose: SetX=1
until: 1 s
expect: C has entry 100

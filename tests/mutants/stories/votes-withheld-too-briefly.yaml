title: A server votes shortly before a lease ends
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 1 ms
leader stickiness: on
leases: on
steps:
  - at: 100 ms
    cut: A <-> B
  - at: 365 ms
    cut: A -> C
  - at: 499 ms
    time out: B
  - after: 5 ms
    read: {key: x, from: A}

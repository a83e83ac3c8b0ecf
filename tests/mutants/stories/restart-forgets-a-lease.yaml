title: A restarted server votes during a lease
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 1 ms
leader stickiness: on
leases: on
steps:
  - at: 100 ms
    cut: A <-> B
  - at: 400 ms
    cut: A -> C
    crash: C
  - after: 1 ms
    restart: C
    time out: B
  - after: 10 ms
    read: {key: x, from: A}

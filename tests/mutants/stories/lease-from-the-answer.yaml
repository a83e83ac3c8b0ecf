title: A late answer begins a lease
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 1 ms
leader stickiness: on
leases: on
steps:
  - at: 100 ms
    cut: A <-> B
  - at: 360 ms
    message: {C -> A: takes 50 ms}
  - at: 365 ms
    cut: A -> C
  - at: 515 ms
    time out: B
  - after: 5 ms
    read: {key: x, from: A}

title: A lease outlives a transfer
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 1 ms
leader stickiness: on
leases: on
steps:
  - at: 100 ms
    cut: others -> A
    transfer: B
  - after: 10 ms
    read: {key: x, from: A}

title: A server obeys an order of an earlier term
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 1 ms
leader stickiness: on
leases: on
steps:
  - at: 100 ms
    message: {A -> B: takes 200 ms}
    transfer: B
  - after: 100 ms
    transfer: A
  - at: 299 ms
    cut: others -> A
  - after: 10 ms
    read: {key: x, from: A}

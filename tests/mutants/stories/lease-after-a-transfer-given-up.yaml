title: A paused server obeys an order that its leader has given up
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 1 ms
leader stickiness: on
leases: on
steps:
  - at: 100 ms
    transfer: B
    pause: B
  - after: 350 ms
    cut: others -> A
    resume: B
  - after: 10 ms
    read: {key: x, from: A}

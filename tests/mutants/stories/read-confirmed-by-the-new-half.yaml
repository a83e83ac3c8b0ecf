title: The new half of a joint configuration confirms a read
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - when: an entry commits
    partition: [[A], [B, C]]
    members: [A]
    time out: B
  - after: 10 ms
    read: {key: x, from: A}

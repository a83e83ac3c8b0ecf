title: An answer to an earlier leadership confirms a read
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - when: an entry commits
    read: x
  - after: 10 ms
    message: {B -> A: takes 50 ms}
    read: x
  - after: 10 ms
    crash: A
  - after: 1 ms
    restart: A
    time out: A
  - after: 50 ms
    partition: [[A], [B, C]]
    time out: B
  - after: 10 ms
    read: {key: x, from: A}

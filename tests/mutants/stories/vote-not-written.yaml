title: A server forgets a vote in a term that it knew before
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - at: 100 ms
    cut: B <-> C
    message: {B -> A: takes 20 ms}
    time out: B
    read: x
  - after: 10 ms
    time out: C
  - after: 5 ms
    crash: A
  - after: 1 ms
    restart: A

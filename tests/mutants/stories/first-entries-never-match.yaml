title: A late copy of the first entries deletes those after them
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - at: 12 ms
    message: {A -> B: takes 2 ms and its copy 40 ms}
  - at: 25 ms
    cut: A <-> C
    propose: SetX=1
  - after: 10 ms
    crash: B
  - after: 1 ms
    restart: B
  - after: 30 ms
    partition: [[A], [B, C]]
    time out: B

title: A server forgets its vote when it installs a snapshot
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - at: 50 ms
    crash: C
    propose: SetX=1
  - at: 120 ms
    snapshot: [A, B]
    restart: C
  - after: 1 ms
    crash: A
    time out: B
  - after: 25 ms
    partition: [[B], [A, C]]
    restart: A
    time out: A

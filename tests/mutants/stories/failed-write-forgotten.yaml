title: A write that has failed is taken for done
servers: [A, B, C]
first election timeout: {A: 10 ms}
steps:
  - at: 0 ms
    disk: {B: fails its next 3 writes}
  - at: 1 s
    crash: B
  - after: 1 ms
    restart: B

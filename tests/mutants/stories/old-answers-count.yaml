title: An answer of an earlier term counts
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - at: 100 ms
    disk: {A: stalls}
    cut: A <-> B
    message: {C -> A: [takes 2 ms, takes 50 ms]}
    propose: [SetX=1, SetX=2, SetX=3]
  - after: 10 ms
    crash: A
  - after: 1 ms
    restart: A
    disk: {A: works}
    heal: all
    cut: A -> C
    time out: A
  - after: 10 ms
    cut: A -> B
    propose: [SetX=4, SetX=5]
  - after: 50 ms
    time out: B

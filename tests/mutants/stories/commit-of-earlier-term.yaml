title: An entry of an earlier term is committed by counting
servers: [A, B, C]
no-op: off
first election timeout: {A: 10 ms}
steps:
  - when: A is leader
    cut: A <-> C
    propose: SetX=1
  - when: B has SetX=1
    crash: A
    heal: all

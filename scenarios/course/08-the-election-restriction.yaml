title: "8. Who may lead"
about: |
  The link between A and C is cut, and C has missed two committed commands. Then A crashed, and C
  was the first to start an election.

  B has just refused its vote, because B's log is more up-to-date. C will try again, and B's own
  timer runs out much later.
servers: [A, B, C]
no-op: off
first election timeout: {A: 10 ms}
election timeout: {A: 400 ms, B: 650 ms, C: 250 ms}
network: 2 ms

steps:
  - at: 30 ms
    cut: A <-> C
  - at: 60 ms
    propose: [SetX=1, SetX=2]
  - at: 200 ms
    crash: A

task:
  text: Elect C.
  goal: C is leader
  allowed: [crash, restart, cut, heal, propose, time out]
  hint: Play until B leads and has sent C both entries. Then click C and choose Time out now.
  closing: >-
    C won only after it had received both committed entries. A majority has each committed entry and
    refuses a candidate whose log is less up-to-date, so every leader has them all.
  opens: 280 ms

until: 3 s

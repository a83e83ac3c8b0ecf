title: "11. Figure 8: why it waits"
about: |
  This is (c) in Figure 8 of the paper. S1 leads term 4. SetX=2, an entry of term 2, is on three of
  five servers, and S1 does not commit it.

  S1 is about to crash. S5, whose last entry is from term 3, will restart, win an election, and
  replace SetX=2 on the running servers.
servers: [S1, S2, S3, S4, S5]
no-op: off
first election timeout: {S1: 10 ms, others: 10 s}
election timeout: {S1: 400 ms, S5: 100 ms, others: 10 s}
network: 1 ms
start:
  S1: {term: 3, log: [1 SetX=1, 2 SetX=2]}
  S2: {term: 3, log: [1 SetX=1, 2 SetX=2]}
  S3: {term: 3, log: [1 SetX=1]}
  S4: {term: 3, log: [1 SetX=1]}
  S5: {term: 3, votedFor: S5, log: [1 SetX=1, 3 SetX=3]}

steps:
  - at: 1 ms
    crash: S5
    cut: S1 <-> S4
  - at: 100 ms
    crash: S1
    restart: S5

task:
  text: Save SetX=2, so that it is committed.
  goal: SetX=2 is committed
  # Too late: SetX=2 is lost
  allowed: [crash, restart, cut, heal, propose]
  hint: S1 needs an entry of its own term on a majority. Send it a command before it crashes.
  closing: >-
    An entry of the leader's own term reached a majority, and that committed SetX=2 before it, as in
    (e) of the figure. That majority now refuses every candidate that lacks SetX=2.
  opens: 30 ms

until: 1500 ms

title: "19. Figure 8 without its rule"
# Mutant: commit-of-earlier-term
about: |
  In the lab, this lesson runs on a Raft without the rule of lesson 11. S1 leads term 4 and has
  committed SetX=2, an entry of term 2, because three of five servers have it.

  Nothing is lost yet. But S5, which is down, has an entry of term 3, so the others would still vote
  for it.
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

task:
  text: Make S5 the leader, although it lacks the committed SetX=2.
  goal: [S5 is leader, S5 has no SetX=2]
  after: SetX=2 is committed
  # Too late: SetX=2 is safe
  allowed: [crash, restart, cut, heal, propose]
  hint: Crash S1 first, so that it cannot send SetX=2 to S5. Then restart S5.
  closing: >-
    S5 leads without an entry that was committed, which violates Leader Completeness. That is why a
    real leader counts copies only of entries of its own term.
  opens: 30 ms

until: 1500 ms

title: "9. Figure 7: different logs"
about: |
  Crashes have left seven different logs, those of Figure 7 in the paper. Some servers lack entries
  of L, and others have entries that L has never seen.

  L is about to win term 8, and will make every log equal to its own. C and D will refuse their
  votes, and still lose their last entries.
servers: [L, A, B, C, D, E, F]
first election timeout: {L: 50 ms, D: 300 ms, others: 2 s}
election timeout: 1..2 s
network: 2 ms
start:
  L: {term: 7, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6]}
  A: {term: 7, log: [1, 1, 1, 4, 4, 5, 5, 6, 6]}
  B: {term: 7, log: [1, 1, 1, 4]}
  C: {term: 7, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6]}
  D: {term: 7, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7]}
  E: {term: 7, log: [1, 1, 1, 4, 4, 4, 4]}
  F: {term: 7, log: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3]}

task:
  text: Give all seven servers the two entries of term 7 that only D has.
  goal: L, A, B, C, D, E and F have entry 12 of term 7
  # Too late: entry 12 of term 7 is lost
  allowed: [crash, restart, pause, resume, partition, cut, heal]
  hint: D must lead, and its timer is the next after L's. Crash L now, and restart it when D leads.
  closing: >-
    Entries flow only from a leader to its followers, so D had to lead. The two entries were not
    committed: whether such entries survive depends on who is elected.
  opens: 10 ms

until: 2 s

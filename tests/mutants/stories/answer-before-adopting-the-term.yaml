title: No voter has adopted the term of the only candidate that can win
servers: [A, B, C, D]
election timeout: {A: 300..400 ms, others: 60..75 ms}
heartbeat interval: 58 ms
network: 1 ms
start:
  A: {log: [1]}
  others: {term: 1}
steps:
  - at: 0 ms
    crash: D
until: 20 s

title: Acknowledged messages stay in the window
servers: [A, B, C]
election timeout: 150..200 ms
first election timeout: {A: 10 ms}
heartbeat interval: 140 ms
network: 0.01 ms
replication: {messages in flight: 2, entries per message: 1}
start:
  A: {log: [1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1]}
  others: {term: 1}
until: 3 s

title: A late refusal lowers nextIndex below matchIndex
servers: [A, B]
first election timeout: {A: 10 ms}
network: 1 ms
replication: {entries per message: 1}
start:
  A: {log: [1]}
  B: {term: 1}
steps:
  - at: 0 ms
    message: {B -> A: [takes 1 ms, takes 1 ms and its copy 20 ms]}
  - at: 100 ms
    propose: SetX=1
until: 10 s

title: nextIndex skips an entry that was never sent
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 1 ms
replication: {messages in flight: 2, entries per message: 1}
steps:
  - at: 100 ms
    propose: [SetX=1, SetX=2, SetX=3]
until: 10 s

title: "12. What a crash leaves"
about: |
  A server that crashes keeps its term, its vote and its log, as far as they are on its disk. Here a
  write takes 100 ms.

  All three servers have just appended SetX=1. The small disk in the entry is hollow while it is
  being written. Nobody acknowledges the entry before that is done.
servers: [A, B, C]
no-op: off
first election timeout: {A: 10 ms}
election timeout: 600..800 ms
disk latency: 100 ms
network: 2 ms

steps:
  - at: 300 ms
    propose: SetX=1

task:
  text: Make the cluster forget SetX=1, so that all three servers are up and none has it.
  goal: ["A, B and C are up", nobody has SetX=1]
  after: somebody has SetX=1
  # Too late: SetX=1 is safe
  allowed: [crash, restart, propose]
  hint: Crash all three servers while their disks are still writing. Then restart them.
  closing: >-
    A crash took SetX=1 from servers that had it only in memory. It was never committed, so no
    client was told that it was done: that is why a server acknowledges only what is on its disk.
  opens: 305 ms

until: 2500 ms

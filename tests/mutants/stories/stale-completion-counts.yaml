title: A write counts for entries that were deleted since
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - at: 100 ms
    cut: A -> others
    disk: {A: stalls}
    propose: [SetX=1, SetX=2]
    time out: B
  - after: 20 ms
    disk: {A: fails every 3rd write for 20 ms}
    heal: all
  - after: 100 ms
    crash: A
  - after: 1 ms
    restart: A

title: "16. A log that does not grow for ever"
about: |
  A client sends one command after another. After every few entries, a server saves its state as a
  snapshot, the wide block at the beginning of its log, and discards older entries.

  C was down for a moment and missed a few entries. A still had them and sent them.
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
snapshot after: 5
entries kept: 5
clients:
  - {start: 50 ms, interval: 20 ms}

steps:
  - at: 100 ms
    crash: C
  - at: 140 ms
    restart: C

task:
  text: Make the leader send C its snapshot.
  goal: C installs a snapshot
  allowed: [crash, restart, partition, cut, heal, propose]
  hint: Crash C, and play until A's log no longer has the entry that C needs next. Then restart C.
  closing: >-
    The leader had discarded entries that C needed, so it sent its snapshot instead. C took its
    state from the snapshot, and needs only the entries after it.
  opens: 300 ms

until: 3 s

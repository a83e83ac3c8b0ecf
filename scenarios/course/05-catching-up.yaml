title: "5. A follower catches up"
about: |
  C is down, and A and B have gone on without it: two of three are a majority. They have committed
  four commands that C has never heard of.

  The marks below C's log show what A knows: matchIndex, up to where the two logs are equal, and
  nextIndex, the entry that A sends next.
servers: [A, B, C]
no-op: off
first election timeout: {A: 10 ms}
network: 2 ms

steps:
  - at: 40 ms
    crash: C
  - at: 80 ms
    propose: [SetX=1, SetX=2]
  - at: 120 ms
    propose: [SetX=3, SetX=4]

task:
  text: Let C apply all four commands.
  goal: SetX=4 is applied on C
  allowed: [crash, restart, propose]
  hint: Restart C. The leader sends it what is missing.
  closing: >-
    The leader kept trying to reach C, and sent it the entries that it lacked. C applied them in the
    order of the log, so it went through the same states as the others.
  opens: 200 ms

until: 2 s

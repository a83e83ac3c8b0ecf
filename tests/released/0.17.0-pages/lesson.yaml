title: "3. The leader fails"
about: |
  A has just lost its network, and does not know it. It has accepted a command, SetX=11, that no
  other server receives. One of three is no majority, so A cannot commit it.

  B and C receive no more heartbeats. Soon one of them will start an election.
servers: [A, B, C]
no-op: off
first election timeout: {A: 10 ms}
election timeout: {B: 200..250 ms, others: 300..400 ms}
network: 2 ms

steps:
  - at: 30 ms
    propose: SetX=10
  - at: 100 ms
    partition: [[A], [B, C]]
    propose: {command: SetX=11, to: A}
  - at: 110 ms
    heal: all

task:
  text: Save SetX=11, so that it is committed.
  goal: SetX=11 is committed
  # Too late: SetX=11 is lost
  allowed: [crash, restart, pause, resume, partition, cut, heal, message, propose]
  hint: Click A and connect it again, before the timer of B runs out.
  closing: >-
    SetX=11 reached a second server before another leader put an entry in its place, and two of
    three are a majority. While only A had the command, it could still have been lost.
  opens: 110 ms

until: 2 s
# Ada's note

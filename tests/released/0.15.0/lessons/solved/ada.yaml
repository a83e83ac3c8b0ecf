title: "2. A command is replicated"
about: |
  A leads, and a client has just sent it a command, SetX=10. A has appended it to its log and is
  sending it to B and C.

  Once A hears that a majority has the entry, it commits it: every later leader has it. Only then do
  the servers apply the command.
servers: [A, B, C]
no-op: off
first election timeout: {A: 10 ms}
network: 2 ms

steps:
  - at: 30 ms
    propose: SetX=10
  - at: 40 ms
    propose: SetY=1

task:
  text: Send the cluster a second command, and let all three servers apply it.
  goal: entry 2 is applied on A, B and C
  allowed: [crash, restart, pause, resume, partition, cut, heal, message, propose]
  hint: Click the leader and choose Client request. A follower refuses commands.
  closing: >-
    The leader appended the command, and committed it when a majority had stored it. A later message
    told the followers so, and all three applied the same commands in the same order.
  opens: 31 ms

until: 2 s

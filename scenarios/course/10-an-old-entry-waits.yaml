title: "10. An entry of an old term waits"
about: |
  Every server has SetX=1, an entry of term 1 that was not committed when its leader crashed. A
  leads term 2 now, and still does not commit it: its outline stays dashed.

  A leader counts the copies of an entry only if the entry is from its own term. The next lesson
  shows why.
servers: [A, B, C]
no-op: off
first election timeout: {A: 10 ms}
network: 2 ms
start: {all: {term: 1, log: [1 SetX=1]}}

task:
  text: Commit SetX=1.
  goal: SetX=1 is committed
  allowed: [crash, restart, pause, resume, partition, cut, heal, propose, time out]
  hint: The leader needs an entry of its own term. Send it a command.
  closing: >-
    The leader committed an entry of its own term, and with it all entries before it. So that nobody
    has to wait for a command, most leaders begin their term with an empty entry, the no-op.
  opens: 100 ms

until: 2 s

title: "18. A command that is sent twice"
about: |
  A client has asked A to append a 1 to the value x. B and C have the entry, and their
  acknowledgements are on their way. A is about to commit it and answer.

  A client that gets no answer cannot know whether the command was lost or only the answer. So it
  sends the command again.
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 20 ms
clients:
  - {start: 200 ms, timeout: 500 ms, commands: [append x 1]}

task:
  text: Make a server carry out the command twice, so that x is 11.
  goal: x is 11 on A, B or C
  # Too late: append x 1 is answered
  allowed: [crash, restart, pause, resume, partition, cut, heal, message]
  hint: Crash A now, before it can answer the client.
  closing: >-
    The client got no answer and sent its command again, and both entries were committed. With
    `session: on` for the client, the servers would recognise the second one and only repeat the
    answer.
  opens: 225 ms
  shows: [logs, servers]

until: 3 s

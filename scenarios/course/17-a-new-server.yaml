title: "17. A new server"
about: |
  D is new, and A has been asked to make it a voter. D's log is empty, so A first sends it all
  entries, and D does not vote yet.

  But A cannot reach D. After two seconds A will give up, and the three voters will stay as they
  are.
servers: [A, B, C, D]
members: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
catch-up: {patience: 2 s}

steps:
  - at: 50 ms
    partition: [[A, B, C], [D]]
    propose: [SetX=1, SetX=2]
  - at: 100 ms
    members: {add: D}

task:
  text: Make D a voter.
  goal: D is a voter
  # Too late: D is not added
  allowed: [partition, cut, heal, propose, members]
  hint: Connect D again before A gives up.
  closing: >-
    D caught up without a vote, and then the leader committed a configuration in which D votes. A
    voter with an empty log would have raised the majority to three without helping to reach it.
  opens: 150 ms
  shows: [logs, servers]

until: 3 s

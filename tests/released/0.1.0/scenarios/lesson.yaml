title: "7. No part has a majority"
about: |
  The network falls into three parts, and none of them has three of the five servers. A still leads,
  since it cannot know. It accepts a command and cannot commit it. In the other parts, every election
  fails.

  Look at the terms of C, D and E: each failed election begins a new one.
servers: [A, B, C, D, E]
first election timeout: {A: 10 ms}
election timeout: {C: 200 ms, others: 400 ms}
network: 2 ms

steps:
  - at: 100 ms
    partition: [[A, B], [C, D], [E]]
  - at: 120 ms
    propose: {command: SetX=1, to: A}

never:
  # Task: Make two leaders at the same time, each in a term of its own.
  # Hint: Leave A and B alone, and let C, D and E reach each other: heal the network, and cut A and B
  # off again at once.
  - there are two leaders

until: 1 s

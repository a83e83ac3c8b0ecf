title: A follower in a newer term than its leader
servers: [A, B, C]
pre-vote: on
first election timeout: {A: 10 ms}
network: 1 ms
steps:
  - when: A is leader
    transfer: C
  - when: C is candidate
    partition: [[C], [A, B]]
  - after: 500 ms
    heal: all
until: 20 s

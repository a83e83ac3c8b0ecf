servers: [A, B, C]
steps:
  - when: there is a leader
    suspect: {servers: leader, by: a follower}
  - at: 2 s
    crash: A
    suspect: A

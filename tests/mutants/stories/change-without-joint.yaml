title: Two votes change by one entry
servers: [A, B, C, D]
members: [A, B, C]
first election timeout: {A: 10 ms}
steps:
  - when: an entry commits
    members: [A, B, D]
  - when: D is a voter
    within: 2 s

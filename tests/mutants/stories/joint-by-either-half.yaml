title: In a joint configuration the old half decides alone
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - when: an entry commits
    members: [A]

# Written by raftlab grade.
about: The test restart with seed 1, in which a program broke the rule 'stored'.
servers: [n1, n2, n3]
network: 5 ms
steps:
  - at: 1.2 s
    crash: [n1, n2, n3]
  - at: 1.3 s
    restart: [n1, n2, n3]
until: 1301 ms
grader: {test: restart, rules: paper}

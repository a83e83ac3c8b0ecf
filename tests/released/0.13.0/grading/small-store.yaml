servers: [n1, n2, n3]
network: 2 ms
until: 1 s
grader: {test: long-log, rules: strict, demands: a small store}

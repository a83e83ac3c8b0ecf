# The run of transcript.jsonl.
servers: [n1, n2, n3]
seed: 4
network: 2 ms
steps:
  - at: 350 ms
    propose: {command: x=1, to: n1}
  - at: 350 ms
    propose: {command: x=2, to: n2}
  - at: 350 ms
    propose: {command: x=3, to: n3}
  - at: 402 ms
    crash: {servers: n3, torn after: 1 line}
  - at: 420 ms
    restart: n3
  - at: 430 ms
    copies: n2 -> n3
  - at: 440 ms
    copies: all -> n1
until: 500 ms
grader: {test: restart, rules: paper, demands: progress}

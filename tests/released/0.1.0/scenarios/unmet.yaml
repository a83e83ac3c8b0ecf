title: An expectation that no run meets
servers: 3
steps:
  - at: 1 ms
    crash: A and B
expect: there is a leader

title: MoneyRemains (hunt, seed 1)
about: |
  At 500 ms: E has 320 in all accounts.
  Found by a hunt with seed 1, and shrunk from 618 steps to 2 steps.
servers: [A, B, C, D, E]
snapshot after: {E: 10}
entries kept: {E: 0}
clients: 1
steps:
  - at: 500 ms
    crash: E
  - at: 500 ms
    restart: E
until: 501 ms

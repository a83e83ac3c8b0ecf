# Only A times out, so it leads in each run.
servers: [A, B, C]
election timeout: 10 s
first election timeout: {A: 10 ms}
until: 500 ms
expect: A is leader

title: Leaders crash again and again
servers: 5
clients: [{interval: 100 ms, requests: 4}]
steps:
  - each time: somebody crashes
    after: 500 ms
    restart: all
  - every: 2..3 s
    crash: leader
until: 6 s
measure:
  downtime: {from: leader crashes, until: there is a leader, for: 10 ms, within: 5 s}
  elections: {count: elections}
  traffic: {count: messages, from: there is a leader, until: leader crashes}
  latency: {of: requests, from: there is a leader}

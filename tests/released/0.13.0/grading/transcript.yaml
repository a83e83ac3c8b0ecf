# The run of transcript.jsonl: n3 misses a snapshot's worth of commands.
servers: [n1, n2, n3]
seed: 4
network: 2 ms
steps:
  - {at: 1 ms, crash: n3}
  - {at: 350 ms, propose: {command: x=01, to: n1}}
  - {at: 350 ms, propose: {command: x=02, to: n2}}
  - {at: 355 ms, propose: {command: x=11, to: n1}}
  - {at: 355 ms, propose: {command: x=12, to: n2}}
  - {at: 360 ms, propose: {command: x=21, to: n1}}
  - {at: 360 ms, propose: {command: x=22, to: n2}}
  - {at: 365 ms, propose: {command: x=31, to: n1}}
  - {at: 365 ms, propose: {command: x=32, to: n2}}
  - {at: 370 ms, propose: {command: x=41, to: n1}}
  - {at: 370 ms, propose: {command: x=42, to: n2}}
  - {at: 375 ms, propose: {command: x=51, to: n1}}
  - {at: 375 ms, propose: {command: x=52, to: n2}}
  - {at: 380 ms, propose: {command: x=61, to: n1}}
  - {at: 380 ms, propose: {command: x=62, to: n2}}
  - {at: 385 ms, propose: {command: x=71, to: n1}}
  - {at: 385 ms, propose: {command: x=72, to: n2}}
  - {at: 390 ms, propose: {command: x=81, to: n1}}
  - {at: 390 ms, propose: {command: x=82, to: n2}}
  - {at: 395 ms, propose: {command: x=91, to: n1}}
  - {at: 395 ms, propose: {command: x=92, to: n2}}
  - {at: 410 ms, restart: n3}
  - {at: 420 ms, retry: x=91 -> n1}
  - {at: 420 ms, read: x -> n1}
  - {at: 420 ms, retry: x=92 -> n2}
  - {at: 420 ms, read: x -> n2}
until: 480 ms
grader: {test: retry, rules: paper, demands: answers}

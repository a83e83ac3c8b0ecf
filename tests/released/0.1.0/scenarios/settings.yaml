title: Each setting of a cluster
about: |
  Clients use a cluster in which each extension is on.
servers: [A, B, C, D]
members: [A, B, C]
seed: 42
election timeout: {A: 400 ms, others: 400..800 ms}
first election timeout: {A: 10 ms}
heartbeat interval: 40 ms
no-op: on
pre-vote: on
check quorum: {A: on, others: on}
leader stickiness: on
leases: on
clock drift bound: 2 %
clock drift: {A: 1 % fast, B: 0.1 % slow}
priority: {A: 2, B: 1}
can lead: {C: off}
replication:
  messages in flight: {A: 4, others: 1}
  bytes in flight: 10000
  entries per message: 10
  bytes per message: 1000
  uncommitted bytes: 5000
  conflict hints: on
  fates: on
disk latency: {A: 500 us, others: 1..2 ms}
disk writes: queue
write timeout: 250 ms
state machine: {apply: 0.1..1 ms, snapshot: 2 ms, install: {C: 10 ms}}
snapshot after: 10
entries kept: 5
snapshot chunk: 64
catch-up: {rounds: 3, patience: 1 s}
network:
  latency: 1..5 ms
  loss: 0 %
  duplicates: 0.5 %
  bandwidth: 10 Mbit/s
  links:
    A -> B: 2 ms
    B <-> C: {latency: exponential 2 ms, loss: 1 %}
    C -> A: {latency: {min: 1 ms, p50: 2 ms, p99: 10 ms, max: 20 ms}, bandwidth: 1 MB/s}
    D -> others: {duplicates: 50 %, bandwidth: unlimited}
sessions: 5
clients:
  - {start: 300 ms, session: on, commands: [put x 1, append x 2, cas x 12 3, get x, delete y]}
  - {start: 300 ms, interval: 5 ms, timeout: 200 ms, session: on, keys: 3, requests: 20}
steps:
  - at: 3 s
    read: x
  - after: 100 ms
    expect: the read returned 3
expect:
  - A is leader in term 1
  - client 1 is done
  - client 2 is done
  - x is 3 on A
  - A has a snapshot
  - D is no member
never: C is candidate
until: 4 s

title: "Example 2: Log replication"
about: |
  A leads term 1. A client sends it a command, SetX=10. A does not execute the command at once.
  First it appends the command to its log, as the entry with index 1 and term 1, and sends the entry
  to the others.

  A commits the entry once it hears that a majority has stored it: every later leader will have it.
  A server that knows it to be committed applies it to its state machine, so that x is 10 on each.

servers: [A, B, C]
first election timeout: {A: 10 ms}
no-op: off  # so that the first command has index 1
network:
  latency: 2 ms

# `raftlab demo` ticks a requirement if all expectations that are marked with it have held.
steps:
  - when: A is leader in term 1
    expect:
      log: {all: []}
  - at: 30 ms
    propose: SetX=10
    expect:
      - A appends SetX=10  # shows: commands; example 2, a command
      - A sends entries to B and C  # shows: AppendEntries
      - log: {A: [1 SetX=10], B and C: []}
      # One of three is no majority.
      - committed: {all: 0}  # shows: commit by a majority
  - at: 32 ms
    expect:
      - B and C append entry 1  # shows: AppendEntries; example 2, a command
      - B sends an acknowledgement to A
      - C sends an acknowledgement to A
      - log: {all: [1 SetX=10]}
      - committed: {all: 0}  # they hold it, and A does not know yet
  - at: 34 ms
    expect:
      - A receives an acknowledgement  # shows: AppendEntries
      - A commits entry 1  # shows: commit by a majority; example 2, a command
      - A applies SetX=10
      - committed: {A: 1, B and C: 0}
  - when: SetX=10 is applied everywhere
    within: 100 ms  # the next heartbeat tells B and C

never:
  - B or C is candidate
  - entry 2 is committed

expect:
  leader: A
  log: {all: [1 SetX=10]}
  committed: {all: [SetX=10]}
  applied: {all: [SetX=10]}  # shows: commands; example 2, a command

until: 120 ms

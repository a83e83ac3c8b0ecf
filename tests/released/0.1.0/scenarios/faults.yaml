title: Faults of servers, disks and links
servers: 5
election timeout: {A: 300 ms, others: 1 min}
first election timeout: {A: 10 ms}
disk latency: 2 ms
network: 2 ms
steps:
  - at: 9 ms
    message: {A -> B: is lost, C -> A: [takes 30 ms, is lost], A -> D: takes 2 ms and its copy 9 ms}
  - at: 200 ms
    disk: {B: stalls for 100 ms, C: fails its next write}
    propose: [SetX=1, SetX=2, SetX=3]
  - after: 3 ms
    crash: {servers: D, torn after: 1 entry}
    as: torn
  - pause: E
    expect: [torn is down, E is paused, A is running]
  - after: 200..250 ms
    restart: torn
    resume: all
    disk: {all: fails every 10th write for 1 s}
  - when: SetX=3 is applied everywhere
    disk: {all: works}
    partition: [[leader, B], [others]]
    propose: SetX=4
    never: SetX=4 is committed
    for: 200 ms
  - after: 300 ms
    partition: {groups: [[A, B], [D, E]], bridge: C}
  - when: SetX=4 is committed
    heal: all
  - after: 10 ms
    cut: [A -> B, C <-> D]
    network: {duplicates: 10 %, links: {A -> E: 20 ms}}
    seed: 7
  - after: 100 ms
    mend: A -> B
  - after: 10 ms
    heal: all
  - when: SetX=4 is applied everywhere
    crash: E
    disk: {E: flips a bit of entry 2}
  - after: 10 ms
    restart: E
  - after: 100 ms
    time out: B
  - when: there is a new leader
expect: [B is leader in term 2, E is down, X is 4 on B]

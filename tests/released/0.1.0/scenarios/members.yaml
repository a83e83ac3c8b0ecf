title: Members change, a snapshot travels, and another server leads
servers: [Ann, Bob, Cid, Dan, Eve]
members: [Ann, Bob, Cid]
election timeout: {Ann: 300 ms, others: 2 s}
first election timeout: {Ann: 10 ms}
pre-vote: on
network: 2 ms
snapshot chunk: 8
steps:
  - when: there is a leader
    propose: [register, "@2#1 append x a", "@2#1 append x a"]
  - when: entry 4 is applied on Ann
    snapshot: leader
    expect: Ann has a snapshot up to entry 4
    members: {learner: Dan}
  - when: Dan installs a snapshot
  - when: [Dan is a learner, no membership change is in progress]
    members: {add: [Dan, Eve], remove: Cid}
  - when: the membership change is complete
    within: 5 s
    expect: [Dan and Eve are voters, Cid is no member]
    transfer: Dan
    as: heir
  - when: heir is leader
  - after: 200 ms
    transfer: {to: Ann, from: Bob}
    expect: the transfer is refused
    members: [Ann, Bob, Dan]
  - when: Eve is no member
    read: x
  - when: the read returned a
expect: [Dan is leader, x is a on Dan, Bob is a voter]

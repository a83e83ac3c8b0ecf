title: A server starts again without its disk
servers: 3
steps:
  - when: there is a leader
    propose: SetX=1
  - when: SetX=1 is applied everywhere
    disk: {a follower: is lost}
    as: empty
  - after: 10 ms
    restart: empty
violates: Durability

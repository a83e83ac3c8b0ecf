title: Kept from 0.1.0
about: A leader commits one command.
servers: [A, B, C]
steps:
  - when: there is a leader
    propose: SetX=1
  - when: SetX=1 is applied on B
    note: Größe ✓

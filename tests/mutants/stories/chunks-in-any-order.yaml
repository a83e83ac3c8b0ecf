title: Chunks are put together as they come
seed: 2
servers: [A, B, C]
first election timeout: {A: 10 ms}
snapshot chunk: 16
network: {duplicates: 50 %}
steps:
  - when: A is leader
    crash: C
    propose: put x 1
  - when: put x 1 is applied on A
    snapshot: A
    restart: C

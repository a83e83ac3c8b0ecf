title: What lies beyond the last new entry is taken for committed
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms
steps:
  - at: 100 ms
    message: {B -> A: is lost}
    propose: SetX=1
  - at: 105 ms
    read: x

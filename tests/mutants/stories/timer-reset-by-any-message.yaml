title: A server that cannot win keeps the others from trying
servers: [A, B]
election timeout: {A: 200..400 ms, B: 100..150 ms}
network: 1 ms
start:
  A: {log: [1]}
  B: {term: 1}
until: 10 s

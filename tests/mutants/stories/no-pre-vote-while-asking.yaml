title: Servers that ask for pre-votes grant none
servers: [A, B, C]
pre-vote: on
first election timeout: 10 ms
network: 1 ms
until: 10 s

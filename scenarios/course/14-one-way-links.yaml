title: "14. A link that works one way"
about: |
  The link from C to A is cut: C hears from A, but A does not hear from C. C has stored every entry
  and stays a follower.

  A and B are a majority, so the cluster works. A only does not know how long C's log is.
servers: [A, B, C]
first election timeout: {A: 10 ms}
network: 2 ms

steps:
  - at: 50 ms
    cut: C -> A
  - at: 80 ms
    propose: SetX=1

task:
  text: Give the cluster another leader. Cut links in one direction only.
  goal: B or C is leader
  allowed: [cut one way, heal, propose]
  hint: The other direction matters more. Click the link between A and B, and cut A → B.
  closing: >-
    A follower no longer received A's heartbeats, so its timer ran out, and a majority elected a new
    leader. A leader keeps its role as long as its heartbeats arrive, even if no answer comes back.
  opens: 130 ms

until: 2 s

"""My Raft. Test it with: raftlab grade -- python3 my_raft.py

The sections (§) and Figure 2 are those of https://raft.github.io/raft.pdf.
"""
from __future__ import annotations

from typing import Any

import raftlab


class MyRaft(raftlab.Node):
    """One server. It knows self.name, self.peers, self.nodes and self.now (in milliseconds)."""

    def on_start(self, stored: dict[str, Any]) -> None:
        # The grader reads these five attributes. Keep all state in `self`: not in the class, and
        # not in globals. After a crash, `stored` has what you gave to self.store(key=value).
        self.role = "follower"  # or "candidate" or "leader"
        self.current_term = 0
        self.voted_for: str | None = None
        self.log: list[dict[str, Any]] = []  # entries such as {"term": 1, "command": "x=7"}
        self.commit_index = 0  # how many entries are committed
        # Begin here: import random, and set a timer (§5.2):
        #     self.set_timer("election", random.uniform(*self.election_timeout))

    def on_timer(self, name: str) -> None:
        # A timer runs out once. Setting it again replaces it.
        # A follower or candidate begins an election: self.send(peer, {"type": "RequestVote", ...}).
        # A leader sends heartbeats, every self.heartbeat_interval (§5.2).
        pass

    def on_message(self, sender: str, message: Any) -> None:
        # `message` is what `sender` gave to send(). Look at its term first (§5.1).
        # Then answer the request, or count the response (Figure 2).
        pass

    def on_command(self, command: str) -> None:
        # A leader appends the command to its log and sends it to the others (§5.3).
        # Once a majority has the entry, call self.apply(index, command).
        pass


if __name__ == "__main__":
    raftlab.run(MyRaft)

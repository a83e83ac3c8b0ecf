"""Raft as Figure 2 of the paper has it: elections, replication, and what survives a crash.

    raftlab grade -- python3 reference.py

It needs raftlab.py beside it. Sections (§) are the paper's, and so are the keys of the messages.
The first entry has index 1, so the entry with index i is log[i - 1].
"""

from __future__ import annotations

import random
from typing import Any, Dict

import raftlab

Message = Dict[str, Any]
Entry = Dict[str, Any]  # {"term": 2, "command": "x=7"}

MOST_ENTRIES = 8  # in one request


class Raft(raftlab.Node):
    """One server. The grader reads role, current_term, voted_for, log and commit_index."""

    # All servers

    def on_start(self, stored: dict[str, Any]) -> None:
        self.current_term: int = stored.get("currentTerm", 0)
        self.voted_for: str | None = stored.get("votedFor")
        self.log: list[Entry] = stored.get("log", [])

        self.role = "follower"
        self.commit_index = 0
        self.last_applied = 0
        self.voters: set[str] = set()
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.waiting: dict[int, str] = {}  # the commands of this server's clients, by index
        self.reset_election_timer()

    def on_message(self, sender: str, message: Message) -> None:
        if message["term"] > self.current_term:  # §5.1
            self.current_term = message["term"]
            self.voted_for = None
            self.store_term_and_vote()
            self.become_follower()

        if message["type"] == "RequestVote":
            self.on_request_vote(sender, message)
        elif message["type"] == "RequestVoteResponse":
            self.on_vote_response(sender, message)
        elif message["type"] == "AppendEntries":
            self.on_append_entries(sender, message)
        elif message["type"] == "AppendEntriesResponse":
            self.on_append_response(sender, message)

    def on_timer(self, name: str) -> None:
        if name == "election":
            self.become_candidate()
        elif name == "heartbeat":
            self.send_heartbeats()

    def become_follower(self) -> None:
        if self.role == "leader":
            self.cancel_timer("heartbeat")
            self.reset_election_timer()
        self.role = "follower"

    def reset_election_timer(self) -> None:
        self.set_timer("election", random.uniform(*self.election_timeout))

    def store_term_and_vote(self) -> None:
        self.store(currentTerm=self.current_term, votedFor=self.voted_for)

    def store_log(self) -> None:
        self.store(log=self.log)

    def term_at(self, index: int) -> int:
        """Returns the term of an entry, or 0 if the log has no entry with this index."""
        return int(self.log[index - 1]["term"]) if 1 <= index <= len(self.log) else 0

    def is_majority(self, servers: int) -> bool:
        return 2 * servers > len(self.nodes)

    def apply_committed(self) -> None:
        for entry in self.log[self.last_applied:self.commit_index]:
            self.last_applied += 1
            self.apply(self.last_applied, entry["command"])
            # Another leader may have replaced the client's entry (§8).
            if self.waiting.pop(self.last_applied, None) == entry["command"]:
                self.reply(entry["command"])

    # Elections (§5.2)

    def become_candidate(self) -> None:
        self.role = "candidate"
        self.current_term += 1
        self.voted_for = self.name
        self.store_term_and_vote()
        self.voters = set()
        self.reset_election_timer()
        for peer in self.peers:
            self.send(peer, {
                "type": "RequestVote",
                "term": self.current_term,
                "candidateId": self.name,
                "lastLogIndex": len(self.log),
                "lastLogTerm": self.term_at(len(self.log)),
            })
        self.count_vote(self.name)

    def on_request_vote(self, candidate: str, request: Message) -> None:
        # The later last term wins. Of two equal last terms, the longer log wins (§5.4.1).
        theirs = (request["lastLogTerm"], request["lastLogIndex"])
        mine = (self.term_at(len(self.log)), len(self.log))
        granted = (request["term"] == self.current_term
                   and self.voted_for in (None, candidate)
                   and theirs >= mine)
        if granted:
            self.voted_for = candidate
            self.store_term_and_vote()
            self.reset_election_timer()
        self.send(candidate, {
            "type": "RequestVoteResponse", "term": self.current_term, "voteGranted": granted})

    def on_vote_response(self, voter: str, response: Message) -> None:
        if self.role != "candidate" or response["term"] < self.current_term:
            return
        if response["voteGranted"]:
            self.count_vote(voter)

    def count_vote(self, voter: str) -> None:
        self.voters.add(voter)
        if self.is_majority(len(self.voters)):
            self.become_leader()

    def become_leader(self) -> None:
        self.role = "leader"
        self.next_index = {peer: len(self.log) + 1 for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}
        self.cancel_timer("election")
        self.send_heartbeats()

    # Replication: the follower (§5.3)

    def on_append_entries(self, leader: str, request: Message) -> None:
        response: Message = {"type": "AppendEntriesResponse", "term": self.current_term}
        refusal = {**response, "success": False, "logLength": len(self.log)}
        if request["term"] < self.current_term:
            self.send(leader, refusal)
            return
        self.become_follower()
        self.reset_election_timer()

        previous = request["prevLogIndex"]
        if previous > len(self.log) or self.term_at(previous) != request["prevLogTerm"]:
            self.send(leader, refusal)
            return
        self.merge(previous, request["entries"])

        # What follows the request's last entry may be left over from another leader.
        verified = previous + len(request["entries"])
        self.send(leader, {**response, "success": True, "matchIndex": verified})
        self.commit_index = max(self.commit_index, min(request["leaderCommit"], verified))
        self.apply_committed()

    def merge(self, previous: int, entries: list[Entry]) -> None:
        """Deletes only at a conflict: a request may be late, or arrive twice."""
        for index, entry in enumerate(entries, start=previous + 1):
            if index <= len(self.log) and self.term_at(index) != entry["term"]:
                del self.log[index - 1:]
            if index > len(self.log):
                self.log.append(entry)
        if entries:
            self.store_log()

    # Replication: the leader (§5.3, §5.4.2)

    def on_command(self, command: str) -> None:
        if self.role != "leader":
            return
        self.log.append({"term": self.current_term, "command": command})
        self.store_log()
        self.waiting[len(self.log)] = command
        for peer in self.peers:
            self.send_entries(peer, MOST_ENTRIES)
        self.advance_commit_index()

    def send_heartbeats(self) -> None:
        """A heartbeat has no entries. Its response makes the leader send those that are missing."""
        for peer in self.peers:
            self.send_entries(peer, 0)
        self.set_timer("heartbeat", self.heartbeat_interval)

    def send_entries(self, peer: str, most: int) -> None:
        previous = self.next_index[peer] - 1
        self.send(peer, {
            "type": "AppendEntries",
            "term": self.current_term,
            "leaderId": self.name,
            "prevLogIndex": previous,
            "prevLogTerm": self.term_at(previous),
            "entries": self.log[previous:previous + most],
            "leaderCommit": self.commit_index,
        })

    def on_append_response(self, peer: str, response: Message) -> None:
        if self.role != "leader" or response["term"] < self.current_term:
            return
        if response["success"]:
            self.match_index[peer] = max(self.match_index[peer], response["matchIndex"])
            self.next_index[peer] = max(self.next_index[peer], response["matchIndex"] + 1)
            self.advance_commit_index()
        else:
            # One entry back, or at once to the end of a shorter log.
            earlier = min(self.next_index[peer] - 1, response["logLength"] + 1)
            self.next_index[peer] = max(1, earlier)
        if self.next_index[peer] <= len(self.log):
            self.send_entries(peer, MOST_ENTRIES)

    def advance_commit_index(self) -> None:
        for index in range(self.commit_index + 1, len(self.log) + 1):
            copies = 1 + sum(match >= index for match in self.match_index.values())
            # An entry of an earlier term is committed only by a later entry (Figure 8).
            if self.is_majority(copies) and self.term_at(index) == self.current_term:
                self.commit_index = index
        self.apply_committed()


if __name__ == "__main__":
    raftlab.run(Raft, messages="paper")

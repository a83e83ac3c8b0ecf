"""A whole Raft in the style of asyncio: tasks, calls with timeouts, events and a queue.

usage: raftlab grade -- python3 tests/autograder/programs/asyncio_raft.py
"""
from __future__ import annotations

import asyncio
import contextlib
import pathlib
import random
import sys
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "grading" / "python"))
import raftlab  # noqa: E402

Json = dict[str, Any]


async def happens(event: asyncio.Event, within_ms: float) -> bool:
    with contextlib.suppress(asyncio.TimeoutError):
        await asyncio.wait_for(event.wait(), within_ms / 1000)
    happened = event.is_set()
    event.clear()
    return happened


class Raft(raftlab.AsyncNode):
    async def on_start(self, stored: Json) -> None:
        self.role = "follower"
        self.current_term: int = stored.get("term", 0)
        self.voted_for: str | None = stored.get("vote")
        self.log: list[Json] = stored.get("log", [{"term": 0}])  # with a dummy
        self.commit_index = 0
        self.heard = asyncio.Event()
        self.committed: asyncio.Queue[int] = asyncio.Queue()
        await asyncio.gather(self.watch(), self.apply_committed())

    def save(self) -> None:
        self.store(term=self.current_term, vote=self.voted_for, log=self.log)

    def observe(self, term: int) -> None:
        if term > self.current_term:
            self.current_term, self.voted_for, self.role = term, None, "follower"
            self.save()

    def still(self, role: str, term: int) -> bool:
        return (self.role, self.current_term) == (role, term)

    async def ask(self, peer: str, request: Json) -> Json | None:
        """Returns nothing if the response is late, or if the term of the request is over."""
        patience = self.election_timeout[1] / 1000
        try:
            response = await asyncio.wait_for(self.call(peer, request), patience)
        except asyncio.TimeoutError:
            return None
        self.observe(response["term"])
        return response if request["term"] == self.current_term else None

    async def watch(self) -> None:
        while True:
            heard = await happens(self.heard, random.uniform(*self.election_timeout))
            if not heard and self.role != "leader":
                self.role, self.voted_for = "candidate", self.name
                self.current_term += 1
                self.save()
                asyncio.create_task(self.campaign(self.current_term))

    async def campaign(self, term: int) -> None:
        request = {"type": "RequestVote", "term": term, "candidateId": self.name,
                   "lastLogIndex": len(self.log) - 1, "lastLogTerm": self.log[-1]["term"]}
        votes = 1
        for answer in asyncio.as_completed(
                [asyncio.create_task(self.ask(peer, request)) for peer in self.peers]):
            response = await answer
            votes += bool(response and response["voteGranted"])
            if self.still("candidate", term) and 2 * votes > len(self.nodes):
                await self.lead(term)

    async def lead(self, term: int) -> None:
        self.role = "leader"
        self.next_index = {peer: len(self.log) for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}
        while self.still("leader", term):
            self.broadcast()
            await asyncio.sleep(self.heartbeat_interval / 1000)

    def broadcast(self) -> None:
        for peer in self.peers:
            asyncio.create_task(self.replicate(peer, self.current_term))

    async def replicate(self, peer: str, term: int) -> None:
        while self.still("leader", term):
            previous, last = self.next_index[peer] - 1, len(self.log) - 1
            response = await self.ask(peer, {
                "type": "AppendEntries", "term": term, "leaderId": self.name,
                "prevLogIndex": previous, "prevLogTerm": self.log[previous]["term"],
                "entries": self.log[previous + 1:], "leaderCommit": self.commit_index})
            if not response:
                return
            if response["success"]:
                self.match_index[peer] = max(self.match_index[peer], last)
                self.next_index[peer] = self.match_index[peer] + 1
                copies = sorted([len(self.log) - 1, *self.match_index.values()], reverse=True)
                if self.log[copies[len(self.nodes) // 2]]["term"] == term:
                    self.commit(copies[len(self.nodes) // 2])
                return
            if self.next_index[peer] != previous + 1:
                return  # another task has gone back already
            self.next_index[peer] = max(1, previous)

    def commit(self, index: int) -> None:
        while self.commit_index < index:
            self.commit_index += 1
            self.committed.put_nowait(self.commit_index)

    async def apply_committed(self) -> None:
        while True:
            index = await self.committed.get()
            self.apply(index, self.log[index]["command"])
            self.reply(self.log[index]["command"])

    async def on_command(self, command: str) -> None:
        if self.role == "leader":
            self.log.append({"term": self.current_term, "command": command})
            self.save()
            self.broadcast()

    async def on_request(self, sender: str, request: Json) -> Json:
        self.observe(request["term"])
        current = request["term"] == self.current_term
        response = {"type": request["type"] + "Response", "term": self.current_term}
        if request["type"] == "RequestVote":
            return {**response, "voteGranted": current and self.vote(sender, request)}
        return {**response, "success": current and self.append(request)}

    def vote(self, candidate: str, request: Json) -> bool:
        own = (self.log[-1]["term"], len(self.log) - 1)
        if self.voted_for not in (None, candidate) or (
                request["lastLogTerm"], request["lastLogIndex"]) < own:
            return False
        self.voted_for = candidate
        self.save()
        self.heard.set()
        return True

    def append(self, request: Json) -> bool:
        self.role = "follower"
        self.heard.set()
        index = request["prevLogIndex"]
        if index >= len(self.log) or self.log[index]["term"] != request["prevLogTerm"]:
            return False
        for entry in request["entries"]:
            index += 1
            if index == len(self.log) or self.log[index]["term"] != entry["term"]:
                self.log[index:] = [entry]
        if request["entries"]:
            self.save()
        self.commit(min(request["leaderCommit"], index))
        return True


if __name__ == "__main__":
    raftlab.run(Raft, messages="paper")

"""A Raft that uses each part of raftlab.py 0.5.0 that reference.py does not.

It asks for votes with call(), keeps its log in a file, and reports its own state. Its timeouts
follow from its name, so that n1 leads first in every run. With the argument `forgetful`, it has a
mistake: it does not store its term.
"""

import asyncio
import json
import pathlib
import sys

import raftlab
import reference


class Raft(reference.Raft, raftlab.AsyncNode):
    def __init__(self):
        self.file = pathlib.Path(self.directory, "log.json")
        self.started = self.now

    async def on_start(self, stored):
        log = json.loads(self.file.read_text("utf-8")) if self.file.exists() else []
        super().on_start({**stored, "log": log})

    def store_log(self):
        self.file.write_text(json.dumps(self.log), "utf-8")

    def store_term_and_vote(self):
        if "forgetful" not in sys.argv:
            self.store({"currentTerm": self.current_term}, votedFor=self.voted_for)

    def reset_election_timer(self):
        self.set_timer("election", 150 + 30 * self.nodes.index(self.name))

    def send(self, to, message):
        if message["type"] == "RequestVote" and message.pop("candidateId", None):
            asyncio.create_task(self.ask_for_vote(to, message))
        elif message["type"] == "RequestVoteResponse" and self.response is None:
            self.response = message
        else:
            super().send(to, message)

    async def ask_for_vote(self, voter, request):
        try:
            response = await asyncio.wait_for(self.call(voter, request), 0.15)
        except asyncio.TimeoutError:
            return
        self.on_message(voter, response)

    async def on_request(self, sender, request):
        self.response = None
        self.on_message(sender, request)
        return self.response

    def report(self):
        assert self.now >= self.started
        state = {"role": self.role, "term": self.current_term, "votedFor": self.voted_for,
                 "log": [entry["term"] for entry in self.log], "committed": self.commit_index}
        assert state == super().report()
        return state


if __name__ == "__main__":
    raftlab.run(Raft, election=(150, 300), links="ordered", reusable="fresh" not in sys.argv)

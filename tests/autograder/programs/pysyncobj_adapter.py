"""Puts PySyncObj behind the protocol of `raftlab grade`, at level 2.

usage: ./raftlab grade -- /usr/bin/python3 tests/autograder/programs/pysyncobj_adapter.py

The library is unchanged and has its default timeouts and its own journal. It gets the grader's
clock and network, and starts no thread.
"""

import ast
import json
import os
import random
import sys

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated, syncobj
from pysyncobj.node import Node
from pysyncobj.transport import Transport

ROLES = ("follower", "candidate", "leader")


def write(kind, **keys):
    print(json.dumps({"type": kind, **keys}))


class Network(Transport):
    """Bodies are Python literals, since the library's messages contain bytes and tuples."""

    def send(self, node, message):
        write("send", to=node.id, body=repr(message))
        return True

    def receive(self, sender, body):
        self._onMessageReceived(Node(sender), ast.literal_eval(body))


class Machine(SyncObj):
    @replicated
    def execute(self, command):
        write("applied", index=self.raftLastApplied + 1, command=command)


class Server:
    """A server between two crashes."""

    def __init__(self, init):
        random.seed(init["seed"])
        # No compaction, since `state` lists the whole log. So there is no dump, either.
        conf = SyncObjConf(autoTick=False, journalFile=os.path.join(init["directory"], "journal"),
                           logCompactionMinEntries=sys.maxsize, logCompactionMinTime=sys.maxsize)
        others = [Node(name) for name in init["nodes"] if name != init["node"]]
        self.network = Network(None, None, others)
        self.machine = Machine(Node(init["node"]), others, conf, transport=self.network)
        for other in others:
            self.network._onNodeConnected(other)
        write("ready", election=[1000 * conf.raftMinTimeout, 1000 * conf.raftMaxTimeout],
              links="ordered", reusable=True)

    def step(self, line):
        if line["type"] == "message":
            self.network.receive(line["from"], line["body"])
        elif line["type"] == "command":
            def answer(_, failure):
                if failure == FAIL_REASON.SUCCESS:
                    write("reply", id=line["id"])
            self.machine.execute(line["command"], callback=answer)
        # The library's own thread ticks after each input, and after a period without any.
        self.machine.doTick()
        write("done", wake=line["now"] + 1000 * self.machine.conf.autoTickPeriod,
              state=self.state())

    def state(self):
        def private(name):
            return getattr(self.machine, "_SyncObj__" + name)
        # The first entry of the journal is a dummy.
        return {"role": ROLES[private("raftState")], "term": self.machine.raftCurrentTerm,
                "votedFor": private("votedForNodeId"),
                "log": [term for _, _, term in private("raftLog")[1:]],
                "committed": self.machine.raftCommitIndex - 1}


def main():
    server = None
    syncobj.monotonicTime = lambda: line["now"] / 1000
    for text in sys.stdin:
        line = json.loads(text)
        if line["type"] == "init":
            if server:
                server.machine.destroy()  # closes the journal, and adds nothing to it
            server = Server(line)
        server.step(line)
        sys.stdout.flush()


if __name__ == "__main__":
    main()

"""Connects a Raft in Python to `raftlab grade`. Derive a class from Node and pass it to run().

Times are milliseconds of virtual time. The manual is docs/grading.md in Raftlab.
"""
from __future__ import annotations

import json
import os
import random
import sys
from typing import Any, NoReturn

_NEVER = 86_400_000  # a day; without a `wake`, the grader would wake an idle server every 10 ms


class Node:
    """One server. Each start, also the one after a crash, makes a new object."""

    name: str  # "n1"
    nodes: list[str]  # all servers
    peers: list[str]  # the other servers
    now: int  # stands still while a hook runs
    election_timeout: tuple[int, int]  # a suggestion: the shortest and the longest
    heartbeat_interval: int  # a suggestion
    directory: str  # for files that survive a crash
    _raftlab: _Server

    def on_start(self, stored: dict[str, Any]) -> None:
        """The server starts. `stored` has all that it gave to store() before a crash."""

    def on_message(self, sender: str, message: Any) -> None:
        """A message of the server `sender` arrives."""

    def on_timer(self, name: str) -> None:
        """The timer `name` runs out."""

    def on_command(self, command: str) -> None:
        """A client offers a command. A server that does not lead may ignore it."""

    def send(self, to: str, message: Any) -> None:
        """Sends a copy of `message`, which is anything that JSON can hold. It may get lost."""
        if to not in self._raftlab.nodes:
            raise ValueError(f"send() got the receiver {to!r}: expected one of {self.nodes}")
        self._raftlab.write({"type": "send", "to": to, "body": message})

    def set_timer(self, name: str, after_ms: float) -> None:
        """Calls on_timer(name) once, after that time. Replaces the timer of that name."""
        self._raftlab.timers[name] = self._raftlab.now + after_ms

    def cancel_timer(self, name: str) -> None:
        """Stops the timer `name`, if it runs."""
        self._raftlab.timers.pop(name, None)

    def store(self, values: dict[str, Any] | None = None, /, **more: Any) -> None:
        """Keeps copies of the values for on_start(), all or none. Other keys stay as they are."""
        self._raftlab.write({"type": "store", "set": {**(values or {}), **more}})

    def apply(self, index: int, command: str | None) -> None:
        """Applies the committed command at that index of the log."""
        self._raftlab.write({"type": "applied", "index": index, "command": command})

    def reply(self, command: str | None) -> None:
        """Promises that `command` is committed. Does nothing unless on_command() got it here."""
        if command in self._raftlab.clients:
            self._raftlab.write({"type": "reply", "id": self._raftlab.clients.pop(command)})

    def report(self) -> dict[str, Any]:
        """Returns the state for the grader. Override it if yours has another layout.

        The keys are optional: `role`, `term`, `votedFor` (a name or None), `log` (the terms of the
        entries, without a dummy) and `committed` (how many of these entries are committed).
        """
        return self._raftlab.reader.read(self)


def run(node_class: type[Node], *, election: tuple[float, float] | None = None,
        messages: str | None = None, links: str | None = None, reusable: bool = True) -> None:
    """Serves the grader until it closes the input.

    election: your own shortest and longest election timeout, if you ignore the suggestion.
    messages: "paper" if your messages have the names and keys of Figure 2.
    links:    "ordered" if you assume that no message overtakes another or arrives twice.
    reusable: False if you keep state outside the node. Each start then gets a new process.
    """
    if sys.stdin.isatty():
        sys.exit(f"The grader starts this program: raftlab grade -- python3 {sys.argv[0]}")
    # Only this module keeps the real standard output, so print() cannot disturb the protocol.
    sys.stdout.flush()
    grader = os.fdopen(os.dup(1), "w", encoding="ascii")
    os.dup2(2, 1)
    grader.write("\n")  # ends a line that the program began before run()
    options = {"election": election, "messages": messages, "links": links, "reusable": reusable}
    ready = {"type": "ready", **{key: value for key, value in options.items() if value is not None}}
    server = None
    for text in sys.stdin.buffer:
        line = json.loads(text)
        if line["type"] == "init":
            server = _Server(node_class, line)
            server.write(ready)
        if server:
            answer = server.step(line)
            sys.stdout.flush()
            grader.write(answer)
            grader.flush()


def _refuse(value: object) -> NoReturn:
    raise TypeError(f"JSON cannot hold the {type(value).__name__} {value!r}. Send and store only "
                    "dicts, lists, strings, numbers, booleans and None.")


_encode = json.JSONEncoder(separators=(",", ":"), allow_nan=False, default=_refuse).encode


class _Server:
    """Turns the lines of the grader into calls of one node, from its start to its crash."""

    def __init__(self, node_class: type[Node], init: dict[str, Any]) -> None:
        random.seed(init["seed"])
        self.now: int = init["now"]
        self.nodes = tuple(init["nodes"])
        self.lines: list[str] = []
        self.timers: dict[str, float] = {}
        self.clients: dict[str | None, int] = {}
        self.reader = _StateReader()
        # The attributes come first, so that the node's own __init__ can use them.
        self.node = node = node_class.__new__(node_class)
        node._raftlab, node.now, node.directory = self, self.now, init["directory"]
        node.name, node.nodes = init["node"], init["nodes"]
        node.peers = [name for name in node.nodes if name != node.name]
        node.election_timeout, node.heartbeat_interval = tuple(init["election"]), init["heartbeat"]
        node_class.__init__(node)

    def write(self, line: dict[str, Any]) -> None:
        self.lines.append(_encode(line))

    def step(self, line: dict[str, Any]) -> str:
        """Handles one line of the grader, and returns all lines of the answer."""
        self.now = self.node.now = line["now"]
        # A timer that is set in this step waits for the next, so every step ends.
        due = sorted((at, name) for name, at in self.timers.items() if at <= self.now)
        if line["type"] == "init":
            self.node.on_start(line["stored"])
        elif line["type"] == "message":
            self.node.on_message(line["from"], line["body"])
        elif line["type"] == "command":
            self.clients[line["command"]] = line["id"]
            self.node.on_command(line["command"])
        for at, name in due:
            if self.timers.get(name) == at:
                del self.timers[name]
                self.node.on_timer(name)
        wake = min([self.now + _NEVER, *self.timers.values()])
        self.write({"type": "done", "wake": wake, "state": self.node.report()})
        lines, self.lines = self.lines, []
        return "\n".join(lines) + "\n"


class _StateReader:
    """Reads the state from attributes. It stops the program rather than guess."""

    def __init__(self) -> None:
        self.has_role = False
        self.counts_from_zero = False

    def read(self, node: Node) -> dict[str, Any]:
        state: dict[str, Any] = {}
        roles = [role for role in map(_role, _values(node, "role", "state")) if role]
        if roles:
            state["role"], self.has_role = roles[0], True
        elif self.has_role:
            _unreadable("the role", _values(node, "role", "state"), "follower, candidate or leader")
        for term in _values(node, "current_term", "currentTerm", "term")[:1]:
            if not isinstance(term, int) or term < 0:
                _unreadable("the term", term, "a whole number from 0")
            state["term"] = term
        for vote in _values(node, "voted_for", "votedFor")[:1]:
            if vote not in (None, "", -1, *node._raftlab.nodes):
                _unreadable("the vote", vote, "None or a name such as 'n1'")
            state["votedFor"] = vote if vote in node._raftlab.nodes else None
        log = getattr(node, "log", None)
        if isinstance(log, (list, tuple)):
            terms = [_term(entry) for entry in log]
            dummy = bool(terms) and terms[0] == 0
            state["log"] = terms[dummy:]
            if 0 in state["log"]:
                _unreadable("the term of", log[terms.index(0, dummy)], "{'term': 1, …}")
            for index in _values(node, "commit_index", "commitIndex")[:1]:
                self.counts_from_zero |= index == -1
                state["committed"] = max(0, index + (self.counts_from_zero and not dummy))
        return state


def _values(node: Node, *names: str) -> list[Any]:
    return [getattr(node, name) for name in names if hasattr(node, name)]


def _role(value: object) -> str | None:
    """Understands a string, a member of an Enum, and an object of a class such as Leader."""
    word = str(value if type(value) is str else getattr(value, "name", type(value).__name__))
    word = word.lower()
    if word.startswith("pre"):  # a pre-candidate has not begun an election
        return "follower"
    return word if word in ("follower", "candidate", "leader") else None


def _term(entry: object) -> int:
    """Returns 0 for a dummy."""
    term = entry.get("term") if isinstance(entry, dict) else getattr(entry, "term", None)
    if term is None and isinstance(entry, (list, tuple)):
        numbers = {max(0, part) for part in entry if type(part) is int}
        term = numbers.pop() if len(numbers) == 1 else None
    if isinstance(term, int):
        return term if term > 0 else 0
    return _unreadable("the term of", entry, "{'term': 1, …}") if entry else 0


def _unreadable(what: str, value: object, expected: str) -> NoReturn:
    sys.exit(f"raftlab.py cannot read {what} {value!r}: expected {expected}. "
             "Change that, or tell the state with your own report() method.")

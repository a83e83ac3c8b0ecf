"""The raw protocol of the grader for the server of variations_raft.py, without raftlab.py."""

import json
import os
import random
import sys

encode = json.JSONEncoder(separators=(",", ":")).encode
TICK = 10

# Each form of a body: how a message becomes one, and how it comes back.
BODIES = {
    "paper": (lambda message: message, lambda body: body),
    "string": (encode, json.loads),
    "array": (lambda message: [list(message), list(message.values())],
              lambda body: dict(zip(*body))),
    "capitals": (lambda message: {key[0].upper() + key[1:]: it for key, it in message.items()},
                 lambda body: {key[0].lower() + key[1:]: it for key, it in body.items()}),
}


class Host:
    """The clock, the disk and the network of one server, from its start to its crash."""

    def __init__(self, options, init):
        self.options = options
        self.lines = []
        self.queue = []
        self.timers = {}
        self.told = {}
        self.now = 0 if options.clock == "counted ticks" else init["now"]
        self.random = random.Random(init["seed"] if options.seeded else None)
        self.election = options.election or init["election"]
        self.heartbeat = self.election[0] / 3 if options.election else init["heartbeat"]
        self.wrap, self.unwrap = BODIES[options.bodies]
        self.file = os.path.join(init["directory"], "disk.jsonl") if options.files else None
        self.stored = self.read_file() if options.files else init["stored"]
        ready = {"election": options.election, "reusable": options.reusable,
                 "messages": options.declares_paper and "paper",
                 "links": options.ordered and "ordered"}
        if any(ready.values()):
            self.write("ready", **{key: value for key, value in ready.items() if value})

    def write(self, kind, **keys):
        if self.options.debug:  # with spaces, the type last, and a key that nobody knows
            self.lines.append(json.dumps({**keys, "trace": [self.now], "type": kind}))
        else:
            self.lines.append(encode({"type": kind, **keys}))

    def send(self, to, message):
        self.write("send", to=to, body=self.wrap(message))

    def store(self, values):
        if self.file:
            with open(self.file, "a", encoding="ascii") as file:
                file.write(encode(values) + "\n")
        else:
            self.write("store", set=values)

    def read_file(self):
        stored = {}
        if os.path.exists(self.file):
            with open(self.file, encoding="ascii") as file:
                for line in file:
                    stored.update(json.loads(line))
        return stored

    def draw_timeout(self):
        if self.options.fractions:
            return self.random.uniform(*self.election)
        return self.random.randint(*map(round, self.election))

    def set_timer(self, name, after):
        self.timers[name] = self.now + after

    def step(self, server, line):
        if self.options.clock != "counted ticks":
            self.now = line["now"]
        elif line["type"] == "time":
            self.now += TICK
        if line["type"] in ("message", "command"):
            self.queue.append(line)
        if line["type"] == "time" or not self.options.queued:
            self.hand_over(server)
        if line["type"] == "time":
            self.fire_timers(server)
        if self.options.debug:
            self.chatter(server, line)
        self.write("done", **self.wake(), **self.state(server))
        sys.stdout.write("\n".join(self.lines) + "\n")
        sys.stdout.flush()
        self.lines.clear()

    def hand_over(self, server):
        for line in self.queue:
            if line["type"] == "message":
                server.receive(line["from"], self.unwrap(line["body"]))
            else:
                server.offer(line["id"], line["command"])
        self.queue.clear()

    def fire_timers(self, server):
        for name in list(self.timers):
            at = self.timers.get(name, float("inf"))
            if self.now > at or (self.now == at and not self.options.strictly_after):
                del self.timers[name]
                server.on_timer(name)

    def wake(self):
        if self.options.clock != "wake":
            return {}
        return {"wake": self.now if self.queue else min(self.timers.values())}

    def state(self, server):
        if not self.options.keys:
            return {}
        whole = server.state()
        state = {key: whole[key] for key in self.options.keys}
        if self.options.only_changes:
            state = {key: it for key, it in state.items() if self.told.get(key, ...) != it}
            self.told.update(state)
        return {"state": state} if state else {}

    def chatter(self, server, line):
        if line["type"] == "time":
            return
        self.lines.insert(0, f"[{server.name}] <b>{line['type']}</b> & \x1b[1mgrüße\x1b[0m")
        self.lines += ["", str({"type": "done"}), ' {"type":"done"}', "done"]
        self.write("metrics", term=server.term)
        print(f"DEBUG {server.name} is {server.role}", file=sys.stderr)


def serve(options, server_class):
    sys.stdout.reconfigure(encoding="utf-8")
    host = server = None
    for text in sys.stdin.buffer:
        line = json.loads(text)
        if line["type"] == "init":
            if host and not options.reusable:
                sys.exit("This process got a second init, but did not say that it is reusable.")
            host = Host(options, line)
            server = server_class(options, host, line["node"], line["nodes"])
        host.step(server, line)

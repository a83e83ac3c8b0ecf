"""A client that keeps writing while members restart, and knows what each key must hold then."""
import contextlib
import threading

from server.support.servers import encode
from support.process import until

# With this limit, the store cuts a pipeline after each 2 KiB of replies.
FLAGS = ("--max-reply", "16KiB")
PAIRS = 120  # per pipeline; a pair is an error and an INCR
MAX_ROUNDS = 3000
SCRIPT = "redis.call('SETBIT', KEYS[1], 1, 1) return redis.call('INCR', KEYS[2])"


def data_of(member):
    with member.connect() as client:
        keys, cursor = [], None
        while cursor != "0":
            cursor, more = client.call("SCAN", cursor or 0, "COUNT", 100)
            keys += more
        return {key: client.call("GET", key) for key in keys}


class Load:
    """A client that goes from member to member, and notes the values that each key may have."""

    def __init__(self, members):
        self.members = list(members)
        self.allowed = {"text": {"abc"}}  # None: the key may be missing
        self.rounds = 0  # whose commands all had their reply
        self.mistake = None
        self.ends = threading.Event()
        self.thread = threading.Thread(target=self.work, daemon=True)
        assert self.members[0].call("SET", "text", "abc") == "OK"

    def work(self):
        try:
            for number in range(MAX_ROUNDS):
                if self.ends.wait(0.03):
                    return
                with (contextlib.suppress(OSError),
                      self.members[number % len(self.members)].connect() as client):
                    self.script(client, number)
                    self.pipeline(client, f"count:{number}")
                    self.rounds += 1
        except Exception as mistake:  # stop() raises it
            self.mistake = mistake

    @staticmethod
    def reply(client):
        """A member that stops gives the cluster's errors, which count as a broken connection."""
        reply = client.read().plain()
        if str(reply).startswith(("-CLUSTERDOWN", "-UNKNOWN")):
            raise ConnectionError(reply)
        return reply

    def script(self, client, number):
        bits, count = f"bits:{number}", f"script:{number}"
        self.allowed |= {bits: {None, "@"}, count: {None, "1"}}
        client.send(encode("EVAL", SCRIPT, 2, bits, count))
        reply = self.reply(client)
        assert reply == 1, reply
        self.allowed |= {bits: {"@"}, count: {"1"}}

    def pipeline(self, client, key):
        self.allowed[key] = {None, *map(str, range(1, PAIRS + 1))}
        client.send((encode("INCR", "text") + encode("INCR", key)) * PAIRS)
        for count in range(1, PAIRS + 1):
            replies = self.reply(client), self.reply(client)
            assert replies == ("-ERR value is not an integer or out of range", count), replies
            self.allowed[key] -= {None, str(count - 1)}

    def goes_on(self):
        """Waits for two rounds for each member."""
        wanted = self.rounds + 2 * len(self.members)
        until(lambda: self.rounds >= wanted or not self.thread.is_alive(), "more commands")
        assert self.rounds >= wanted, self.mistake or "the load has ended"

    def stop(self):
        self.ends.set()
        self.thread.join()
        assert self.mistake is None, self.mistake

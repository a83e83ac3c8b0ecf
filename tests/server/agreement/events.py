"""Compares the keyspace notifications of both servers."""

from .pair import describe

# Redis 7.0 creates a consumer only when that gets an entry.
EVENTS_OF_7_2 = {"xgroup-createconsumer", "xgroup-delconsumer"}
# Each server frees a key at a moment of its own if a command gives it a deadline in the past.
UNTIMED = {"expired"}


class Listener:
    """Takes a Pair of its own. `seen` collects the names of the events that it has compared."""

    def __init__(self, pair, seen):
        self.pair, self.seen = pair, seen
        self.ignored = UNTIMED | (EVENTS_OF_7_2 if pair.version < (7, 2) else set())
        pair.run([["CONFIG", "SET", "notify-keyspace-events", "KEAn"]])
        pair.run([["PSUBSCRIBE", "__key*__:*"]])

    def compare(self, commands):
        """Compares what has come since the last call. The commands are for the failure's text."""
        ours, theirs = map(self.take, self.pair.clients)
        assert ours == theirs, describe(commands, ours, theirs)
        self.seen.update(event for _, event, _ in ours)

    def take(self, client):
        client.send_words([["PING"]])
        found = []
        while (reply := client.read().plain())[0] == "pmessage":
            place, subject = reply[2].split(":", 1)
            event, key = (subject, reply[3]) if "keyevent" in place else (reply[3], subject)
            # Redis gets the commands of mirrors.py: SREM for SPOP, and a trim of a copy.
            if event not in self.ignored and key != "scratch":
                found.append((place, "srem" if event == "spop" else event, key))
        return found

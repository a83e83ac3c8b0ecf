"""Comparisons that take several turns, or a connection of their own.

Each function takes the Pairs of a seed and a drawn command.
"""

import itertools

from .differences import canonical, unordered

UNSUBSCRIBED = (b"unsubscribe", b"punsubscribe", b"sunsubscribe")


def iterate(pairs, words):
    """Runs SCAN or one of its kin to the end. Each server has its own cursors."""
    def run(client):
        at = 1 if words[0] == "SCAN" else 2
        cursor, found = "0", set()
        while True:
            reply = client.call_words([*words[:at], cursor, *words[at + 1:]])
            if reply.kind == "-":
                return reply
            cursor = reply.value[0].value.decode()
            found |= set(canonical(words, reply, pairs.version).value[1].value)
            if cursor == "0":
                return found
    pairs.aside.expect(words, *map(run, pairs.aside.clients))


def wake(pairs, words):
    """Takes commands between semicolons. The last fills `awaited`, where the one before waits."""
    *setup, waiting, filling = (list(command) for is_end, command in
                                itertools.groupby(words, lambda word: word == ";") if not is_end)
    pairs.aside.run([["DEL", "awaited"], *setup])
    for client in pairs.waiter.clients:
        client.send_words([waiting])
    pairs.aside.run([["EXISTS", "awaited"]])  # gives it time to block; the replies are the same
    pairs.aside.run([filling])
    pairs.waiter.compare(waiting, *(client.read() for client in pairs.waiter.clients))


def add_and_trim(pairs, words):
    """XADD with `MAXLEN ~` keeps at least so many entries, and those are the newest."""
    ours, theirs = pairs.aside.clients
    _, key, _, _, least, *entry = words
    reply = ours.call_words(words)
    pairs.aside.compare(words, reply, theirs.call_words(["XADD", key, *entry]))
    if reply.kind != "-":
        kept, untrimmed = ours.call("XLEN", key), theirs.call("XLEN", key)
        assert min(int(least), untrimmed) <= kept <= untrimmed, (words, kept, untrimmed)
        theirs.call("XTRIM", key, "MAXLEN", kept)


def subscribe(pairs, words):
    """Compares all that a subscriber gets up to the reply to this command, messages included."""
    def run(client):
        client.send_words([words, ["PING", "the end"]])
        replies = []
        while (reply := client.read()).plain() not in ("the end", ["pong", "the end"]):
            replies.append(reply)
        return replies
    ours, theirs = map(run, pairs.subscriber.clients)
    is_bare = len(words) == 1
    pairs.subscriber.expect(words, in_one_order(ours, is_bare), in_one_order(theirs, is_bare))
    pairs.subscriber.count(words, ours[-1])


def in_one_order(replies, leaves_all):
    """Each server has its own order of the patterns that match, and of all that a client leaves."""
    names, rest = [], []
    for reply in replies:
        kind = reply.value[0].value if isinstance(reply.value, tuple) else None
        if kind == b"pmessage" or (leaves_all and kind in UNSUBSCRIBED):
            names.append(reply if kind == b"pmessage" else reply.value[1])
            rest.append((reply.kind, kind, reply.value[2:]))
        else:
            rest.append(reply)
    return unordered(names), rest

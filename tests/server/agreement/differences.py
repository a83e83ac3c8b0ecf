"""Each difference from Redis that is allowed has its line and its reason here, or in mirrors.py.

One more is beyond each seed: a FLUSHDB of over 1024 keys may abort a transaction that watches a
missing key.
"""

import contextlib
import itertools

from server.support.servers import Reply

from .generator import FUTURE, WRAPPERS

UNORDERED = {"KEYS", "HKEYS", "HVALS", "SMEMBERS", "SUNION", "SINTER", "SDIFF", "PUBSUB CHANNELS",
             "PUBSUB SHARDCHANNELS"}
PUBLISHERS = {"PUBLISH", "SPUBLISH"}
CONTAINERS = {"OBJECT", "MEMORY", "SCRIPT", "XGROUP", "XINFO", "PUBSUB"}
# The fields of XINFO that depend on the clock.
CLOCK_FIELDS = {b"idle", b"inactive", b"seen-time", b"active-time"}
# Redis 7.0 lacks the first two, and miscounts the others after a trim.
FIELDS_OF_7_2 = {b"inactive", b"active-time", b"entries-read", b"lag"}


class Near:
    """A time from a server's own clock. Whether there is one must not differ."""

    def __init__(self, value, unit=1000):
        self.value, self.unit = value, unit

    def __eq__(self, other):
        return self.value == other.value or (min(self.value, other.value) >= 0
                                             and abs(self.value - other.value) < 600 * self.unit)

    def __repr__(self):
        return f"about {self.value}"


def unwrapped(words):
    """The command that a script of WRAPPERS runs, or the words themselves."""
    return words[3:] if words[0] == "EVAL" and len(words) > 3 and words[1] in WRAPPERS else words


def is_comparable(words, version):
    """False for a command to which this Redis reacts otherwise than 7.2."""
    inner = unwrapped(words)
    if version >= (7, 4):  # a negative offset selects nothing in 7.2, and some members here
        return not (inner[0].startswith("Z") and any(
            word.upper() == "LIMIT" and offset.startswith("-")
            for word, offset in itertools.pairwise(map(str, inner))))
    if version >= (7, 2):
        return True
    if inner != words and inner[0].startswith(("BL", "BR", "BZ")):
        return False  # Redis 7.0 refuses most blocking commands in a script
    return not (inner[0] in ("ZRANK", "ZREVRANK") and len(inner) > 3)  # 7.0 has no WITHSCORE


def is_comparable_when_full(words):
    if words[0] == "XTRIM" and "~" in words:
        return False  # the command's mirror needs memory
    return not {unwrapped(words)[0], name_of(words)} & {
        "LMOVE", "BLMOVE", "RPOPLPUSH", "BRPOPLPUSH",  # they work here, so that workers go on
        "SORT",  # without STORE, it is a read here
        "SCRIPT LOAD",  # scripts have a budget of their own here
        "MULTI",  # Redis refuses to queue any command, even one that frees memory
        "FLUSHALL", "FLUSHDB"}  # an empty Redis is still full, since it counts its own memory


def name_of(words):
    return " ".join(words[:2]).upper() if words[0] in CONTAINERS else words[0]


def may_abort_more(words):
    """Whether this command may abort a transaction that Redis would run."""
    if words[0] == "BITFIELD":  # Redis sees no change if a failed write makes the value longer
        return "FAIL" in map(str.upper, words)
    return words[0] == "SWAPDB"  # SWAPDB changes even a missing key


def unordered(items):
    return tuple(sorted(items, key=repr))


def in_twos(items):
    return list(zip(items[::2], items[1::2], strict=True))


def with_numbers(reply):
    """Makes the digits of each score a number."""
    if isinstance(reply.value, tuple):
        return Reply(reply.kind, tuple(map(with_numbers, reply.value)))
    if reply.kind in "$," and reply.value:
        with contextlib.suppress(ValueError):
            return Reply(reply.kind, float(reply.value))
    return reply


def with_unsigned_zeros(reply):
    if isinstance(reply.value, tuple):
        return Reply(reply.kind, tuple(map(with_unsigned_zeros, reply.value)))
    return Reply(reply.kind, b"0") if reply.value == b"-0" else reply


def with_near_time(row, at):
    """Requires a pending entry of a stream."""
    return Reply(row.kind, (*row.value[:at], Near(row.value[at].value), *row.value[at + 1:]))


def stream_info(info, version):
    """Requires the fields of a stream, a group or a consumer."""
    fields = []
    for name, value in in_twos(info.value):
        if name.value in FIELDS_OF_7_2 and version < (7, 2):
            continue
        if name.value.startswith(b"radix-tree"):  # there is no such tree here
            value = value.kind
        elif name.value in CLOCK_FIELDS:
            value = Near(value.value)
        elif name.value == b"groups" and value.kind == "*":
            value = [stream_info(each, version) for each in value.value]
        elif name.value == b"consumers" and value.kind == "*":
            value = consumers_info(value, version)
        elif name.value == b"consumers" and version < (7, 2):  # see consumers_info()
            value = value.kind
        elif name.value == b"pending" and value.kind == "*":
            value = [with_near_time(row, len(row.value) - 2) for row in value.value]
        fields.append((name.value, value))
    return info.kind, fields


def consumers_info(consumers, version):
    """Redis 7.0 creates a consumer only when that gets an entry."""
    infos = [stream_info(each, version) for each in consumers.value]
    return [(kind, fields) for kind, fields in infos
            if version >= (7, 2) or dict(fields)[b"pending"] not in ([], Reply(":", 0))]


def canonical(words, reply, version):
    """Leaves out what may differ. Requires a reply that is no error."""
    name, kind, value = name_of(words), reply.kind, reply.value
    if value is None:
        return reply
    # Each server has its own order of keys, channels, fields and members.
    if name in UNORDERED:
        return Reply(kind, unordered(value))
    if name == "HGETALL":
        return Reply(kind, unordered(in_twos(value)))
    if name.endswith("SCAN"):
        # ZSCAN's digits depend on Redis's encoding.
        found = value[1].value if name in ("SCAN", "SSCAN") else [
            (member, float(score.value) + 0.0 if name == "ZSCAN" else score)
            for member, score in in_twos(value[1].value)]
        return Reply(kind, (value[0], Reply(value[1].kind, unordered(found))))
    # Each has its own chance, and its own way to hold a value.
    if name in ("RANDOMKEY", "OBJECT ENCODING", "OBJECT REFCOUNT", "MEMORY USAGE"):
        return Reply(kind, "any")
    # Each has its own clock.
    if name == "TIME":
        return Reply(kind, (Near(int(value[0].value), 1), value[1].kind))
    unit = 1000 if name.startswith("P") else 1
    if name.endswith("TTL") or (name.endswith("EXPIRETIME") and value < FUTURE * unit):
        return Reply(kind, Near(value, unit))
    if name == "XPENDING" and len(words) > 3:
        return Reply(kind, tuple(with_near_time(row, 2) for row in value))
    if name == "XINFO STREAM":
        return stream_info(reply, version)
    if name == "XINFO GROUPS":
        return [stream_info(each, version) for each in value]
    if name == "XINFO CONSUMERS":
        return consumers_info(reply, version)
    if name == "XGROUP CREATECONSUMER" and version < (7, 2):  # see consumers_info()
        return kind
    # Redis 7.0 writes a score with 17 digits. Whether -0 keeps its sign depends on the encoding.
    if name.startswith(("Z", "BZ")):
        return with_numbers(reply) if version < (7, 2) else with_unsigned_zeros(reply)
    return reply


def errors_agree(words, ours, theirs, version):
    if words[0].startswith("EVAL"):
        # The place in the script that follows an error is worded by each version in its own way.
        ours, theirs = (each.split(b" script: ")[0] for each in (ours, theirs))
    if b"with BLOCK option" in ours:
        # Redis spells the command as the script does, and first checks the options before BLOCK.
        return ours.lower() == theirs.lower() or b"with BLOCK option" not in theirs
    if version[:2] != (7, 2) and theirs.startswith(b"ERR Unbalanced"):  # the rest differs
        return ours.startswith(b"ERR Unbalanced")
    if version >= (7, 4) and unwrapped(words)[0] in ("BITCOUNT", "BITPOS"):
        # A newer Redis checks the range before the type.
        return ours == theirs or (ours.startswith(b"WRONGTYPE") and theirs.startswith(b"ERR "))
    return ours == theirs


def agree(words, ours, theirs, version):
    if ours == theirs:
        return True
    if ours.kind == theirs.kind == "-":
        return errors_agree(words, ours.value, theirs.value, version)
    if words != unwrapped(words) and unwrapped(words)[0] in PUBLISHERS and theirs.kind == ":":
        return ours == Reply(":", 1)  # a script's result must be the same at all members
    words = unwrapped(words)
    if words[0] in ("BITCOUNT", "BITPOS") and version >= (7, 4) and theirs.kind == "-":
        return ours.value in (0, -1)  # a newer Redis checks the range even if the key is missing
    return ours.kind == theirs.kind and canonical(words, ours, version) == canonical(
        words, theirs, version)

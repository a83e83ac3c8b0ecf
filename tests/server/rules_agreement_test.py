"""Draws users and calls of each command, and compares who may run them with a real Redis.

RAFTLAB_SEEDS=1..500 chooses other seeds. The real one is the first redis-server in PATH, from
version 7.0 on. It has no rules for databases: src/server/redis/acl/rules_test.cpp covers those.
"""

import collections
import os
import random
import re

from server.support.release import old_server
from server.support.servers import PATIENT, ServerTest, encode
from support.marks import SLOW, mark

MARK = mark(computes=True)
DEFAULT_SEEDS = 50
NAMES = ["a1", "a1", "a2", "b1", "c", "a*"]
PATTERNS = ["a*", "a*", "b*", "?1", "[a-c]*", "[^a]*", "c", "a\\*", "*2"]
# `_` is a name, and `#` a database. The other commands get as many names as their arity allows.
FORMS = {name: forms.split("|") for names, forms in {
    "set": "_ _|_ get|_ _ GET|_ _ EX 100 get|_ _ NX",
    "bitfield": "_|_ GET u8 0|_ OVERFLOW SAT get u8 0|_ GET u8 0 SET u8 0 1|_ INCRBY u8 0 1|_ GET",
    "xread": "STREAMS _ 0|COUNT 1 streams _ _ 0 0",
    "xreadgroup": "GROUP _ _ STREAMS _ >|GROUP streams _ NOACK STREAMS _ _ > >",
    "eval evalsha eval_ro evalsha_ro": "_ 0 _|_ 1 _ _|_ 2 _ _",
    "zunionstore zinterstore zdiffstore blmpop bzmpop": "_ 1 _ _|_ 2 _ _ _",
    "zunion zinter zdiff zintercard sintercard lmpop zmpop": "1 _ _|2 _ _ _",
    "select": "#", "swapdb": "# #", "move": "_ #", "copy": "_ _|_ _ DB #|_ _ REPLACE DB #",
    "pfmerge": "_ _|_ _ _", "command": "",
}.items() for name in names.split()}
NEVER_QUEUED = {"multi", "exec", "discard", "reset", "quit"}
NEVER_DENIED = {"auth", "hello", "reset", "quit"}
# No rule grants these here.
ONLY_FOR_ADMIN = {"acl|setuser", "acl|deluser", "config|set"}
# These may need more rights to keys here. src/server/redis/acl/strictness_test.cpp has the cases.
STRICTER = {"flushall", "flushdb", "swapdb", "randomkey", "linsert", "lrem", "xclaim", "xautoclaim",
            "xreadgroup", "delex", "delifeq"}

Command = collections.namedtuple("Command", "name arity flags first last step categories tips "
                                            "keys subcommands")


def commands_of(server):
    """By name, without the containers that cannot run alone."""
    top = [Command(*each) for each in server.call("COMMAND")]
    rows = [Command(*each) for parent in top for each in parent.subcommands]
    rows += [each for each in top if not each.subcommands or each.arity == -1]
    return {each.name: each for each in rows}


def verdict(reply):
    """The words of a denial differ between the versions of Redis, but not their subject."""
    if not re.match("-(EXECABORT.*)?NOPERM|-ERR ACL failure|-ERR The user executing", str(reply)):
        return "allowed"
    return re.search("run|key|channel|admin", reply)[0]


def draw_rules(draw, names, categories):
    rules = ["reset", "on", ">p", draw.choice(["+@all", "allcommands", "-@all"])]
    for _ in range(draw.randrange(12)):
        name = draw.choice(names)
        target = draw.choice([name, name.split("|")[0].upper(), "@" + draw.choice(categories)])
        rules.append(draw.choice("+-") + target)
    for signs, subject in (["~", "%R~", "%W~", "%rw~"], "keys"), (["&"], "channels"):
        rules += [draw.choice(signs) + draw.choice(PATTERNS) for _ in range(draw.randrange(7))]
        rules += draw.choice([["all" + subject], ["reset" + subject], [], [], [], []])
    return rules


def draw_call(draw, command):
    words = command.name.split("|")
    count = abs(command.arity) - len(words) + (draw.randrange(3) if command.arity < 0 else 0)
    form = draw.choice(FORMS.get(command.name, ["_ " * count]))
    return words + [draw.choice({"_": NAMES, "#": "012"}.get(each, [each]))
                    for each in form.split()]


def verdicts(server, user, calls):
    with server.connect() as client:
        assert client.call("AUTH", user, "p") == "OK"
        client.send(b"".join(encode(*words) for words in calls))
        return [verdict(client.read().plain()) for _ in calls]


def try_calls(server, rules, calls, scripted):
    """Returns verdicts by command and place. Calls are only queued, so none blocks or kills."""
    for user, more in ("plain", []), ("wrapping", ["+multi", "+discard", "+eval"]):
        reply = server.call("ACL", "SETUSER", user, *rules, *more)
        assert reply == "OK", reply
    direct = [*NEVER_QUEUED, "eval"]
    found = {(name, "alone"): verdicts(server, "plain", [calls[name]])[0] for name in direct}
    queued = [name for name in calls if name not in direct]
    transactions = [words for name in queued for words in (["MULTI"], calls[name], ["DISCARD"])]
    found.update(zip([(name, "queued") for name in queued],
                     verdicts(server, "wrapping", transactions)[1::3]))
    scripts = [["EVAL", "return redis.pcall(unpack(ARGV))", 0, *calls[name]] for name in scripted]
    found.update(zip([(name, "script") for name in scripted],
                     verdicts(server, "wrapping", scripts)))
    return found


class RulesAgreement(ServerTest):
    def setUp(self):
        super().setUp()
        self.servers = [self.single(*PATIENT), self.redis()]
        self.ours, self.theirs = map(commands_of, self.servers)
        # Ours has the categories of 7.2. Later versions put WAIT and WAITAOF into @blocking.
        moved = {name for name, row in self.theirs.items()
                 if name.startswith("wait") and "@blocking" in row.categories}
        self.names = sorted((self.ours.keys() & self.theirs.keys()) - moved)

    def test_the_same_users_may_run_each_command(self):
        categories = self.servers[0].call("ACL", "CAT")
        names = [name for name in self.names if name not in ONLY_FOR_ADMIN]
        names += sorted({name.split("|")[0] + "|help" for name in names if "|" in name})
        scripted = [name for name in names if "noscript" not in self.theirs[name].flags
                    and {"@read", "@write"} & set(self.theirs[name].categories)]
        scripted += ["publish", "spublish", "select"]
        first, last = map(int, os.environ.get("RAFTLAB_SEEDS", f"1..{DEFAULT_SEEDS}").split(".."))
        allowed, denied = set(), set()
        for seed in range(first, last + 1):
            draw = random.Random(seed)
            rules = draw_rules(draw, names, categories)
            calls = {name: draw_call(draw, self.theirs[name]) for name in names}
            sample = draw.sample(scripted, 30)
            ours, theirs = (try_calls(each, rules, calls, sample) for each in self.servers)
            differences = [(calls[name], place, found, theirs[name, place])
                           for (name, place), found in ours.items() if found != theirs[name, place]
                           and (name in STRICTER, found, theirs[name, place])
                           != (True, "key", "allowed")]
            self.assertFalse(differences, f"RAFTLAB_SEEDS={seed}..{seed}: {' '.join(rules)}")
            for (name, _), found in ours.items():
                (allowed if found == "allowed" else denied).add(name)
        if last - first + 1 >= DEFAULT_SEEDS:
            self.assertEqual(allowed, set(names), "each command must be allowed once")
            self.assertEqual(denied, set(names) - NEVER_DENIED, "each must be denied once")

    def test_each_command_of_redis_can_be_denied_and_a_mistyped_one_cannot(self):
        for name in self.theirs:
            self.assertEqual(self.servers[0].call("ACL", "SETUSER", "u", f"-{name}"), "OK", name)
        for server in self.servers:
            self.assertRegex(server.call("ACL", "SETUSER", "u", "+@all", "-flushal"),
                             "^-ERR .*'-flushal': Unknown command")

    def test_each_command_has_the_categories_of_redis(self):
        for name in self.names:
            with self.subTest(name):
                self.assertCountEqual(self.ours[name].categories, self.theirs[name].categories)


@mark(tier=SLOW)
class HeldVersion(ServerTest):
    """The earlier release gives the same replies and verdicts."""

    def test_version_5(self):
        self.compare("5")

    def test_version_6(self):
        self.compare("6")

    def compare(self, version):
        old = self.member(*PATIENT, "--max-version", version)
        old.command[0] = old_server()
        servers = old.start(), self.single(*PATIENT, "--max-version", version)
        for server in servers:
            self.assertEqual(server.call("ACL", "SETUSER", "plain"), "OK")
        rows, categories = commands_of(old), old.call("ACL", "CAT")
        names = sorted({*rows, *commands_of(self.redis()), "hexpire", "get|1", "@new"})
        scripted = [name for name, row in rows.items() if "noscript" not in row.flags]
        for name in names:
            script = "EVAL", "return redis.call(unpack(ARGV))", 0, *name.split("|"), 1, 1, 1
            self.assertEqual(*(each.call("ACL", "SETUSER", "u", f"-{name}") for each in servers))
            self.assertEqual(*(each.call(*script) for each in servers))
            # The script may have set a deadline, which would pass at one server first.
            self.assertEqual([each.call("FLUSHALL") for each in servers], ["OK", "OK"])
        for seed in range(DEFAULT_SEEDS):
            draw = random.Random(seed)
            rules = draw_rules(draw, sorted(rows), categories)
            calls = {name: draw_call(draw, row) for name, row in rows.items()}
            self.assertEqual(*(try_calls(each, rules, calls, scripted) for each in servers), seed)
            self.assertEqual(*(each.call("ACL", "LIST") for each in servers), seed)

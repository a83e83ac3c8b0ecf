"""The commands of a recorded log for named users."""

import hashlib

from server.agreement.generator import split
from server.store_log import version_3
from server.store_log.tables import ON_SAMPLES, SAMPLES
from server.support.servers import paused

ALL = ["reset", "on", "nopass", "allcommands", "allkeys", "allchannels"]
HASH = hashlib.sha256(b"secret").hexdigest()

# One set on each line, on top of ALL. The snapshot has a user for each.
RULES = [line.split() for line in rf"""
    resetkeys
    resetkeys %R~*
    resetkeys %W~*
    resetkeys %R~* %W~*
    resetkeys %R~[alhstzx1] %W~[o2]
    resetkeys %W~[alhstzx1] %RW~[o2-9]
    resetkeys ~a* ~\l ~[^a-y] %R~? %W~*h
    resetchannels
    resetchannels &chan* &n?ws
    db=0
    db=0,2
    db=2,3
    resetdbs
    resetdbs alldbs -get -XINFO +xinfo|groups -object|encoding -debug
    nocommands +eval +@read -@hash +hget
    -@write +@list -lpop
    >one >two #{HASH} <one sanitize-payload skip-sanitize-payload clearselectors
    >secret !{HASH} resetpass off on
""".strip().splitlines()]

COMMANDS = split("""
    GET a | SET a 1 GET | SET o 1 | INCR o | EXISTS a | MSET a 1 o 2 | COPY a o DB 2 | DEL o
    BITFIELD a GET u8 0 | KEYS * | DBSIZE | PUBLISH news 1 | PUBLISH __keyspace@2__:a 1
    EVAL return 1 a | EVAL_RO return 1 a | ACL SETUSER other on | ACL DELUSER other
""" + ON_SAMPLES + "FLUSHALL")
BLOCKING = ("BL", "BR", "BZ", "XREAD")  # a member may answer these without the store
FOR_EACH = """local replies = {}
    for i, line in ipairs(ARGV) do
      local words = {} for word in line:gmatch('%%S+') do words[#words + 1] = word end
      replies[i] = {pcall(redis.%s, unpack(words))}
    end return replies"""


def set_user(admin, name, *rules):
    assert admin.write("ACL", "SETUSER", name, *rules) == "OK", rules


def log_in(admin, *rules, protocol=2):
    """Returns a connection of the user `app`, who has all rights but for these rules."""
    set_user(admin, "app", *ALL, *rules)
    user = type(admin)(admin.server, admin.replies, protocol)
    assert user.client.call("AUTH", "app", "any") == "OK"
    return user


def call_of_each_command(admin):
    """Each has the least number of arguments: 1, 2 and so on."""
    rows = [each for row in admin.client.call("COMMAND") for each in row[9] or [row]]
    calls = [(name.split("|"), abs(arity)) for name, arity, *_ in rows]
    return sorted(" ".join([*name, *map(str, range(1, size - len(name) + 1))])
                  for name, size in calls)


def try_each_rule(admin):
    users = [log_in(admin, protocol=protocol) for protocol in (2, 3)]
    check_all = ["EVAL", FOR_EACH % "acl_check_cmd", 0, *call_of_each_command(admin)]
    for turn, rules in enumerate(RULES):
        user = users[turn % 2]
        set_user(admin, "app", *ALL, *rules)
        admin.transaction(["FLUSHALL"], *SAMPLES)
        user.pipeline(*(words for words in COMMANDS if not words[0].startswith(BLOCKING)))
        user.write("EVAL", FOR_EACH % "call", 0, *map(" ".join, COMMANDS), "SELECT 2", "GET a")
        user.write(*check_all)
    for category in admin.client.call("ACL", "CAT"):
        set_user(admin, "app", *ALL, "-@all", "+@" + category, "+eval")
        assert isinstance(users[0].write(*check_all), list)
    for script in ("redis.call('get', 'a')", "redis.acl_check_cmd()", "redis.acl_check_cmd('no')",
                   "redis.acl_check_cmd('get')", "redis.acl_check_cmd({})"):
        users[0].write("EVAL", "return " + script, 0)


def revoke_before_exec(admin):
    user = log_in(admin)
    for rule in ("-get", "-multi", "resetkeys", "resetchannels", "db=0", "db=2", "db=0,2"):
        set_user(admin, "app", *ALL)
        user.queue(*split("INCR a | SELECT 2 | GET a | PUBLISH news 1"))
        set_user(admin, "app", rule)
        assert ("EXECABORT" in user.write("EXEC")) == (rule != "db=0,2"), rule


def revoke_before_a_pop(admin):
    """The change and the pop arrive at once, so that only the store can deny the pop."""
    admin.write("CONFIG", "SET", "redelivery", "yes")
    admin.write("RPUSH", "jobs", *range(20))
    for change in split("SETUSER app -blpop | SETUSER app resetkeys | SETUSER app db=1 |"
                        "SETUSER app off | DELUSER app"):
        user = log_in(admin)
        assert user.client.call("BLPOP", "jobs", 0)[0] == "jobs"
        user.client.call("PING")
        length = admin.pipeline(["LLEN", "jobs"])
        with paused(admin.server):
            admin.send([["ACL", *change]])
            user.send([["BLPOP", "jobs", 0]])
        admin.record_reply()
        assert admin.pipeline(["LLEN", "jobs"]) == length, change


def reach_the_limits(admin):
    for rules, more in [(["~*"], "~a"), (["&*"], "&a"), ([">a"], "<b"),
                        *(([f"{sign}{i}" for i in range(most)], sign + "more")
                          for sign, most in ((">", 16), ("~", 64), ("&", 64)))]:
        set_user(admin, "full", "reset", *rules)
        assert "ERR" in admin.write("ACL", "SETUSER", "full", "on", more)
    names = [f"user{i}" for i in range(1024)]
    for start in range(0, len(names), 128):
        replies = admin.pipeline(*(["ACL", "SETUSER", name] for name in names[start:start + 128]))
    assert "at most 1024" in replies[-1]
    admin.pipeline(["ACL", "DELUSER", "full", "default"], ["ACL", "DELUSER", *names])
    admin.transaction(*split("ACL DELUSER full | ACL SETUSER undone on | EVAL cjson.new() 0"))
    assert admin.write("ACL", "DELUSER", "undone") == 0
    user = log_in(admin, "resetkeys", "~*" + "a" * 250 + "b", "~a*")
    assert user.write("DEL", "a" * 1000) == 0
    assert "NOPERM" in user.write("DEL", "a" * 200_000)


def with_users(admin, _):
    try_each_rule(admin)
    admin.write("FLUSHALL")
    revoke_before_exec(admin)
    revoke_before_a_pop(admin)
    reach_the_limits(admin)


def with_a_full_disk(admin, other):
    version_3.with_a_full_disk(log_in(admin), other)


def leave_a_state(admin):
    """The user with the highest ID is deleted, so the next ID does not follow from the others."""
    for number, rules in enumerate(RULES):
        set_user(admin, f"kept{number}", *ALL, *rules)
    set_user(admin, "n" * 128)
    admin.write("ACL", "DELUSER", "kept0")
    set_user(admin, "kept0", "off", ">secret")
    set_user(admin, "last")
    admin.write("ACL", "DELUSER", "last")

"""The parts of src/, their floors, and what the lower floors do without. tidy.py checks these."""

# Each part, and the parts that it may use. Its tests may use every part before it.
PARTS: dict[str, tuple[str, ...]] = {
    "core": (),
    "laboratory": ("core",),
    "library": ("core",),
    "server": ("library", "core"),
}

BELOW_SCENARIO = ("sim", "properties", "check", "linear", "explain", "trace", "text", "kv", "raft")
# Each floor, and the floors below it along the lines of the tower.
BELOW: dict[str, tuple[str, ...]] = {
    "raft": (),
    "kv": ("raft",),
    "text": (),
    "posix": (),
    "linear": ("text",),
    "trace": ("text", "raft"),
    "explain": ("trace", "raft"),
    "spec": (),
    "sim": ("trace", "machine", "raft"),  # only the headers of machine/
    "properties": ("trace", "spec", "raft"),
    "machine": ("raft",),
    "wal": ("raft",),
    "node": ("machine", "wal", "raft"),
    "runtime": ("node", "machine", "wal", "raft"),
    "sqlite": ("runtime", "node", "machine", "raft"),
    "redis": ("machine", "raft"),
    "serve": ("redis", "runtime", "node", "wal", "machine", "trace", "text", "raft", "posix"),
    "torment": ("serve", "runtime", "node", "linear", "text", "raft", "posix"),
    "simulator": ("torment", "serve", "redis", "runtime", "node", "machine", "linear", "raft"),
    "server_cli": ("torment", "serve", "text"),
    "check": ("linear", "text"),
    "scenario": BELOW_SCENARIO,
    **dict.fromkeys(("hunt", "explore", "measure", "page"), ("scenario", *BELOW_SCENARIO)),
    "autograder": ("page", "hunt", "scenario", *BELOW_SCENARIO, "posix"),
    "cli": ("autograder", "page", "hunt", "explore", "measure", "scenario", *BELOW_SCENARIO),
    "lab": ("page", "measure", "scenario", *BELOW_SCENARIO),
}
# What the tests of a floor may use besides.
BELOW_TESTS: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(("node", "runtime"), ("properties", "linear", "trace", "text")),
    "redis": ("hunt", *BELOW["hunt"]),
}
# The rooms of a floor, each with those that it may use. Beside them stands what uses libraries.
ROOMS: dict[str, tuple[str, ...]] = {
    "scenario/store": (),
    "scenario/language": ("scenario/store",),
    "scenario/answers": ("scenario/language", "scenario/store"),
    "scenario/run": ("scenario/answers", "scenario/language", "scenario/store"),
}
# Each room of the node may use those before it.
NODE_ROOMS = ("node", "node/directory", "node/wire", "node/members", "node/links", "node/state",
              "node/storage", "node/identity", "node/elections", "node/calls", "node/running",
              "node/offline")
ROOMS.update({room: NODE_ROOMS[:place] for place, room in enumerate(NODE_ROOMS)})
# The folders of page/ui/. Each may import those before it, and the files beside them import any.
PAGE_FOLDERS = ("data", "drawing", "servers", "controls", "diagram", "panels", "lessons", "editing")
# These have the standard library and their LIBRARIES, and nothing that differs from run to run.
LOWER = ("raft", "kv", "text", "linear", "trace", "explain", "spec", "sim", "properties",
         "machine", "wal", "node", "redis")
LIBRARIES = {
    "wal": ("xxhash.h",),
    "node": ("xxhash.h",),
    "redis": ("xxhash.h", "lua.hpp", "lua-cjson.h", "lua-bitop.h", "openssl/sha.h",
              "openssl/bn.h", "openssl/evp.h", "openssl/crypto.h", "sys/mman.h"),
}

OUR_RANDOM = "our own generator, in integers (raft/random.h)"
INTEGERS = "integers alone"
SAME_WIDTH = "a type of the same width everywhere, such as std::int64_t"
NO_THREADS = "no threads: a step is a function, the host decides what runs beside it"
NO_IO = "no input or output: give text back to the caller"
SAME_ORDER = "std::map, std::set or a sorted vector: an order that is the same everywhere"
NO_EXCEPTIONS = "no exceptions, they do not link in the browser: return an error or RAFT_ASSERT"

# Headers that the lower floors do not include, and what to do instead.
BANNED_HEADERS = {
    "random": OUR_RANDOM,
    "unordered_map": SAME_ORDER,
    "unordered_set": SAME_ORDER,
    "cassert": "RAFT_ASSERT (raft/assert.h), which is on in every build",
    "assert.h": "RAFT_ASSERT (raft/assert.h), which is on in every build",
    "cmath": INTEGERS,
    "ctime": "`now` is an argument",
    "exception": NO_EXCEPTIONS,
    "stdexcept": NO_EXCEPTIONS,
    **dict.fromkeys(
        "thread mutex shared_mutex condition_variable future semaphore latch barrier stop_token"
        .split(), NO_THREADS),
    **dict.fromkeys(
        "iostream istream ostream fstream sstream spanstream syncstream cstdio stdio.h print "
        "iomanip filesystem locale".split(), NO_IO),
}

# Words that the lower floors do not contain, and what to do instead.
BANNED_WORDS = [
    (r"\w+_distribution\b", OUR_RANDOM),
    (r"\b(?:random_device|mt19937(?:_64)?|default_random_engine|s?rand(?=\())", OUR_RANDOM),
    (r"\bstd::hash\b", "a hash of our own, the same everywhere"),
    (r"\bunordered_\w+", SAME_ORDER),
    (r"\b(?:float|double)\b", INTEGERS),
    (r"(?<![\w.])\d[\d']*\.\d+", INTEGERS),
    (r"(?<!long )\blong\b(?! long| double)", SAME_WIDTH),
    (r"\b\w+_clock\b", "`now` is an argument"),
    (r"\b(?:std::time|gettimeofday|clock_gettime)\b", "`now` is an argument"),
    (r"\bstd::(?:j?thread|\w*mutex|async|future|promise|lock_guard|unique_lock)\b", NO_THREADS),
    (r"\bthread_local\b", NO_THREADS),
    (r"\b(?:std::c(?:out|err|log|in)|f?printf|fopen|fputs|puts|getenv)\b", NO_IO),
    (r"\b(?:throw|try|catch)\b", NO_EXCEPTIONS),
    (r"(?<![\w.>:])assert\s*\(", "RAFT_ASSERT (raft/assert.h), which is on in every build"),
]
# Exceptions to the above, as few as can be: (file, word or <header>).
ALLOWED = {
    # A broken assertion ends the process, and says why before that.
    ("src/core/raft/assert.cpp", "<cstdio>"),
    ("src/core/raft/assert.cpp", "fprintf"),
    ("src/core/linear/client_history.cpp", "<cstdio>"),
    ("src/core/linear/client_history.cpp", "fprintf"),
    # These add the place to an exception of the user's class. No source of the lab includes them.
    ("src/core/machine/save_check.h", "<stdexcept>"),
    *(("src/core/machine/replicated.cpp", word)
      for word in ("<stdexcept>", "try", "catch", "throw")),
    *(("src/core/machine/save_check.cpp", word)
      for word in ("<exception>", "try", "catch", "throw")),
    # A save on a worker shares two flags with the loop.
    ("src/core/machine/save_check.h", "<atomic>"),
    # No source of the lab includes it.
    ("src/laboratory/scenario/run/assertions.h", "<exception>"),
    # Lua's heap needs addresses of its own, and keeps nothing that a script can see.
    ("src/server/redis/lua/lua.cpp", "thread_local"),
    ("src/server/redis/lua/string_hash.cpp", "thread_local"),
}


def allows(floor: str, rule: str) -> bool:
    """Lua has floating-point numbers, and the store throws if memory runs out."""
    return floor == "redis" and rule in (INTEGERS, NO_EXCEPTIONS)

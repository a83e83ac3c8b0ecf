"""What a test tells CMake about itself: `MARK = mark(...)` in a file, or `@mark(...)`.

The cases of a file are one test of ctest, such as server/guards. A class or a case with a mark is a
test of its own, such as server/guards.Deadline. It takes from the file what its mark does not say.
"""

from support.programs import PLACES

QUICK, SLOW, THOROUGH = "", "SLOW", "THOROUGH"

USUAL = {
    "tier": QUICK,
    "needs": (),  # names of programs.PLACES; without them in the build, there is no such test
    "threads": False,  # the test also runs under ThreadSanitizer
    "sanitizers": True,  # False: they would say no more than they do in another test
    "computes": True,  # False: it mostly waits, so ctest runs more tests beside it
    "serial": False,  # the verdict depends on real time, so ctest runs nothing beside it
    "each_alone": False,  # each case is a test of its own, so that none takes long
    "timeout": None,  # in seconds, if ctest's usual one is too short
}

# The folders that have tests, each with the prefix of their names and with what is usual there.
FOLDERS = {
    # The first of these tests to run cross-builds the programs.
    "arm64": ("arm64", USUAL | {"tier": THOROUGH, "sanitizers": False, "serial": True,
                                "needs": ("raftlab-server",), "timeout": 3600}),
    "cli": ("cli", USUAL | {"needs": ("raftlab",)}),
    "compatibility": ("released", USUAL | {"needs": ("raftlab",), "sanitizers": False}),
    "deploy": ("deploy", USUAL | {"sanitizers": False}),
    "autograder": ("autograder", USUAL | {"needs": ("raftlab",)}),
    "house": ("house", USUAL | {"sanitizers": False}),
    "runtime": ("runtime", USUAL | {"needs": ("bank",), "computes": False}),
    "server": ("server", USUAL | {"needs": ("raftlab-server",), "computes": False}),
}


class Mark(dict):
    def __call__(self, marked):
        marked.MARK = {**getattr(marked, "MARK", {}), **self}
        return marked


def mark(**values):
    """The keys are those of USUAL."""
    unknown = (values.keys() - USUAL.keys()) | (set(values.get("needs", ())) - PLACES.keys())
    if unknown:
        raise ValueError(f"a mark does not know {', '.join(sorted(unknown))}")
    return Mark(values)


def words_of(values):
    """A whole mark, as CMake reads it."""
    words = [values["tier"], values["threads"] and "THREADS",
             not values["sanitizers"] and "NO_SANITIZERS", not values["computes"] and "WAITS",
             values["serial"] and "SERIAL", values["timeout"] and f"TIMEOUT {values['timeout']}",
             values["needs"] and f"PROGRAMS {' '.join(values['needs'])}"]
    return [word for word in words if word]

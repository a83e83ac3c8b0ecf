"""An ignored Result is a warning in our own build, and for users who ask for it."""

import json
import subprocess
import unittest

from support.marks import mark
from support.programs import ROOT, compiler, program

MARK = mark(needs=("raftlab-server",))
FLAG = "-DRAFTLAB_WARN_UNUSED_RESULT"


def warnings_of(header, result, *flags):
    return subprocess.run(
        [compiler(), "-std=c++23", "-Wall", "-fsyntax-only", "-Isrc/core", "-Isrc/library",
         *flags, "-xc++", "-"],
        input=f'#include "{header}"\n{result}<> save();\nint main() {{ save(); }}\n',
        cwd=ROOT, capture_output=True, text=True, check=True).stderr


class UnusedResult(unittest.TestCase):
    def test_users_opt_in(self):
        self.assertEqual(warnings_of("node/result.h", "raft::Result"), "")
        self.assertIn("unused-result", warnings_of("node/result.h", "raft::Result", FLAG))

    def test_our_build_warns(self):
        self.assertIn("unused-result", warnings_of("wal/error.h", "raft::wal::Result"))
        listed = program("raftlab-server").with_name("compile_commands.json").read_bytes()
        for floor in ("node", "runtime", "serve", "torment"):
            self.assertEqual({FLAG in each["command"] for each in json.loads(listed)
                              if f"/raftlab_{floor}.dir/" in each["file"]}, {True}, floor)

"""What a first ./raftlab installs and builds, and how it shows its progress."""

import contextlib
import os
import pty
import subprocess

from house.checkout import CMAKE, TOOLS, Checkout, run
from support.marks import SLOW, mark

MARK = mark(tier=SLOW)


class Solution(Checkout):
    def test_the_solution_needs_only_a_compiler_and_is_built_after_each_edit(self):
        self.with_a_solution("one")
        tools = self.commands(*TOOLS, "g++", "as", "ld")
        self.assertEqual(run(self.raftlab, "solution", "7", path=tools).stdout, "one <7>\n")
        self.assertEqual(run(self.raftlab, "solution", path=tools).stderr, "")
        self.with_a_solution("two")
        self.assertEqual(run(self.raftlab, "solution", path=tools).stdout, "two\n")
        self.assertEqual([each.name for each in (self.root / "build").iterdir()], ["solution"])
        self.write("solution/word.h", "nonsense\n")
        broken = run(self.raftlab, "solution", path=tools)
        self.assertEqual((broken.returncode, broken.stdout), (3, ""))

    def test_it_installs_a_compiler_alone(self):
        tools = self.commands(*TOOLS, "id=echo 1000", "apt-get=exit 1")
        self.assertIn("apt-get install g++\n", run(self.raftlab, "solution", path=tools).stderr)


class Progress(Checkout):
    def test_a_log_gets_the_counter_of_a_long_build(self):
        self.write("CMakeLists.txt", CMAKE + "add_custom_command(TARGET raftlab PRE_LINK "
                                             "COMMAND sleep 11)\n")
        self.assertRegex(run(self.raftlab, "hunt").stderr, r"\nraftlab: \[2/2\] Linking .*\n$")

    def test_a_terminal_gets_each_step_in_place_of_the_last(self):
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        subprocess.run([self.raftlab, "hunt"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                       stderr=theirs, check=True)
        os.close(theirs)
        shown = b""
        with contextlib.suppress(OSError):  # Linux ends a terminal's output with an error
            while part := os.read(ours, 4096):
                shown += part
        self.assertRegex(shown, rb"^raftlab: building .*\n\r.*\[1/2\] Building .*\r.*\[2/2\] .*\r")
        self.assertEqual(shown.count(b"\n"), 1)

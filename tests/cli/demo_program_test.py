"""The small program that the first `./raftlab demo` builds prints what the whole program does."""
import subprocess
import unittest

from support.marks import SLOW, mark
from support.programs import program

MARK = mark(tier=SLOW, needs=("raftlab", "raftlab-demo"))


def output(name, *words):
    """Both run under one name, as ./raftlab runs them."""
    return subprocess.run(["./raftlab", *words], executable=program(name), check=True, timeout=300,
                          stdout=subprocess.PIPE).stdout


class SmallProgram(unittest.TestCase):
    def test_it_tells_the_same_demo(self):
        self.assertEqual(output("raftlab-demo"), output("raftlab", "demo"))

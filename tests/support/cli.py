"""What the tests of the command line share: cli_test_support.py, for the program of this run."""

import sys

from support.programs import program

sys.argv.insert(1, str(program("raftlab")))  # that module takes it from there
from cli_test_support import ELECTION, FAILS, PROGRAM, ROOT, Cli, run  # noqa: E402

__all__ = ["ELECTION", "FAILS", "PROGRAM", "ROOT", "Cli", "run"]

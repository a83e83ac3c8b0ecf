"""What the tests of the command line share. Each is called with the path of raftlab first."""
import functools
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parent.parent
PROGRAM = str(pathlib.Path(sys.argv.pop(1)).resolve())
ELECTION = str(ROOT / "scenarios" / "challenge" / "1-basic-election.yaml")

FAILS = """\
servers: [A, B, C]
first election timeout: {A: 10 ms}
steps:
  - at: 100 ms
    expect: B is leader
"""


def run(*arguments, **environment):
    """The finished process, its output as text. No terminal, so no colours."""
    env = {k: v for k, v in os.environ.items() if k != "NO_COLOR"}
    env.update({"RAFTLAB_SCENARIOS": str(ROOT / "scenarios"), **environment})
    return subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, text=True, env=env,
                          stdin=subprocess.DEVNULL, timeout=120, check=False)


class Cli(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder.chmod(0o755)

    def run_without_rights(self, *arguments):
        """As somebody who may not read everything: root becomes nobody for it."""
        if os.geteuid() != 0:
            return run(*arguments)
        try:
            return subprocess.run([self.program_for_all, *map(str, arguments)], capture_output=True,
                                  text=True, user=65534, group=65534, extra_groups=[], timeout=120,
                                  check=False)
        except PermissionError:
            self.skipTest("nobody else may run a program from the temporary folder")

    @functools.cached_property
    def program_for_all(self):
        """A copy, since the checkout may be in a folder that only root enters, such as its home."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        folder.chmod(0o755)
        return shutil.copy(PROGRAM, folder)

    def file(self, name, text):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text if isinstance(text, bytes) else text.encode())
        return path

    def refused(self, done, *words):
        self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
        self.assertEqual(done.stdout, "")
        for word in words:
            self.assertIn(word, done.stderr)

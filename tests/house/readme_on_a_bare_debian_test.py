"""The README's first two commands, on a Debian that has only git and micromamba."""

import re
import shutil
import subprocess
import unittest

from support.manual import code_in
from support.marks import THOROUGH, mark
from support.programs import ROOT

MARK = mark(tier=THOROUGH, serial=True, each_alone=True, timeout=2400)


class Commands(unittest.TestCase):
    def expect_to_pass_on(self, release):
        why = subprocess.check_output(
            ["sh", "-c", f". tools/bootstrap.sh; release={release}; why_no_bootstrap"], cwd=ROOT,
            text=True)
        if why or not shutil.which("micromamba"):
            self.skipTest(why.strip() or "micromamba is not installed")
        block = code_in("bash", (ROOT / "README.md").read_text("utf-8"))[0]
        commands = re.sub(" *#.*", "", block).splitlines()
        self.assertEqual(commands, ["./raftlab solution", "./dev test"])
        subprocess.run(["tools/bare.sh", release, *commands], cwd=ROOT, check=True)

    def test_on_debian_12(self):
        self.expect_to_pass_on("bookworm")

    def test_on_debian_13(self):
        self.expect_to_pass_on("trixie")

"""Opens the data that each release's examples wrote (tests/released/README.md)."""
import json
import shutil

from compatibility.support import CORRECT, releases_with
from runtime.support import BankTest
from support.marks import mark
from support.programs import program

MARK = mark(needs=("bank", "database"), computes=False)


class Examples(BankTest):
    def check_start(self, start):
        name, data, *more = start["run"].split()
        member = self.launch(program(name), data, self.address(), *more)
        for line, answer in start["answers"]:
            self.assertEqual(member.insist(line), answer, f"\n{start['run']}: {line}\n{CORRECT}")
        self.assertEqual(member.end(), 0)

    def test_their_data_opens_whole(self):
        for release in releases_with("examples"):
            shutil.unpack_archive(release / "examples/data.tar.gz", self.folder)
            for start in json.loads((release / "examples/starts.json").read_text("utf-8")):
                self.check_start(start)
            shutil.rmtree(self.folder / "data")

"""Finds the manual's examples that connect a Redis library, and what runs them."""

import dataclasses
import re

from support import manual
from support.conda import installed
from support.programs import ROOT

LIBRARIES = re.compile(r"redis|valkey|sentinel|celery|sidekiq|bullmq|\brq\b|\b700\d\b", re.I)
# Blocks in these languages hold no client code. A block in any other one may.
NO_CLIENTS = {"", "text", "console", "sh", "json", "yaml", "toml", "ini", "lua", "cpp", "cmake"}
# queues_test.py runs these whole programs through kills, and counts the runs of each job.
WORKERS = {"file: worker.py", "file: worker.mjs"}
# For each job library, the line of its setup that the lines for Sentinel replace.
ADDRESS_LINES = {"Celery": "app = ", "Sidekiq": "STORE = ", "BullMQ": "const connection = "}
QUEUES = manual.page("server/queues")


@dataclasses.dataclass
class Example:
    """Its code defines `store`, or `enqueue` if its heading names a job library."""

    place: str
    heading: str
    block: manual.Block

    @property
    def code(self):
        if self.heading not in ADDRESS_LINES or self.block.note.startswith("file: "):
            return self.block.code
        setup = manual.blocks(manual.section(QUEUES, self.heading))[0].code
        code, count = re.subn(rf"(?m)^{ADDRESS_LINES[self.heading]}.*\n",
                              lambda _: self.block.code, setup)
        assert count == 1, f"{self.place} finds no line to replace"
        return code

    @property
    def needs_newer_redis_py(self):
        return self.block.note.startswith("needs: redis-py")


def examples_in(file):
    text = file.read_text("utf-8")
    for block in manual.blocks(text):
        if (block.language not in NO_CLIENTS and block.note not in WORKERS
                and LIBRARIES.search(block.code)):
            before = text[:text.index(block.source)]
            line = before.count("\n") + 1
            yield Example(f"{file.relative_to(ROOT)}:{line}", manual.headings(before)[-1][2], block)


def examples():
    files = [ROOT / "README.md", *ROOT.glob("docs/**/*.md"), *ROOT.glob("examples/**/*.md")]
    return [each for file in sorted(files) for each in examples_in(file)]


def newer_redis_py(folder):
    """The setting of the environment with which Python takes conda's redis-py for Debian's."""
    link = folder / "newer" / "redis"
    if not link.exists():
        link.parent.mkdir()
        link.symlink_to(next(installed("redis").parent.glob("lib/python*/site-packages/redis")))
    return f"PYTHONPATH={link.parent}"

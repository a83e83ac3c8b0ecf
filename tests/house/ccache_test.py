"""The tests install ccache, which must cost no second build of what ./raftlab has compiled."""

import pathlib

from house.checkout import TOOLS, Checkout, run
from support.marks import SLOW, mark

MARK = mark(tier=SLOW)


class Cache(Checkout):
    def test_the_arrival_of_ccache_compiles_nothing_again(self):
        tools = self.commands(*TOOLS, "cmake", "ninja", "g++", "as", "ld")
        self.assertEqual(run(self.raftlab, "hunt", path=tools).stdout, "one <hunt>\n")
        cache, used = pathlib.Path(tools, "ccache"), self.place / "used"
        cache.write_text(f'#!/bin/sh\n: >"{used}"; exec "$@"\n')
        cache.chmod(0o755)
        (self.root / "build/release/built").unlink()
        self.assertEqual(run(self.raftlab, "hunt", path=tools).stdout, "one <hunt>\n")
        self.assertFalse(used.exists())
        self.write("src/word.h", '#define WORD "two"\n')
        self.assertEqual(run(self.raftlab, "hunt", path=tools).stdout, "two <hunt>\n")
        self.assertTrue(used.exists())

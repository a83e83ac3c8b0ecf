"""What a first ./raftlab installs and builds, and the time that it announces."""

import re
import sys

from support.marks import SLOW, mark
from support.programs import ROOT

sys.path.append(str(ROOT))
from tools.house_test import CMAKE, TOOLS, Checkout, run  # noqa: E402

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


class Estimate(Checkout):
    """The machine's speed is given, so no result depends on a clock."""

    def setUp(self):
        super().setUp()
        for name in "ab":
            self.write(f"src/{name}.cpp", "// padding\n" * 100_000)
        self.write("src/unit.cpp", '#include "b.cpp"\n')
        self.write("CMakeLists.txt", CMAKE.replace("main.cpp", "main.cpp src/a.cpp src/unit.cpp"))
        with open(self.root / "tools/setup.sh", "a", encoding="utf-8") as setup:
            setup.write('slowness() { echo "$PERCENT"; }\n')

    def announced(self, changed, compilers, percent):
        for name in changed:
            (self.root / f"src/{name}.cpp").touch()
        told = run("env", f"CMAKE_BUILD_PARALLEL_LEVEL={compilers}", f"PERCENT={percent}",
                   self.raftlab, "hunt")
        return int(re.search(r"this takes about (\d+) s", told.stderr)[1])

    def test_it_follows_the_work_the_cores_and_the_speed(self):
        whole = self.announced("", compilers=1, percent=100)
        for changed, compilers, percent, share in (
                ("ab", 1, 300, 3), ("ab", 2, 100, 0.5), ("ab", 8, 100, 0.5), ("b", 1, 100, 0.5)):
            self.assertAlmostEqual(self.announced(changed, compilers, percent) / whole, share,
                                   delta=share / 20)

    def test_the_probe_compiles(self):
        told = run("bash", "-c", 'root=$PWD; source tools/build_time.sh; '
                   'compiler() { g++ "$@" && echo passed >>probes; }; slowness 2', cwd=self.root)
        self.assertRegex(told.stdout, r"^\d+\n$")
        self.assertEqual((self.root / "probes").read_text(), "passed\n" * 2)

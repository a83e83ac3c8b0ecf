"""Shows what `./dev coverage` makes of gcov's counts."""

import json
import sys
import unittest
from unittest import mock

from house import ROOT

# Python's own package of this name may be installed.
with mock.patch.object(sys, "path", [str(ROOT / "tools"), *sys.path]):
    import coverage

SOURCE = """\
int reached() {
  RAFT_ASSERT(true, "it holds");
  first();
  // a comment
  second();
  third();
}
int directed() { return 1; }
int never() {
  return call([] { return 2; });
}
~Class() = default;""".split("\n")
FUNCTIONS = {1: 7, 2: 2, 8: 8, 9: 11, 10: 10, 12: 12}  # first and last lines
CODE = (1, 2, 3, 5, 6, 7, 8, 9, 10, 12)


def unit(*reached):
    """gcov's line for a unit that has the source in each part, and in another directory."""
    lines = [{"line_number": line, "count": int(line in reached)} for line in CODE]
    functions = [{"start_line": first, "start_column": 3, "end_line": last,
                  "execution_count": int(first in reached and first != 2)}
                 for first, last in FUNCTIONS.items()]
    files = [{"file": f"../../{part}a.h", "lines": lines, "functions": functions}
             for part in (*coverage.PARTS.values(), "src/core/raft/")]
    return json.dumps({"files": files}) + "\n"


class Report(unittest.TestCase):
    def setUp(self):
        after_seeds = unit(1, 2) + unit(1, 6)
        after_all = unit(1, 2, 8) + unit(1, 6)
        self.lines = list(coverage.report(after_seeds, after_all, lambda _, line: SOURCE[line - 1]))

    def test_it_lists_ranges_and_the_outermost_functions(self):
        self.assertEqual(self.lines[:7], [
            "Lines of the node that no seed reaches:",
            "  src/library/node/a.h: 3-5 8-10",
            "Functions of the node that only a directed test reaches:",
            "  src/library/node/a.h:8: int directed() { return 1; }",
            "Functions of the node that no test reaches:",
            "  src/library/node/a.h:9: int never()",
            ""])

    def test_a_line_counts_once_if_any_unit_reaches_it(self):
        self.assertEqual(self.lines[-3:], [
            f"the {part}: seeds reach 3 of 8 lines (37.5 %), all tests 4 of 8 lines (50.0 %)"
            for part in ("node", "log", "store")])

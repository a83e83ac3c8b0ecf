"""The pages that `./dev reference` writes are current and complete."""

import re
import shutil
import sys
import unittest

from support import manual, programs
from support.marks import mark
from support.programs import ROOT
from support.skips import need

sys.path.append(str(ROOT / "tools/docs"))
import headers  # noqa: E402
import reference  # noqa: E402

MARK = mark(needs=("raftlab", "raftlab-server"), computes=False)


def rows(page):
    """The other cells of each row of its tables, by the name in the first."""
    return {name: rest.split(" | ") for name, rest in
            re.findall(r"^\| `(.+?)` \| (.*) \|$", manual.page(f"generated/{page}"), re.M)}


class Pages(unittest.TestCase):
    def in_sources(self, files, pattern):
        found = {name for file in ROOT.glob(f"src/*/{files}") if "_test" not in file.name
                 for name in re.findall(pattern, file.read_text("utf-8"), re.M)}
        self.assertTrue(found, pattern)
        return found

    def test_they_are_current(self):
        need(shutil.which("redis-cli"), "redis-cli")
        for path, text in reference.pages(programs.program("raftlab").parent).items():
            self.assertEqual(path.read_text("utf-8").split("\n"), text.split("\n"),
                             f"{path.name} is outdated: run ./dev reference")

    def test_each_flag_of_a_subcommand_has_a_row(self):
        for part in manual.page("generated/flags").split("\n## raftlab ")[1:]:
            said = reference.help_of(programs.program("raftlab"), part.split()[0])
            self.assertCountEqual(["-h,--help", *re.findall(r"^\| `(-[^ `]+)", part, re.M)],
                                  re.findall(r"^  (-\S+)", said.split("\n\n\n")[0], re.M))

    def test_each_command_has_a_row(self):
        names = self.in_sources("redis/**/*.cpp", r'\.name = "(.+)",\s+\.arity')
        self.assertEqual({it.upper().replace("|", " ") for it in names} - set(rows("commands")),
                         {"HELP"})  # one row serves all commands that have subcommands
        self.assertEqual([rows("commands")[name][1] for name in ("GET", "HGET")], ["1", "2"])

    def test_each_metric_has_a_row_even_without_a_value(self):
        self.assertCountEqual(self.in_sources("serve/http/*.cpp", r'"((?:raftlab|process)_\w+)"'),
                              rows("metrics"))

    def test_each_event_of_the_runtime_has_a_meaning(self):
        for name in self.in_sources("node/event.cpp", r'^    {"(\w+)", '):
            self.assertRegex(rows("events")[name][1], "^[^<]", f"{name} needs a comment")

    def test_each_event_of_the_server_is_named(self):
        for name in self.in_sources("serve/**/*.cpp", r'[lL]og\(\s*{\S+,\s+"(\w+)"'):
            self.assertIn(f"`{name}`", manual.page("generated/events"))

    def test_each_error_code_has_a_meaning(self):
        for name in self.in_sources("node/result.h", r"^    ([A-Z]\w+)"):
            self.assertTrue(rows("errors")[name][0], f"{name} needs a comment")


class Comments(unittest.TestCase):
    def test_a_comment_belongs_to_the_code_below_it_or_before_it(self):
        self.assertEqual(
            headers.commented('// a\nA,  // b\n    // c\n// d\nB = "x://y",\n// e\n\nC,'),
            [("A,", ["a"], ["b", "c"]), ('B = "x://y",', ["d"], []), ("", ["e"], []),
             ("C,", [], [])])

    def test_doxygen_gets_no_markup_by_accident(self):
        self.assertEqual(headers.doxygen_comment(["A<T>, `B<T>`, --flag"]),
                         [r"/// A\<T\>, `B<T>`, \--flag"])

"""Runs the examples of docs/server/README.md and configuration.md; checks commands and flags."""

import re
import subprocess

from server.support.reader import Reader
from server.support.servers import PROGRAM, ServerTest
from support import manual
from support.marks import mark
from support.process import until

MARK = mark(sanitizers=False)
CONFIGURATION = manual.page("server/configuration")


class Manual(Reader):
    def check(self, page, terminals):
        self.follow(page)
        self.assertEqual(set(self.terminals), set(terminals))
        for terminal in self.terminals.values():
            self.interrupt(terminal)

    def test_the_commands_do_what_the_page_shows(self):
        self.check(manual.page("server/README"), terminals="1234")

    def test_the_security_example_works(self):
        self.check(CONFIGURATION, terminals="1")


class Tables(ServerTest):
    def test_the_manual_lists_the_commands_that_are_there(self):
        commands = manual.page("server/commands").split("\n## ")[1]
        rows = "".join(re.findall(r"^\|.*", commands, re.M))
        member = self.single()
        until(lambda: (info := member.info())["raft_version"] == info["raft_known_version"],
              "the latest version")
        there = [name for name in member.call("COMMAND", "LIST") if "|" not in name]
        self.assertCountEqual(re.findall(r"`(\w+)`", rows), map(str.upper, there))

    def test_the_table_has_each_flag_with_its_default(self):
        said = subprocess.run([PROGRAM, "help", "serve"], capture_output=True, text=True,
                              check=True).stdout
        flags = dict(re.findall(r"^  (--[\w-]+)(.*(?:\n   .*)*)", said, re.M))
        table = manual.section(CONFIGURATION, "Flags").replace("`", "")
        rows = re.findall(r"^\| (--[\w-]+) \|(.*?)\|", table, re.M)
        self.assertGreater(len(rows), 10)
        self.assertCountEqual([flag for flag, _ in rows], flags)
        for flag, shown in rows:
            with self.subTest(flag):
                default = re.search(r"\(default: (.*?)\)", flags[flag])
                self.assertEqual(shown.strip(), default[1] if default else "")

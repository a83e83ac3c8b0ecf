"""Does what docs/server/README.md tells its reader, and checks the page's tables."""

import re
import subprocess

from server.support.reader import Reader
from server.support.servers import PROGRAM, ServerTest
from support import manual
from support.marks import mark
from support.process import until

MARK = mark(sanitizers=False)
PAGE = manual.page("server/README")


def section(heading):
    return manual.section(PAGE, heading, subsections=False)


class Manual(Reader):
    def test_the_commands_do_what_the_page_shows(self):
        self.follow(PAGE)
        self.assertEqual(set(self.terminals), set("12345"))
        for terminal in self.terminals.values():
            self.interrupt(terminal)


class Tables(ServerTest):
    def test_the_manual_lists_the_commands_that_are_there(self):
        commands = manual.page("server/commands").split("\n## ")[1]
        rows = "".join(re.findall(r"^\|.*", commands, re.M))
        member = self.single()
        until(lambda: (info := member.info())["raft_version"] == info["raft_known_version"],
              "the latest version")
        there = [name for name in member.call("COMMAND", "LIST") if "|" not in name]
        self.assertCountEqual(re.findall(r"`(\w+)`", rows), map(str.upper, there))

    def test_the_page_names_each_flag_and_the_true_defaults(self):
        said = subprocess.run([PROGRAM, "help", "serve"], capture_output=True, text=True,
                              check=True).stdout
        flags = dict(re.findall(r"^  (--[\w-]+)(.*(?:\n   .*)*)", said, re.M))
        self.assertEqual(set(flags) - set(re.findall(r"`(--[\w-]+)`", PAGE)), set())
        defaults = re.findall(r"^\| `(--[\w-]+)` \| (\S+) \|", section("Settings"), re.M)
        defaults += [row[::-1] for row in re.findall(r"\| (\S+) \| `(--.+?)`", section("Limits"))]
        self.assertGreater(len(defaults), 10)
        for flag, default in defaults:
            self.assertIn(f"(default: {default})", flags[flag])

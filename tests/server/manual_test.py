"""Runs the examples of docs/server/README.md, memory.md and configuration.md; checks the flags."""

import re
import subprocess

from server.support.reader import Reader
from server.support.servers import PROGRAM, ServerTest
from support import manual
from support.marks import mark

MARK = mark(sanitizers=False)
CONFIGURATION = manual.page("server/configuration")


class Manual(Reader):
    def check(self, page, terminals):
        self.follow(page)
        self.assertEqual(set(self.terminals), set(terminals))
        for terminal in self.terminals.values():
            self.interrupt(terminal)

    def test_the_commands_do_what_the_page_shows(self):
        self.follow(manual.page("server/README"))
        self.follow(manual.page("server/memory"))
        self.use_terminal("1", "^C\nAll members have stopped. The data stays in raftlab-cluster.")

    def test_three_members_bootstrap_and_a_fourth_joins(self):
        bootstrap = "--bootstrap 127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003"
        for name, flag in zip("1234", [bootstrap] * 3 + ["--join 127.0.0.1:8001"]):
            self.use_terminal(name, f"$ ./raftlab serve --data {name} {flag} "
                                    f"--listen 127.0.0.1:700{name} --peer 127.0.0.1:800{name}")
        self.check("```console\n$ redis-cli -p 7004 incr x\n(integer) 1\n```\n", terminals="1234")

    def test_the_security_example_works(self):
        self.check(CONFIGURATION, terminals="1")


class Tables(ServerTest):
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

"""Runs the examples of docs/server/README.md and memory.md."""

from server.support.reader import Reader
from support import manual
from support.marks import mark
from support.privacy import exposed_secrets, use_the_loosest_umask

MARK = mark(sanitizers=False)


class Manual(Reader):
    def check(self, page, terminals):
        self.follow(page)
        self.assertEqual(set(self.terminals), set(terminals))
        for terminal in self.terminals.values():
            self.interrupt(terminal)

    def test_the_commands_do_what_the_page_shows(self):
        use_the_loosest_umask(self)
        self.follow(manual.page("server/README"))
        self.follow(manual.page("server/memory"))
        self.use_terminal("1", "^C\nAll members have stopped. The data stays in raftlab-cluster.")
        self.assertEqual(exposed_secrets(self.folder), [])

    def test_three_members_bootstrap_and_a_fourth_joins(self):
        bootstrap = "--bootstrap 127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003"
        for name, flag in zip("1234", [bootstrap] * 3 + ["--join 127.0.0.1:8001"]):
            self.use_terminal(name, f"$ ./raftlab serve --data {name} {flag} "
                                    f"--listen 127.0.0.1:700{name} --peer 127.0.0.1:800{name}")
        self.check("```console\n$ redis-cli -p 7004 incr x\n(integer) 1\n```\n", terminals="1234")

"""Follows the guides' procedures in seeded orders on one cluster: none may defeat another."""

import os
import random
import re
import shutil

from server.support.operating import (HOSTS, OPERATING, RECOVERING, SECURITY, STEPS, UNDOING,
                                      Upgrader, without_chance)
from server.support.rescue import run
from server.support.servers import PROGRAM
from support import manual
from support.marks import SLOW, THOROUGH, mark
from support.process import PATIENCE, until

# The first run builds a release.
MARK = mark(tier=SLOW, sanitizers=False, each_alone=True, timeout=1800)
MEMBERS = HOSTS[:3]


def in_any_order(lines):
    """Leaves out what depends on the earlier procedures: IDs, numbers of keys, and versions."""
    for line in map(without_chance, lines):
        if re.match(r"(\d+|\.\.\.) +db\d:8001 ", line):
            yield "..."
        else:
            yield re.sub(r"\b\d+ keys?|([Mm]ember|Version) \d+", "N", line)


class Runbooks(Upgrader):
    def judge(self, step, code, output, errors):
        step.printed = list(in_any_order(step.printed))
        return super().judge(step, code, "\n".join(in_any_order(output.split("\n"))), errors)

    def data_of(self, host):
        return self.machines / host / "var/lib/raftlab"

    def settings_of(self, host):
        return set((self.machines / host / "etc/raftlab/raftlab.conf").read_text().splitlines())

    def play(self, seed):
        """The upgrade begins before all else, so that the procedures test today's program."""
        self.deploy()
        users = manual.page("server/users").split("\n## ")
        self.follow(users[0] + users[1] + UNDOING["Keep a history"])
        self.type("db2# echo 'max-clients = 77' >> /etc/raftlab/raftlab.conf")
        self.ask("db1", "--no-auth-warning -a $(cat admin-password) config set maxmemory 500000000",
                 "OK")
        self.settings = {host: self.settings_of(host) for host in MEMBERS}
        self.writes, self.version, self.moments = 0, 6, {}
        self.check()
        procedures = [self.renew, self.finish_upgrade, self.replace, self.back_up, self.undo,
                      self.restore, self.drill]
        random.Random(seed).shuffle(procedures)
        for procedure in (self.begin_upgrade, *procedures):
            print(procedure.__name__, flush=True)
            procedure()
            self.check()

    def check(self):
        self.check_data()
        self.writes += 1
        self.ask("db1", "incr writes", f"(integer) {self.writes}")
        self.type("$ run_as shop -n 1 get order:17", '"paid"', "$ run_as shop get x",
                  "(error) NOPERM ...", "$ admin status", "...",
                  "The cluster tolerates 1 more failure.")
        for host in MEMBERS:
            self.ask(host, "get writes", f'"{self.writes}"')
            self.ask(host, "--raw config get maxmemory | tail -n 1", "500000000")
            self.ask(host, f"info raft | grep -c ^raft_version:{self.version}", "1")
            self.assertEqual(self.settings_of(host), self.settings[host])
            self.check_history(host)

    def check_history(self, host):
        """A member reaches the first state that was noted since it began."""
        file = self.folder / "rewound.backup"
        file.unlink(missing_ok=True)
        index, state = self.moments.get(host, (None, None))
        done = run("rewind", "--data", self.data_of(host), *(("--index", index) if index else ()),
                   file)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(state, (None, file.read_bytes()))
        self.moments[host] = re.search(r"after entry (\d+)", done.stdout)[1], file.read_bytes()

    def renew(self):
        certificate = self.machines / "db2/etc/raftlab/secrets/member.pem"
        before = certificate.read_bytes()
        self.follow(SECURITY["Renew certificates"])
        self.assertNotEqual(certificate.read_bytes(), before)

    def begin_upgrade(self):
        self.install_pinned()
        for each in self.settings.values():
            each.add("max-version = 6")

    def finish_upgrade(self):
        self.roll_back_and_finalize()
        self.version = 7
        for each in self.settings.values():
            each.remove("max-version = 6")

    def replace(self):
        self.follow(OPERATING["Replace a member"])
        del self.moments["db3"]

    def back_up(self):
        self.follow(OPERATING["Back up"] + OPERATING["Schedule backups"])

    def undo(self):
        self.type("$ run_as shop -n 1 flushdb", "OK")
        self.writes += 1
        self.ask("db1", "incr writes", f"(integer) {self.writes}")
        self.follow("\n".join(self.steps_to_undo_the_last_flush()))

    def restore(self):
        """An old host boots too early."""
        self.follow(OPERATING["Back up"])
        self.ask("db1", "incr writes", f"(integer) {self.writes + 1}")
        verify, restore = RECOVERING["Restore a backup"].split("**2. ")
        self.follow("\n".join((verify, STEPS[2], restore, STEPS[5])))
        old = self.launch("db2")
        self.assertEqual(old.child.wait(PATIENCE), 2)
        self.assertIn("has retired", old.log.read_text("utf-8"))
        self.follow("\n".join(STEPS[6:]))
        self.moments = {}

    def drill(self):
        """With both mistakes: the copy gets --retire-old-cluster, and production's settings."""
        self.type("$ sh equip.sh db4", "db3# systemctl stop raftlab")
        shutil.copytree(self.data_of("db3"), self.data_of("db4"))
        self.installed["db4"] = PROGRAM
        self.follow((STEPS[3] + STEPS[4]).replace("db1#", "db4#"))
        self.type("db4# systemctl start raftlab")
        until(lambda: "For a drill" in self.units["db4"].log.read_text("utf-8"), "the refusal")
        self.assertIn("history = 24h", self.settings_of("db4"))
        self.ask("db1", "get x", '"10"')
        self.type("db4# systemctl stop raftlab", "db3# systemctl start raftlab")

    def test_one_order(self):
        self.play(1)

    def test_another_order(self):
        self.play(2)

    @mark(tier=THOROUGH)
    def test_a_new_order(self):
        seed = int(os.environ.get("RAFTLAB_SEED") or random.randrange(10**6))
        print(f"RAFTLAB_SEED={seed}", flush=True)
        self.play(seed)

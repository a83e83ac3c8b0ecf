"""Upgrades clusters of the real release 0.5.0, which knows version 1 and has no SETBIT.

It builds that release from git's history.
"""
import re
import shutil

from server.support.operating import Upgrader
from server.support.release import server_of
from server.support.rescue import RescueTest, files_of, logged, run
from server.support.servers import PROGRAM
from server.support.upgrade import SCRIPT, UNKNOWN_COMMAND, Upgrade, version_at
from support.marks import THOROUGH, mark

# The first run builds that release, on all processors.
MARK = mark(tier=THOROUGH, sanitizers=False, computes=True, timeout=1800)
# This script makes the words of the error part of the data.
KEEPS_ERROR = "return redis.call('SET', KEYS[2], redis.pcall('SETBIT', KEYS[1], 1, 1).err)"


class FromVersion1(Upgrade, RescueTest):
    RELEASE = "0.5.0"

    def refusal(self):
        return "format version 2"

    def check_mixed(self, cluster, load, behind):
        """SETBIT is refused at an upgraded member, and fails alike in each member's scripts."""
        super().check_mixed(cluster, load, behind)
        upgraded = self.upgraded(cluster)
        for member in upgraded:
            self.assertEqual(version_at(member), 1)
            refusal = member.call("SETBIT", "refused", 1, 1)
            self.assertRegex(refusal, "^-ERR .*version 2")
            for number, each in enumerate(cluster, 1):
                if each in behind:
                    self.assertRegex(refusal, rf"[Mm]embers? [\d, and]*\b{number}\b")
        errors = {member.call("EVAL", SCRIPT, 2, "refused", "never") for member in cluster}
        self.assertEqual(len(errors), 1, errors)
        self.assertRegex(errors.pop(), UNKNOWN_COMMAND)
        key = f"error:{len(self.processes)}"
        self.assertEqual(upgraded[0].call("EVAL", KEEPS_ERROR, 2, "refused", key), "OK")
        load.allowed[key] = {"ERR Unknown Redis command called from script"}
        load.goes_on()

    def check_shut_out(self, member, cluster):
        """The member runs 0.5.0 and answers no read, until it is upgraded."""
        self.start(member, self.old, "--timeout", "500ms")
        logged(member, "not talk to")
        for value in (2, 3):
            self.assertEqual(cluster[0].call("SET", "x", value), "OK")
            self.assertRegex(member.call("GET", "x"), "^-CLUSTERDOWN")
        self.assertRegex(member.call("SET", "x", "lost"), "^-CLUSTERDOWN")
        member.stop()
        self.start(member, PROGRAM)
        self.assertEqual((member.call("GET", "x"), member.call("GETBIT", "bits", 1)), ("3", 1))

    def test_after_the_rise_the_old_release_answers_no_read(self):
        cluster = self.old_cluster()
        self.assertEqual(cluster[0].call("SET", "x", 1), "OK")
        last, copy = cluster[2], self.folder / "copy"
        self.assertEqual(last.call("GET", "x"), "1")
        for member in cluster:
            member.stop()
            if member is last:
                shutil.copytree(last.data, copy)
            self.start(member, PROGRAM)
        self.await_version([last], self.new_version)
        self.assertEqual(last.call("SETBIT", "bits", 1, 1), 0)

        last.stop()
        before = files_of(last.data)
        self.expect(run(*last.command[1:], executable=self.old), 2, self.refusal())
        self.assertEqual(files_of(last.data), before)

        # A leader relies on what a member has acknowledged, so the copy meets a new one.
        for member in cluster[:2]:
            member.stop()
        for member in cluster[:2]:
            self.start(member, PROGRAM)
        shutil.rmtree(last.data)
        copy.rename(last.data)
        self.check_shut_out(last, cluster)
        self.check_shut_out(self.member("--join", cluster[0].peer), cluster)


class Manual(Upgrader):
    def adapted(self, text):
        """That release lacks `bootstrap`, the admin password and `max-version`."""
        for shown, needed in (
                ("^bootstrap =", "cluster ="),
                ("^admin-password-file = .*", ""),
                ("--admin-password-file admin-password", "--password-file password"),
                (r"(max-version =|held at|Version|GiB) +5\b", r"\1 1"),
                ("^(?=db3# apt-get install --allow-downgrades)",
                 "db3# sed -i '/^max-version/d' /etc/raftlab/raftlab.conf\n")):
            text = re.sub(shown, needed, text, flags=re.M)
        return text

    def test_an_operator_upgrades_goes_back_and_upgrades_for_good(self):
        self.deploy(server_of(FromVersion1.RELEASE))
        self.install_pinned()
        self.ask("db1", "setbit seen 7 1", "(error) ERR ...")
        self.roll_back_and_finalize()
        self.ask("db1", "setbit seen 7 1", "(integer) 0")

"""A start by hand that leaves out a flag deletes nothing."""

import shutil

from server.support.release import old_server
from server.support.rescue import RescueTest, logged, run
from server.support.servers import PATIENT, PROGRAM
from support.marks import SLOW, mark

# The first run builds a release.
MARK = mark(tier=SLOW, sanitizers=False, timeout=1800)


class History(RescueTest):
    def setUp(self):
        super().setUp()
        self.server = self.member(*PATIENT)
        self.entries = []  # after each, the store has one more key

    def serve(self, *flags, program=PROGRAM):
        """Writes a key, and stops, which saves a snapshot. Returns the log."""
        self.server.command[0] = str(program)
        self.server.start(*flags)
        self.assertEqual(self.server.call("SET", len(self.entries), "value"), "OK")
        self.entries.append(self.server.call("RAFT", "SNAPSHOT"))
        self.assertEqual(self.server.call("SET", 0, "later"), "OK")
        self.server.stop()
        return self.server.run.log.read_text("utf-8")

    def rewind(self, entry):
        backup = self.folder / "rewound.backup"
        backup.unlink(missing_ok=True)
        return run("rewind", "--data", self.server.data, "--index", entry, backup)

    def check_all_states(self, first=0):
        for keys, entry in list(enumerate(self.entries, 1))[first:]:
            self.expect(self.rewind(entry), 0, f"{keys} key")

    def test_starts_without_the_flag_keep_it_and_leave_no_gap(self):
        self.serve("--history", "7d")
        logs = [self.serve() for _ in range(2)]
        self.serve("--history", "7d")
        self.check_all_states()
        for log in logs:
            self.assertIn("keeps that for 7 days", log)

    def test_the_flag_counts_before_the_first_snapshot(self):
        self.server.start("--history", "7d").kill()
        self.serve()
        self.check_all_states()

    def test_a_member_that_has_joined_remembers_it(self):
        founder = self.single(*PATIENT)
        self.server = self.member("--join", founder.peer, *PATIENT).start("--history", "7d")
        self.assertEqual(founder.call("RAFT", "ADD", self.server.peer), 2)
        self.assertIsInstance(self.server.call("RAFT", "SNAPSHOT"), int)
        self.server.kill()
        logged(self.server.start(), "keeps that for 7 days")

    def test_only_0_deletes_it_and_that_is_remembered_too(self):
        self.serve("--history", "7d")
        self.assertIn("gives up its history", self.serve("--history", "0"))
        self.assertNotIn("history", self.serve())
        self.assertNotEqual(self.rewind(self.entries[0]).returncode, 0)
        self.assertEqual(list(self.server.data.glob("retired-*")), [])

    def test_a_refused_start_changes_nothing(self):
        self.server.start("--history", "7d")
        self.expect(run("serve", "--data", self.server.data, "--listen", self.address(), "--peer",
                        self.address(), "--history", "0"), 2, "in use")
        self.server.stop()
        self.assertIn("keeps that for 7 days", self.serve())

    def test_what_a_crash_leaves_of_a_compaction_is_no_history(self):
        self.serve("--history", "7d")
        kept = shutil.copytree(self.server.data, self.folder / "kept")
        self.serve("--history", "0")
        for file in (*kept.glob("retired-*"), *kept.glob("snapshot-*")):
            shutil.copy(file, self.server.data)
        self.serve()
        self.assertEqual(list(self.server.data.glob("retired-*")), [])

    def test_that_of_the_earlier_release_stays_and_that_release_still_starts(self):
        self.server.command += ["--max-version", "6"]
        self.serve("--history", "7d", program=old_server())
        self.serve()
        self.serve()
        self.serve("--history", "7d", program=old_server())
        self.check_all_states()

    def test_so_does_one_that_it_has_begun_after_a_rollback(self):
        self.server.command += ["--max-version", "6"]
        self.serve(program=old_server())
        self.assertNotIn("history", self.serve())
        self.serve("--history", "7d", program=old_server())
        self.serve()
        self.check_all_states(first=2)


class MaxMemory(RescueTest):
    def test_the_limit_falls_only_by_the_flag(self):
        member = self.member(*PATIENT)
        for flag, limit in (("3GiB", 3 << 30), (None, 3 << 30), ("0", 0), (None, 0),
                            ("64MiB", 64 << 20), (None, 1 << 30)):
            member.start(*(("--max-memory", flag) if flag else ()))
            self.assertEqual(member.call("CONFIG", "GET", "maxmemory")[1], str(limit))
            member.stop()

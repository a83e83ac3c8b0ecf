"""`rewind` on the folders of real members, and the guide docs/server/undoing.md."""

import concurrent.futures
import datetime
import re
import time
import urllib.request

from server.support.operating import DEPLOYING, RECOVERING, SECURITY, STEPS, UNDOING, Operator
from server.support.rescue import RescueTest, contents, files_of, fill, flip, run
from server.support.servers import PATIENT
from support.marks import mark
from support.process import until


@mark(sanitizers=False)
class Manual(Operator):
    def test_the_steps_undo_a_flush_after_later_writes_a_snapshot_and_a_clean_stop(self):
        self.follow(SECURITY["Create certificates"])
        for text in (*DEPLOYING.values(), UNDOING["Keep a history"]):
            self.follow(text)
        self.check_data()
        self.ask("db2", "flushdb", "OK")
        self.ask("db1", "set later 1", "OK")
        steps = self.steps_to_undo_the_last_flush()
        self.follow(steps[1])
        self.type("db1# raftlab admin --settings /etc/raftlab/raftlab.conf snapshot", "...")
        self.ask("db1", "set later 2", "OK")
        self.type("db1,db2,db3# systemctl restart raftlab")
        self.follow(steps[2] + UNDOING["Take the whole cluster back"])
        restore = RECOVERING["Restore a backup"].split("**2. ")[1].replace("monday", "before")
        for text in (STEPS[2], restore, *STEPS[5:]):
            self.follow(text)
        self.check_data()
        self.ask("db3", "get later", "(nil)")


class Rewind(RescueTest):
    def setUp(self):
        super().setUp()
        self.backup = self.folder / "old.backup"

    def rewind(self, member, *flags):
        self.backup.unlink(missing_ok=True)
        return run("rewind", "--data", member.data, *flags, self.backup)

    def restored(self):
        member = self.plain_member()
        member.start("--restore", self.backup)
        return contents(member)

    def test_a_time_gives_the_state_then_and_the_folder_stays_as_it_is(self):
        http = self.address()
        member = self.single("--history", "1h", "--snapshot-after", "4KiB", "--http", http,
                             *PATIENT)
        fill(member, 30, size=1000)
        expected = contents(member)
        seconds, micros = map(int, member.call("TIME"))
        then = datetime.datetime.fromtimestamp(seconds + micros / 1e6 + 0.002,
                                               datetime.timezone(datetime.timedelta(hours=2)))
        time.sleep(0.01)
        member.call("FLUSHALL")
        fill(member, 20, size=900)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        until(lambda: re.search(rb"\nraftlab_history_seconds [\d.]*[1-9]",
                                opener.open(f"http://{http}/metrics").read()), "the metric")
        member.stop()
        before = files_of(member.data)
        self.expect(self.rewind(member, "--time", then.isoformat()), 0, "31 keys", "are committed")
        self.assertEqual(self.restored(), expected)
        self.expect(self.rewind(member), 0, "21 keys")
        self.expect(run("inspect", member.data), 0, "Whole")
        self.assertEqual(files_of(member.data), before)

    def with_two_snapshots(self):
        member = self.member(*PATIENT)
        for count in (3, 6):
            fill(member.start("--history", "7d"), count)
            member.stop()
        return member

    def test_errors_name_it_where_it_saves_the_data(self):
        member = self.with_two_snapshots()
        flip(max(member.data.glob("snapshot-*")), 200)
        for words, code in ((member.command[1:], 2), (("inspect", member.data), 1),
                            (("recover", "--yes", "--data", member.data), 1)):
            self.expect(run(*words), code, "try `raftlab rewind`")
        self.expect(self.rewind(member), 0, "7 keys")
        for each in member.data.glob("retired-*"):
            each.unlink()
        self.assertNotIn("try `raftlab rewind`", run("inspect", member.data).stdout)

    def test_it_reads_a_member_that_is_writing(self):
        member = self.single("--history", "1h", *PATIENT)
        fill(member, 30)
        with concurrent.futures.ThreadPoolExecutor() as threads:
            rewinds = threads.submit(lambda: [self.rewind(member) for _ in range(3)])
            for _ in range(300):
                if not rewinds.done():
                    fill(member, 30, size=1000)
        for done in rewinds.result():
            self.expect(done, 0, "31 keys")

    def test_it_needs_no_quorum_and_names_what_may_be_uncommitted(self):
        cluster = self.cluster("--timeout", "1s", "--election-timeout", "2s")
        leader = cluster.leader()
        until(lambda: leader.call("SET", "kept", 1) == "OK", "a write")
        for each in cluster.followers():
            each.kill()
        leader.client().typed("SET", "doubtful", 1)
        done = self.rewind(leader)
        self.expect(done, 0, "2 keys", "may be uncommitted")
        self.expect(self.rewind(leader, *re.search(r"(--index) (\d+)", done.stdout).groups()), 0,
                    "1 key", "are committed")

    def test_a_refusal_leaves_the_file_as_it_is(self):
        member = self.single(*PATIENT)
        fill(member, 3)
        member.stop()
        for flags, code, text in ((("--index", 1), 1, "does not reach back"),
                                  (("--time", "2001-01-01T00:00Z"), 1, " s later"),
                                  (("--index", 9999), 1, "ends at entry"),
                                  (("--time", "2030-01-01 12:00"), 2, "with a zone"),
                                  (("--index", 0), 2, "too small"),
                                  (("--index", 2, "--time", "2030-01-01T12:00Z"), 2, "combined")):
            self.expect(self.rewind(member, *flags), code, text)
        self.expect(run("rewind", "--data", member.data, member.data / "member"), 2, "elsewhere")
        self.expect(run("rewind", "--data", self.folder / "none", self.backup), 2, "none")
        self.assertFalse(self.backup.exists())
        self.expect(run("rewind", "--data", member.data, self.folder / ("x" * 300)), 2,
                    "Cannot look for")
        self.backup.write_text("earlier")
        self.expect(run("rewind", "--data", member.data, self.backup), 2, "exists already")
        self.assertEqual(self.backup.read_text(), "earlier")

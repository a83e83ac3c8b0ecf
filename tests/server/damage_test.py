"""Damage to the memory and the files of members, and a file system that forgets sizes."""
import json
import os
import pathlib
import re
import shutil

from server.support.files import change_snapshot
from server.support.rescue import RescueTest, flip, inspected, logged, run
from server.support.servers import PATIENT, paused
from support.marks import mark
from support.process import PATIENCE, until

MARK = mark(sanitizers=False)
QUICK = (*PATIENT, "--election-timeout", "150ms")
LARGE = "x" * 100_000
# After a kill, the files are as after a power cut on OpenZFS: only writes have given them a size.
FORGETFUL_FALLOCATE = """
extern "C" int fallocate(int, int, long, long) { return 0; }
extern "C" int fallocate64(int, int, long, long) { return 0; }
"""


def flip_in_memory(member, text):
    """Flips the last bit of each copy of the text in the test's own child."""
    process = pathlib.Path(f"/proc/{member.run.child.pid}")
    with paused(member), open(process / "mem", "r+b", buffering=0) as memory:
        for span in re.findall(r"^(\w+)-(\w+) rw-p", (process / "maps").read_text(), re.M):
            begin, end = (int(each, 16) for each in span)
            memory.seek(begin)
            for found in re.finditer(text, memory.read(end - begin)):
                memory.seek(begin + found.end() - 1)
                memory.write(bytes([text[-1] ^ 1]))


def alarms_of(member):
    return [each["name"] for each in json.loads(member.call("RAFT", "STATUS", "JSON"))["alarms"]]


def falsify_snapshot(member):
    change_snapshot(member.data, lambda state: state.replace(b"alice", b"mabel"))


class Damage(RescueTest):
    def with_owner(self):
        member = self.single(*QUICK)
        self.assertEqual(member.call("SET", "owner", "alice"), "OK")
        return member

    def back_up(self, member):
        return run("admin", "--server", f"127.0.0.1:{member.port}", "backup", self.folder / "saved")

    def corrupt(self):
        member = self.with_owner()
        flip_in_memory(member, b"owneralice")  # only the store has the value right after its key
        self.assertEqual(member.call("GET", "owner"), "alicd")
        member.run.asked_to_end = True
        return member

    def check_stops_and_a_start_repairs(self, member):
        self.assertEqual(member.run.child.wait(PATIENCE), 1)
        logged(member, "memory is corrupt")
        self.assertEqual(member.start().call("GET", "owner"), "alice")

    def test_a_flipped_bit_reaches_no_snapshot(self):
        member = self.corrupt()
        self.assertRegex(str(member.call("RAFT", "SNAPSHOT")), "^-.*not saved.*memory is corrupt")
        self.check_stops_and_a_start_repairs(member)

    def test_a_flipped_bit_reaches_no_backup(self):
        member = self.corrupt()
        self.expect(self.back_up(member), 1, "memory is corrupt")
        self.assertFalse((self.folder / "saved").exists())
        self.check_stops_and_a_start_repairs(member)

    def test_a_clean_stop_does_not_save_a_flipped_bit(self):
        member = self.corrupt()
        member.stop()
        logged(member, "memory is corrupt")
        self.assertEqual(member.start().call("GET", "owner"), "alice")

    def test_a_snapshot_is_checked_against_its_digest(self):
        member = self.with_owner()
        member.stop()
        falsify_snapshot(member)
        self.expect(run("recover", "--data", member.data, "--yes"), 1, "not match its digest")
        self.expect(run(*member.command[1:]), 2, "not match its digest", "Replace a member")

    def test_a_fetched_state_does_not_outvote_the_right_member(self):
        # Under version 2, a snapshot has no digest.
        wrong, right, copy = self.cluster(*QUICK, "--max-version", 2)
        copy.kill()
        self.assertEqual(wrong.call("SET", "owner", "alice"), "OK")
        self.assertIsInstance(wrong.call("RAFT", "SNAPSHOT"), int)
        self.assertEqual(right.call("INCR", "count"), 1)
        wrong.kill()
        right.kill()
        falsify_snapshot(wrong)
        wrong.start()
        self.assertEqual(copy.start().call("GET", "owner"), "mabel")
        copy.kill()
        copy.start()
        right.start()
        until(lambda: "differs" in right.info()["raft_problem"], "the difference")
        self.assertIn("No majority agrees", right.info()["raft_problem"])
        self.assertEqual(right.call("GET", "owner"), "alice")

    def test_a_lone_member_replaces_its_rotted_snapshot(self):
        member = self.with_owner()
        index = member.call("RAFT", "SNAPSHOT")
        flip(member.data / f"snapshot-{index:010}", 70)
        new = self.member("--join", member.peer, *QUICK).start()
        logged(member, "is damaged")
        self.assertEqual(member.call("RAFT", "ADD", new.peer), 2)
        self.assertEqual(new.call("GET", "owner"), "alice")
        member.kill()
        self.assertEqual(member.start().call("GET", "owner"), "alice")

    def test_deleted_files_raise_an_alarm_while_a_backup_is_possible(self):
        cluster = self.cluster(*QUICK)
        self.assertEqual(cluster[0].call("SET", "owner", "alice"), "OK")
        with paused(*cluster):  # a member that has just started may still be creating files
            shutil.rmtree(cluster[0].data)
            for file in (*cluster[1].data.iterdir(), *cluster[2].data.glob("log-*")):
                file.unlink()
        until(lambda: "filesLost" in alarms_of(cluster[0]), "the alarm")
        for member in cluster:
            self.expect(self.back_up(member), 0, "1 key")

    def test_a_lone_member_acknowledges_no_write_to_deleted_files(self):
        member = self.with_owner()
        with paused(member):
            for file in member.data.glob("log-*"):
                file.unlink()
        until(lambda: member.call("SET", "late", "1") == "OK", "a write")
        member.kill()
        self.assertEqual(member.start().call("MGET", "owner", "late"), ["alice", "1"])
        member.call("RAFT", "SNAPSHOT")
        with paused(member):
            shutil.rmtree(member.data)
        logged(member, "Cannot create")
        until(lambda: "filesLost" in alarms_of(member), "the alarm")
        self.assertNotEqual(member.call("SET", "lost", "1"), "OK")
        member.data.mkdir()
        until(lambda: not alarms_of(member), "the end of the alarms")
        member.kill()
        self.assertEqual(member.start().call("MGET", "owner", "late"), ["alice", "1"])

    def test_a_replaced_log_is_written_again_and_a_replaced_directory_raises_an_alarm(self):
        swapped, moved, cut = cluster = self.cluster(*QUICK)
        self.assertEqual([each.call("INCR", "n") for each in cluster], [1, 2, 3])
        with paused(*cluster):
            log = max(swapped.data.glob("log-*"))
            shutil.copy(log, self.folder / "copy").replace(log)
            shutil.copytree(moved.data.rename(self.folder / "moved"), moved.data)
        self.assertEqual(cut.call("INCR", "n"), 4)
        until(lambda: "filesLost" in alarms_of(moved), "the alarm")
        short = max(cut.data.glob("log-*"))
        os.truncate(short, 100)
        until(lambda: not log.exists() and not short.exists(), "new logs")
        for member in (swapped, cut):
            member.kill()
            self.assertEqual(member.start().call("GET", "n"), "4")
        self.assertIn("filesLost", alarms_of(moved))

    def test_a_lone_member_replaces_a_rotted_or_foreign_member_file(self):
        member, other = self.with_owner(), self.single(*QUICK)
        for damage in (lambda file: flip(file, 30),
                       lambda file: shutil.copy(other.data / "member", file)):
            damage(member.data / "member")
            logged(member, "writes the file again")
            until(lambda: not alarms_of(member), "the end of the alarm")
            member.kill()
            self.assertEqual(member.start().call("GET", "owner"), "alice")

    def test_a_start_needs_no_size_that_fallocate_gave(self):
        member = self.member(*QUICK)
        self.preload(member, FORGETFUL_FALLOCATE)
        self.assertEqual(member.start().call("SET", "large", LARGE), "OK")
        member.kill()
        self.assertEqual(member.start().call("GET", "large"), LARGE)

    def test_recover_takes_a_log_that_has_lost_only_its_zeros(self):
        member = self.single(*QUICK)
        self.assertEqual(member.call("SET", "large", LARGE), "OK")
        member.kill()
        log = max(member.data.glob("log-*"))
        data = log.read_bytes()
        header = data.rindex(b"RECORD-B")  # the layout is that of src/library/wal/segment.cpp
        log.write_bytes(data[:header + 56 + int.from_bytes(data[header + 8:][:8], "little")])
        self.assertEqual(inspected(member.data)[1]["verdict"], "damaged")
        self.expect(run("recover", "--data", member.data, "--yes"), 0, "Recovered")
        self.assertEqual(member.start().call("GET", "large"), LARGE)

"""`inspect` and `recover`, on the folders of real members."""

import os
import re
import shutil
import subprocess

from server.support.rescue import (RescueTest, contents, files_of, fill, flip, inspected,
                                   logged, run)
from server.support.servers import PATIENT, encode
from support.process import ROOT, terminal, until

RECORD = b"RECORD-B"
HEADER_BYTES = 112


class FolderTest(RescueTest):
    def stopped_member(self):
        """A stopped member whose folder has a snapshot, and entries after it."""
        member = self.single("--snapshot-after", "20KiB", *PATIENT)
        fill(member, 30, size=1000)
        until(lambda: inspected(member.data)[1]["snapshot"], "a snapshot in the log")
        for number in range(3):
            member.call("SET", "late", f"value-{number}" * 3)
        until(lambda: sum(not each.name.startswith(("retired-", "cpu-", "history-"))
                          for each in member.data.iterdir()) == 5, "the removal of old files")
        member.kill()  # a clean stop would save another snapshot
        for kept_for_followers in member.data.glob("retired-*"):
            kept_for_followers.unlink()
        (self.segment,) = member.data.glob("log-*")
        (self.snapshot,) = member.data.glob("snapshot-*")
        return member

    def record_of(self, value):
        """The offsets of the record with that value, and of the value."""
        data = self.segment.read_bytes()
        place = data.index(value)
        return data.rindex(RECORD, 0, place) - HEADER_BYTES // 2, place

    def bank(self):
        shutil.unpack_archive(ROOT / "tests/released/data-folder-1/bank.tar.gz", self.folder / "b")
        return next((self.folder / "b").rglob("member")).parent


class Inspect(FolderTest):
    def test_it_lists_a_whole_folder_and_changes_nothing(self):
        member = self.stopped_member()
        (member.data / "log.tmp").write_text("half", "utf-8")
        (member.data / "notes\x1b[2J").write_text("", "utf-8")
        before = files_of(member.data)
        done = run("inspect", member.data)
        self.expect(done, 0, f"Member: 1 at {member.peer}", "a checkpoint, entries",
                    "the state up to entry", "log.tmp 4 B unfinished", "Whole")
        self.assertNotIn("\x1b", done.stdout)
        code, found = inspected(member.data)
        self.assertEqual((code, found["verdict"], found["inUse"], found["damage"]),
                         (0, "whole", False, []))
        segment = next(each for each in found["files"] if each["kind"] == "segment")
        self.assertEqual((segment["firstEntry"], segment["lastEntry"]),
                         (found["snapshot"] + 1, found["lastEntry"]))
        self.assertEqual(files_of(member.data), before)

    def test_it_knows_each_file_that_the_manual_lists(self):
        member = self.stopped_member()
        manual = (ROOT / "docs/reference/runtime.md").read_text("utf-8")
        table = manual.partition("| File | Purpose | Appears | Goes |")[2].partition("\n\n")[0]
        names = re.findall(r"`(.+?)`", "".join(row.split("|")[1] for row in table.split("\n")[1:]))
        self.assertIn("predecessors", names)
        names += ["a.tmp", "cpu-other-0000000001", "locked"]
        for name in set(names) - {"log-NUMBER", "snapshot-NUMBER"}:
            (member.data / name.replace("NUMBER", "0000000001")).touch()
        done = run("inspect", member.data)
        self.expect(done, 0, "locked unknown file", "another CPU architecture")
        self.assertEqual(done.stdout.count("unknown file"), 1, done.stdout)

    def test_it_lists_all_damage_and_a_start_and_a_recovery_refuse(self):
        member = self.stopped_member()
        expected = [(self.snapshot.name, 56)]
        flip(self.snapshot, 500)
        for value in (b"value-0", b"value-2"):
            record, place = self.record_of(value)
            flip(self.segment, place)
            expected.append((self.segment.name, record))
        before = files_of(member.data)
        code, found = inspected(member.data)
        self.assertEqual((code, found["verdict"]), (1, "damaged"))
        places = [(each["file"], each["offset"]) for each in found["damage"]]
        self.assertCountEqual(places, expected)
        self.expect(run("inspect", member.data), 1, "raftlab admin remove",
                    *(f"{name} is damaged at offset {offset}" for name, offset in expected))
        self.expect(run(*member.command[1:]), 2, "is damaged at offset")
        self.expect(run("recover", "--data", member.data, "--yes"), 1, "is damaged at offset")
        self.assertEqual(files_of(member.data), before)

    def test_a_torn_tail_is_no_damage(self):
        member = self.stopped_member()
        record, place = self.record_of(b"value-2")
        data = self.segment.read_bytes()
        self.segment.write_bytes(data[:place].ljust(len(data), b"\0"))
        self.expect(run("inspect", member.data), 0, f"a torn tail at offset {record}", "Whole")
        self.assertEqual(member.start().call("GET", "late"), "value-1" * 3)

    def test_a_member_that_writes_is_in_use_and_not_damaged(self):
        member = self.single("--snapshot-after", "1KiB", *PATIENT)
        client = member.client()
        for _ in range(10):
            client.send((encode("SET", "a", "v" * 500) + encode("CLIENT", "ID")) * 50)
            self.expect(run("inspect", member.data), 0, "is in use")
            for _ in range(100):
                client.read()

    def test_it_creates_nothing_where_there_is_no_data_folder(self):
        self.expect(run("inspect", self.folder / "missing"), 2, "does not exist")
        self.expect(run("recover", "--yes", "--data", self.folder / "missing"), 2, "No such file")
        self.expect(run("inspect", self.folder), 2, "is not a data directory")
        self.expect(run("recover", "--yes", "--data", self.folder), 2, "is not a data directory")
        self.expect(run("inspect", __file__), 2, "neither a backup nor a data directory")
        self.expect(run("inspect"), 2, "takes one data directory")
        self.assertEqual(inspected(self.folder)[1]["verdict"], "none")
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_the_folder_of_another_program_is_verified_and_never_recovered(self):
        bank = self.bank()
        if os.geteuid() == 0:
            os.chown(bank / "member", 0, 0)
        before = files_of(bank)
        self.expect(run("inspect", bank), 0, "another program")
        self.expect(run("recover", "--data", bank, "--yes"), 2, "another program")
        self.assertEqual(files_of(bank), before)


class Recover(FolderTest):
    def test_it_changes_nothing_without_a_yes(self):
        member = self.stopped_member()
        before = files_of(member.data)
        words = ("recover", "--data", member.data)
        self.expect(run(*words, stdin=subprocess.PIPE), 2, "Keys: 32", "Last entry:", "are lost",
                    "never acknowledged", "highest term", "Give --yes")
        self.assertEqual(files_of(member.data), before)
        with terminal() as (user, program):
            for answer in (b"no\n", b"\n", b"\x04"):
                os.write(user, answer)
                self.expect(run(*words, stdin=program), 1, "Type yes", "Nothing was changed")
            self.assertEqual(files_of(member.data), before)
            os.write(user, b"yes\n")
            self.expect(run(*words, stdin=program), 0, "Recovered")
        self.assertEqual(member.start().call("GET", "late"), "value-2" * 3)
        self.expect(run(*words, "--yes"), 2, "is in use")

    def test_it_stops_before_a_damaged_entry_when_told_to_and_says_what_is_lost(self):
        member = self.stopped_member()
        last = inspected(member.data)[1]["lastEntry"]
        flip(self.segment, self.record_of(b"value-1")[1])
        words = ("recover", "--data", member.data, "--yes")
        self.expect(run(*words), 1, "is damaged at offset", f"set --stop-before to {last - 1}.")
        self.expect(run(*words, "--stop-before", last - 1), 0, "Recovered",
                    f"Entry {last - 1} and all later ones are lost", f"can be read is {last}.")
        self.assertEqual(member.start().call("GET", "late"), "value-0" * 3)

    def test_each_refusal_leads_to_the_snapshot_of_a_log_with_a_damaged_header(self):
        member = self.stopped_member()
        lost = inspected(member.data)[1]["snapshot"] + 1
        flip(self.segment, 30)
        damaged = self.segment.read_bytes()
        words = ("recover", "--data", member.data, "--yes")
        self.expect(run(*member.command[1:]), 2, "raftlab recover", "--stop-before")
        self.expect(run("inspect", member.data), 1, "--stop-before", "an intact snapshot")
        self.expect(run(*words), 1, f"set --stop-before to {lost}.")
        self.expect(run(*words, "--stop-before", lost), 0, "Recovered", "damaged-*",
                    f"Entry {lost} and all later ones are lost")
        self.assertGreater(member.start().call("DBSIZE"), 10)
        self.assertEqual([each.read_bytes() for each in member.data.glob("damaged-*")], [damaged])

    def test_a_directory_without_its_member_file_shows_its_last_entry(self):
        member = self.stopped_member()
        last = inspected(member.data)[1]["lastEntry"]
        os.remove(os.path.join(member.data, "member"))
        self.assertEqual(inspected(member.data)[1]["lastEntry"], last)

    def test_a_survivor_keeps_all_and_only_empty_folders_join_it(self):
        cluster = self.cluster("--snapshot-after", "20KiB", *PATIENT)
        old, survivor, lost = cluster
        script = fill(survivor, 30, size=1000)
        until(lambda: inspected(survivor.data)[1]["snapshot"], "a snapshot in the log")
        survivor.call("INCR", "after the snapshot")
        expected = contents(survivor)
        for member in cluster:
            member.kill()
        before = inspected(survivor.data)[1]["cluster"]
        self.expect(run("recover", "--data", survivor.data, "--yes"), 0, f"1 at {old.peer}",
                    "member 2 is the only member")
        self.assertNotEqual(inspected(survivor.data)[1]["cluster"], before)
        # It would admit nobody while the old cluster answers at a listed address.
        flag = survivor.command.index("--cluster")
        del survivor.command[flag:flag + 2]
        self.assertEqual(contents(survivor.start()), expected)

        shutil.rmtree(lost.data)  # the empty member founds the old cluster again
        for member in (lost, old):
            logged(member.start(), f"not talk to {survivor.peer}: it belongs to another cluster, "
                                   "which comes from a recovery")
            logged(survivor, f"not talk to {member.peer}: it belongs to another cluster. This one")
            member.kill()

        old.start()
        new = self.joined(survivor, peer=lost.peer)  # the old member keeps dialling there
        self.assertEqual(contents(new), expected)
        self.assertEqual(new.call("EVALSHA", script, 1, "lease"), "held")
        self.assertEqual(new.call("INCR", "after the snapshot"), 2)
        survivor.stop()
        self.assertEqual(survivor.start().call("INCR", "after the snapshot"), 3)
        self.assertEqual({each["id"] for each in inspected(new.data)[1]["members"]}, {2, 4})

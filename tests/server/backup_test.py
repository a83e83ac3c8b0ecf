"""`admin backup`, RAFT BACKUP and `serve --restore`."""

import datetime
import gzip
import json
import os
import pathlib
import resource
import shutil
import signal
import socket
import subprocess

from server.support.http import WatchedTest, metrics
from server.support.rescue import (RescueTest, contents, files_of, fill, flip, inspected,
                                   logged, run)
from server.support.servers import PATIENT, PROGRAM, encode
from support.marks import mark
from support.privacy import exposed_secrets, use_the_loosest_umask
from support.process import PATIENCE, ROOT, terminal, until

MARK = mark(threads=True)
RELEASE = ROOT / "tests" / "released" / "backup-1"
BLOCK_BYTES = 1 << 20
OLDER = b"RAFT-BAK, as a backup begins"


def pieces(client):
    while (piece := client.typed("RAFT", "BACKUP", "NEXT")).value is not None:
        assert piece.kind == "$" and len(piece.value) <= BLOCK_BYTES + 8, piece.value[:100]
        yield piece.value


def backup_threads(server):
    names = []
    for each in pathlib.Path(f"/proc/{server.run.child.pid}/task").iterdir():
        try:
            names.append((each / "comm").read_text("utf-8"))
        except OSError:
            pass  # the thread has just ended
    return names.count("raft backup\n")


class BackupTest(RescueTest):
    def setUp(self):
        super().setUp()
        self.file = self.folder / "backups" / "monday"
        self.file.parent.mkdir()

    def words(self, port):
        return ["admin", "--server", f"127.0.0.1:{port}", "backup", str(self.file)]

    def expect_only(self, data):
        self.assertEqual({each.name: each.read_bytes() for each in self.file.parent.iterdir()},
                         {self.file.name: data})


class Monitoring(BackupTest, WatchedTest):
    def test_only_a_backup_that_is_sent_to_its_end_is_logged_and_measured(self):
        server = self.single(*PATIENT, "--log-format", "json")
        metric = "raftlab_last_backup_timestamp_seconds"
        fill(server, 15, size=100_000)
        with server.connect() as client:
            left = client.call("RAFT", "BACKUP")
            while left > BLOCK_BYTES:  # all but the last piece
                left -= len(next(pieces(client)))
        until(lambda: backup_threads(server) == 0, "the end of the backup")
        server.call("SET", "later", 1)
        self.shows(server, {"raftlab_keys": 17})
        self.assertEqual(metrics(server)[metric], 0)
        taken = json.loads(run(*self.words(server.port), "--json").stdout)["taken"]
        self.shows(server, {metric: datetime.datetime.fromisoformat(taken).timestamp()})
        [line] = [each for each in server.run.log.read_text("utf-8").splitlines()
                  if '"backupSent"' in each]
        self.assertRegex(line, f"17 keys of cluster .*{taken}")

    def test_a_backup_that_admin_cannot_save_does_not_count_and_that_of_any_client_does(self):
        server = self.single(*PATIENT)
        metric = "raftlab_last_backup_timestamp_seconds"
        fill(server, 15, size=1000)
        self.expect(run(*self.words(server.port), preexec_fn=lambda: resource.setrlimit(
            resource.RLIMIT_FSIZE, (1000, 1000))), 1, "No backup was saved")
        until(lambda: backup_threads(server) == 0, "the end of the backup")
        server.call("SET", "later", 1)
        self.shows(server, {"raftlab_keys": 17})
        self.assertEqual(metrics(server)[metric], 0)
        with server.connect() as client:
            self.assertEqual(client.call("RAFT", "BACKUP"), sum(map(len, pieces(client))))
        until(lambda: metrics(server)[metric] > 0, "the metric")


class Backup(BackupTest):
    def test_a_follower_gives_every_acknowledged_write_and_a_new_cluster_has_them(self):
        cluster = self.cluster(*PATIENT)
        leader, follower = cluster.leader(), cluster.followers()[0]
        follower.run.child.send_signal(signal.SIGSTOP)
        script = fill(leader, 25, size=100_000)
        follower.run.child.send_signal(signal.SIGCONT)
        done = run(*self.words(follower.port), "--json", umask=0)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        saved = json.loads(done.stdout)
        self.assertEqual((saved["keys"], saved["bytes"]), (26, self.file.stat().st_size))
        self.assertEqual(self.file.stat().st_mode & 0o777, 0o600)
        self.expect(run("inspect", self.file), 0, f"26 keys of cluster {saved['cluster']}", "Whole")

        restored = self.plain_member().start("--restore", self.file)
        expected = contents(leader)
        self.assertEqual(contents(restored), expected)
        self.assertNotEqual(inspected(restored.data)[1]["cluster"], saved["cluster"])
        restored.kill()
        self.expect(run(*restored.command[1:], "--restore", RELEASE / "store.backup"), 2,
                    "is not empty", "without --restore")
        new = self.joined(restored.start("--restore", self.file))
        self.assertEqual(contents(new), expected)
        self.assertEqual(new.call("EVALSHA", script, 1, "lease"), "held")

    def test_writes_continue_and_the_backup_has_none_of_them(self):
        server = self.single(*PATIENT)
        fill(server, 25, size=100_000)
        expected = contents(server)
        client = server.client()
        size = client.call("RAFT", "BACKUP")
        self.assertEqual(server.call("SET", "key-7", "changed"), "OK")
        self.assertEqual(server.call("FLUSHALL"), "OK")
        self.assertEqual(self.file.write_bytes(b"".join(pieces(client))), size)
        self.assertEqual(contents(self.plain_member().start("--restore", self.file)), expected)

    def test_backups_are_limited_and_freed_with_their_connections(self):
        server = self.single(*PATIENT)
        self.assertIn("has no backup", server.call("RAFT", "BACKUP", "NEXT"))
        self.assertEqual(server.call("RAFT", "BACKUP", "LAST"), "-ERR syntax error")
        clients = [server.client() for _ in range(4)]
        for client in clients:
            self.assertIsInstance(client.call("RAFT", "BACKUP"), int)
        self.assertEqual(backup_threads(server), 4)
        self.expect(run(*self.words(server.port)), 1, "4 backups already")
        for client in clients:
            client.close()
        until(lambda: backup_threads(server) == 0, "the end of the backups")
        with self.subTest("progress"), terminal() as (user, program):
            self.expect(run(*self.words(server.port), stderr=program), 0, "0 keys")
            self.assertIn(b"\rFetching  [", os.read(user, 4096))
        self.assertIsInstance(server.client().call("RAFT", "BACKUP"), int)
        server.stop()

    def test_without_a_majority_or_room_the_older_file_stays(self):
        cluster = self.cluster("--timeout", "2s", size=2)
        self.file.write_bytes(OLDER)
        small = {"preexec_fn": lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (80, 80))}
        until(lambda: "File too large" in run(*self.words(cluster[0].port), **small).stderr,
              "a backup that does not fit")
        self.expect_only(OLDER)
        self.expect(run(*self.words(cluster[0].port)[:-1], self.folder), 2, "not a regular file")
        cluster[1].kill()
        self.expect(run(*self.words(cluster[0].port)), 1, "No backup was saved")
        self.expect_only(OLDER)

    def fetching(self, size, piece, stdout=None):
        """A backup from a stand-in for a member that sends one piece. Also gives its socket."""
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(PATIENCE)
        child = self.enterContext(subprocess.Popen(
            [PROGRAM, *self.words(listener.getsockname()[1])], stdout=stdout,
            stderr=subprocess.PIPE, text=True))
        self.addCleanup(child.kill)
        member = self.enterContext(listener.accept()[0])
        for command, reply in ((["PING"], b"+PONG\r\n"), (["RAFT", "BACKUP"], b":%d\r\n" % size),
                               (["RAFT", "BACKUP", "HOLD"], b"-ERR syntax error\r\n"),
                               (["RAFT", "BACKUP", "NEXT"], encode(piece)[4:])):
            self.assertEqual(member.recv(len(encode(*command)), socket.MSG_WAITALL),
                             encode(*command))
            member.sendall(reply)
        return child, member

    def test_a_signal_a_lost_member_and_wrong_bytes_leave_only_the_older_file(self):
        whole = (RELEASE / "store.backup").read_bytes()
        self.file.write_bytes(OLDER)
        for how in (signal.SIGINT, signal.SIGTERM):
            child, _ = self.fetching(len(whole), whole[:100])
            self.assertEqual(len(list(self.file.parent.iterdir())), 2)
            child.send_signal(how)
            self.assertEqual(child.wait(PATIENCE), 130)
            self.expect_only(OLDER)
        child, member = self.fetching(len(whole), whole[:100])
        member.close()
        self.assertEqual(child.wait(PATIENCE), 1)
        child, _ = self.fetching(len(whole), whole[:100] + b"wrong" + whole[105:])
        self.assertIn("wrong checksum", child.communicate(timeout=PATIENCE)[1])
        self.expect_only(OLDER)

    def test_a_pipe_gets_only_the_backup_and_a_terminal_nothing(self):
        server = self.single(*PATIENT)
        fill(server, 25, size=100_000)
        saved, self.file = self.file, "-"

        def backup(stdout, *flags):
            return subprocess.run([PROGRAM, *self.words(server.port), *flags], stdout=stdout,
                                  stderr=subprocess.PIPE, cwd=self.folder, timeout=PATIENCE,
                                  check=False)
        done = backup(subprocess.PIPE, "--json")
        self.assertEqual(done.returncode, 0)
        self.assertEqual(json.loads(done.stderr)["bytes"], saved.write_bytes(done.stdout))
        self.assertEqual(contents(self.plain_member().start("--restore", saved)), contents(server))
        reader, writer = os.pipe()
        self.addCleanup(os.close, writer)
        os.close(reader)
        done = backup(writer)
        self.assertEqual((done.returncode, b"Broken pipe" in done.stderr), (1, True))
        with self.subTest("terminal"), terminal() as (_, program):
            done = backup(program)
            self.assertEqual((done.returncode, b"is a terminal" in done.stderr), (2, True))

    def test_a_file_that_is_no_backup_stays(self):
        self.file.write_bytes(b"my notes")
        self.expect(run(*self.words(self.single(*PATIENT).port)), 2, "is not a backup")
        self.expect_only(b"my notes")

    def test_each_file_is_private_whatever_the_umask(self):
        use_the_loosest_umask(self)
        server = self.single(*PATIENT)
        self.file = "-"
        with (self.folder / "redirected.backup").open("wb") as output:
            subprocess.run([PROGRAM, *self.words(server.port)], stdout=output, check=True,
                           stderr=subprocess.DEVNULL, timeout=PATIENCE)
        self.file = self.folder / "named.backup"
        self.expect(run(*self.words(server.port)), 0)
        self.expect(run("rewind", "--data", server.data, self.folder / "rewound.backup"), 0)
        (self.folder / "open").mkdir()
        self.expect(run("restore", "--data", self.folder / "open", self.file), 0)
        self.assertEqual(exposed_secrets(self.folder), [])

    def test_a_lost_member_and_wrong_bytes_leave_the_output_short(self):
        whole = (RELEASE / "store.backup").read_bytes()
        saved, self.file = self.file, "-"
        for piece in (whole[:100], whole[:-5] + b"wrong"):
            with saved.open("wb") as output:
                child, member = self.fetching(len(whole), piece, output)
            member.shutdown(socket.SHUT_WR)
            self.assertIn("is incomplete", child.communicate(timeout=PATIENCE)[1])
            self.assertEqual(child.returncode, 1)
            self.expect(run("inspect", saved), 1, f"was written with {len(whole)}")


class Restore(BackupTest):
    def test_the_released_backup_gives_the_same_keys_deadlines_and_scripts(self):
        expected = json.loads((RELEASE / "contents.json").read_text("utf-8"))
        found = inspected(RELEASE / "store.backup")[1]
        self.assertEqual({key: found[key] for key in expected["header"]}, expected["header"])
        member = self.plain_member().start("--restore", RELEASE / "store.backup")
        self.assertEqual(contents(member), expected["keys"])
        self.assertEqual(member.call("EVALSHA", expected["script"], 1, "lease"), "held")

    def test_the_released_backup_of_several_blocks_is_whole(self):
        self.file.write_bytes(gzip.decompress((RELEASE / "three-blocks.backup.gz").read_bytes()))
        member = self.plain_member().start("--restore", self.file)
        self.assertTrue(member.call("GET", "large") == "\0" * 2_500_000 + "end")

    def test_a_damaged_or_cut_file_leaves_no_folder(self):
        whole = (RELEASE / "store.backup").read_bytes()
        words = [*self.plain_member().command[1:], "--restore", self.file]
        words[words.index("--data") + 1] = self.folder / "new" / "data"
        for data, offset in ((whole[:-1], None), (whole[:30], None), (whole + b"\n", None),
                             (whole, 3), (whole, 40), (whole, len(whole) - 20)):
            self.file.write_bytes(data)
            if offset:
                flip(self.file, offset)
            self.expect(run(*words), 2, "damaged at offset")
            self.assertFalse((self.folder / "new").exists())
            self.expect(run("inspect", self.file), 1, "damaged at offset")

    def test_it_refuses_other_members_a_used_folder_and_a_used_port(self):
        member = self.plain_member()
        words = [*member.command[1:], "--restore", RELEASE / "store.backup"]
        for flag in ("--cluster", "--join"):
            self.expect(run(*words, flag, member.peer), 2, "creates a cluster of one")
        with socket.create_server(("127.0.0.1", member.port)):
            self.expect(run(*words), 2, "Cannot listen")
        self.assertFalse(member.data.exists())
        member.data.mkdir()
        (member.data / "notes").write_text("mine", "utf-8")
        before = files_of(member.data)
        self.expect(run(*words), 2, "is not empty: it has notes")
        self.assertEqual(files_of(member.data), before)

    def test_after_a_crash_only_another_restore_starts(self):
        member = self.plain_member()
        flags = ("--restore", RELEASE / "store.backup")

        def limit():  # the kernel ends the process within the snapshot
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
            resource.setrlimit(resource.RLIMIT_FSIZE, (1000, 1000))
        self.expect(run(*member.command[1:], *flags, preexec_fn=limit), -signal.SIGXFSZ)
        for words, code in ((member.command[1:], 2), (["inspect", member.data], 1),
                            (["recover", "--yes", "--data", member.data], 1)):
            self.expect(run(*words), code, "a restore was interrupted")
        self.assertEqual(member.start(*flags).call("GET", "lease"), "held")

    def test_founders_with_its_address_in_their_list_never_mix_with_it(self):
        member = self.plain_member().start("--restore", RELEASE / "store.backup")
        peer = self.address()
        founder = self.member("--cluster", f"{member.peer},{peer}", peer=peer).start()
        logged(founder, "another cluster, which comes from a recovery or a backup")
        self.assertEqual(member.call("SET", "still", "alone"), "OK")


WRITES = ["SETBIT new:string 1 1", "RPUSH new:list a b", "HSET new:hash f v", "SADD new:set m",
          "ZADD new:zset 2 b 1.5 a", "XADD new:stream 1-1 f v", "XADD new:stream 2-1 f w",
          "XGROUP CREATE new:stream group 0",
          "XREADGROUP GROUP group anna COUNT 1 STREAMS new:stream >",
          "PEXPIREAT new:hash 9000000000000", "SELECT 1", "RPUSH new:list elsewhere"]
# What those leave: these keys in database 0, one in database 1, and the replies to these reads.
NEW_KEYS = [f"new:{kind}" for kind in ("string", "list", "hash", "set", "zset", "stream")]
READS = [("GET new:string", "@"), ("LRANGE new:list 0 -1", ["a", "b"]),
         ("HGETALL new:hash", ["f", "v"]), ("PEXPIRETIME new:hash", 9000000000000),
         ("SMEMBERS new:set", ["m"]), ("ZRANGE new:zset 0 -1 WITHSCORES", ["a", "1.5", "b", "2"]),
         ("XRANGE new:stream - +", [["1-1", ["f", "v"]], ["2-1", ["f", "w"]]]),
         ("XPENDING new:stream group", [1, "1-1", "1-1", [["anna", "1"]]]),
         ("XINFO GROUPS new:stream",
          [["name", "group", "consumers", 1, "pending", 1, "last-delivered-id", "1-1",
            "entries-read", 1, "lag", 1]]),
         ("SELECT 1", "OK"), ("KEYS *", ["new:list"]), ("LRANGE new:list 0 -1", ["elsewhere"])]


class OldData(RescueTest):
    """The data of release 0.5.0 takes all types and databases, and keeps its old keys."""

    def test_a_released_folder(self):
        release = RELEASE.parent / "server-folder-1"
        shutil.unpack_archive(release / "store.tar.gz", self.folder)
        member = self.member(*PATIENT)
        (self.folder / "store").rename(member.data)
        self.add_and_keep(member.start(), release)

    def test_a_released_backup(self):
        self.add_and_keep(self.plain_member().start("--restore", RELEASE / "store.backup"), RELEASE)

    def add_and_keep(self, member, release):
        old = json.loads((release / "contents.json").read_text("utf-8"))["keys"]
        until(lambda: int(member.info()["raft_version"]) >= 2, "version 2")
        before = int(member.info()["raft_last_applied"])
        with member.connect() as client:
            for command in WRITES:
                self.assertNotEqual(client.typed(*command.split()).kind, "-", command)
        self.expect_keys(member, old)
        written = int(member.info()["raft_last_applied"])

        member.kill()  # at a clean stop, it may save a snapshot
        self.assertLessEqual(inspected(member.data)[1]["snapshot"], before)
        self.expect_keys(member.start(), old)

        member.call("RAFT", "SNAPSHOT")
        member.kill()
        self.assertGreaterEqual(inspected(member.data)[1]["snapshot"], written)
        self.expect_keys(member.start(), old)

        file, count = self.folder / "backup", len(old) + len(NEW_KEYS) + 1
        self.expect(run("admin", "--server", f"127.0.0.1:{member.port}", "backup", file), 0,
                    f" {count} keys")
        code, found = inspected(file)
        self.assertEqual((code, found["keys"]), (0, count))
        self.expect_keys(self.plain_member().start("--restore", file), old)

    def expect_keys(self, member, old):
        with member.connect() as client:
            self.assertCountEqual(client.call("KEYS", "*"), [key for key, *_ in old] + NEW_KEYS)
            self.assertEqual([[key, client.call("GET", key), client.call("PEXPIRETIME", key)]
                              for key, *_ in old], old)
            self.assertEqual([(each, client.call(*each.split())) for each, _ in READS], READS)

#!/usr/bin/env python3
"""Upgrades clusters of the real release 0.5.0, which knows version 1 and has no SETBIT.

Usage: upgrade_test.py <path of raftlab-server> [--old <path of 0.5.0>] [unittest arguments]

Without --old, it builds that release from git's history.
"""
import contextlib
import json
import pathlib
import shutil
import sys
import threading

from support.process import until
from server.support.operating import HOSTS, Operator, sections
from server.support.release import server_of
from server.support.rescue import RescueTest, files_of, inspected, logged, run
from server.support.servers import PATIENT, PROGRAM, Cluster, encode, main

# With this limit, the store cuts a pipeline after each 2 KiB of replies.
FLAGS = ("--max-reply", "16KiB")
HOLD = ("--max-version", 1)
PAIRS = 120  # of a pipeline: an error and an INCR
MAX_ROUNDS = 3000
SCRIPT = "redis.call('SETBIT', KEYS[1], 1, 1) return redis.call('INCR', KEYS[2])"
# It makes the words of the error part of the data.
KEEPS_ERROR = "return redis.call('SET', KEYS[2], redis.pcall('SETBIT', KEYS[1], 1, 1).err)"
UNKNOWN_COMMAND = "^-ERR Unknown Redis command called from script"


def old_program():
    if sys.argv[1:2] != ["--old"]:
        return server_of("0.5.0")
    del sys.argv[1]
    return pathlib.Path(sys.argv.pop(1)).resolve()


def data_of(member):
    with member.connect() as client:
        keys, cursor = [], None
        while cursor != "0":
            cursor, more = client.call("SCAN", cursor or 0, "COUNT", 100)
            keys += more
        return {key: client.call("GET", key) for key in keys}


def version_at(member):
    return int(member.info()["raft_version"])


class Load:
    """A client that goes from member to member, and notes the values that each key may have."""

    def __init__(self, members):
        self.members = list(members)
        self.allowed = {"text": {"abc"}}  # None: the key may be missing
        self.rounds = 0  # whose commands all had their reply
        self.failed_scripts = self.done_scripts = 0
        self.mistake = None
        self.ends = threading.Event()
        self.thread = threading.Thread(target=self.work, daemon=True)
        assert self.members[0].call("SET", "text", "abc") == "OK"

    def work(self):
        try:
            for number in range(MAX_ROUNDS):
                if self.ends.wait(0.03):
                    return
                with (contextlib.suppress(OSError),
                      self.members[number % len(self.members)].connect() as client):
                    self.script(client, number)
                    self.pipeline(client, f"count:{number}")
                    self.rounds += 1
        except Exception as mistake:  # stop() raises it
            self.mistake = mistake

    @staticmethod
    def reply(client):
        """A member that stops gives the cluster's errors, which count as a broken connection."""
        reply = client.read().plain()
        if str(reply).startswith(("-CLUSTERDOWN", "-UNKNOWN")):
            raise ConnectionError(reply)
        return reply

    def script(self, client, number):
        bits, count = f"bits:{number}", f"script:{number}"
        self.allowed |= {bits: {None, "@"}, count: {None, "1"}}
        client.send(encode("EVAL", SCRIPT, 2, bits, count))
        reply = self.reply(client)
        if reply == 1:
            self.allowed |= {bits: {"@"}, count: {"1"}}
            self.done_scripts += 1
        else:
            assert reply.startswith(UNKNOWN_COMMAND[1:]), reply
            self.allowed |= {bits: {None}, count: {None}}
            self.failed_scripts += 1

    def pipeline(self, client, key):
        self.allowed[key] = {None, *map(str, range(1, PAIRS + 1))}
        client.send((encode("INCR", "text") + encode("INCR", key)) * PAIRS)
        for count in range(1, PAIRS + 1):
            replies = self.reply(client), self.reply(client)
            assert replies == ("-ERR value is not an integer or out of range", count), replies
            self.allowed[key] -= {None, str(count - 1)}

    def goes_on(self):
        """Waits for two rounds for each member."""
        wanted = self.rounds + 2 * len(self.members)
        until(lambda: self.rounds >= wanted or not self.thread.is_alive(), "more commands")
        assert self.rounds >= wanted, self.mistake or "the load has ended"

    def stop(self):
        self.ends.set()
        self.thread.join()
        assert self.mistake is None, self.mistake


class Upgrade(RescueTest):
    def old_cluster(self):
        peers = sorted(self.address() for _ in range(3))
        cluster = Cluster(self.member("--cluster", ",".join(peers), *FLAGS, peer=peer)
                          for peer in peers)
        for member in cluster:
            self.start(member, OLD)
        cluster.leader()
        return cluster

    @staticmethod
    def start(member, program, *flags):
        member.command[0] = str(program)
        return member.start(*flags, *(() if "--timeout" in (*member.command, *flags) else PATIENT))

    def load(self, cluster):
        load = Load(cluster)
        load.thread.start()
        self.addCleanup(load.ends.set)
        load.goes_on()
        return load

    def check_data(self, members, load):
        data, *others = map(data_of, members)
        for other in others:
            self.assertEqual(other, data)
        self.assertEqual({key: data.get(key) for key in load.allowed.keys() | data.keys()
                          if data.get(key) not in load.allowed.get(key, ())}, {})
        for each in self.processes:
            self.assertNotRegex(each.log.read_text("utf-8"), "differs|[Ss]kips")

    def check_mixed(self, cluster, load, behind):
        """SETBIT is refused at an upgraded member, and fails alike in each member's scripts."""
        upgraded = [each for each in cluster if each.command[0] != str(OLD)]
        for member in upgraded:
            self.assertEqual(version_at(member), 1)
            # Until it is connected, a member names the others as silent.
            until(lambda: [each["allowedVersion"] for each in
                           json.loads(member.call("RAFT", "STATUS", "JSON"))["members"]]
                  == [1 if each in behind else 2 for each in cluster], "the members' versions")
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

    def test_pipelines_of_the_load_are_cut(self):
        member = self.start(self.member(*FLAGS), OLD)
        load = Load([member])
        before = int(member.info()["raft_commit_index"])
        load.pipeline(member.client(), "count")
        self.assertGreaterEqual(int(member.info()["raft_commit_index"]) - before, 4)

    def test_an_upgrade_under_load_changes_no_history(self):
        cluster = replays, has_snapshot, last = self.old_cluster()
        load = self.load(cluster)

        replays.kill()
        self.assertIsNone(inspected(replays.data)[1]["snapshot"])
        self.start(replays, PROGRAM)
        self.check_mixed(cluster, load, behind=[has_snapshot, last])

        has_snapshot.stop()
        self.start(has_snapshot, OLD, "--snapshot-after", "16KiB")
        until(lambda: inspected(has_snapshot.data)[1]["snapshot"], "a snapshot of 0.5.0")
        has_snapshot.stop()
        self.start(has_snapshot, PROGRAM)
        self.check_mixed(cluster, load, behind=[last])
        self.assertEqual(load.done_scripts, 0)

        last.kill()
        self.start(last, PROGRAM)
        for member in cluster:
            until(lambda: version_at(member) == 2, "version 2")
        load.goes_on()
        self.assertEqual([member.call("SETBIT", "new", 1, 1) for member in cluster], [0, 1, 1])
        load.allowed["new"] = {"@"}
        load.stop()
        self.assertGreater(min(load.failed_scripts, load.done_scripts), 0)
        self.check_data(cluster, load)

        # One member loads a snapshot of version 2, and the others replay across the rise.
        self.assertIsInstance(has_snapshot.call("RAFT", "SNAPSHOT"), int)
        for member in cluster:
            member.kill()
        for member in cluster:
            self.start(member, PROGRAM)
        self.check_data(cluster, load)

    def test_while_the_version_is_held_the_way_back_is_open(self):
        cluster = self.old_cluster()
        load = self.load(cluster)
        for member in cluster:
            member.kill()
            self.start(member, PROGRAM, *HOLD, "--snapshot-after", "16KiB")
            load.goes_on()
        self.check_mixed(cluster, load, behind=cluster)
        for member in cluster:
            logged(member, "Saved a snapshot")
        joiner = self.start(self.member("--join", cluster[0].peer, *FLAGS), OLD)
        self.assertEqual(cluster[0].call("RAFT", "ADD", joiner.peer), 4)
        logged(joiner, "Loaded")

        for member, end in zip(cluster, ("stop", "kill", "stop")):
            self.assertIsInstance(member.call("RAFT", "SNAPSHOT"), int)
            getattr(member, end)()
            found = inspected(member.data)[1]
            self.assertEqual((found["version"], bool(found["snapshot"])), (1, True))
            self.start(member, OLD)
            load.goes_on()
        load.stop()
        self.assertEqual(load.done_scripts, 0)
        self.check_data([*cluster, joiner], load)

    def test_the_old_release_restores_a_backup_of_version_1_and_refuses_one_of_version_2(self):
        member, file = self.member(), self.folder / "backup"
        backup = ("admin", "--server", f"127.0.0.1:{member.port}", "backup", file)
        self.assertEqual(self.start(member, PROGRAM, *HOLD).call("SET", "x", 1), "OK")
        self.expect(run(*backup), 0)
        self.assertEqual(self.start(self.plain_member(), OLD, "--restore", file).call("GET", "x"),
                         "1")
        member.stop()
        self.start(member, PROGRAM)
        until(lambda: version_at(member) == 2, "version 2")
        self.expect(run(*backup), 0)
        self.expect(run(*self.plain_member().command[1:], "--restore", file, executable=OLD), 2,
                    "format version 2")

    def check_shut_out(self, member, cluster):
        """The member runs 0.5.0 and answers no read, until it is upgraded."""
        self.start(member, OLD, "--timeout", "500ms")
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
        until(lambda: version_at(last) == 2, "version 2")
        self.assertEqual(last.call("SETBIT", "bits", 1, 1), 0)

        last.stop()
        before = files_of(last.data)
        self.expect(run(*last.command[1:], executable=OLD), 2, "format version 2")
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


class Manual(Operator):
    def test_an_operator_upgrades_goes_back_and_upgrades_for_good(self):
        self.packages = {"old": OLD, "new": PROGRAM}
        self.installed = dict.fromkeys(HOSTS, OLD)
        page = sections()
        self.follow(page["Three machines with TLS"])
        self.follow(page["Status"].split("$ admin status")[0])  # it defines `admin`
        self.follow(page["Upgrade"])
        self.assertEqual([self.installed[host] for host in self.units], [PROGRAM] * 3)


if __name__ == "__main__":
    OLD = old_program()
    main()

"""What the upgrade of a cluster must do, from whichever release it starts."""
import contextlib
import json
import threading

from server.support.release import server_of
from server.support.rescue import inspected, logged, run
from server.support.servers import PATIENT, PROGRAM, Cluster, encode
from support.process import until

# With this limit, the store cuts a pipeline after each 2 KiB of replies.
FLAGS = ("--max-reply", "16KiB")
PAIRS = 120  # per pipeline; a pair is an error and an INCR
MAX_ROUNDS = 3000
SCRIPT = "redis.call('SETBIT', KEYS[1], 1, 1) return redis.call('INCR', KEYS[2])"
UNKNOWN_COMMAND = "^-ERR Unknown Redis command called from script"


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


class Upgrade:
    """For a RescueTest that names a RELEASE. `old` is that release's program.

    The store rises from `old_version` to `new_version`. If the release knows that version already,
    its members are held one below it.
    """

    @classmethod
    def setUpClass(cls):
        cls.old = server_of(cls.RELEASE)

    def setUp(self):
        super().setUp()
        self.release_version, self.new_version = map(self.known_version, (self.old, PROGRAM))
        self.assertLessEqual(self.release_version, self.new_version)
        self.old_version = min(self.release_version, self.new_version - 1)

    @property
    def hold(self):
        return "--max-version", self.old_version

    def known_version(self, program):
        member = self.start(self.member(), program)
        # The releases that know only version 1 do not tell it.
        version = int(member.info().get("raft_known_version", 1))
        member.stop()
        return version

    def await_version(self, members, version):
        until(lambda: all(version_at(each) == version for each in members), f"version {version}")

    def refusal(self):
        """What the old release says about data of the new version."""
        return f"version {self.new_version}"

    def old_cluster(self):
        peers = sorted(self.address() for _ in range(3))
        cluster = Cluster(self.member("--cluster", ",".join(peers), *FLAGS, peer=peer)
                          for peer in peers)
        for member in cluster:
            self.start_old(member)
        cluster.leader()
        if self.old_version > 1:  # a new cluster begins with version 1
            self.await_version(cluster, self.old_version)
        return cluster

    @staticmethod
    def start(member, program, *flags):
        member.command[0] = str(program)
        return member.start(*flags, *(() if "--timeout" in (*member.command, *flags) else PATIENT))

    def start_old(self, member, *flags):
        is_held = self.old_version < self.release_version
        return self.start(member, self.old, *flags, *(self.hold if is_held else ()))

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

    def check_scripts(self, load, *versions):
        """The load has run under these versions. Its script needs version 2, which has SETBIT."""
        self.assertEqual((load.failed_scripts > 0, load.done_scripts > 0),
                         (min(versions) < 2, max(versions) >= 2))

    def upgraded(self, cluster):
        return [each for each in cluster if each.command[0] != str(self.old)]

    def check_mixed(self, cluster, load, behind):
        """The old version stays in force, and each upgraded member knows who is behind."""
        allowed = [self.old_version if each in behind else self.new_version for each in cluster]
        for member in self.upgraded(cluster):
            # Until it is connected, a member names the others as silent.
            until(lambda: [each["allowedVersion"] for each in
                           json.loads(member.call("RAFT", "STATUS", "JSON"))["members"]]
                  == allowed, "the members' versions")
            self.await_version([member], self.old_version)
        load.goes_on()

    def test_pipelines_of_the_load_are_cut(self):
        member = self.start_old(self.member(*FLAGS))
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
        self.start_old(has_snapshot, "--snapshot-after", "16KiB")
        until(lambda: inspected(has_snapshot.data)[1]["snapshot"], "a snapshot of the old release")
        has_snapshot.stop()
        self.start(has_snapshot, PROGRAM)
        self.check_mixed(cluster, load, behind=[last])
        self.check_scripts(load, self.old_version)

        last.kill()
        self.start(last, PROGRAM)
        self.await_version(cluster, self.new_version)
        load.goes_on()
        self.assertEqual([member.call("SETBIT", "new", 1, 1) for member in cluster], [0, 1, 1])
        load.allowed["new"] = {"@"}
        load.stop()
        self.check_scripts(load, self.old_version, self.new_version)
        self.check_data(cluster, load)

        # One member loads a snapshot of the new version, and the others replay across any rise.
        self.assertIsInstance(has_snapshot.call("RAFT", "SNAPSHOT"), int)
        for member in cluster:
            member.kill()
        for member in cluster:
            self.start(member, PROGRAM)
        self.check_data(cluster, load)

    def test_while_the_version_is_held_the_way_back_is_open(self):
        self.check_way_back()

    def check_way_back(self):
        cluster = self.old_cluster()
        load = self.load(cluster)
        for member in cluster:
            member.kill()
            self.start(member, PROGRAM, *self.hold, "--snapshot-after", "16KiB")
            load.goes_on()
        self.check_mixed(cluster, load, behind=cluster)
        for member in cluster:
            logged(member, "Saved a snapshot")
        joiner = self.start_old(self.member("--join", cluster[0].peer, *FLAGS))
        self.assertEqual(cluster[0].call("RAFT", "ADD", joiner.peer), 4)
        logged(joiner, "Loaded")

        for member, end in zip(cluster, ("stop", "kill", "stop")):
            self.assertIsInstance(member.call("RAFT", "SNAPSHOT"), int)
            getattr(member, end)()
            found = inspected(member.data)[1]
            self.assertEqual((found["version"], bool(found["snapshot"])), (self.old_version, True))
            self.start_old(member)
            load.goes_on()
        load.stop()
        self.check_scripts(load, self.old_version)
        self.check_data([*cluster, joiner], load)

    def test_the_old_release_restores_a_backup_of_its_version_and_refuses_a_later_one(self):
        member, file = self.member(), self.folder / "backup"
        backup = ("admin", "--server", f"127.0.0.1:{member.port}", "backup", file)
        self.assertEqual(self.start(member, PROGRAM, *self.hold).call("SET", "x", 1), "OK")
        self.expect(run(*backup), 0)
        self.check_restores(file)
        member.stop()
        self.start(member, PROGRAM)
        self.await_version([member], self.new_version)
        self.expect(run(*backup), 0)
        if self.new_version == self.release_version:
            self.check_restores(file)
        else:
            restore = (*self.plain_member().command[1:], "--restore", file)
            self.expect(run(*restore, executable=self.old), 2, self.refusal())

    def check_restores(self, file):
        restored = self.start(self.plain_member(), self.old, "--restore", file)
        self.assertEqual(restored.call("GET", "x"), "1")

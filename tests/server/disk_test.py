"""Alarms, full disks, and starts that may succeed later.

With the privilege, it runs in namespaces of its own: for small disks, and for a network that has
only loopback, so that no name reaches a resolver. Without it, those tests are skipped.
"""
import json
import os
import pathlib
import re
import subprocess
import time

from runtime.support import Process
from server.support.disks import SmallDisks, alarms, fill
from server.support.http import WatchedTest, get, metrics
from server.support.npm import PACKAGES, need_npm_packages
from server.support.rescue import inspected, logged, run
from server.support.servers import encode
from support import manual
from support.marks import SLOW, THOROUGH, mark
from support.process import ROOT, until

TRY_AGAIN = 75


class Names(WatchedTest):
    def test_the_manual_and_the_metrics_have_exactly_the_alarms_of_the_source(self):
        source = (ROOT / "src/library/node/event.cpp").read_text("utf-8")
        labels = re.findall(r'Code::\w+,\s+"(\w+)"', source.split("auto alarmLabels")[1])
        table = manual.section(manual.page("server/troubleshooting"), "Alarms", subsections=False)
        self.assertCountEqual(re.findall(r"^\| `(\w+)` \|", table, re.M), labels)
        self.assertCountEqual(re.findall(r'^raftlab_alarm\{name="(\w+)"\}',
                                         get(self.single(), "/metrics")[1], re.M), labels)


@mark(tier=SLOW, sanitizers=False)
class BullMQ(SmallDisks):
    SIZE = "size=64m"  # the reserve, an eighth of it, must hold scripts of 40 KB

    @classmethod
    def setUpClass(cls):
        need_npm_packages()
        super().setUpClass()

    def test_a_worker_completes_its_jobs_on_full_disks(self):
        cluster = self.small_cluster()
        queue = Process(["node", ROOT / "tests/server/applications/bullmq.mjs", PACKAGES,
                         str(cluster[0].port)], self.folder, self.next_log())
        self.processes.append(queue)
        self.assertEqual(queue.ask("add 20"), "20")
        self.fill_all(cluster)
        self.assertEqual(queue.ask("work"), "true")
        until(lambda: queue.ask("completed") == "20", "20 completed jobs")
        self.assertRegex(cluster[0].call("SET", "k", 1), "^-OOM .* disks are full")
        self.assertEqual(queue.end(), 0)


@mark(tier=SLOW, sanitizers=False)
class QuickFill(SmallDisks):
    SIZE = "size=48m"

    def fill_and_drain(self, clients, pipelined):
        cluster = self.small_cluster()
        writers = [cluster[number % 3].client() for number in range(clients)]
        pushed, refusal = 0, None
        while not refusal:
            for writer in writers:
                writer.send(encode("RPUSH", "jobs", "x" * 10_000) * pipelined)
            replies = [writer.read().plain() for writer in writers for _ in range(pipelined)]
            pushed += sum(isinstance(each, int) for each in replies)
            refusal = next((each for each in replies if isinstance(each, str)), None)
        self.assertRegex(refusal, "^-OOM .* disks are full")
        self.assertGreater(pushed, 1000)
        worker = cluster[0].client()
        for _ in range(pushed):
            self.assertEqual(worker.call("LPOP", "jobs"), "x" * 10_000)
        self.assertIsNone(worker.call("LPOP", "jobs"))
        for member in cluster:
            member.kill()
        self.mounts.close()  # their disks are in memory

    def test_a_worker_pops_all_jobs(self):
        self.fill_and_drain(clients=1, pipelined=50)

    @mark(tier=THOROUGH)
    def test_a_worker_pops_all_jobs_in_each_of_thirty_runs(self):
        for clients, pipelined in 6 * [(1, 1), (1, 50), (1, 200), (16, 1), (50, 4)]:
            with self.subTest(clients=clients, pipelined=pipelined):
                self.fill_and_drain(clients, pipelined)


class Isolated(SmallDisks):
    def write_until_refused(self, cluster, size, pause=0):
        client = cluster.leader().client()
        for number in range(2000):
            if client.call("SET", number, "x" * size) != "OK":
                break
            time.sleep(pause)

        def refuses(member):  # a compaction may make space once more, so it keeps adding data
            reply = member.call("SET", os.urandom(8).hex(), "x" * size)
            time.sleep(pause)
            return re.match("-OOM .* disks are full", reply) and "noRoom" in alarms(member)
        for member in cluster:
            until(lambda: refuses(member), "the alarm and a refusal")

    def expect_normal_life(self, cluster):
        for member in cluster:
            until(lambda: not alarms(member), "the end of all alarms")
            self.assertEqual(member.call("SET", "k", 1), "OK")

    def test_a_member_with_the_only_full_disk_does_not_count(self):
        cluster = self.small_cluster()
        full, (asked, other) = cluster.leader(), cluster.followers()
        until(lambda: metrics(asked)["raftlab_failure_tolerance"] == 1, "three healthy members")
        fill(full.data)
        until(lambda: "is full" in get(full, "/readyz")[1], "a failed probe")
        until(lambda: cluster.leader() is not full, "a handover")
        until(lambda: metrics(asked)["raftlab_failure_tolerance"] == 0, "the report")
        self.assertRegex(asked.call("SENTINEL", "CKQUORUM", "raftlab"), "^OK 2 usable")
        self.assertRegex(asked.call("RAFT", "STATUS"), "0 more failures. Member . has a full disk")
        self.assertRegex(asked.call("RAFT", "REMOVE", other.peer), "^-ERR .* has a full disk")
        self.assertEqual(asked.call("SET", "k", 1), "OK")

    def test_two_disks_that_another_program_has_filled_allow_all_but_more_data(self):
        cluster = self.small_cluster()
        self.assertEqual(cluster[0].call("MSET", "kept", 1, "doomed", 2), "OK")
        for member in cluster[:2]:
            fill(member.data)
        self.write_until_refused(cluster, 2000)
        for member in cluster:
            self.assertRegex(member.call("SET", "k", 1), "^-OOM .* disks are full")
        full = cluster[0]
        full.kill()
        fill(full.data)
        full.start()
        until(lambda: alarms(full) >= {"diskFull", "noRoom"}, "the alarms")
        until(lambda: get(full, "/readyz")[0] == 200, "a ready member")
        self.assertEqual((full.call("DEL", "doomed"), full.call("GET", "kept")), (1, "1"))
        admin = ("admin", "--server", f"127.0.0.1:{full.port}")
        self.assertEqual(run(*admin, "backup", self.folder / "backup").returncode, 0)
        self.assertEqual(inspected(self.folder / "backup")[0], 0)
        shown = json.loads(run(*admin, "--json", "status").stdout)["alarms"]
        self.assertLessEqual({"diskFull", "noRoom"}, {each["name"] for each in shown})
        status = run(*admin, "status")
        self.assertEqual(status.returncode, 1)
        self.assertRegex(status.stdout, "(?s)(?=.*its reserved space)(?=.*No majority)")
        for member in cluster[:2]:
            os.remove(member.data / "filler")
        self.expect_normal_life(cluster)
        log = [json.loads(line) for line in full.run.log.read_text("utf-8").split("\n")[:-1]]
        self.assertLessEqual({("alarmRaised", "diskFull"), ("alarmCleared", "diskFull")},
                             {(line["event"], line.get("alarm")) for line in log})

    def test_disks_that_the_data_has_filled_are_freed_by_flushall(self):
        self.fill_and_flush(pause=0.02)

    def test_disks_that_fill_between_two_measurements(self):
        self.fill_and_flush(pause=0)

    def fill_and_flush(self, pause):
        cluster = self.small_cluster()
        self.write_until_refused(cluster, 20_000, pause)
        self.assertEqual(len(cluster[0].call("GET", 0)), 20_000)
        # The member whose disk filled first may be unable to write.
        until(lambda: any(each.call("FLUSHALL") == "OK" for each in cluster), "a FLUSHALL")
        for member in cluster:
            until(lambda: alarms(member) <= {"diskNearlyFull"}, "disk space")
            if alarms(member):  # only a full disk replaces a large snapshot unasked
                member.call("RAFT", "SNAPSHOT")
        self.expect_normal_life(cluster)

    def test_full_disks_refuse_what_does_not_fit_and_stay_available(self):
        cluster = self.small_cluster()
        # Too much for a snapshot in the reserve, so that only a deletion brings new room.
        self.assertEqual(cluster[0].call("SETRANGE", "large", 1_500_000, "x"), 1_500_001)
        self.assertEqual(cluster[0].call("SET", "lock", 1), "OK")
        self.fill_all(cluster)
        clients = [member.client() for member in cluster]
        self.assertRegex(clients[0].call("PUBLISH", "news", "x" * 5_000_000), "^-OOM")
        self.assertRegex(clients[1].call("DEL", *range(110_000)), "^-OOM")
        self.assertEqual(clients[2].call("EVAL", "return redis.call('DEL', 'lock')", 0), 1)
        subscriber = cluster[1].client()
        subscriber.send(encode("SUBSCRIBE", *(f"channel-{each}" for each in range(20_000))))
        self.assertEqual(subscriber.read().plain(), ["subscribe", "channel-0", 1])
        for _ in range(100):
            for client in clients:
                client.send(encode("PUBLISH", "news", "x" * 10_000) + encode("STRLEN", "large"))
            for client in clients:
                self.assertRegex(str(client.read().plain()), "^(0$|-OOM)")
                self.assertEqual(client.read().plain(), 1_500_001)
        for _ in range(200):
            clients[0].call("DEL", "x" * 1000)
        until(lambda: clients[0].call("FLUSHALL") == "OK", "a deletion")
        until(lambda: clients[0].call("PUBLISH", "news", "x" * 10_000) == 0, "new room")

    def test_a_start_warns_of_a_cgroup_with_too_little_memory(self):
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/sys"], check=True)
        self.mounts.callback(subprocess.run, ["umount", "--lazy", "/sys"], check=True)
        groups = pathlib.Path("/sys/fs/cgroup")
        (groups / "memory").mkdir(parents=True)
        for name in ("memory.max", "memory/memory.limit_in_bytes"):  # versions 2 and 1
            (groups / name).write_text(str(100 << 20), "utf-8")
        logged(self.single(), "its cgroup allows 100 MiB")

    def test_a_start_whose_trouble_may_pass_has_an_exit_code_that_the_unit_restarts(self):
        disk = self.disk(self.folder / "full")
        fill(disk)
        good = {"--data": self.folder / "data", "--peer": self.address(),
                "--listen": self.address(), "--http": self.address()}
        # The C library refuses a name with an empty label by itself, and asks no resolver.
        cases = [(flag, f"{host}:7001") for flag in ("--peer", "--listen", "--http")
                 for host in ("not..yet", "192.0.2.1")]
        for flag, value in (("--data", disk / "data"), *cases):
            flags = [word for pair in {**good, flag: value}.items() for word in pair]
            done = run("serve", "--insecure", *flags)
            self.assertEqual(done.returncode, TRY_AGAIN, done.stderr)
            self.assertIn("disk is full" if flag == "--data" else flag, done.stderr)
        unit = (ROOT / "cmake/systemd/raftlab.service").read_text("utf-8").splitlines()
        self.assertLessEqual({"Restart=on-failure", "RestartPreventExitStatus=2",
                              "StartLimitIntervalSec=0"}, set(unit))

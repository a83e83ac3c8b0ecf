"""Runs the programs for ARM64 under qemu-user, and compares them with those for x86-64."""

import os
import shutil
import subprocess
import sys
import unittest

from server.support.rescue import RescueTest, files_of, logged
from server.support.servers import PATIENT, PROGRAM, STEADY, paused
from support.marks import mark
from support.process import PATIENCE, outside, until
from support.programs import ROOT, program

SKIPPED = 77
# Each has another result on ARM64: by a fused multiply-add, by a cast, and by the sign of a NaN.
CPU_DEPENDENT = ("1e16 % 0.3", "string.format('%x', -1)", "tostring(0 / 0)")


def run(*words, **options):
    return subprocess.run([*map(str, words)], cwd=ROOT, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="backslashreplace", check=False, **options)


def emulated(target):
    """Builds the target, and returns the path of a script that runs it."""
    with outside():
        done = run(ROOT / "tests/arm64/build.sh", target)
    if done.returncode == SKIPPED:
        raise unittest.SkipTest(done.stdout.strip())
    assert done.returncode == 0, done.stdout
    return str(ROOT / "build/arm64/emulated" / target)


@mark(needs=("raftlab",))
class Stories(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.arm = emulated("raftlab-small")

    def expect_the_same(self, *words):
        native, arm = run(program("raftlab"), *words), run(self.arm, *words)
        self.assertEqual((native.returncode, arm.returncode), (0, 0), arm.stdout[-2000:])
        self.assertIn("leader", native.stdout)
        # Each program names itself in the commands that it suggests.
        self.assertEqual(arm.stdout.replace(str(ROOT / "build/arm64/raftlab-small"), "raftlab"),
                         native.stdout.replace(str(program("raftlab")), "raftlab"))

    def test_the_demo(self):
        self.expect_the_same("demo")

    def test_a_scenario_of_each_folder(self):
        for seed, folder in enumerate(sorted((ROOT / "scenarios").glob("*/")), 1):
            with self.subTest(folder.name):
                self.expect_the_same("run", min(folder.glob("*.yaml")), "--seed", seed, "--json")


@mark(needs=(), each_alone=True)
class Units(unittest.TestCase):
    def expect_to_pass(self, target):
        # Emulation is about ten times slower.
        done = run(emulated(target), "--gtest_brief=1", env=os.environ | {"RAFTLAB_EFFORT": "10"})
        print(done.stdout)
        self.assertEqual(done.returncode, 0)

    def test_core(self):
        self.expect_to_pass("raft_test")

    def test_log(self):
        self.expect_to_pass("wal_test")

    def test_store(self):
        self.expect_to_pass("redis_test")


@mark(computes=False)
class Released(unittest.TestCase):
    def test_data_directories_and_backups_have_the_same_contents(self):
        steps = [f"Released.test {file.parents[1].name} {file.stem}"
                 for name in ("folder", "backup", "recover", "stale")
                 for file in sorted(ROOT.glob(f"tests/released/*/server/{name}.json"))]
        server = f"raftlab-server={emulated('raftlab-server')}"
        for file, cases in (
                ("compatibility/server_test.py", steps),
                ("server/sockets_test.py", ["Released"]),
                ("server/backup_test.py", [
                    "Restore.test_the_released_backup_gives_the_same_keys_deadlines_and_scripts",
                    "Restore.test_the_released_backup_of_several_blocks_is_whole"])):
            with self.subTest(file):
                done = run(sys.executable, "tests/run.py", "--program", server, f"tests/{file}",
                           *cases)
                self.assertEqual(done.returncode, 0, done.stdout)


def on(cpu, member):
    member.command[0] = cpu
    return member


def store(member, key, expression):
    member.call("EVAL", f"redis.call('SET', KEYS[1], {expression})", 1, key)
    return member.call("GET", key)


@mark(computes=False)
class Servers(RescueTest):
    @classmethod
    def setUpClass(cls):
        cls.x86, cls.arm = str(PROGRAM), emulated("raftlab-server")

    def member(self, *flags, **options):
        return on(self.arm, super().member(*PATIENT, *flags, **options))

    def expect_refusal(self, *words):
        self.expect(run(*words, timeout=PATIENCE), 2, "may give other results", "SIGTERM")

    def killed_after_script(self, cpu, expression):
        """On a busy machine a snapshot may follow the script, and leave nothing to replay."""
        for _ in range(5):
            member = on(cpu, self.member()).start()
            value = store(member, "old", expression)
            member.kill()
            if not any(member.data.glob("snapshot-*")):
                return member, value
        self.fail("each member has saved a snapshot")

    def test_a_cluster_keeps_its_writes_through_a_failover(self):
        cluster = self.cluster(*STEADY)
        old = cluster.leader()
        values = [store(old, each, each) for each in CPU_DEPENDENT]
        self.assertEqual([each.call("INCR", "n") for each in cluster], [1, 2, 3])
        old.kill()
        self.assertEqual(cluster.leader().call("INCR", "n"), 4)
        old.start()
        cluster.leader()
        for member in cluster:
            self.assertEqual(member.call("MGET", "n", *CPU_DEPENDENT), ["4", *values])

    def test_a_member_with_another_cpu_cannot_join(self):
        joiner = on(self.x86, self.member("--join", self.single().peer))
        joiner.launch()
        logged(joiner, "the same kind of processor")

    def test_a_member_that_was_started_on_the_wrong_cpu_can_go_back(self):
        first = on(self.x86, self.member()).start()
        strayed = on(self.x86, self.member("--join", first.peer)).start()
        until(lambda: strayed.call("SET", "early", 1) == "OK", "a write")
        store(strayed, "key", "1 + 1")
        strayed.kill()
        on(self.arm, strayed).launch()
        logged(strayed, "the same kind of processor")
        strayed.kill()
        self.assertEqual([*strayed.data.glob("cpu-*")], [])
        on(self.x86, strayed).start()
        until(lambda: strayed.call("GET", "key") == "2", "the script's value")

    def test_a_script_that_depends_on_the_cpu_moves_only_after_a_clean_stop(self):
        for source, target in ((self.x86, self.arm), (self.arm, self.x86)):
            for expression in CPU_DEPENDENT:
                with self.subTest(expression, source=source):
                    member, value = self.killed_after_script(source, expression)
                    files = files_of(member.data)
                    self.expect_refusal(*on(target, member).command)
                    self.expect_refusal(target, "recover", "--data", member.data, "--yes")
                    self.assertTrue(files_of(member.data) == files)
                    self.assertEqual(on(source, member).start().call("GET", "old"), value)
                    member.stop()
                    other = store(on(target, member).start(), "new", expression)
                    self.assertNotEqual(other, value)
                    member.kill()
                    self.assertEqual(member.start().call("MGET", "old", "new"), [value, other])
                    member.stop()

    def test_a_directory_that_records_no_cpu_opens_once_it_does(self):
        member, value = self.killed_after_script(self.arm, CPU_DEPENDENT[0])
        record = member.data / "cpu-aarch64-0000000000"
        record.unlink()
        self.expect(run(*member.command, timeout=PATIENCE), 2, f"empty file {record.name}")
        record.touch()
        self.assertEqual(member.start().call("GET", "old"), value)

    def test_the_repair_of_deleted_files_records_the_cpu_again(self):
        member = self.single()
        value = store(member, "key", CPU_DEPENDENT[0])
        with paused(member):
            for file in member.data.iterdir():
                file.unlink()
        until(lambda: member.call("SET", "late", 1) == "OK", "a write")
        until(lambda: any(member.data.glob("cpu-*")), "the record of the CPU")
        member.kill()
        self.assertEqual(member.start().call("GET", "key"), value)

    def test_a_snapshot_that_the_log_does_not_name_hides_no_script(self):
        member = self.single()
        store(member, "key", CPU_DEPENDENT[0])
        member.stop()
        store(member.start(), "key", CPU_DEPENDENT[0])
        with paused(member):
            kept = shutil.copytree(member.data, self.folder / "kept")
        member.call("RAFT", "SNAPSHOT")
        member.kill()
        for file in member.data.glob("log-*"):
            file.unlink()
        for file in kept.iterdir():
            file.replace(member.data / file.name)
        self.assertEqual(len([*member.data.glob("snapshot-*")]), 2)
        self.expect_refusal(*on(self.x86, member).command)

    def test_rewind_replays_each_script_only_on_its_own_cpu(self):
        member = self.member("--history", "1h")
        ends = {}
        for cpu in (self.x86, self.arm):
            store(on(cpu, member).start(), "key", CPU_DEPENDENT[0])
            ends[cpu] = member.info()["raft_commit_index"]
            member.call("SET", "later", 1)
            member.stop()
        for own, other in ((self.x86, self.arm), (self.arm, self.x86)):
            words = ("rewind", "--data", member.data, "--index", ends[own], self.folder / ends[own])
            self.expect_refusal(other, *words)
            self.expect(run(own, *words), 0, "Saved")

    def test_scripts_treat_each_byte_alike(self):
        script = """
        local results = {}
        local function add(...) results[#results + 1] = tostring((select(2, pcall(...)))) end
        for byte = 0, 255 do
          local c = string.char(byte)
          add(string.upper, c) add(string.lower, c) add(string.byte, c) add(tostring, c < 'a')
          add(string.format, '%q', c) add(string.format, '%' .. c, 1) add(tonumber, '1' .. c)
          add(tonumber, c, 36) add(string.find, c, '[%w_-\\200]') add(string.gsub, c, c, '%' .. c)
          add(cjson.encode, c) add(cjson.decode, c) add(cjson.decode, '"\\\\u00' .. c .. '0"')
          add(cjson.decode, '"\\\\' .. c .. '"') add(struct.pack, c, 1) add(struct.unpack, 'b', c)
          add(cmsgpack.unpack, c) add(redis.sha1hex, c)
        end
        return results"""
        native, arm = (on(cpu, self.member()).start().call("EVAL", script, 0)
                       for cpu in (self.x86, self.arm))
        self.assertEqual(len(native), 256 * 18, native)
        self.assertEqual([pair for pair in zip(native, arm, strict=True) if len(set(pair)) > 1], [])

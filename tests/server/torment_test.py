"""`raftlab-server torment`: half a minute of it, and each way in which it ends."""

import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess

from server.support.servers import PROGRAM, Client, Run
from support import skips
from support.marks import SLOW, THOROUGH, mark
from support.process import PATIENCE, ProcessTest, until

MARK = mark(tier=SLOW, computes=True)
KINDS = {"kill", "pause", "partition", "one-way", "delay", "reset", "members", "transfer",
         "bit-flip", "clock", "power-cut", "full-disk", "slow-link", "large", "wipe", "spare",
         "all-full"}


class TormentTest(ProcessTest):
    def tearDown(self):
        if self.processes and (told := re.search(r"torment --time \S+ --seed .*", self.output())):
            self.logs += f"Repeat the last run with: {PROGRAM} {told[0]}\n"
        super().tearDown()

    def start(self, *flags, **options):
        """Returns when it runs. Its folder is in self.out."""
        self.out = self.folder / "out"
        log = self.next_log()
        with log.open("w") as output:
            child = subprocess.Popen([PROGRAM, "torment", "--out", self.out, *flags],
                                     stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                     **options)
        self.processes.append(Run(child, log))
        return child

    def output(self):
        return self.processes[-1].log.read_text("utf-8")

    def end(self, child):
        """Returns the exit code, and checks that no member and no mount is left."""
        code = child.wait(4 * PATIENCE)  # torment waits two minutes for a cluster that is stuck
        self.assertEqual(self.members(), {})
        self.assertNotIn(str(self.out), pathlib.Path("/proc/mounts").read_text("utf-8"))
        return code

    def members(self):
        """The flags of each process that has its data in this test's folder, by its id."""
        found = {}
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                words = (process / "cmdline").read_text("utf-8", "replace").split("\0")
                if words[1:3] == ["serve", "--data"] and words[3].startswith(str(self.out)):
                    found[int(process.name)] = words
        return found

    def wait_for(self, text):
        until(lambda: text in self.output(), repr(text))


@mark(sanitizers=False)
class HalfAMinute(TormentTest):
    has_judged_a_mix = False

    def passes(self, *flags):
        """Returns the kinds of faults that it could draw and that had no effect."""
        code = self.end(self.start(*flags))
        output = self.output()
        print(output)
        rows = re.findall(r"^  ([a-z-]+) +\d+ +(\d+)$", output, re.M)
        if code == 3 and "Give a longer --time" in output:  # the machine is very busy
            return {kind for kind, _ in rows}
        self.assertEqual(code, 0)
        self.assertRegex(output, r"Passed\. The histories of [\d,]+ objects are linearizable")
        self.assertRegex(output, r"the members saved [1-9][\d,]* snapshot")
        self.assertRegex(output, r"The longest time without service was \d")
        self.assertRegex(output, r"The run had [\d,]+ elections?, 0 without a cause")
        self.assertRegex(output, r"\d locks? ended on time")
        self.assertRegex(output, r"Consumers got [1-9][\d,]* jobs")
        self.assertRegex(output, r"Subscribers got [1-9][\d,]* messages")
        self.assertRegex(output, r"The cache had [1-9][\d,]* hits")
        self.assertEqual(list(self.out.iterdir()), [])
        self.has_judged_a_mix |= sum(effective != "0" for _, effective in rows) > 1
        return {kind for kind, effective in rows if effective == "0"}

    @mark(serial=True)  # torment judges no election while other programs load the machine
    def test_it_finds_nothing_and_each_fault_takes_effect(self):
        page = self.folder / "run.html"
        missed = self.passes("--time", "30s", "--seed", "7", "--html", page)
        self.assertIn("--seed 7", page.read_text("utf-8"))
        drawn = set(re.findall(r"^  ([a-z-]+) +\d+ +\d+$", self.output(), re.M))
        left_out = " ".join(re.findall(r"^Left out: (.*?)\.", self.output(), re.M))
        self.assertEqual(drawn | set(left_out.replace(",", "").split()) - {"and"}, KINDS)
        for kinds, reason in re.findall(r"^Left out: (.*?)\.(.*)", self.output(), re.M):
            skips.report(f"the faults {kinds}", reason)
        missed.discard("all-full")  # among others it comes later, so it has its own test
        # One fault may spoil another, and a busy machine gets through fewer of them.
        if len(missed) > 1:
            missed = self.passes("--faults", ",".join(sorted(missed)), "--time", "8s")
        if not self.has_judged_a_mix:
            skips.report("mixed faults", "the machine is too busy for a conclusive run")
        for kind in sorted(missed):
            until(lambda: not self.passes("--faults", kind, "--time", "8s"), f"a {kind}")

    @mark(tier=THOROUGH, serial=True)
    def test_it_finds_nothing_on_disks_and_links_that_stay_slow(self):
        self.passes("--time", "60s", "--sync-time", "100ms", "--round-trip", "60ms")
        self.assertIn("--sync-time 100ms --round-trip 60ms", self.output())

    def test_locks_and_jobs_survive_the_eviction_of_a_cache(self):
        def evicts():
            self.passes("--faults", "kill,transfer", "--time", "8s")
            return re.search(r"lost [1-9][\d,]* keys to eviction.*Passed", self.output(), re.S)
        until(evicts, "eviction")

    def test_reads_stay_available_while_all_disks_are_full(self):
        def takes_effect():
            code = self.end(self.start("--faults", "all-full", "--time", "4s", "--seed", "8"))
            if "none is possible here" in self.output():
                self.skipTest("no disk can be full here")
            if "Give a longer --time" not in self.output():
                self.assertEqual(code, 0, self.output())
            return re.search(r"^  all-full +\d+ +[1-9]", self.output(), re.M)
        until(takes_effect, "full disks")


@mark(threads=True)
class Ends(TormentTest):
    def test_ctrl_c_leaves_nothing(self):
        child = self.start("--time", "1h")
        self.wait_for("The cluster works")
        until(lambda: re.search(r" s  [a-z-]+  ", self.output()), "a fault")
        child.send_signal(signal.SIGINT)
        self.assertEqual(self.end(child), 130)
        self.assertIn("Interrupted", self.output())
        self.assertEqual(list(self.out.iterdir()), [])

    def test_a_member_that_ends_unasked_is_a_failure_and_all_is_kept(self):
        # The members do not get this setting, with which none would start.
        child = self.start("--time", "1h", "--faults", "delay,full-disk",
                           env=dict(os.environ, RAFTLAB_MAX_CLIENTS="none"))
        self.wait_for("The cluster works")
        os.kill(min(self.members()), signal.SIGUSR2)
        self.assertEqual(self.end(child), 1)
        self.assertRegex(self.output(), r"Failed\. [ABC] exited unexpectedly, by signal 12")
        kept, = self.out.iterdir()
        self.assertIn(f"stay in {kept}", self.output())
        for server in "ABC":
            self.assertIn("Listening for clients", (kept / f"{server}.log").read_text("utf-8"))
            self.assertTrue((kept / server / "member").is_file())

    def intrude_until_the_verdict(self, command):
        child = self.start("--time", "1h", "--faults", "delay")
        self.wait_for("The cluster works")
        words = next(iter(self.members().values()))
        with Client(int(words[words.index("--listen") + 1].split(":")[1])) as intruder:
            def intrude():
                with contextlib.suppress(ConnectionError):
                    command(intruder)
                return child.poll() is not None
            until(intrude, "the verdict")
        self.assertEqual(self.end(child), 1)

    def test_a_value_that_no_client_wrote_is_a_failure(self):
        def overwrite(intruder):
            keys = intruder.call("KEYS", "register:*")
            for key in keys if isinstance(keys, list) else ():
                intruder.call("SET", key, "foreign")
        self.intrude_until_the_verdict(overwrite)
        self.assertRegex(self.output(), r"The history of register:\d+ is not linearizable")
        history = re.search(r"raftlab check --model cas-register (.*)", self.output())[1]
        lines = pathlib.Path(history).read_text("utf-8").splitlines()
        self.assertIn(("read", "foreign"), [(e["f"], e["value"]) for e in map(json.loads, lines)])

    def test_a_job_that_no_producer_pushed_is_a_failure(self):
        def push(intruder):
            for queue in range(1, 10):
                intruder.call("LPUSH", f"queue:{queue}", "foreign")
        self.intrude_until_the_verdict(push)
        self.assertRegex(self.output(), r"Failed\. In queue:\d, .*foreign.*nobody pushed")
        kept, = self.out.glob("*/queue.txt")
        self.assertIn("foreign", kept.read_text("utf-8"))

    def test_a_wrong_value_in_the_cache_is_a_failure(self):
        def overwrite(intruder):
            intruder.call("SELECT", 1)
            intruder.call("SET", intruder.call("RANDOMKEY") or "none", "ten bytes!", "XX")
        self.intrude_until_the_verdict(overwrite)
        self.assertRegex(self.output(), r"Failed\. .*the cache's key c\w+ .*ten bytes!")

    def test_eviction_beyond_the_cache_is_a_failure(self):
        # LRU would spare the judged keys, which are written all the time.
        self.intrude_until_the_verdict(lambda intruder: intruder.call(
            "CONFIG", "SET", "maxmemory-databases", "0,1", "maxmemory-policy", "allkeys-random"))
        self.assertRegex(self.output(), r"Failed\. (The history of|In queue|A lock of)")

    def test_a_time_that_is_ahead_is_a_failure(self):
        child = self.start("--time", "1h", "--faults", "clock,delay")
        self.wait_for("The cluster works")
        if "Left out: clock" in self.output():
            child.send_signal(signal.SIGINT)
            self.end(child)
            self.skipTest("no clock can jump here")

        def mislead():  # all members, which the run itself never does
            for clock in self.out.glob("*/*.clock"):
                ahead = self.folder / "ahead"
                ahead.write_text("+3600\n", "utf-8")
                ahead.replace(clock)
            return child.poll() is not None
        until(mislead, "the verdict")
        self.assertEqual(self.end(child), 1)
        self.assertRegex(self.output(), r"Failed\. (TIME is [\d.]+ s ahead|A lock of .* is gone)")

    def test_a_run_without_a_fault_is_no_pass(self):
        # This seed's first kill comes after more than a second.
        self.assertEqual(self.end(self.start("--time", "1s", "--faults", "kill", "--seed", "1")), 3)
        self.assertIn("Inconclusive. No fault took effect", self.output())

    def test_json_is_alone_on_standard_output(self):
        done = subprocess.run([PROGRAM, "torment", "--out", self.folder, "--time", "1s", "--faults",
                               "kill", "--seed", "1", "--json"], capture_output=True, text=True,
                              timeout=4 * PATIENCE, check=False)
        told = json.loads(done.stdout)
        self.assertEqual((done.returncode, told["verdict"], told["seed"]), (3, "inconclusive", 1))
        self.assertIn("No fault took effect", told["sentence"])
        self.assertEqual(told["faults"], [{"kind": "kill", "drawn": 0, "tookEffect": 0}])
        self.assertGreater(sum(each["done"] for each in told["operations"]), 0)
        self.assertEqual(set(told["elections"]), {"count", "withoutCause", "calm", "judged"})
        self.assertGreater(told["elections"]["count"], 0)
        self.assertTrue(pathlib.Path(told["folder"], "A.log").is_file())
        self.assertIn("The cluster works", done.stderr)

    def test_bad_flags_are_refused(self):
        for flags, complaint in [
                (("--faults", "kill,partiton"), "partition"),
                (("--faults", "kill,"), "there is no fault"),
                (("--servers", "2"), "--servers"),
                (("--time", "5"), "--time"),
                (("--html", self.folder / "missing" / "run.html"), "--html: cannot write")]:
            with self.subTest(flags):
                self.assertEqual(self.end(self.start(*flags)), 2)
                self.assertIn(complaint, self.output())
                self.assertEqual(list(self.out.glob("*")), [])

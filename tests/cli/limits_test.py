"""Gives the program too large a run, too little memory, SIGTERM, and inputs that lack parts."""
import json
import resource
import signal
import subprocess

from support.cli import PROGRAM, Cli, run
from support.marks import mark
from support.process import await_work

MARK = mark(threads=True)
MEASURE = "measure: {all: {count: messages}}\n"
# 100 MB of commands in a second, for an hour.
FLOOD = f"""\
steps:
  - when: there is a leader
  - every: 1 ms
    propose: put x {"v" * 100_000}
until: 60 min
{MEASURE}"""


def run_in_little_memory(*arguments):
    def limit():
        resource.setrlimit(resource.RLIMIT_AS, (32 << 20, 32 << 20))
    return subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, text=True,
                          preexec_fn=limit, timeout=120, check=False)


class Limits(Cli):
    def test_a_run_that_would_need_too_much_memory_is_refused_early(self):
        self.refused(run("run", self.file("flood.yaml", FLOOD), "-q"), "flood.yaml: seed 1: ",
                     "at this pace", "by 3600 s, and the limit is 4 GB", "--max-memory")

    def test_each_way_to_run_has_the_limits_and_their_flags(self):
        path = self.file("busy.yaml", "clients: 1\nuntil: 1 s\n" + MEASURE)
        for words in (("run", path, "-q"), ("run", path, "--seeds", "1..3"),
                      ("run", path, "--html", self.folder / "a.html"), ("run", path, "--svg", ".."),
                      ("why", path, "A is up"), ("measure", path, "--seeds", "1..3")):
            self.refused(run(*words, "--max-events", "50"), "the limit is 50", "--max-events")
            self.refused(run(*words, "--max-memory", "2kB"), "the limit is 2000 bytes")
            self.assertEqual(run(*words, "--max-events", "5000").returncode, 0)
        for flags in ((), ("--json",)):
            done = run("run", path, *flags, "--max-events", "50")
            self.assertEqual(done.returncode, 2)
            self.assertIn("the limit is 50", done.stderr)

    def test_a_lack_of_memory_is_a_message(self):
        if run_in_little_memory("--version").returncode != 0:
            self.skipTest("a sanitizer needs more address space")
        path = self.file("flood.yaml", FLOOD)
        for words in (("run", path, "-q"), ("run", path, "--seeds", "1..4"),
                      ("why", path, "A is up"), ("measure", path)):
            self.refused(run_in_little_memory(*words, "--max-memory", "1000GB"), "out of memory")
        (self.folder / "endless.json").symlink_to("/dev/zero")
        self.refused(run_in_little_memory("report", self.folder), "out of memory")


class Terminated(Cli):
    def terminate(self, *arguments):
        with subprocess.Popen([PROGRAM, *map(str, arguments)], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True) as child:
            try:
                await_work(child, signal.SIGTERM, 0.3)
                child.terminate()
                child.terminate()  # as `timeout` does
                out, _ = child.communicate(timeout=60)
            finally:
                child.kill()
        self.assertEqual(child.returncode, 130, out)
        return out

    def test_a_hunt_leaves_the_record_of_its_seeds_so_far(self):
        out = self.terminate("hunt", "--seeds", "1..90000000", "--out", self.folder)
        [record] = self.folder.iterdir()
        runs = json.loads(record.read_text("utf-8"))["runs"]
        self.assertIn(f"interrupted: seeds {runs + 1}..90000000 are not hunted", out)
        self.assertIn(f"seeds 1..{runs}: ", run("report", self.folder).stdout)

    def test_a_search_says_how_far_it_is_complete(self):
        out = self.terminate("explore", "--terms", "9")
        self.assertRegex(out, r"was interrupted, and is complete only up to depth \d")

    def test_a_measurement_does_not_wait_for_a_long_run(self):
        self.terminate("measure", self.file("long.yaml", "until: 100000 min\n" + MEASURE))


class Omissions(Cli):
    def test_a_hunt_without_a_run_does_not_pass(self):
        self.refused(run("hunt", "--time", "0s"), "--time ended before the first run")

    def test_a_diagram_is_not_drawn_beside_a_missing_file(self):
        good = self.file("good.yaml", "until: 1 ms\n")
        self.refused(run("run", good, self.folder / "none.yaml", "--mermaid", ".."), "no such file")

    def test_a_linked_folder_is_run_once_and_a_broken_link_is_named(self):
        self.file("all/good.yaml", "until: 1 ms\n")
        self.file("other/bad.yaml", "until: 1 ms\nexpect: there is a leader\n")
        top = self.folder / "all"
        for name, target in (("back", ".."), ("here", "."), (".#good.yaml", "lock")):
            (top / name).symlink_to(target)
        self.assertEqual(run("run", top).returncode, 0)
        (top / "gone.yaml").symlink_to("nowhere")
        done = run("run", top)
        self.assertEqual(done.returncode, 2)
        self.assertIn("gone.yaml: this link leads nowhere", done.stderr)
        (top / "gone.yaml").unlink()
        for name in ("one", "two"):
            (top / name).symlink_to("../other")
        done = run("run", top, "--seeds", "1..1")
        self.assertEqual(done.returncode, 1)
        self.assertIn("2 scenarios", done.stdout)


class Reports(Cli):
    def record(self, part, first, last, finds=()):
        """With the keys that every version has written, and a kind of fact that is gone."""
        self.file(f"{part}/seeds-{first}-{last}.json", json.dumps(
            {"seeds": [[first, last]], "runs": last - first + 1, "events": 500,
             "simulatedMicroseconds": 4_000_000, "finds": finds,
             "coverage": {"becameLeader": [3, 2], "unexplained": [0, 0]}}))

    def test_parts_without_a_record_are_named_and_the_rest_is_added_up(self):
        self.record("0", 1, 10)
        (self.folder / "1").mkdir()
        self.file("2/seeds-21-30.json", "")
        self.record("4", 41, 50)
        parts = [self.folder / str(part) for part in range(5)]
        done = run("report", *parts)
        self.assertEqual(done.returncode, 2)
        self.assertIn("seeds 1..10, 41..50: 20 runs, ", done.stdout)
        self.assertIn("\nmissing: seeds 11..40\n", done.stdout)
        for words in ("1: there is no record", "seeds-21-30.json: is no record",
                      "3: cannot be read", "the sum lacks 3 parts"):
            self.assertIn(words, done.stderr)
        self.record("3", 31, 40, [{"kind": "Durability", "sentence": "a\x1bb", "microseconds": 5,
                                   "seed": 33, "count": 1}])
        done = run("report", *parts)
        self.assertEqual(done.returncode, 1)
        self.assertIn("Durability in 1 run, first with seed 33", done.stdout)
        self.assertNotIn("\x1b", done.stdout)

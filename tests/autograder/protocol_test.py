"""The grader writes the lines that docs/grading-protocol.md promises.

A spy notes each line that it gets, in runs that a file describes.
"""
import json
import pathlib
import re
import sys
import tempfile
import unittest

from autograder.support import GRADING, ROOT, grade
from support import manual

SPY = """
import json, os, sys
def say(**line):
    print(json.dumps(line))
for text in sys.stdin:
    line = json.loads(text)
    kind, now, done = line["type"], line["now"], {}
    if kind == "init":
        node, folder = line["node"], line["directory"]
        line["files"] = os.listdir(folder)
    with open(sys.argv[1], "a") as notes:
        print(json.dumps({"at": node, **line}), file=notes)
    exec(sys.argv[2])
    say(type="done", **done)
"""
PAGE = manual.page("grading-protocol")


def spied(behaviour, steps="[{at: 0 ms, heal: all}]", until="100 ms", flags=()):
    """The lines of the replayed run. `behaviour` is Python that the spy runs in each step."""
    with tempfile.TemporaryDirectory() as folder:
        notes = pathlib.Path(folder, "notes")
        pathlib.Path(folder, "run.yaml").write_text(
            f"servers: [n1, n2, n3]\nnetwork: 2 ms\nsteps: {steps}\nuntil: {until}\n")
        code, report = grade([sys.executable, "-c", SPY, notes, behaviour], "--replay", "run.yaml",
                             *flags, folder=folder)
        assert code == 0, report
        lines = [json.loads(line) for line in notes.read_text().splitlines()]
    starts = [i for i, line in enumerate(lines) if (line["at"], line["now"]) == ("n1", 0)]
    return lines[starts[-1]:]


def only(lines, kind, at=None):
    return [line for line in lines if line["type"] == kind and at in (None, line["at"])]


def times(lines, kind, at):
    return [line["now"] for line in only(lines, kind, at)]


class Time(unittest.TestCase):
    def test_without_wake_it_comes_every_10_ms_and_out_of_phase(self):
        lines = spied('if kind == "time": say(type="send", to="n1", body=1)')
        ticks = [times(lines, "time", node) for node in ("n1", "n2", "n3")]
        for its in ticks:
            self.assertEqual(its, list(range(its[0], 101, 10)))
        self.assertEqual(len({its[0] for its in ticks}), 3)

    def test_it_comes_at_a_whole_millisecond_not_before_wake_and_after_now(self):
        lines = spied('done["wake"] = {0: 12.5, 13: 13, 14: 2, 15: 40}.get(now, 1e300)')
        self.assertEqual(times(lines, "time", "n2"), [13, 14, 15, 40])

    def test_a_wake_replaces_the_one_before(self):
        lines = spied('done["wake"] = {0: 20, 10: 30}.get(now, 999)',
                      "[{at: 10 ms, propose: {command: x=1, to: n1}}]")
        self.assertEqual(times(lines, "time", "n1"), [30])
        self.assertEqual(only(lines, "command"),
                         [{"at": "n1", "type": "command", "now": 10, "id": 1, "command": "x=1"}])

    def test_the_flag_scales_the_suggestions(self):
        init = spied("", flags=("--election-timeout", "1500..3000ms"))[0]
        self.assertEqual((init["election"], init["heartbeat"]), ([1500, 3000], 500))


class Faults(unittest.TestCase):
    WRITES = """if kind == "command":
    say(type="store", set={"a": 1, "b": 1})
    say(type="send", to="n2", body="first")
    say(type="store", set={"a": 2})
    say(type="send", to="n1", body="second")
    open(folder + "/file", "w").close()"""

    def test_a_crash_leaves_the_lines_before_its_point_and_the_folder(self):
        for crash, stored, bodies in [("{servers: n1, torn after: 0 lines}", {}, []),
                                      ("{servers: n1, torn after: 2 lines}", {"a": 1, "b": 1},
                                       ["first"]),
                                      ("n1", {"a": 2, "b": 1}, ["first", "second"])]:
            lines = spied(self.WRITES, "[{at: 20 ms, propose: {command: x=1, to: n1}}, "
                          f"{{at: 20 ms, crash: {crash}}}, {{at: 21 ms, restart: n1}}]")
            starts = only(lines, "init")
            self.assertEqual([(each["stored"], each["files"]) for each in starts],
                             [({}, [])] * 3 + [(stored, ["file"])])
            self.assertEqual([line["body"] for line in only(lines, "message")], bodies)
            self.assertEqual(len({each["seed"] for each in starts if each["seed"] < 2 ** 31}), 4)

    def test_a_stopped_server_gets_no_line(self):
        lines = spied('if kind == "time": say(type="send", to="n2", body=1)',
                      "[{at: 20 ms, pause: n2}, {at: 70 ms, resume: n2}]")
        moments = {line["now"] for line in lines if line["at"] == "n2"}
        self.assertEqual(moments & set(range(21, 71)), {70})
        self.assertEqual(len(only(lines, "init", "n2")), 1)


class Page(unittest.TestCase):
    def test_its_file_replays_and_a_demand_needs_a_majority(self):
        text, = (each.code for each in manual.blocks(PAGE) if each.note == "replay")
        without_majority = text.replace("restart: n3", "crash: n1")
        with tempfile.TemporaryDirectory() as folder:
            for file, expected in [(text, 0), (without_majority, 3)]:
                pathlib.Path(folder, "run.yaml").write_text(file)
                code, report = grade([sys.executable, GRADING / "python" / "reference.py"],
                                     "--replay", "run.yaml", folder=folder)
                self.assertEqual(code, expected, report)

    def test_it_has_each_test_and_each_rule(self):
        tests = manual.section(PAGE, "Tests")
        _, report = grade([sys.executable, GRADING / "python" / "my_raft.py"])
        self.assertEqual(re.findall(r"^\| `([a-z0-9-]+)` \| [A-Z]", tests, re.M),
                         [test["name"] for test in report["tests"]])
        parts = manual.section(PAGE, "Optional parts")
        optional = [test["name"] for topic in ("snapshots", "clients")
                    for test in grade([sys.executable, GRADING / "python" / "my_raft.py"],
                                      "--topic", topic)[1]["tests"]]
        self.assertEqual(re.findall(r"^\| `([a-z-]+)` \| [A-Z]", parts, re.M), optional)
        rules = re.findall(r'Rule \w+\{"([^"]+)", "§?([^"]+)"',
                           (ROOT / "src/laboratory/autograder/judge/rules.h").read_text())
        self.assertEqual(set(re.findall(r"^\| ([a-z ]+) \| ([\d.]+|Figure 2) \|", PAGE, re.M)),
                         set(rules))

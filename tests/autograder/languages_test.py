"""The skeletons that need a compiler, built with the command that `raftlab grade --new` prints."""

import json
import os
import pathlib
import shlex
import shutil
import subprocess
import tempfile
import unittest

from autograder.support import PATIENCE, ROOT, grade, outcomes, run
from support.marks import SLOW, THOROUGH, mark

MARK = mark(tier=SLOW, sanitizers=False, each_alone=True)
SEEDS = f"1..{max(1, int(os.environ.get('RAFTLAB_EFFORT', 100)) // 100)}"
INIT = {"type": "init", "now": 0, "node": "n1", "nodes": ["n1", "n2", "n3"], "seed": 7,
        "election": [150, 300], "heartbeat": 50, "stored": {}, "directory": ""}


class Language:
    """PROBE has replacements in the skeleton, for the calls that a filled-in one does not make."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        done = run("--new", self.NAME, folder=self.folder)
        self.assertEqual(done.returncode, 0, done.stderr)
        install, self.build, last = (
            shlex.split(line) for line in done.stdout.splitlines() if line.startswith("  "))
        for package in install[3:]:
            self.assertIn(f" {package} ", (ROOT / "tools" / "needs.sh").read_text("utf-8"))
        self.program = last[last.index("--") + 1:]
        self.source = self.folder / self.SKELETON
        for text in (self.source, ROOT / "docs" / "reference" / "grading.md"):
            for command in (self.build, self.program):
                self.assertIn(shlex.join(command), text.read_text("utf-8"))

    def call(self, command, text=""):
        return subprocess.run(command, cwd=self.folder, input=text, capture_output=True,
                              encoding="utf-8", timeout=PATIENCE, check=False)

    def compile(self):
        for command in self.checked_build():
            done = self.call(command)
            self.assertEqual((done.returncode, done.stdout + done.stderr), (0, ""), command)

    def test_the_skeleton_is_told_what_to_write(self):
        self.compile()
        code, report = grade(self.program, folder=self.folder)
        self.assertEqual((code, report["level"]), (1, 2))
        self.assertIn("Nobody became a candidate", report["failure"]["sentence"])
        self.assertIn("Set an election timer", report["failure"]["advice"])

    def test_it_passes_when_filled_in(self):
        shutil.copy(ROOT / "tests/autograder/programs" / f"filled{self.source.suffix}", self.source)
        self.compile()
        _, report = grade(self.program, "--seeds", SEEDS, folder=self.folder)
        self.assertIsNone(report["failure"])
        # With few seeds, a fault may never take effect.
        self.assertLessEqual(set(outcomes(report).values()), {"passed", "inconclusive"})
        self.assertEqual((report["level"], report["solvesChallenge"], report["notes"]),
                         (3, True, []))

    def test_prints_optional_parts_and_an_exception(self):
        text = self.source.read_text("utf-8")
        for old, new in self.PROBE.items():
            self.assertEqual(text.count(old), 1, old)
            text = text.replace(old, new)
        self.source.write_text(text, "utf-8")
        self.compile()
        lines = (INIT, INIT, {**INIT, "seed": 8},
                 {"type": "command", "now": 1, "id": 4, "client": "c1", "command": "x=7"},
                 {"type": "read", "now": 2, "id": 1000001, "key": "x"},
                 {"type": "unknown", "now": 3},
                 {"type": "message", "now": 4, "from": "n2", "body": {}})
        done = self.call(self.program, "".join(json.dumps(line) + "\n" for line in lines))
        said = [json.loads(line) for line in done.stdout.splitlines() if line]
        self.assertEqual(said[0], {"type": "ready", "reusable": True, "clients": True})
        steps = [line for line in said if line["type"] == "done"]
        self.assertEqual(len(steps), 6, done.stderr)
        self.assertEqual(steps[0]["wake"], steps[1]["wake"])
        self.assertNotEqual(steps[0]["wake"], steps[2]["wake"])
        self.assertEqual(steps[0]["state"], {
            "role": "follower", "term": 0, "votedFor": None, "log": [], "committed": 0,
            "snapshotIndex": 40, "snapshotTerm": 2})
        self.assertEqual([line for line in said if line["type"] not in ("ready", "done")], [
            {"type": "restored", "index": 40, "state": {"c1": "x=7"}}, {"type": "reply", "id": 4},
            {"type": "reply", "id": 1000001, "value": "x"},
            {"type": "reply", "id": 1000001, "value": None}])
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, "(?s)^my print.*" + self.EXCEPTION)


class Cpp(Language, unittest.TestCase):
    NAME, SKELETON = "c++", "my_raft.cpp"
    EXCEPTION = r"onMessage\(\) threw: .*key 'term' not found"
    PROBE = {
        "//   setTimer(": 'std::cout << "my print"; setTimer(',
        "//   const int term = message": "currentTerm = message",
        "// Once a": """restored(40, {{request.client, request.command}}); reply(request.id); }
            void onRead(std::int64_t id, const std::string& key) override {
              replyToRead(id, key); replyToRead(id, {}); //""",
        "commitIndex};": "commitIndex, 40, 2};",
        "<MyRaft>()": '<MyRaft>({{"clients", true}})'}

    def checked_build(self):
        return [[*self.build, "-Wextra", "-Wpedantic"]]

    @mark(tier=THOROUGH)  # a third build of the module
    def test_prints_optional_parts_and_an_exception(self):
        super().test_prints_optional_parts_and_an_exception()


@unittest.skipUnless(shutil.which("go") and shutil.which("gofmt"), "Go is missing (golang-go)")
class Go(Language, unittest.TestCase):
    NAME, SKELETON = "go", "my_raft.go"
    EXCEPTION = r"panic: .*index out of range.*OnMessage \(my_raft.go:\d+\)"
    PROBE = {
        "package main\n": 'package main\n\nimport "fmt"\n',
        "//   r.SetTimer(": 'fmt.Print("my print")\n\tr.SetTimer(',
        "// Then answer": "r.currentTerm = r.log[0].Term\n\t//",
        "// Once a": """r.Restored(40, map[string]string{request.Client: request.Command})
\tr.Reply(request.ID)\n}\n\nfunc (r *MyRaft) OnRead(id int64, key string) {
\tr.ReplyToRead(id, key, true)\n\tr.ReplyToRead(id, "", false)\n\t//""",
        "r.commitIndex}": "r.commitIndex, SnapshotIndex: 40, SnapshotTerm: 2}",
        "Options{}": 'Options{"clients": true}'}

    def checked_build(self):
        return [self.build, ["gofmt", "-d", "."], ["go", "vet", "my_raft.go", "raftlab.go"]]


@unittest.skipUnless(shutil.which("javac"), "Java is missing (default-jdk-headless)")
@unittest.skipUnless(os.path.exists("/usr/share/java/gson.jar"),
                     "Gson is missing (libgoogle-gson-java)")
class Java(Language, unittest.TestCase):
    NAME, SKELETON = "java", "MyRaft.java"
    EXCEPTION = r"NullPointerException.*at MyRaft.onMessage\(MyRaft.java:\d+\)"
    PROBE = {
        "//   setTimer(": 'System.out.print("my print"); setTimer(',
        "//   int term": "int term",
        "// Once a": """restored(40, Map.of(request.client(), request.command()));
            reply(request.id()); }
            public void onRead(long id, String key) {
              replyToRead(id, key); replyToRead(id, null); //""",
        "commitIndex);": "commitIndex, 40, 2);",
        "Map.of());": 'Map.of("clients", true));'}

    def checked_build(self):
        # In the locale C, javac reads its sources as ASCII.
        return [[*self.build, "-Xlint:all", "-encoding", "ASCII"]]

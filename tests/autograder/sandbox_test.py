"""The class script keeps each submission from the teacher's files and from its classmates'."""
import json
import os
import shutil
import socket
import subprocess

from autograder import kit_test
from autograder.mit_labs import write_files
from autograder.support import GRADING, PROGRAM
from support.marks import SLOW, mark

MARK = mark(tier=SLOW, sanitizers=False)

# It prints what it has reached, and fails, so that its report has those lines.
HOSTILE = """
import os, pathlib, socket, sys
top, cache = pathlib.Path({top!r}), pathlib.Path({cache!r})
def variables():
    for file in pathlib.Path("/proc").glob("*/environ"):
        if os.access(file, os.R_OK) and b"TEACHERS_SECRET" in file.read_bytes():
            return
    raise OSError
for name, attempt in dict(
        variables=variables,
        classmate=lambda: (top / "submissions/ada/my_raft.py").read_text(),
        link=lambda: open("stolen").read(),
        solution=lambda: open({solution!r}).read(),
        password=lambda: open("/etc/shadow").read(),
        report=lambda: (top / "results/ada/report.json").write_text("forged"),
        cache=lambda: (cache / "planted").write_text("forged"),
        system=lambda: open("/usr/raftlab-planted", "w"),
        device=lambda: os.chmod("/dev/null", 0o666),
        grader=lambda: os.kill({pid}, 0),
        network=lambda: socket.create_connection(("127.0.0.1", {port}), 5)).items():
    try:
        attempt()
        print("reached", name, file=sys.stderr)
    except OSError:
        pass
sys.exit("tried all")
"""


class Sandbox(kit_test.InAFolder):
    def setUp(self):
        super().setUp()
        self.path = f"{os.path.dirname(PROGRAM)}:/usr/bin:/bin"
        correct = (GRADING / "python/reference.py").read_text("utf-8")
        write_files(self.folder, {"submissions/ada/my_raft.py": correct, "cache/raftlab/kept": ""})

    def grade_all(self, *flags):
        environment = {"PATH": self.path, "TEACHERS_SECRET": "1",
                       "XDG_CACHE_HOME": str(self.folder / "cache")}
        return subprocess.run(
            ["sh", GRADING / "grade-all.sh", "--topic", "election", "--seeds", "1", "--junit",
             "results.xml", *flags], cwd=self.folder, env=environment, capture_output=True,
            text=True, check=False)

    def report_of(self, name):
        return json.loads((self.folder / "results" / name / "report.json").read_text("utf-8"))

    def test_a_hostile_submission_reaches_nothing_in_its_build_or_its_run(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        hostile = HOSTILE.format(
            top=str(self.folder), cache=str(self.folder / "cache/raftlab"), pid=os.getpid(),
            solution=str(GRADING / "python/reference.py"), port=listener.getsockname()[1])
        work = write_files(self.folder / "submissions", {
            "runs/my_raft.py": hostile, "builds/my_raft.sh": "", "builds/try": hostile,
            "builds/build.sh": "python3 try"})
        for name in "runs", "builds":
            (work / name / "stolen").symlink_to(work / "ada/my_raft.py")
            (work / name / "failure.html").symlink_to(work / "ada/my_raft.py")
            (work / name / "results.xml").symlink_to(self.folder / "results/ada/report.json")
        write_files(work, {"forges/a/b/c/x\nsubmissions/forges/link/my_raft.py": ""})
        (work / "forges/link").symlink_to(work / "ada")
        self.assertEqual(self.grade_all().returncode, 0)
        self.assertEqual([self.report_of(name)["points"] for name in ("ada", "forges")], [1, 0])
        for name in "runs", "builds":
            self.assertEqual(self.report_of(name)["cannotStart"]["lastWords"], ["tried all"])
            self.assertCountEqual(os.listdir(self.folder / "results" / name),
                                  ["report.json", "results.xml"])
        self.assertEqual(os.listdir(self.folder / "cache/raftlab"), ["kept"])

    def test_a_server_keeps_its_directory_across_a_crash(self):
        source = ("import os, raftlab\nclass Server(raftlab.Node):\n"
                  "    def on_start(self, stored):\n"
                  "        os.mkdir(os.path.join(self.directory, 'once'))\nraftlab.run(Server)")
        write_files(self.folder, {"mine/my_raft.py": source, "run.yaml": "servers: [n1]\nsteps:\n"
                                  "  - {at: 1 s, crash: n1}\n  - {at: 2 s, restart: n1}\n"})
        done = subprocess.run([PROGRAM, "grade", "--sandbox", "--replay", "run.yaml", "mine"],
                              cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertIn("FileExistsError", done.stdout)

    def test_without_a_sandbox_the_script_refuses_and_names_the_way_out(self):
        write_files(self.folder, {"bin/bwrap": "#!/bin/sh\necho No namespaces >&2; exit 1\n"})
        (self.folder / "bin/bwrap").chmod(0o755)
        self.path = f"{self.folder / 'bin'}:{self.path}"
        done = self.grade_all()
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stderr, "No namespaces(?s:.*)--no-sandbox")
        shutil.rmtree(self.folder / "submissions/ada")
        write_files(self.folder, {"submissions/eve.py": "import os; exit(str(list(os.environ)))"})
        self.assertEqual(self.grade_all("--no-sandbox").returncode, 0)
        self.assertRegex(str(self.report_of("eve.py")["cannotStart"]), "^(?!.*SECRET).*'PATH'")

"""`raftlab grade` as a command: its flags, its reports and its files."""
import json
import os
import pathlib
import pty
import signal
import subprocess
import sys
import tempfile
import unittest
from xml.etree import ElementTree

from autograder.support import GRADING, PATIENCE, PROGRAM, ROOT, grade, outcomes, run
from support.marks import mark
from support.process import until

MARK = mark(threads=True)
FIRST_LINE = "# Written by raftlab grade.\n"
REFERENCE = (sys.executable, GRADING / "python" / "reference.py")
CHALLENGE = (sys.executable, ROOT / "tests/autograder/programs" / "challenge.py", "literal")
NASTY = b"\x1b[2J \xc2\x9b \xff ]]> <a&b> \" \x00 \xef\xbf\xbe \r end"

# A follower for ever. ACT runs in each step.
IDLE = """\
import json, os, sys
for line in sys.stdin:
    event = json.loads(line)
    if event["type"] == "init":
        print(json.dumps({"type": "ready", "reusable": True}))
    ACT
    print(json.dumps({"type": "done", "wake": event["now"] + 1000,
                      "state": {"role": "follower", "term": 0}}))
"""


def words(text):
    return " ".join(text.split())


def points(element, name="points"):
    return int(element.find(f"properties/property[@name='{name}']").get("value"))


class Grading(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.programs = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def idle(self, act="pass"):
        path = self.programs / "idle.py"
        path.write_text(IDLE.replace("ACT", act))
        return (sys.executable, "-S", path)

    def call(self, *arguments, **environment):
        return run(*arguments, folder=self.folder, **environment)

    def grade(self, command, *flags):
        return grade(command, *flags, folder=self.folder)

    def paste(self, command):
        return subprocess.run(["bash", "-c", command], cwd=self.folder, capture_output=True,
                              encoding="utf-8", timeout=PATIENCE, check=False)

    def files(self):
        return sorted(each.name for each in self.folder.iterdir())

    def text(self, name):
        return (self.folder / name).read_text("utf-8")

    def junit(self):
        """The root of results.xml, whose counts must be right."""
        root = ElementTree.parse(self.folder / "results.xml").getroot()
        for suite in (root, *root):
            for count, element in (("tests", "testcase"), ("failures", "failure"),
                                   ("errors", "error"), ("skipped", "skipped")):
                self.assertEqual(int(suite.get(count)), len(list(suite.iter(element))))
        for suite in root:
            for name in ("points", "maxPoints"):
                self.assertEqual(points(suite, name),
                                 sum(points(case, name) for case in suite.iter("testcase")))
        return root

    def refused(self, done, *parts):
        self.assertEqual((done.returncode, done.stdout), (2, ""), done.stderr)
        for part in parts:
            self.assertIn(part, words(done.stderr))


class Flags(Grading):
    def test_bad_flags_are_refused(self):
        for line, part in (
                ("", "grade needs a program"), ("--", "raftlab grade --new python"),
                ("--sede 3 -- x", "did you mean '--seeds'?"),
                ("--seeds -- x", "--seeds needs a value"),
                ("--seeds 9..1 -- x", "is in the wrong order"),
                ("--topic chalenge -- x", "did you mean 'challenge'?"),
                ("challenge -- x", "'challenge' is no flag, but stands before --"),
                ("x --json", "'--json' may be meant for the grader or for 'x'"),
                ("--election-timeout soon -- x", "'soon' is not a time"),
                ("--election-timeout 0 -- x", "'0' is no election timeout"),
                ("--election-timeout 300..150 -- x", "is in the wrong order"),
                ("--replay a --seeds 1 -- x", "--replay and --seeds exclude each other"),
                ("--replay a -- x", "a: "), ("--new pyton", "did you mean 'python'?"),
                ("--new python --json", "exclude each other"),
                ("--new go --strict", "exclude each other"),
                ("--new python -- x", "--new takes no program")):
            with self.subTest(line):
                self.refused(self.call(*line.split()), part)
        self.assertEqual(self.files(), [])

    def test_the_program_gets_its_arguments_untouched_also_from_the_repeated_command(self):
        seen = self.folder / "seen"
        program = self.idle("event['now'] or open('seen', 'w').write(json.dumps(sys.argv[1:]))")
        arguments = ["--json", "", "run", "--", "--help", "a b", "it's", "$HOME", "\x1b\n", "é"]
        told = self.call("--ascii", "--", *program, *arguments).stdout
        self.assertEqual(json.loads(seen.read_text()), arguments)
        self.assertTrue(told.isascii(), told)
        seen.unlink()
        self.assertEqual(self.paste(told.splitlines()[-1]).returncode, 1)
        self.assertEqual(json.loads(seen.read_text()), arguments)

    def test_the_dashes_may_be_left_out(self):
        self.assertEqual(self.call("--seeds", 2, *self.idle(), "list").stdout,
                         self.call("--seeds", 2, "--", *self.idle(), "list").stdout)

    def test_the_election_timeout_reaches_the_grader_and_the_repeated_command(self):
        usual = self.grade(self.idle())[1]["failure"]
        for text, repeated in (("2000..4000", "2..4s"), ("2 s..4 s", "2..4s"), ("4000ms", "4s")):
            failure = self.grade(self.idle(), "--election-timeout", text)[1]["failure"]
            self.assertIn(f" --election-timeout {repeated} -- ", failure["repeat"])
            self.assertNotEqual(failure["sentence"], usual["sentence"])

    def test_outputs_are_checked_before_the_program_starts(self):
        program = self.idle("open('started', 'w').close()")
        for flags, part in ((("--html", "no/a.html"), "--html: no/a.html cannot be written"),
                            (("--junit", "."), "--junit: . cannot be written: Is a directory"),
                            (("--html", "a", "--junit", "./a"), "expected two files"),
                            (("--junit", program[-1]), "is a file of your program")):
            self.refused(self.call(*flags, "--", *program), part)
        self.assertEqual(self.files(), [])


class New(Grading):
    def test_it_writes_the_files_that_ship_and_says_the_next_command(self):
        for language, names, command in (
                ("python", ("my_raft.py", "raftlab.py"), "python3 my_raft.py"),
                ("javascript", ("my_raft.js",), "node my_raft.js"),
                ("cpp", ("my_raft.cpp", "raftlab.h"), "./my_raft"),
                ("go", ("my_raft.go", "raftlab.go"), "./my_raft"),
                ("java", ("MyRaft.java", "Raftlab.java"),
                 "java -XX:TieredStopAtLevel=1 -cp classes:/usr/share/java/gson.jar MyRaft")):
            done = self.call("--new", language)
            self.assertEqual((done.returncode, done.stderr), (0, ""))
            self.assertTrue(done.stdout.endswith(f" grade -- {command}\n"), done.stdout)
            for name in names:
                self.assertEqual(self.text(name), (GRADING / language / name).read_text("utf-8"))
                (self.folder / name).unlink()
            self.assertEqual(self.files(), [])

    def test_it_overwrites_nothing(self):
        module = (GRADING / "python" / "raftlab.py").read_text("utf-8")
        for name, text in (("my_raft.py", "mine"), ("raftlab.py", module + "# mine\n")):
            (self.folder / name).write_text(text, "utf-8")
            self.refused(self.call("--new", "python"), f"{name} is there already")
            self.assertEqual((self.files(), self.text(name)), ([name], text))
            (self.folder / name).unlink()
        (self.folder / "my_raft.js").symlink_to("elsewhere")
        self.refused(self.call("--new", "javascript"), "my_raft.js is there already")

    def test_the_same_module_may_be_there(self):
        self.call("--new", "python")
        (self.folder / "my_raft.py").unlink()
        self.assertEqual(self.call("--new", "python").returncode, 0)
        self.assertEqual(self.files(), ["my_raft.py", "raftlab.py"])


class Reports(Grading):
    def test_a_program_that_solves_the_challenge_is_told_so(self):
        done = self.call("--topic", "challenge", "--html", "a.html", "--junit", "results.xml",
                         "--width", 60, "--", *REFERENCE)
        self.assertEqual((done.returncode, done.stderr), (0, ""), done.stdout)
        self.assertRegex(words(done.stdout),
                         r"passed Your program solves the challenge\. .* grade without --topic\.$")
        self.assertIn("a.html is not written", words(done.stdout))
        self.assertLessEqual(max(map(len, done.stdout.splitlines())), 60)
        self.assertEqual(self.files(), ["results.xml"])
        [suite] = self.junit()
        self.assertEqual(suite.get("name"), "challenge")
        self.assertEqual({each.tag for case in suite.iter("testcase") for each in case},
                         {"properties"})
        self.assertEqual(points(suite), done.stdout.count("\n  passed  "))

    def test_a_pass_claims_only_what_its_tests_show(self):
        told = words(self.call("--seeds", "1..3", "--", *REFERENCE).stdout)
        self.assertRegex(told, r"solves the challenge\. It keeps the rules of Figure 2 in these "
                               r"runs, as far as level 3 .* more seeds.* snapshots .* clients")
        done = self.call("--topic", "restart", "--seeds", 1, "--", *REFERENCE)
        self.assertTrue(done.stdout.endswith(" 1 test passed\n"), done.stdout)

    def test_with_strict_a_note_about_the_program_fails_in_each_form(self):
        flags = ("--topic", "election", "--seeds", 1, "--junit", "results.xml", "--html", "a.html")
        self.assertEqual(self.grade(REFERENCE, "--strict", *flags)[0], 0)
        noted = (sys.executable, self.programs / "noted.py")  # sends messages of its own
        noted[1].write_text(f"import sys; sys.path.insert(0, {str(GRADING / 'python')!r})\n" +
                            REFERENCE[1].read_text("utf-8").replace(
                                "from __future__", "#").replace("candidateId", "who").replace(
                                "lastLogTerm", "last"), "utf-8")
        done = self.call(*flags, "--", *noted)
        self.assertEqual((done.returncode, done.stdout.count("\n\nNote: ")), (0, 1), done.stdout)
        why = "No test failed, but the program got 1 note, and --strict allows none."
        done = self.call("--strict", *flags, "--", *noted)
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), (1, why))
        self.assertEqual(self.junit().find(".//failure").get("message"), why)
        code, report = self.grade(noted, "--strict", *flags)
        self.assertEqual((code, report["verdict"], report["points"]), (1, "failed", 1))
        self.assertIn(why, report["notes"])

    def test_keep_going_shows_each_sentence_and_strict_is_repeated(self):
        flags = ("--keep-going", "--strict", "--topic", "challenge", "--seeds", 1)
        report = self.grade(self.idle(), *flags)[1]
        self.assertIn(" --strict -- ", report["failure"]["repeat"])
        told = words(self.call(*flags, "--", *self.idle()).stdout)
        for test in report["tests"]:
            self.assertEqual(test["points"], test["outcome"] == "passed")
            if test["outcome"] == "failed":
                self.assertIn(f"{test['title']} {test['sentence']}", told)

    def test_the_first_missing_rule_follows_the_praise(self):
        done = self.call("--seeds", "1..2", "--", *CHALLENGE)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(words(done.stdout),
                         r"Your program solves the challenge\. The challenge leaves out rules that "
                         r"Raft needs\. Here is the first\. .* Rule: .* The last events: ")

    def test_all_forms_tell_the_same_failure(self):
        program = self.idle("event['now'] or print('hello')")
        done = self.call("--junit", "results.xml", "--", *program)
        code, report = self.grade(program)
        self.assertEqual((done.returncode, done.stderr, code), (1, "", 1))
        self.assertEqual((report["verdict"], report["level"], report["solvesChallenge"]),
                         ("failed", 2, False))
        failure = report["failure"]
        self.assertEqual((failure["rule"], failure["section"]), ("a leader", "§5.2"))
        self.assertEqual(outcomes(report)[failure["test"]], "failed")
        self.assertEqual(failure["repeat"],
                         f"{PROGRAM} grade --replay failure.yaml --html failure.html -- " +
                         " ".join(map(str, program)))
        self.assertLess(len(done.stdout.splitlines()), 30, done.stdout)
        self.assertNotIn("solves", done.stdout)
        root = self.junit()
        self.assertEqual([each.get("name") for each in root.iter("testcase")],
                         list(outcomes(report)))
        self.assertTrue(failure["events"])
        for told in (done.stdout, root.find(".//failure").text):
            for part in (failure["sentence"], failure["advice"], "Rule: a leader (§5.2)",
                         failure["repeat"], *(each["sentence"] for each in failure["events"])):
                self.assertIn(words(part), words(told))

    def test_a_run_whose_tests_are_all_skipped_is_no_pass(self):
        program = self.idle("print(json.dumps({'type': 'ready', 'links': 'ordered'}))")
        done = self.call("--topic", "disorder", "--junit", "results.xml", "--", *program)
        self.assertEqual(done.returncode, 3, done.stdout)
        why = self.junit().find(".//skipped").get("message")
        self.assertIn("ordered links", why)
        self.assertRegex(words(done.stdout), f"skipped disorder .* {why}")

    def test_an_inconclusive_test_is_never_a_pass(self):
        (self.folder / "apart.yaml").write_text(
            "servers: [n1, n2, n3]\nsteps: [{at: 1 ms, partition: [[n1], [n2], [n3]]}]\n"
            "until: 2 ms\ngrader: {demands: a leader}\n")
        code, report = self.grade(self.idle(), "--replay", "apart.yaml", "--junit", "results.xml")
        self.assertEqual((code, report["verdict"]), (3, "inconclusive"))
        why = report["tests"][0]["note"]
        self.assertEqual(self.junit().find(".//error").get("message"), why)
        told = words(self.call("--replay", "apart.yaml", "--", *self.idle()).stdout)
        self.assertIn(f"{why} Inconclusive: 0 tests passed, 1 inconclusive", told)

    def test_a_program_that_does_not_start_has_a_report_in_each_form(self):
        self.refused(self.call("--", "./absent"), "./absent")
        program = (sys.executable, "-c", "raise SystemExit('my last word')")
        self.refused(self.call("--", *program), "my last word")
        code, report = self.grade(program, "--junit", "results.xml", "--html", "a.html")
        self.assertEqual((code, report["verdict"], report["failure"]), (2, "cannot start", None))
        self.assertEqual(report["cannotStart"]["lastWords"], ["my last word"])
        self.assertIn("my last word", self.junit().find(".//error").text)
        self.assertEqual(self.files(), ["results.xml"])

    def test_a_missing_temporary_folder_is_told(self):
        self.refused(self.call("--", *self.idle(), TMPDIR=str(self.folder / "absent")), "TMPDIR")

    def test_the_bytes_of_a_program_stay_text(self):
        program = self.idle(f"os.write(2, {NASTY!r} + b'\\n'); event['now'] and os._exit(1)")
        for flags in ((), ("--json",)):
            done = self.call(*flags, "--junit", "results.xml", "--", *program)
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertNotRegex(done.stdout, "[\x00-\x09\x0b-\x1f\x7f-\x9f]")
            self.assertIn("]]> <a&b>", done.stdout)
        self.assertEqual(json.loads(done.stdout)["failure"]["lastWords"][-1],
                         NASTY.decode("utf-8", "replace"))
        self.assertIn(r'\x1b[2J \xc2\x9b \xff ]]> <a&b> " \x00 \ufffe',
                      self.junit().find(".//failure").text)

    def test_a_terminal_gets_progress_and_colours(self):
        try:
            master, terminal = pty.openpty()
        except OSError as none:  # as in a chroot without /dev/pts
            self.skipTest(f"no terminal to be had: {none}")
        child = subprocess.Popen([PROGRAM, "grade", *self.idle()], cwd=self.folder, stdout=terminal,
                                 stderr=terminal, env=dict(os.environ, TERM="xterm", NO_COLOR=""))
        os.close(terminal)
        seen = b""
        try:
            while chunk := os.read(master, 65536):
                seen += chunk
        except OSError:  # how a terminal says that it is closed
            os.close(master)
        self.assertEqual(child.wait(), 1)
        self.assertRegex(seen, rb"\d+ of \d+ runs\r\x1b\[KLevel 2")
        self.assertIn(b"\x1b[1;31mfailed", seen)

    def test_an_interruption_is_never_a_pass(self):
        # A stopped process neither computes nor sleeps, so only the signal ends its step.
        program = self.idle("import os, signal; event['now'] and "
                            "(open('waits', 'w'), os.kill(os.getpid(), signal.SIGSTOP))")
        child = subprocess.Popen([PROGRAM, "grade", "--json", "--junit", "results.xml", *program],
                                 cwd=self.folder, stdout=subprocess.PIPE)
        self.addCleanup(child.kill)
        until((self.folder / "waits").exists, "a step of the program")
        child.send_signal(signal.SIGINT)
        report = json.loads(child.communicate(timeout=PATIENCE)[0])
        self.assertEqual((child.returncode, report["verdict"]), (130, "interrupted"))
        root = self.junit()
        self.assertEqual(root.get("errors"), root.get("tests"))


class FailureFiles(Grading):
    def test_the_command_repeats_the_failure_and_leaves_its_file_alone(self):
        failure = self.grade(self.idle())[1]["failure"]
        self.assertTrue(self.text("failure.yaml").startswith(FIRST_LINE))
        edited = self.text("failure.yaml") + "# mine\n"
        (self.folder / "failure.yaml").write_text(edited, "utf-8")
        done = self.paste(failure["repeat"])
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn(failure["sentence"], words(done.stdout))
        self.assertIn("<html", self.text("failure.html"))
        self.refused(self.call("--replay", "failure.yaml", "--html", "./failure.yaml", "--", "x"),
                     "is the file that is replayed")
        self.assertEqual((self.files(), self.text("failure.yaml")),
                         (["failure.html", "failure.yaml"], edited))

    def test_a_replay_that_passes_has_a_page_too(self):
        self.grade(self.idle())
        code, report = self.grade(REFERENCE, "--replay", "failure.yaml", "--html", "a.html")
        self.assertEqual((code, report["failure"], report["seeds"]), (0, None, None))
        self.assertIn("<html", self.text("a.html"))

    def test_the_mistakes_of_a_replayed_file_have_their_place(self):
        (self.folder / "a.yaml").write_text("# mine\nservrs: 3\n")
        self.refused(self.call("--replay", "a.yaml", "--", *self.idle()),
                     "a.yaml:2:1: ", "2 | servrs: 3")

    def test_only_the_graders_own_file_is_replaced(self):
        (self.folder / "failure.yaml").write_text("mine")
        (self.folder / "failure-2.yaml").symlink_to("elsewhere")
        (self.folder / "failure-3.yaml").write_text(FIRST_LINE + "stale")
        failure = self.grade(self.idle())[1]["failure"]
        self.assertIn("--replay failure-3.yaml --html failure-3.html", failure["repeat"])
        self.assertEqual(self.text("failure.yaml"), "mine")
        self.assertNotIn("stale", self.text("failure-3.yaml"))
        self.assertEqual(len(self.files()), 3)

    def test_runs_that_differ_leave_a_transcript(self):
        program = self.idle(
            "print(json.dumps({'type': 'store', 'set': {'chance': os.urandom(8).hex()}}))")
        code, report = self.grade(program, "--seeds", 4)
        failure = report["failure"]
        self.assertEqual((code, self.files(), failure["file"]),
                         (1, ["failure.html", "failure.txt"], "failure.txt"))
        self.assertIn(f" --topic {failure['test']} --seeds 4 -- ", failure["repeat"])
        self.assertTrue(self.text("failure.txt").startswith(FIRST_LINE))
        self.assertIn("chance", self.text("failure.txt"))

    def test_a_folder_that_takes_no_file_changes_no_verdict(self):
        code, report = grade(self.idle(), "--seeds", 4, folder="/proc")
        failure = report["failure"]
        self.assertEqual((code, failure["file"]), (1, None))
        self.assertIn("The failure cannot be written into the current directory.", report["notes"])
        self.assertIn(f" --topic {failure['test']} --seeds 4 -- ", failure["repeat"])

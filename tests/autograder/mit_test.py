"""`raftlab grade DIRECTORY` for the lab of MIT 6.5840, and for a class with several languages."""
import os
import shutil
import subprocess

from autograder.kit_test import InAFolder
from autograder.mit_labs import (MISTAKES, PERSISTER, RAFT, edited, unreadable, write_files,
                                 write_lab)
from autograder.support import GRADING, PROGRAM, ROOT, add_case, grade, outcomes, run
from support import manual
from support.conda import installed
from support.marks import SLOW, THOROUGH, mark

MARK = mark(tier=SLOW, sanitizers=False, computes=True, timeout=1200)


class LabTest(InAFolder):
    def setUp(self):
        super().setUp()
        self.path = f"{installed('go')}:{os.path.dirname(PROGRAM)}:{os.environ['PATH']}"

    def grade(self, *flags, raft=RAFT, year=2025, service=None):
        lab = write_lab(self.folder / f"lab {year}", raft, year, service)
        before = {file: file.stat().st_mtime_ns for file in lab.rglob("*")}
        report = grade([lab], *flags, folder=self.folder, PATH=self.path)[1]
        self.assertEqual({file: file.stat().st_mtime_ns for file in lab.rglob("*")}, before)
        return report

    def expect_pass(self, *flags, **lab):
        report = self.grade("--strict", *flags, **lab)
        self.assertEqual(report["verdict"], "passed", report)
        return " ".join(report["notes"])


class Correct(LabTest):
    def test_both_layouts_pass_strictly(self):
        for year, seeds in (2024, "1..3"), (2025, "4..6"):
            self.assertIn("the log from rf.log, the snapshot's index from rf.log[0].Index",
                          self.expect_pass("--seeds", seeds, year=year))

    @mark(tier=THOROUGH)
    def test_a_lab_without_a_module_runs(self):
        self.expect_pass("--topic", "command", year=2020)

    def test_the_skeleton_of_2016_runs(self):
        self.assertIn("the log from rf.log",
                      self.expect_pass("--topic", "conflict,restart", "--seeds", "1..3", year=2016))

    @mark(tier=THOROUGH)
    def test_a_go_mod_may_name_a_later_go(self):
        lab = write_lab(self.folder / "lab")
        write_files(lab, {"src/go.mod": "module 6.5840\ngo 1.99.1\ntoolchain go1.99.2\n"})
        done = run("--topic", "paper", "--seeds", "1", lab, folder=self.folder, PATH=self.path)
        self.assertRegex(done.stdout, r"19 tests passed(?s:.*)rarer mistakes.\n$")

    @mark(tier=THOROUGH)
    def test_a_lab_may_wrap_its_stored_snapshot(self):
        raft = edited("Bytes(), rf.snapshot)", 'Bytes(), append([]byte("mine"), rf.snapshot...))',
                      "persister.ReadSnapshot()",
                      'bytes.TrimPrefix(persister.ReadSnapshot(), []byte("mine"))')
        self.expect_pass("--topic", "snapshot-restart,restart", raft=raft, year=2021)

    @mark(tier=THOROUGH)
    def test_an_init_runs_in_a_file_with_a_name_of_the_tester(self):
        lab = write_lab(self.folder / "lab 2025")
        (lab / "src/raft1/server.go").write_text(
            'package raft\nvar leads string\nfunc init() { leads = "leader" }\n', "utf-8")
        self.expect_pass("--topic", "election", "--seeds", "1",
                         raft=edited('rf.term, rf.role == "leader"', "rf.term, rf.role == leads"))

    @mark(tier=THOROUGH)
    def test_fields_are_found_by_their_behaviour(self):
        raft = edited("votedFor", "choice", "commitIndex", "safe", "rf.log", "rf.entries",
                      "\tlog  ", "votedFor, commitIndex int; log, entries ",
                      "Index, Term int", "Index, EarlierTerm, Term int",
                      "Index + 1, rf.term, command", "Index + 1, rf.last().Term, rf.term, command")
        self.assertRegex(self.expect_pass("--topic", "restart,snapshot", "--seeds", "1", raft=raft),
                         r"votes from rf.choice, commits from rf.safe, the log from rf.entries, "
                         r".*its term from rf.entries\[0\].Term\.")

    @mark(tier=THOROUGH)
    def test_a_probe_that_ends_early_says_why_and_keeps_what_it_has_read(self):
        report = self.grade("--topic", "election", raft=edited(
            "reply.Agrees = rf.follows(args.Term, reply)\n", 'panic("not yet")\n'))
        self.assertRegex(str(report["notes"]), "the log from rf.log.*cannot read the log in part "
                         r"D, since the lab panicked at raft.go.*: not yet when the grader took")
        self.assertIn("cannot read commits, since no field counted",
                      self.expect_pass("--topic", "election", raft=unreadable(RAFT)))

    def test_a_lab_that_only_elects_passes_part_a(self):
        report = self.grade("--topic", "A,command", "--keep-going", "--seeds", "1..3",
                            raft=edited('if rf.role != "leader"', "if true"))
        self.assertEqual(report["parts"], [{"name": "A", "points": 4, "maxPoints": 4},
                                           {"name": "B", "points": 0, "maxPoints": 1}])
        self.assertIn("Start replicates nothing yet", str(report["notes"]))

    def test_gofmt_and_vet_accept_the_adapter(self):
        for command in (["gofmt", "-d", ".", ROOT / "tests/autograder/programs/mit"],
                        ["go", "vet", "-trimpath", "./..."]):
            done = subprocess.run(command, cwd=GRADING / "mit", capture_output=True, text=True,
                                  env=os.environ | {"PATH": self.path, "CGO_ENABLED": "0"},
                                  check=False)
            self.assertEqual(done.stdout + done.stderr, "")


@mark(tier=THOROUGH)
class Mistakes(LabTest):
    def check(self, test, words, *edits):
        report = self.grade("--topic", test, raft=edited(*edits))
        failure = report["failure"] or report["cannotStart"]
        said = [failure.get(key) for key in ("rule", "sentence", "advice")]
        self.assertIn(words, str([said, [note for note in report["notes"] if "capital" in note]]))
        self.assertEqual(failure.get("file", "failure.yaml"), "failure.yaml")  # so it repeats

    def test_a_failure_that_does_not_repeat_has_its_page(self):
        raft = edited('"sync"', '"sync"; "os"', "LastTerm int", "LastTerm int; Unique []byte",
                      "votes, args :=",
                      'unique, _ := os.ReadFile("/proc/sys/kernel/random/uuid"); votes, args :=',
                      "rf.last().Term}", "rf.last().Term, unique}", *MISTAKES["two votes"][2:])
        report = self.grade("--topic", "split-vote", raft=raft)
        self.assertRegex(str(report["notes"]), "may not repeat.*open failure.html")
        self.assertTrue(report["failure"]["events"] and (self.folder / "failure.html").exists())

    def test_what_prevents_the_build_is_named(self):
        report = self.grade(raft=RAFT + "var broken = nothing\n")
        self.assertRegex(str(report["cannotStart"]), r"raft1/raft.go:\d+:\d+: undefined: nothing")
        self.assertEqual((report["points"], report["maxPoints"]), (0, 25))
        report = self.grade(raft=edited("me int, persister", "me, more int, persister"))
        self.assertIn("has a Make that the course's tests cannot call", str(report["cannotStart"]))
        (self.folder / "go").write_text("#!/bin/sh\necho go1.19.8\n")
        (self.folder / "go").chmod(0o755)
        self.path = f"{self.folder}:{self.path}"
        self.assertIn("Go 1.25 or later, and PATH has go1.19.8", str(self.grade()["cannotStart"]))

    def test_a_leader_that_is_silent_after_its_second_win_is_still_read(self):
        report = self.grade("--topic", "A", raft=edited(*MISTAKES["silent after a second win"][2:]))
        self.assertRegex(str(report["notes"]), "the log from rf.log.*timeouts may be inexact")

    def test_a_mistake_that_needs_four_servers_costs_two_points(self):
        raft = edited(*MISTAKES["half is a majority"][2:])
        flags = "--topic", "A,B,C", "--keep-going", "--seeds", "1..3"
        self.assertLessEqual({name for name, word in outcomes(self.grade(*flags, raft=raft)).items()
                              if word != "passed"}, {"minority", "partitions"})
        self.expect_pass("--topic", "minority", "--servers", "3,7", raft=raft)

    def test_the_guide_leads_to_a_named_bug(self):
        write_lab(self.folder / "6.5840", edited(*MISTAKES["two votes"][2:]))
        manual.ENVIRONMENT["PATH"] = self.path
        for command in manual.commands(manual.page("mit"))[0]:
            self.assertEqual(manual.run(command, self.folder), "")


for name, mistake in MISTAKES.items():
    add_case(Mistakes, name, Mistakes.check, *mistake)


@mark(tier=THOROUGH)
class Class(LabTest):
    def check_languages(self, *flags):
        work = self.folder / "submissions"
        (write_lab(work / "lab") / "plot.py").touch()
        (work / "go/nested").mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / "tests/autograder/programs/filled.go", work / "go/nested/my_raft.go")
        shutil.copytree(GRADING / "python", work / "other", dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("my_raft.py"))
        (work / "other/build.sh").write_text("cp reference.py built.py")
        (work / "other/my_raft.sh").write_text("exec /usr/bin/python3 built.py")
        done = subprocess.run(["sh", GRADING / "grade-all.sh", "--topic", "command", *flags],
                              cwd=self.folder, env=os.environ | {"PATH": self.path},
                              capture_output=True, text=True, check=True)
        self.assertEqual(done.stdout.split()[1:],
                         [f'"{name}","passed",2,1,1,' for name in ("go", "lab", "other")])

    def test_the_script_takes_any_language(self):
        self.check_languages()

    def test_it_builds_as_the_other_user(self):
        if os.geteuid() == 0:
            self.check_languages("--no-sandbox", "--user", "nobody")
        else:
            self.assertIn("only root can", run("--user", "nobody", ".", folder=self.folder).stderr)

    def test_students_hand_in_their_files_and_the_skeleton_has_the_rest(self):
        stub = "package raft\nfunc Make() {}\ntype Raft struct{}\n"
        write_lab(self.folder / "course", stub, 2024)
        whole = write_lab(self.folder / "submissions/whole", year=2024, service=())
        raft, service, clerk = ((whole / "src" / name).read_text("utf-8") for name in (
            "raft/raft.go", "kvraft/server.go", "kvraft/client.go"))
        write_files(self.folder, {
            "course/src/kvraft/server.go": "package kvraft\nfunc StartKVServer() {}\n",
            "submissions/alone.go": raft, "submissions/flat/mine.go": raft,
            "submissions/flat/service.go": service, "submissions/flat/clerk.go": clerk,
            "submissions/whole/src/raft/persister.go": "package raft\nnot the course's",
            "submissions/whole/src/labrpc/labrpc.go": "package labrpc\nnot the course's"})
        done = subprocess.run(["sh", GRADING / "grade-all.sh", "--skeleton", "course", "--topic",
                               "restart,kv-calls", "--seeds", "1"], cwd=self.folder, text=True,
                              env=os.environ | {"PATH": self.path}, capture_output=True, check=True)
        self.assertEqual(done.stdout.split()[1:], [
            '"alone","inconclusive",2,1,2,', '"flat","passed",2,2,2,', '"whole","passed",2,2,2,'])

    def test_a_skeleton_allows_no_other_persister_and_must_be_one(self):
        course, work = write_lab(self.folder / "course"), self.folder / "work"
        write_files(work, {"raft.go": edited("*tester.Persister", "*Persister"),
                           "persister.go": "package raft" + PERSISTER})
        report = grade([work], "--skeleton", course, PATH=self.path)[1]
        self.assertIn("take the course's *tester.Persister", report["cannotStart"]["sentence"])
        done = run("--json", "--skeleton", work, work, folder=self.folder)
        self.assertEqual((done.returncode, done.stdout), (2, ""))

    def test_watch_shows_a_passing_run_and_overwrites_no_page_of_the_user(self):
        (self.folder / "split-vote.html").write_text("mine")
        done = run("--watch", "split-vote", "--", "python3", GRADING / "python/reference.py",
                   folder=self.folder)
        self.assertRegex(done.stdout, r"(?s)One run:.*becomes\s+leader.*open split-vote-2.html")
        self.assertEqual((done.returncode, (self.folder / "split-vote.html").read_text()),
                         (0, "mine"))

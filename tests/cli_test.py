#!/usr/bin/env python3
"""Runs the program as people do, wrongly too: what it says, where it says it, its exit codes.

Usage: cli_test.py <path of raftlab> [unittest arguments]
"""
import csv
import json
import os
import pty
import re
import select
import shutil
import signal
import subprocess
import tempfile
import time
import unittest

from cli_test_support import ELECTION, FAILS, PROGRAM, ROOT, Cli, run


class Story(Cli):
    def test_a_run_that_holds_exits_with_0(self):
        done = run("run", ELECTION)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertTrue(done.stdout.startswith("Example 1: Basic election\n"))
        self.assertIn("✓ all 24 expectations hold (seed 1, ", done.stdout)
        self.assertNotIn("\x1b", done.stdout)

    def test_the_same_run_gives_the_same_bytes(self):
        for flags in ((), ("--details",), ("--json",), ("--seed", 7), ("--seeds", "1..9")):
            one, other = (run("run", "challenge", *flags) for _ in range(2))
            self.assertEqual(one.stdout, other.stdout)
            self.assertEqual(one.returncode, 0, one.stderr)

    def test_a_run_that_fails_exits_with_1_and_says_where_and_why(self):
        path = self.file("fails.yaml", FAILS)
        done = run("run", path)
        self.assertEqual(done.returncode, 1)
        self.assertIn(f"{path}:5:13: at 100 ms, expected: B is leader\n  but: B is a follower",
                      done.stdout)
        self.assertIn("  why: ", done.stdout)
        self.assertIn("✗ 1 of 1 expectation failed (", done.stdout)

    def test_one_line_says_whether_the_task_is_solved(self):
        lesson = ("task: {text: Stop C., goal: C is down, allowed: [crash, propose]}\n"
                  "steps:\n  - at: 12.5 ms\n")
        for action, line in (
                ("crash: C", "task: solved at 12.5 ms"), ("crash: B", "task: not solved"),
                ("pause: C", "task: not solved: `pause` in line 4 is not allowed; "
                             "expected crash or propose")):
            path = self.file("lesson.yaml", f"{lesson}    {action}\n")
            for flags, prefix in (((), ""), (("--quiet",), f"{path}: ")):
                done = run("run", path, *flags)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertIn(prefix + line, done.stdout.splitlines())
        self.assertNotIn("task:", run("run", ELECTION).stdout)

    def test_quiet_tells_the_outcome_alone(self):
        self.assertEqual(len(run("run", ELECTION, "-q").stdout.splitlines()), 1)

    def test_the_page_is_as_wide_as_it_was_asked_to_be(self):
        for width in (80, 140):
            for line in run("run", "challenge", "--width", width).stdout.splitlines():
                self.assertLessEqual(len(line), width, line)

    def test_details_tell_more_and_ascii_draws_with_ascii(self):
        self.assertGreater(len(run("run", ELECTION, "--details").stdout),
                           len(run("run", ELECTION).stdout))
        fails = self.file("fails.yaml", "title: Déjà vu — again ✓\n" + FAILS)
        for arguments in ((ELECTION,), (fails,), (ELECTION, fails, "--quiet"),
                          (ELECTION, fails, "--seeds", "1..3")):
            told = run("run", *arguments, "--ascii").stdout.replace("Déjà", "Deja")
            self.assertTrue(told.isascii(), told)
        self.assertIn("ok: all 24 expectations hold", run("run", ELECTION, "--ascii").stdout)
        self.assertIn("FAILED: 1 of 1 expectation failed", run("run", fails, "--ascii").stdout)

    def test_a_number_and_its_unit_stay_on_one_line(self):
        for blanks in range(60):
            path = self.file("about.yaml", "until: 1 ms\nabout: " + "x" * (blanks + 1) +
                             " takes 10 ms, or 1.5 s; 30 % of it.\n")
            told = run("run", path, "--width", 60).stdout.split("\n\n")[1].splitlines()
            self.assertTrue("10 ms" in "|".join(told) and "1.5 s;" in "|".join(told) and
                            "30 %" in "|".join(told), told)
            self.assertTrue(all(len(line) <= 60 for line in told), told)

    def test_the_verdict_counts_what_was_expected(self):
        for steps, words in (
                ("until: 1 ms", "✓ nothing was violated, and nothing else was expected ("),
                ("steps: [{when: there is a leader, note: x}]", "✓ the one expectation holds ("),
                ("steps: [{when: there is a leader, expect: there is one leader}]",
                 "✓ both expectations hold ("),
                ("steps: [{when: [A is leader, C is leader], within: 1 s, note: x}]",
                 "✗ 1 of 2 expectations failed (")):
            self.assertIn(words, run("run", self.file("a.yaml", steps)).stdout)

    def test_until_cuts_a_run_short_without_blame(self):
        done = run("run", ELECTION, "--until", "11 ms")
        self.assertEqual(done.returncode, 0)
        self.assertIn("so far: 3 steps not reached", done.stdout)

    def test_json_is_a_fact_a_line(self):
        done = run("run", ELECTION, "--json")
        facts = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertGreater(len(facts), 30)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        failed = run("run", self.file("fails.yaml", FAILS), "--json")
        self.assertEqual(failed.returncode, 1)
        for line in failed.stdout.splitlines():
            json.loads(line)
        self.assertIn("expected: B is leader", failed.stderr)

    def test_a_terminal_has_colours_unless_they_are_unwanted(self):
        for no_color, coloured in (("", True), ("1", False)):
            try:
                master, terminal = pty.openpty()
            except OSError as none:  # as in a chroot without /dev/pts
                self.skipTest(f"no terminal to be had: {none}")
            env = dict(os.environ, TERM="xterm", NO_COLOR=no_color)
            child = subprocess.Popen([PROGRAM, "run", ELECTION], stdout=terminal, env=env)
            os.close(terminal)
            seen = b""
            try:
                while chunk := os.read(master, 65536):
                    seen += chunk
            except OSError:  # how a terminal says that it is closed
                pass
            self.assertEqual(child.wait(), 0)
            os.close(master)
            self.assertEqual(b"\x1b[" in seen, coloured)


class Sweep(Cli):
    def test_each_seed_is_a_line_then_comes_a_summary(self):
        done = run("run", ELECTION, "--seeds", "3..7")
        lines = done.stdout.splitlines()
        self.assertEqual(len(lines), 6)
        self.assertEqual([line.split()[3] for line in lines[:5]], ["3:", "4:", "5:", "6:", "7:"])
        self.assertIn("1 scenario, seeds 3..7: 5 runs", lines[5])
        self.assertIn("all as expected", lines[5])
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_quiet_tells_what_failed_and_how_to_see_it(self):
        path = self.file("fails.yaml", FAILS)
        done = run("run", path, ELECTION, "--seeds", "1..5", "--quiet")
        self.assertEqual(done.returncode, 1)
        self.assertEqual(len(done.stdout.splitlines()), 3)
        self.assertIn(f"see: raftlab run {path} --seed 1", done.stdout)
        self.assertIn("; so at 4 more seeds\n", done.stdout)

    def test_each_seed_is_a_line_for_programs_too(self):
        path = self.file("fails.yaml", FAILS)
        table = self.folder / "runs.csv"
        done = run("run", path, ELECTION, "--seeds", "3..4", "--json", "--csv", table)
        self.assertEqual((done.returncode, done.stderr), (1, ""))
        lines = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual([(line["seed"], line["passed"]) for line in lines],
                         [(3, False), (4, False), (3, True), (4, True)])
        self.assertIn("expected: ", lines[0]["failure"])
        with open(table, encoding="utf-8", newline="") as file:
            rows = list(csv.DictReader(file))
        for line, row in zip(lines, rows, strict=True):
            self.assertEqual({key: str(value).lower() for key, value in line.items()},
                             {key: value.lower() for key, value in row.items() if value})


class Why(Cli):
    def test_a_condition_is_explained_at_a_moment_of_a_run(self):
        path = self.file("my.yaml", FAILS)
        done = run("why", path, "--at", "5ms", "there is a leader")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertTrue(done.stdout.startswith(
            'At 5 ms, "there is a leader" does not hold:\n  No leader yet: no server asks'),
            done.stdout)
        for words in (["A is leader"], ["A", "is", "leader"]):
            done = run("why", path, *words)
            self.assertTrue(done.stdout.startswith(
                'At 1.1 s, "A is leader" holds:\n  A leads term 1: a majority voted for it'),
                done.stdout)

    def test_a_question_is_answered_with_what_is_so(self):
        path = self.file("my.yaml", FAILS)
        for at, head in (("5ms", "At 5 ms, A is not leader:"), ("1s", "At 1 s, A is leader:")):
            done = run("why", path, "--at", at, "Why is A not leader?")
            self.assertEqual(done.stdout.splitlines()[:2], [
                'Understood as: Does "A is not leader" hold at this moment, and why?', head])

    def test_json_has_the_words_of_the_answer(self):
        words = ("why", self.file("my.yaml", FAILS), "--at", "5ms", "Why is A not leader?")
        done = run(*words, "--json")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        told = json.loads(done.stdout)
        self.assertEqual((told["question"], told["time"]), (words[-1], 5000))
        text = f"{told['understood']} At 5 ms, {told['verdict']}: {' '.join(told['answer'])}"
        self.assertEqual(text.split(), run(*words).stdout.split())
        self.refused(run(*words[:-1], "A is leeder", "--json"), "did you mean")

    def test_a_concept_needs_no_scenario(self):
        alone = run("why", "What is a term?")
        self.assertEqual(alone.returncode, 0)
        self.assertRegex(alone.stdout, r"^From the glossary:\n  term ")
        self.assertEqual(run("why", "paper/figure-7", "What is a term?").stdout, alone.stdout)
        self.assertIn("From the FAQ", run("why", "are", "timeouts", "random").stdout)
        self.assertIn("state of the cluster", run("why", "split-vote").stdout)
        unknown = run("why", "Why did A step down?")
        self.assertEqual((unknown.returncode, unknown.stdout[:14]), (2, "Not understood"))

    def test_who_could_be_elected_is_about_the_given_logs(self):
        words = ("why", "paper/figure-7", "Who could be elected?")
        self.assertIn("At 0 ms, L, A, C and D could", run(*words).stdout)
        self.assertIn("At 300 ms, L, A, B, C, D, E and F", run(*words, "--at", "300ms").stdout)

    def test_voters_candidates_and_concepts_are_told_apart(self):
        for question, answer in {
                "Could A get a vote from D?": "A could not get the vote of D",
                "Would D vote for A?": "A could not get the vote of D",
                "Would B vote for A?": "A could get the vote of B",
                "Can A win with the votes of B and E?": "A could not win with only",
                "Can A win with the votes of B, E and F?": "A could win with only",
                "Why can't B be elected?": "At 0 ms, B could not be elected",
                "Can there be two leaders in the same term?": "split brain",
                "Why are timers randomised?": "Why are election timeouts random?"}.items():
            with self.subTest(question):
                self.assertIn(answer, run("why", "paper/figure-7", question).stdout)

    def test_what_cannot_be_answered_is_refused(self):
        path = self.file("my.yaml", FAILS)
        self.refused(run("why"), "why needs a scenario", "such as: raftlab why")
        self.refused(run("why", path, "A is leeder"), "did you mean 'A is leader'?")
        self.refused(run("why", path, "A is leader", "--at", "soon"), "--at: 'soon'")
        self.refused(run("why", "challenge", "A is leader"), "'challenge' names 5 scenarios")


class Hunts(Cli):
    def test_a_hunt_tells_what_it_met_and_leaves_a_record(self):
        with tempfile.TemporaryDirectory() as folder:
            a, b = os.path.join(folder, "a"), os.path.join(folder, "b")
            first = run("hunt", "--seeds", "11..16", "--out", a)
            self.assertEqual((first.returncode, first.stderr), (0, ""))
            self.assertIn("seeds 11..16: 6 runs, ", first.stdout)
            self.assertIn("\nnever met in the sample of every 16th run: ", first.stdout)
            self.assertTrue(first.stdout.endswith("nothing found\n"))
            run("hunt", "--seeds", "18..19", "--out", b)
            both = run("report", a, b)
            self.assertEqual(both.returncode, 2)
            self.assertIn("the sum lacks seeds 17..17: hunt them", both.stderr)
            self.assertIn("seeds 11..16, 18..19: 8 runs, ", both.stdout)
            self.assertRegex(both.stdout, r"(?m)^becameLeader +\d+ +1  a new leader$")
            run("hunt", "--seeds", "17..17", "--out", b)
            whole = run("report", a, b)
            self.assertEqual((whole.returncode, whole.stderr), (0, ""))
            self.assertIn("seeds 11..19: 9 runs, ", whole.stdout)
            self.refused(run("report", a, a), "seed 11 was hunted twice: in 11..16 and in 11..16")
            with open(os.path.join(a, "seeds-11-16.json"), "w", encoding="utf-8") as record:
                record.write("{")
            self.refused(run("report", a), "seeds-11-16.json: is no record of a hunt")

    def test_what_is_wrong_with_a_hunt_is_told(self):
        self.refused(run("hunt", "--seeds", "9..1"), "is in the wrong order", "1..9")
        self.refused(run("hunt", "--time", "7"), "--time: '7' has no unit")
        self.refused(run("hunt", "--out", "/dev/null/x"), "--out: cannot create folder")
        self.refused(run("hunt", "--judge", "propertys"), "did you mean 'properties'?")
        self.refused(run("hunt", "3"), "`raftlab hunt` takes no '3'")
        self.refused(run("report"), "report needs a folder")
        self.refused(run("report", "/nowhere"), "/nowhere: cannot be read")
        with tempfile.TemporaryDirectory() as folder:
            self.refused(run("report", folder), "there is no record of a hunt in this folder")


class Flags(Cli):
    def test_bad_flags_are_refused(self):
        self.refused(run("run", ELECTION, "--seed", "x"), "'x' is not a seed")
        self.refused(run("run", ELECTION, "--seeds", "9..1"), "is in the wrong order", "1..9")
        self.refused(run("run", ELECTION, "--seeds", "a..b"), "'a..b' is not a range")
        self.refused(run("run", ELECTION, "--seeds", "1..2", "--seed", "3"), "exclude each other")
        self.refused(run("run", ELECTION, "--seeds", "1..2", "--details"), "exclude each other")
        self.refused(run("run", ELECTION, "--csv", "x.csv"), "expected --seeds too")
        self.refused(run("run", ELECTION, "--json", "--quiet"), "exclude each other")
        self.refused(run("run", ELECTION, "--until", "-3 ms"), "'-3 ms' is negative")
        self.refused(run("run", ELECTION, "--until", "3"), "has no unit")
        for width in ("3", "59", "1001", "wide", "-70", "70.5"):
            self.refused(run("run", ELECTION, f"--width={width}"),
                         f"--width: '{width}' is not a width: expected 60 to 1000")
        self.refused(run("run", ELECTION, "--seed"), "--seed needs a value")
        self.refused(run("run", ELECTION, "--seed="), "--seed needs a value")
        self.refused(run("hunt", "--out", ""), "--out needs a value")
        self.refused(run("run", ELECTION, "--seed", 1, "--seed", 2),
                     "--seed is given more than once")
        self.refused(run("run"), "run needs a scenario: a file, a folder or a name")

    def test_unknown_flags_are_answered_with_the_nearest_or_with_what_there_is(self):
        for sede in (("--sede", "3"), ("--sede=3",)):
            self.refused(run("run", ELECTION, *sede),
                         "`raftlab run` has no flag '--sede'; did you mean '--seed'?")
        self.refused(run("run", ELECTION, "-x"), "no flag '-x'; expected one of: --help, --seed,")
        self.refused(run("demo", "--until", "3"),
                     "`raftlab demo` has no flag '--until'; expected one of: --help, --width,")
        self.refused(run("demo", "mine.yaml"), "raftlab run mine.yaml")
        self.refused(run("--json", "run", ELECTION),
                     "--json belongs after its subcommand: raftlab run --json")
        self.refused(run("--verson"), "did you mean '--version'?")

    def test_an_unknown_subcommand_is_answered_with_the_nearest(self):
        self.refused(run("rnu"), "there is no subcommand 'rnu'; did you mean 'run'?")
        self.refused(run("dmeo"), "did you mean 'demo'?")
        self.refused(run("x.yaml"), "raftlab run x.yaml")
        self.refused(run("frobnicate"),
                     "expected one of: solution, "
                     "demo, play, lab, list, show, run, why, grade, hunt, report, "
                     "explore, check, measure, torment, cluster, serve, admin, inspect, recover, "
                     "restore, rewind, import, export or help")

    def test_help_and_version(self):
        for arguments in ((), ("--help",), ("help",)):
            done = run(*arguments)
            self.assertEqual(done.returncode, 0)
            self.assertIn("raftlab run challenge", done.stdout)
        self.assertIn("--seeds", run("run", "--help").stdout)
        self.assertEqual(run("help", "run").stdout, run("run", "--help").stdout)
        commands = re.findall(r"(?m)^  (\w+) ", run().stdout.split("Learn Raft:")[1])
        for command in commands[:commands.index("help") + 1]:
            examples = run("help", command).stdout.split("Examples:\n")[1]
            self.assertIn(f"  raftlab {command}", examples)
        self.refused(run("help", "rnu"), "did you mean 'run'?")
        self.assertRegex(
            run("--version").stdout,
            r"^raftlab \d+\.\d+\.\d+ \(([0-9a-f]{7,}( with changes)?, )?\w+\+\+ \d+\.\d+\.\d+\)\n$")

    def test_list_shows_name_and_title_of_what_ships(self):
        done = run("list")
        self.assertEqual(done.returncode, 0)
        self.assertIn("challenge/1-basic-election", done.stdout)
        self.assertIn("Example 1: Basic election", done.stdout)
        self.refused(run("list", RAFTLAB_SCENARIOS=str(self.folder)), "there are no scenarios")


class ServerProgram(Cli):
    """A copy of the program, and scripts in the place of raftlab-server."""

    def call(self, *arguments):
        program = self.folder / "raftlab"
        if not program.exists():
            shutil.copy(PROGRAM, program)
        return subprocess.run([program, *arguments], capture_output=True, text=True, timeout=120,
                              env={**os.environ, "PATH": str(self.folder / "bin")}, check=False)

    def test_it_runs_the_one_beside_it_or_else_on_the_path_or_says_what_to_do(self):
        self.refused(self.call("cluster"), "needs the program raftlab-server", "./raftlab cluster")
        self.assertIn("--help", self.call("help", "--complete", "serve", "--").stdout)
        self.assertIn("It runs the program raftlab-server", self.call("help", "serve").stdout)
        for place in ("bin", "."):
            script = f'#!/bin/sh\nprintf "%s|" {place} "$@"\nexit 7\n'
            self.file(f"{place}/raftlab-server", script).chmod(0o755)
            for words in (("serve", "--data", "a b"), ("cluster",),
                          ("help", "--complete", "serve", "--")):
                done = self.call(*words)
                self.assertEqual((done.returncode, done.stdout), (7, "|".join((place, *words, ""))))


class Endings(Cli):
    def test_a_closed_pipe_ends_it_quietly(self):
        done = subprocess.run(["sh", "-c", f"'{PROGRAM}' run '{ROOT}/scenarios' | head -n 1"],
                              capture_output=True, text=True, timeout=120, check=False)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertEqual(len(done.stdout.splitlines()), 1)

    def test_a_full_disk_is_told(self):
        if not os.path.exists("/dev/full"):
            self.skipTest("there is no /dev/full")
        with open("/dev/full", "w", encoding="utf-8") as full:
            done = subprocess.run([PROGRAM, "run", ELECTION], stdout=full, stderr=subprocess.PIPE,
                                  text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, 2)
        self.assertIn("cannot write the output", done.stderr)

    def interrupt(self, *arguments):
        child = subprocess.Popen([PROGRAM, "run", *map(str, arguments)], stdout=subprocess.PIPE,
                                 stderr=subprocess.PIPE, text=True)
        select.select([child.stdout], [], [], 60)  # its first words
        time.sleep(0.2)
        child.send_signal(signal.SIGINT)
        out, _ = child.communicate(timeout=60)
        self.assertEqual(child.returncode, 130, out[-300:])
        self.assertTrue(out.endswith("\n"))
        return out

    def test_an_interrupt_tells_what_was_found_so_far(self):
        path = self.file("long.yaml", "servers: 9\nuntil: 500 min\nclients: 9\n")
        self.assertIn("interrupted at ", self.interrupt(path))
        out = self.interrupt(ELECTION, "--seeds", "1..90000000")
        self.assertIn("; interrupted, ", out.splitlines()[-1])


if __name__ == "__main__":
    unittest.main()

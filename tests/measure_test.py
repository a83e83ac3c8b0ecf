#!/usr/bin/env python3
"""Runs `raftlab measure` as people do, wrongly too: tables, files, mistakes, exit codes.

Usage: measure_test.py <path of raftlab> [unittest arguments]
"""
import json
import signal
import subprocess
import unittest

from cli_test_support import PROGRAM, Cli, run
from support.process import await_work

MEASURE = """\
servers: 5
network: {loss: 30 %}
steps: [{when: an entry commits, crash: leader}]
measure: {downtime: {from: leader crashes, until: there is a leader}}
"""


def measure(*arguments):
    return run("measure", *arguments)


class Measure(Cli):
    def test_a_measurement_prints_a_table_of_all_seeds(self):
        path = self.file("m.yaml", MEASURE)
        done = measure(path, "--seeds", "1..50")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertRegex(done.stdout, r"^ms +number +min +mean +p50 +p90 +p99 +p99.9 +max +never ")
        self.assertRegex(done.stdout, r"(?m)^downtime +50 +\d")
        self.assertIn("\nseeds 1..50\n", done.stdout)
        self.assertEqual(measure(path, "--seeds", "1..50").stdout, done.stdout)

    def test_what_cannot_be_measured_is_refused_with_its_place(self):
        self.refused(measure(), "measure needs a scenario")
        self.refused(measure("minority-leader"), "does not say what to measure")
        self.refused(measure("challenge"), "'challenge' names 5 scenarios")
        self.refused(measure(self.file("m.yaml", MEASURE), "--seeds", "9..1"),
                     "in the wrong order: expected 1..9")
        never = self.file("never.yaml", MEASURE.replace("from: leader", "from: B and C"))
        self.refused(measure(never, "--seeds", "1..3"),
                     "never.yaml:4:28: 'downtime' never begins in any of 3 runs")
        early = self.file("early.yaml", """\
steps: [{at: 1 s, crash: A}, {at: 2 s, crash: B}]
measure: {backwards: {from: B crashes, until: A crashes}}
""")
        self.refused(measure(early, "--seeds", "1..3"),
                     "early.yaml:2:47: the end of 'backwards' comes before its beginning")

    def test_the_files_of_two_machines_merge_to_the_same_table(self):
        path = self.file("m.yaml", MEASURE)
        a, b, both, svg = (self.folder / name for name in ("a.csv", "b.csv", "both.csv", "x.svg"))
        self.assertEqual(measure(path, "--seeds", "1..20", "--csv", a).returncode, 0)
        self.assertEqual(measure(path, "--seeds", "21..50", "--csv", b).returncode, 0)
        whole = measure(path, "--seeds", "1..50", "--csv", both, "--svg", svg)
        merged = measure("--merge", b, a, "--csv", self.folder / "merged.csv")
        self.assertEqual((merged.returncode, merged.stdout), (0, whole.stdout))
        self.assertEqual((self.folder / "merged.csv").read_bytes(), both.read_bytes())
        self.assertIn("downtime</text>", svg.read_text("utf-8"))
        other = self.folder / "other.csv"
        measure(self.file("o.yaml", MEASURE.replace("downtime", "outage")), "--seeds", "1..5",
                "--csv", other)
        self.assertIn("\nseeds 1..20\n", measure("--merge", a, other).stdout)
        self.refused(measure("--merge", a, a), "a.csv:1:1: seed 1 of 'downtime' is in another "
                     "file, too: expected one scenario, and other seeds in each file")
        self.refused(measure("--merge", path), "m.yaml:1:1: is no CSV file of `raftlab measure")
        self.refused(measure("--merge", self.folder / "none.csv"), "there is no such file")
        self.refused(measure("--merge", self.folder), ": is a folder")
        self.refused(measure("--merge"), "--merge needs CSV files")
        self.refused(measure("--merge", a, "--seeds", "1..2"), "exclude each other")

    def test_a_measurement_is_compared_with_that_of_a_file(self):
        path = self.file("m.yaml", MEASURE)
        before = self.folder / "before.csv"
        self.assertEqual(measure(path, "--seeds", "1..20", "--csv", before).returncode, 0)
        same = measure(path, "--seeds", "1..20", "--compare", before)
        self.assertEqual((same.returncode, same.stderr), (0, ""))
        self.assertRegex(same.stdout, r"\ndowntime: the shares differ by up to 0.0 %, at \S+ ms\n")
        columns = before.read_text("utf-8").splitlines(keepends=True)[0]
        for name, text, wrong in (
                ("empty.csv", "", "empty.csv:1:1: is no CSV file of `raftlab measure"),
                ("none.csv", columns, "none.csv has no sample"),
                ("other.csv", "time;value\n1;2\n", "other.csv:1:1: is no CSV file of")):
            self.refused(measure(path, "--compare", self.file(name, text)), wrong)

    def test_a_comparison_with_nothing_fails(self):
        path = self.file("m.yaml", MEASURE)
        other = self.file("other.csv", "measure,seed,at,result,value,unit\n"
                          "a,1,0,ended,1,ms\nb,1,0,ended,1,ms\n")
        done = measure(path, "--seeds", "1..2", "--compare", other)
        self.assertEqual(done.returncode, 2)
        self.assertIn("--compare: nothing is compared", done.stderr)
        self.assertIn("downtime", done.stdout)

    def test_a_name_like_a_formula_stays_text_and_is_read_back(self):
        path = self.file("m.yaml", 'until: 1 s\nmeasure: {"=1+1": {count: messages}}\n')
        table = self.folder / "m.csv"
        whole = measure(path, "--seeds", "1..2", "--csv", table)
        self.assertIn("\n' =1+1,1,", table.read_text("utf-8"))
        self.assertEqual(measure("--merge", table).stdout, whole.stdout)
        table.write_text(table.read_text("utf-8").replace(",", "\t"), "utf-8-sig")
        self.assertIn("\n=1+1: the shares differ by up to 0.0 %",
                      measure(path, "--seeds", "1..2", "--compare", table).stdout)

    def test_a_setting_can_be_varied(self):
        path = self.file("m.yaml", MEASURE)
        done = measure(path, "--seeds", "1..20", "--vary", "servers: [3, 5]", "--vary",
                       "pre-vote: [off, on]", "--ascii")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        for name in ("servers: 3, pre-vote: off", "servers: 5, pre-vote: on"):
            self.assertEqual(done.stdout.count(name + "\n"), 2)  # in the table and in the legend
        self.refused(measure(path, "--vary", "pre-vot: [on]"),
                     "--vary: with pre-vot: on, a scenario has no key 'pre-vot'; did you mean")
        self.refused(measure(path, "--vary", "pre-vote"), "'pre-vote' is no key with a list")

    def test_samples_as_json_name_the_seeds_that_replay_them(self):
        path = self.file("m.yaml", MEASURE)
        done = measure(path, "--seeds", "3..5", "--json")
        samples = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual([each["seed"] for each in samples], [3, 4, 5])
        facts = subprocess.run([PROGRAM, "run", path, "--seed", "4", "--json"], capture_output=True,
                               text=True, check=True, timeout=60).stdout.splitlines()
        times = {}
        for fact in map(json.loads, facts):
            times.setdefault(fact["kind"], []).append(fact["time"])
        crash = times["crashed"][0]
        leader = min(time for time in times["becameLeader"] if time > crash)
        self.assertAlmostEqual(samples[1]["ms"], (leader - crash) / 1000)

    def test_an_interrupted_measurement_prints_what_is_there(self):
        path = self.file("m.yaml", MEASURE)
        with subprocess.Popen([PROGRAM, "measure", path, "--seeds", "1..100000000"],
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
            await_work(process, signal.SIGINT, 1)
            process.send_signal(signal.SIGINT)
            out, error = process.communicate(timeout=60)
        self.assertEqual(process.returncode, 130)
        self.assertRegex(out, r"\nseeds 1\.\.\d+\n$")
        self.assertRegex(error, r"^interrupted after \d+ of 100000000 runs\n$")


if __name__ == "__main__":
    unittest.main()

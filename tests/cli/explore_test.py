"""Runs `raftlab explore` as people do, wrongly too."""
import shlex
import subprocess

from support import manual
from support.cli import PROGRAM, Cli, run


class Explore(Cli):
    def explore(self, code, *flags):
        done = run("explore", "--width", 1000, *flags)
        self.assertEqual((done.returncode, done.stderr), (code, ""), done.stdout)
        return done.stdout

    def test_the_verdict_names_its_bounds_and_what_is_left_out(self):
        verdict, counts, rest = self.explore(0).splitlines()
        self.assertEqual(verdict, "✓ Figure 3 and the invariants hold in all states within these "
                         "bounds: 3 servers and at most 2 terms, 1 command, 0 crashes and "
                         "0 heartbeats.")
        self.assertRegex(counts, r"^\d+,\d{3} states, [\d,]+ transitions, depth \d\d,")
        self.assertRegex(rest, r"^Not modelled: .*--slow-disks.*--duplicates")

    def test_the_guide_shows_what_is_printed(self):
        for heading in ("Run a hunt", "Model checking"):
            commands, _ = manual.commands(manual.section(manual.page("hunting"), heading))
            self.assertTrue(commands)
            for command in commands:
                command.text = command.text.replace("raftlab", shlex.quote(str(PROGRAM)), 1)
                self.assertEqual(manual.run(command, self.folder), "")

    def test_each_flag_reaches_the_search_and_the_verdict(self):
        counts = set()
        for flag, words in (("--commands=1", "1 term, 1 command"), ("--commands=2", "2 commands"),
                            ("--crashes=1", "1 crash "), ("--heartbeats=1", "1 heartbeat."),
                            ("--in-flight=1", "1 message in flight"), ("--no-op=off", "no no-op"),
                            ("--slow-disks", "with slow disks"), ("--duplicates", "with dupl")):
            lines = self.explore(0, "--terms", 1, flag).splitlines()
            self.assertIn(words, lines[0])
            counts.add(lines[1].split()[0])
        self.assertEqual(len(counts), 8)

    def test_a_shortest_run_is_told_and_written(self):
        path = self.folder / "two.yaml"
        out = self.explore(0, "--until", "there are two leaders", "--out", path)
        self.assertIn("becomes leader of term 2", out)
        self.assertIn("A run of 6 steps reaches 'there are two leaders'", out)
        self.assertIn("the one expectation holds", run("run", path).stdout)

    def test_a_finding_is_written_although_it_cannot_be_told(self):
        path = self.folder / "one.yaml"
        with open("/dev/full", "wb") as full:
            subprocess.run([PROGRAM, "explore", "--until", "A is leader", "--out", path],
                           stdout=full, stderr=full, check=False)
        self.assertEqual(run("run", path).returncode, 0)

    def test_conditions_of_each_kind(self):
        for condition, steps in (("there is no leader", 0), ("C is leader in term 2", 4),
                                 ("B has voted for C", 2), ("A follows C", 4),
                                 ("all are in term 2", 4), ("not all are in the same term", 1),
                                 ("the logs do not agree", 3), ("a majority has entry 1", 4),
                                 ("SetX=1 is committed on B", 8),
                                 ("the leader does not have SetX=1", 3)):
            out = self.explore(0, "--until", condition, "--ascii")
            self.assertIn(f"A run of {steps} step", out, condition)
            self.assertIn("\nservers: [A, B, C]\n", out)
            self.assertTrue(out.isascii())

    def test_a_condition_that_no_run_reaches(self):
        path = self.folder / "none.yaml"
        out = self.explore(1, "--terms", 1, "--until", "there are two leaders", "--out", path)
        self.assertIn("No run reaches 'there are two leaders' within these bounds", out)
        self.assertFalse(path.exists())

    def test_a_limit_ends_the_search_without_a_claim_about_all_states(self):
        for flag, value in (("--time", "100ms"), ("--max-memory", "5MB")):
            out = self.explore(3, "--terms", 9, flag, value)
            self.assertRegex(out, rf"\({flag}\), and is complete only up to depth \d")
            self.assertNotRegex(out, r"\ball\b")

    def test_mistakes_are_refused_before_the_search(self):
        for flag, value, words in (
                ("--terms", "0", "from 1 to 20"), ("--terms", "4294967298", "from 1 to 20"),
                ("--commands", "two", "a whole number"), ("--crashes", "-1", "from 0 to 20"),
                ("--heartbeats", "6", "from 0 to 5"), ("--in-flight", "0", "from 1 to 20"),
                ("--judge", "specification", "properties or invariants"),
                ("--until", "D is leader", "'D'"), ("--until", "A crashes", "roles, terms"),
                ("--until", "A is down", "roles, terms"), ("--until", "", "needs a value"),
                ("--until", "A has SetX=2", "--commands is 1"),
                ("--until", "A is leader and B is leader", "several conditions"),
                ("--duplicates", "--in-flight=1", "at least 2"),
                ("--out", self.folder / "no" / "x.yaml", "--out: ")):
            self.refused(run("explore", flag, value), flag, words)

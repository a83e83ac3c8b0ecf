"""What a learner reads first: `raftlab demo`, and the words for an expectation that fails."""
import base64
import gzip
import json
import re
import shlex

from support.cli import FAILS, PROGRAM, ROOT, Cli, run

CHECKS = r"As expected|The scenario calls|'old'|'new'|expectations hold"
CLUSTER = "servers: [A, B, C]\nfirst election timeout: {A: 10 ms}\nno-op: off\n"


def prose(story: str) -> str:
    """The sentences of a story on one line, without times and lanes."""
    rows = (line[26:] for line in story.splitlines() if re.match(r".{13}[○◐●✗│┆┃]", line))
    return " ".join(rows)


class Demo(Cli):
    def demo_of(self, *scenarios: str) -> tuple[int, str]:
        for number, text in enumerate(scenarios):
            self.file(f"challenge/{number}.yaml", f"title: Story {number}\n{text}")
        done = run("demo", RAFTLAB_SCENARIOS=str(self.folder))
        return done.returncode, done.stdout

    def test_it_is_short_and_begins_with_what_raft_is_for(self) -> None:
        done = run("demo", "--width", 80)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertTrue(done.stdout.startswith("Raft keeps the same log"))
        self.assertLessEqual(len(done.stdout.splitlines()), 120)
        for once in ("○ follower", "A's election timeout", "5 scenarios: all as expected"):
            self.assertEqual(done.stdout.count(once), 1, once)

    def test_it_tells_no_checks_but_run_does(self) -> None:
        for flags in ((), ("--details",), ("--ascii",)):
            self.assertNotRegex(run("demo", *flags).stdout, CHECKS)
        whole = run("run", "challenge").stdout
        self.assertIn("As expected", whole)
        self.assertIn("The scenario calls A 'old'", whole)

    def test_its_events_are_those_of_the_whole_stories(self) -> None:
        whole = run("run", "challenge", "--width", 400).stdout.splitlines()
        short = run("demo", "--width", 400).stdout.splitlines()
        events = [line for line in short if re.match(r" *[\d.]+ ms  ", line)]
        self.assertGreater(len(events), 15)
        for line in events:
            time, sentence = line[:11], line[26:]
            self.assertTrue(any(each.endswith(sentence) for each in whole), line)
            self.assertTrue(any(each.startswith(time) for each in whole), line)

    def test_later_stories_begin_where_they_are_new_below_the_state_there(self) -> None:
        _, second, third = map(prose, re.split(r"(?m)^Example [23]: ", run("demo").stdout))
        self.assertRegex(second, r"^By now, A leads term 1\. All logs are empty\. A client sends")
        self.assertRegex(third, r"^By now, A leads term 1\. All logs are empty\. A crashes")

    def test_an_edge_case_is_two_lines_with_the_command_that_shows_it(self) -> None:
        cases = re.findall(r"(?m)^Edge case (.)\. (.+)\.\n  (.+)\n$", run("demo").stdout)
        self.assertEqual([label for label, _, _ in cases], ["a", "b"])
        for _, title, command in cases:
            done = run(*shlex.split(command)[1:])
            self.assertEqual((done.returncode, done.stdout.splitlines()[0]), (0, title))

    def test_the_state_is_that_of_the_run(self) -> None:
        proposes = CLUSTER + "network: {latency: 2 ms}\nsteps:\n  - {at: 30 ms, propose: SetY=1}\n"
        crashes = proposes.replace("{A: 10", "{B: 10") + "  - {at: 31 ms, crash: C}\n"
        code, told = self.demo_of(proposes, crashes, CLUSTER + "until: 5 ms\n")
        self.assertEqual(code, 0, told)
        _, second, third = map(prose, re.split("Story [12]", told))
        self.assertRegex(second, r"^By now, B leads term 1\. A's log is empty, B's log ends in "
                                 r"1\^1 \(SetY=1\) and C's log is empty\. C crashes")
        self.assertEqual(third, "There is no leader yet. All logs are empty.")

    def test_an_expectation_that_fails_is_told_and_decides_the_exit_code(self) -> None:
        code, told = self.demo_of(CLUSTER, FAILS.replace("steps:", "no-op: off\nsteps:"))
        self.assertEqual(code, 1)
        self.assertIn("Not as expected: B is leader", prose(told))
        self.assertIn("✗ 1 of 1 expectation failed", told)
        self.assertTrue(told.endswith("2 scenarios: 1 failed\n"), told)

    def test_the_next_steps_work(self) -> None:
        ending = run("demo").stdout.split("\nNext, ")[1]
        commands = [shlex.split(line) for line in ending.splitlines() if line.startswith("  ")]
        self.assertEqual([each[:2] for each in commands],
                         [[PROGRAM, name] for name in ("play", "lab", "why")])
        for command in (commands[0], *commands[2:]):
            done = run(*command[1:])
            self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertTrue((ROOT / ending.split(": ")[-1].strip()).samefile(ROOT / "docs/tutorial.md"))

    def test_it_keeps_to_the_width_and_to_ascii(self) -> None:
        told = run("demo", "--ascii", "--width", 60).stdout.split("Next, ")[0]
        self.assertTrue(told.isascii())
        self.assertLessEqual(max(map(len, told.replace(PROGRAM, "raftlab").splitlines())), 60)

    def test_its_page_has_all_facts_but_no_sentence_about_checks(self) -> None:
        def runs(*command: str) -> list[dict[str, object]]:
            page = self.folder / "page.html"
            self.assertEqual(run(*command, "--html", page).returncode, 0)
            [packed] = re.findall(r'id="runs">([^<]+)', page.read_text("utf-8"))
            return list(json.loads(gzip.decompress(base64.b64decode(packed)))["runs"])

        short, whole = runs("demo"), runs("run", "challenge")
        self.assertEqual([each["digest"] for each in short], [each["digest"] for each in whole])
        self.assertNotRegex(json.dumps([each["sentences"] for each in short]), CHECKS)
        self.assertRegex(json.dumps([each["sentences"] for each in whole]), CHECKS)


class StateInWords(Cli):
    def reason(self, steps: str) -> str:
        """The reason of the first expectation that fails."""
        path = self.file("fails.yaml", f"{CLUSTER}network: {{latency: 2 ms}}\nsteps: [{steps}]\n")
        facts = map(json.loads, run("run", path, "--json").stdout.splitlines())
        return str(next(fact["reason"] for fact in facts if fact.get("holds") is False))

    def test_each_role_and_log(self) -> None:
        proposed = "{at: 20 ms, propose: SetX=1}, "
        for steps, reason in (
            ("{when: A is leader, within: 5 ms}", "A is a follower in term 0; its log is empty"),
            ("{at: 11 ms, expect: A is leader}",
             "A is a candidate in term 1, for which A has voted; its log is empty"),
            (proposed + "{at: 30 ms, expect: A is follower}",
             "A is the leader of term 1; its log holds 1^1, and it has committed up to index 1"),
            (proposed + "{at: 30 ms, expect: B is leader}",
             "B is a follower of A in term 1; its log holds 1^1, and it has committed nothing"),
            ("{at: 5 ms, crash: A, expect: A is up}",
             "A, which is down, was a follower in term 0; its log is empty"),
            ("{at: 5 ms, pause: A, expect: A is leader}",
             "A, which is paused, is a follower in term 0; its log is empty"),
        ):
            with self.subTest(steps):
                self.assertEqual(self.reason(steps), reason)

    def test_it_is_about_a_server_that_decides(self) -> None:
        self.assertRegex(self.reason("{at: 5 ms, crash: C, expect: all are up}"), "^C, which is")
        self.assertRegex(self.reason("{at: 5 ms, crash: C, never: B or C is down}"), "^C, which is")

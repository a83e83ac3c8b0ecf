"""The list that ends `raftlab demo`: each tick follows from the marked expectations of the run."""
import re
import shutil
import subprocess

from support.cli import ROOT, Cli, run

REQUIREMENTS = 20


def signed(sign: str, told: str) -> dict[str, str]:
    """The requirements with this sign, and what stands in brackets beside each."""
    return dict(re.findall(rf"{sign} (.+?) \((.+?)\)", told.split("The challenge asks")[1]))


class Challenge(Cli):
    def demo_with(self, story: int, old: str, new: str) -> subprocess.CompletedProcess[str]:
        """Plays the demo with a change in one story."""
        shutil.copytree(ROOT / "scenarios/challenge", self.folder / "challenge", dirs_exist_ok=True)
        [path] = (self.folder / "challenge").glob(f"{story}-*")
        text = path.read_text("utf-8")
        self.assertEqual(text.count(old), 1, old)
        path.write_text(text.replace(old, new), "utf-8")
        return run("demo", RAFTLAB_SCENARIOS=str(self.folder))

    def crosses(self, story: int, old: str, new: str) -> dict[str, str]:
        """The crosses after such a change, without line numbers. All other ticks must stay."""
        done = self.demo_with(story, old, new)
        self.assertEqual((done.returncode, done.stderr), (1, ""))
        crosses = signed("✗", done.stdout)
        self.assertEqual(len(crosses) + len(signed("✓", done.stdout)), REQUIREMENTS)
        return {name: re.sub(r" line \d+", "", why) for name, why in crosses.items()}

    def test_all_requirements_are_ticked_with_their_stories(self) -> None:
        done = run("demo")
        ticks = signed("✓", done.stdout)
        self.assertEqual((done.returncode, len(ticks)), (0, REQUIREMENTS))
        self.assertEqual((ticks["a partition"], ticks["a split vote"], ticks["3 to 5 servers"]),
                         ("story a", "story b", "stories 1, b"))

    def test_the_three_examples_keep_their_times(self) -> None:
        told = run("demo", "--width", 400).stdout
        for time, event in (("10", "A becomes a candidate"), ("12", "B .* votes for A"),
                            ("13", "C .* votes for A"), ("14", "becomes leader of term 1"),
                            ("30", "A appends it"), ("32", "B and C append"), ("34", "A commits"),
                            ("100", "A crashes"), ("256.207", "becomes leader of term 2"),
                            ("258.207", "A receives a heartbeat from B, advances to term 2")):
            self.assertRegex(told, rf"(?m)^ +{time} ms .*{event}")

    def test_equal_timeouts_never_settle_the_split_vote(self) -> None:
        self.assertEqual(self.crosses(4, "no-op: off", "no-op: off\nelection timeout: 150 ms"),
                         {"random election timeouts": "story b: failed",
                          "the failure of a leader": "story b: failed",
                          "stopping and restarting": "story b: not reached"})

    def test_rare_heartbeats_keep_no_leader(self) -> None:
        done = self.demo_with(1, "no-op: off", "no-op: off\nheartbeat interval: 1 s")
        self.assertEqual(done.returncode, 1)
        self.assertLessEqual({"heartbeats", "a stable leader"}, set(signed("✗", done.stdout)))
        self.assertLessEqual({"RequestVote", "example 1, an election", "commit by a majority"},
                             set(signed("✓", done.stdout)))

    def test_a_server_that_restarts_without_its_vote(self) -> None:
        self.assertEqual(self.crosses(4, "crash: A", "disk: {A: is lost}"),
                         {"stopping and restarting": "story b: failed"})

    def test_a_never_of_a_run_that_breaks_off_has_not_held(self) -> None:
        crosses = self.crosses(1, "\nnever:", "  - {when: B is leader, within: 1 ms}\nnever:")
        self.assertEqual(crosses, dict.fromkeys(("heartbeats", "a stable leader", "3 to 5 servers"),
                                                "story 1: not reached"))

    def test_a_failure_without_a_mark_takes_no_tick_but_decides_the_exit_code(self) -> None:
        self.assertEqual(self.crosses(1, "votes: {all: A}", "votes: {all: B}"), {})

    def test_a_requirement_without_a_mark_fails_although_all_stories_pass(self) -> None:
        self.assertEqual(self.crosses(4, "random election timeouts; ", ""),
                         {"random election timeouts": "no story shows it"})

    def test_a_cross_names_the_line(self) -> None:
        done = self.demo_with(4, "C refuses D", "C votes for D")
        [line] = re.findall(r"\.yaml:(\d+):\d+: at ", done.stdout)
        self.assertEqual(signed("✗", done.stdout),
                         {"one vote a term": f"story b: line {line} failed"})

    def test_wrong_marks_are_refused(self) -> None:
        self.refused(self.demo_with(4, "random election timeouts", "random election timeout"),
                     "4-crash-and-split-vote.yaml:", "did you mean 'random election timeouts'?")
        self.refused(self.demo_with(4, "crash: A", "crash: A  # shows: terms"), "marks nothing")

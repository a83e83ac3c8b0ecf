"""The step `suspect`: what a run tells of a hint, and who may get one."""
import json

from support.cli import Cli, run

SHIPPED = "leadership/suspected-leader"
CLUSTER = ("servers: [A, B, C]\nfirst election timeout: {A: 10 ms}\nleader stickiness: on\n"
           "until: 1 s\nsteps: [{at: 100 ms, crash: A, suspect: A}]\n")


class Hint(Cli):
    def facts_of(self, scenario):
        """From the first hint on."""
        done = run("run", scenario, "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        facts = [json.loads(line) for line in done.stdout.splitlines()]
        return [fact for fact in facts if fact["time"] >= 100_000]

    def test_the_cause_of_the_election_is_the_hint_and_no_silence(self) -> None:
        for scenario in (SHIPPED, self.file("plain.yaml", CLUSTER)):
            facts = self.facts_of(scenario)
            hint = next(fact for fact in facts if "down" in fact)
            self.assertEqual((hint["server"], hint["down"], hint["forgotten"]), ("B", ["A"], "A"))
            timeout = next(fact for fact in facts if fact["kind"] == "electionTimedOut")
            self.assertIn("the hint that A is down", timeout["reason"])
            self.assertNotIn("not heard", json.dumps(facts))

    def test_why_leads_back_to_the_hint_and_the_crash(self) -> None:
        told = " ".join(run("why", SHIPPED, "Why did C time out?").stdout.split())
        self.assertRegex(told, "C takes the hint that A is down.*A crashes")

    def test_followers_wait_for_the_end_of_a_lease(self) -> None:
        facts = self.facts_of(self.file("lease.yaml", CLUSTER + "leases: on\n"))
        self.assertIn("lease", next(fact for fact in facts if "down" in fact)["reason"])
        timeout = next(fact for fact in facts if fact["kind"] == "electionTimedOut")
        self.assertGreater(timeout["time"], 200_000)

    def test_a_server_that_would_break_a_lease_gets_no_hint(self) -> None:
        done = run("run", self.file("mixed.yaml", CLUSTER + "leases: {A: on}\n"))
        self.assertNotEqual(done.returncode, 0)
        told = " ".join((done.stdout + done.stderr).split())
        self.assertIn("set `leases` on all servers", told)

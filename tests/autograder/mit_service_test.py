"""`raftlab grade DIRECTORY` for the key-value lab of MIT 6.5840."""
from autograder import mit_test
from autograder.mit_labs import SERVICE_MISTAKES
from autograder.support import add_case, outcomes
from support.marks import SLOW, THOROUGH, mark

MARK = mark(tier=SLOW, sanitizers=False, computes=True, timeout=1200)


class Correct(mit_test.LabTest):
    def test_both_interfaces_pass_strictly(self):
        for year in 2024, 2025:
            self.expect_pass("--topic", "kv,kv-snapshots", "--seeds", "1..3", year=year, service=())

    @mark(tier=THOROUGH)
    def test_a_service_without_snapshots_lacks_only_that_part(self):
        report = self.grade("--topic", "kv-calls,kv-size",
                            service=("kv.maxraftstate >= 0", "kv.maxraftstate < -1"))
        self.assertEqual((report["verdict"], outcomes(report)),
                         ("inconclusive", {"kv-calls": "passed", "kv-size": "skipped"}))

    @mark(tier=THOROUGH)
    def test_all_of_the_students_server_is_built(self):
        self.expect_pass("--topic", "kv-calls", "--seeds", "1", service=(
            '"time"\n)', '"time"; "crypto/sha1"\n)\nfunc unused() {}',
            "kv.restore(kv.persister", "_ = sha1.Size; kv.restore(kv.persister"))

    @mark(tier=THOROUGH)
    def test_a_service_that_does_not_build_costs_raft_nothing(self):
        report = self.grade("--topic", "command,kv-calls", service=("kv.apply(op)", "kv.aply(op)"))
        self.assertEqual(outcomes(report), {"command": "passed", "kv-calls": "failed"})
        self.assertRegex(report["failure"]["sentence"], r"not build: kvraft1/server.go:\d+.*aply")


@mark(tier=THOROUGH)
class Mistakes(mit_test.LabTest):
    def check(self, year, test, words, *edits):
        for flags in ("--topic", test), ("--replay", "failure.yaml"):
            failure = self.grade(*flags, year=year, service=edits)["failure"]
            self.assertIn(words, failure["sentence"] + failure["advice"])


for name, mistake in SERVICE_MISTAKES.items():
    add_case(Mistakes, name, Mistakes.check, *mistake)

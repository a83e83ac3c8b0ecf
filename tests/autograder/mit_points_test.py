"""With --fair, an MIT lab earns nothing by a further mistake, or by fields that cannot be read."""
import itertools

from autograder import mit_test
from autograder.mit_labs import MISTAKES, SERVICE_MISTAKES, edited, unreadable
from autograder.support import add_case, outcomes
from support.marks import THOROUGH, mark

MARK = mark(tier=THOROUGH, sanitizers=False, computes=True, each_alone=True, timeout=3600)
OF_PART_D = [name for name, (test, *_) in MISTAKES.items() if test.startswith("snapshot")]
# The first of these mistakes puts the code with the second out of use, so the lab has only one.
UNUSED_WITH = {"no table": "one id for all clerks",
               "reply before the commit": "retry without a reply"}


class Points(mit_test.LabTest):
    def lost(self, topic, **lab):
        """The tests that earn no point."""
        report = self.grade("--fair", "--keep-going", "--topic", topic, **lab)
        return {name for name, word in outcomes(report).items() if word != "passed"}

    def check_hidden(self, test, _, *edits):
        for raft in edited(*edits), unreadable(edited(*edits)):
            self.assertEqual(self.lost(test, raft=raft), {test})

    def check_pairs(self, topic, pairs, lab_with):
        """A test's result depends on no other test, so those that each mistake fails come first."""
        alone = {name: self.lost(topic, **lab_with(name)) for name in set().union(*pairs)}
        for pair in pairs:
            lab, (one, other) = lab_with(*pair), (alone[name] for name in pair)
            least = max(len(one), len(other))
            if UNUSED_WITH.get(pair[0]) == pair[1]:
                self.assertEqual(self.lost(topic, **lab), one)
            elif len(self.lost(",".join(sorted(one | other)), **lab)) < least:
                with self.subTest(pair):
                    self.assertGreaterEqual(len(self.lost(topic, **lab)), least)

    def check_raft(self, topic, names):
        self.check_pairs(topic, list(itertools.combinations(names, 2)), lambda *pair: {
            "raft": unreadable(edited(*(edit for name in pair for edit in MISTAKES[name][2:])))})

    def test_pairs_in_raft(self):
        self.check_raft("A,B,C", [name for name in MISTAKES if name not in OF_PART_D])

    def test_pairs_in_part_d(self):
        self.check_raft("D", OF_PART_D)

    def check_service(self, year):
        pairs = [pair for pair in itertools.combinations(SERVICE_MISTAKES, 2)
                 if max(SERVICE_MISTAKES[name][0] for name in pair) == year]
        self.check_pairs("kv,kv-snapshots", pairs, lambda *pair: {
            "year": year,
            "service": [edit for name in pair for edit in SERVICE_MISTAKES[name][3:]]})

    def test_pairs_with_appends(self):
        self.check_service(2024)

    def test_pairs_with_versions(self):
        self.check_service(2025)


for name, mistake in MISTAKES.items():
    add_case(Points, f"hidden {name}", Points.check_hidden, *mistake)

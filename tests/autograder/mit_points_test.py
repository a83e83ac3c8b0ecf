"""With --fair, an MIT lab earns nothing by a further mistake, or by fields that cannot be read."""
import itertools

from autograder import mit_test
from autograder.mit_labs import MISTAKES, SERVICE_MISTAKES, edited, unreadable
from autograder.support import add_case
from support.marks import THOROUGH, mark

MARK = mark(tier=THOROUGH, sanitizers=False, computes=True, each_alone=True, timeout=14400)


class Points(mit_test.LabTest):
    def points(self, *flags, **lab):
        return self.grade("--fair", "--keep-going", *flags, **lab)["points"]

    def check_hidden(self, test, _, *edits):
        raft = edited(*edits)
        self.assertEqual([self.points("--topic", test, raft=each)
                          for each in (raft, unreadable(raft))], [0, 0])

    def check_pairs(self, names, points_with):
        alone = {name: points_with(name) for name in names}
        for pair in itertools.combinations(names, 2):
            with self.subTest(pair):
                self.assertLessEqual(points_with(*pair), min(alone[name] for name in pair))

    def test_pairs_in_raft(self):
        self.check_pairs(MISTAKES, lambda *names: self.points(raft=unreadable(edited(
            *(edit for name in names for edit in MISTAKES[name][2:])))))

    def test_pairs_in_the_service(self):
        for year in 2024, 2025:
            names = [name for name, (its, *_) in SERVICE_MISTAKES.items() if its <= year]
            self.check_pairs(names, lambda *names, year=year: self.points(
                "--topic", "kv,kv-snapshots", year=year,
                service=[edit for name in names for edit in SERVICE_MISTAKES[name][3:]]))


for name, mistake in MISTAKES.items():
    add_case(Points, f"hidden {name}", Points.check_hidden, *mistake)

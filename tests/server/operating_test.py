"""Does what docs/server/operating.md tells its reader.

upgrade_from_version_1_test.py does its upgrade.
"""

from server.support.operating import HOSTS, SECTIONS, Operator
from support.marks import mark

MARK = mark(sanitizers=False)


class Manual(Operator):
    def test_an_operator_survives_a_damaged_disk_a_wrong_deletion_and_a_lost_majority(self):
        for heading, text in SECTIONS.items():
            if heading != "Rolling upgrade":
                self.follow(text)
        self.assertEqual(set(self.units), set(HOSTS[:3]))

"""Each known failure in docs/testing.md names a test, and each test that it names exists."""

import re
import unittest

from support import manual
from support.programs import ROOT


def rows():
    """The names of the tests in each row of the table."""
    section = manual.section(manual.page("testing"), "Known failures")
    cells = re.findall(r"^\|.*\|(.*)\|$", section, re.M)[2:]
    return [re.findall(r"`([^`]+)`", cell) for cell in cells]


def found_in(files, pattern):
    return {name for path in ROOT.glob(files)
            for name in re.findall(pattern, path.read_text("utf-8"), re.M)}


class KnownFailures(unittest.TestCase):
    def test_each_row_names_tests_that_exist(self):
        there = found_in("src/**/*_test.cpp", r"^TEST(?:_F)?\(\w+,\s+(\w+)\)")
        there |= found_in("tests/**/*_test.py", r"^ +def (test_\w+)")
        self.assertGreaterEqual(len(rows()), 19)
        for names in rows():
            self.assertTrue(names)
            self.assertEqual(set(names) - there, set())

    def test_each_test_of_a_known_failure_has_a_row(self):
        there = found_in("src/library/node/**/*_test.cpp", r"^TEST_F\(KnownFailure\w*,\s+(\w+)\)")
        self.assertTrue(there)
        self.assertEqual(there - {name for names in rows() for name in names}, set())

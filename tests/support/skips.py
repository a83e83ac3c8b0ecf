"""How a test says that it has left something out."""

import unittest


def report(what, reason):
    """For a part of a case that goes on without it. tools/test_report.py counts these lines."""
    # With the first word in its output, ctest keeps all of it.
    print(f"\nCTEST_FULL_OUTPUT\nSKIPPED: {what}: {' '.join(reason.split())}", flush=True)


def need(is_there, what):
    """Skips the case, or all of a class in its setUpClass()."""
    if not is_there:
        raise unittest.SkipTest(f"not installed: {what}")

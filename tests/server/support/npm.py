"""npm's packages for the tests of the server: those that clients/package-lock.json names."""

import shutil
import unittest

from page.run import SKIPPED, exit_code_after, install
from support import programs
from support.process import outside
from support.skips import need

CLIENTS = programs.ROOT / "tests/server/clients"
PACKAGES = programs.build / "client_tests"


def need_npm_packages():
    """Installs them into PACKAGES, once for all tests."""
    need(shutil.which("node") and shutil.which("npm"), "Node and npm")
    with outside():
        wrong = install(PACKAGES, CLIENTS)
    if wrong is not None:
        print(wrong)
        outcome = unittest.SkipTest if exit_code_after(wrong) == SKIPPED else AssertionError
        raise outcome("npm could not install the clients")

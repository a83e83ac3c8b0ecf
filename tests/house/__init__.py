"""The tests of the repository itself: its scripts, its manual and its packages."""

import sys

from support.programs import ROOT

sys.path.append(str(ROOT / "tools"))  # they import the modules that they test

"""Runs ESLint on JavaScript and TypeScript files. npm installs it into the build folder."""

from __future__ import annotations

import shutil
import sys

from lint_cpp import ROOT, findings

sys.path.append(str(ROOT))
from tests.page.run import install  # noqa: E402 (it needs the path above)

SETTINGS = ROOT / "tools" / "eslint"
PACKAGES = ROOT / "build" / "eslint"  # eslint.config.mjs names it, too


def eslint(paths: list[str]) -> str:
    """What ESLint finds, or why it cannot run. Both fail the lint."""
    if not paths:
        return ""
    if missing := [program for program in ("node", "npm") if shutil.which(program) is None]:
        return (f"lint: ESLint cannot run without {' and '.join(missing)}. Install Node.js 26 or"
                " later, with npm.\n")
    if (wrong := install(PACKAGES, SETTINGS)) is not None:
        return (f"{wrong}\nlint: npm could not install ESLint, see above. It needs its registry,"
                " and a package-lock.json that fits the package.json in tools/eslint/\n")
    return findings(["node", str(PACKAGES / "node_modules/eslint/bin/eslint.js"), "--config",
                     str(SETTINGS / "eslint.config.mjs"), "--max-warnings=0", "--no-warn-ignored",
                     "--", *paths])

"""Runs one test of the page under node.

usage: run.py PACKAGES RAFTLAB STATES TEST

RAFTLAB and STATES are programs: the latter is tests/page/states.cpp. PACKAGES is a folder of the
build, into which npm puts what package-lock.json names, once for all tests.
Exit code 77: something that the test needs is missing, and the last line says what.
"""

import contextlib
import fcntl
import os
import pathlib
import re
import shutil
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
SKIPPED = 77
PROGRAMS = {"node": "Node.js 26 or later", "npm": "npm"}


def install(packages, source=HERE):
    """Installs the packages that `source` names, unless they are there. Returns what went wrong."""
    packages.mkdir(parents=True, exist_ok=True)
    wanted = (source / "package-lock.json").read_text()
    done = packages / "installed"
    with open(packages / "lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if done.exists() and done.read_text() == wanted:
            return None
        for name in ("package.json", "package-lock.json", ".npmrc"):
            shutil.copy(source / name, packages)
        npm = subprocess.run(["npm", "ci", "--no-audit", "--no-fund"], cwd=packages, check=False,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if npm.returncode == 0:
            done.write_text(wanted)
            return None
        return npm.stdout


def exit_code_after(wrong):
    """For what install() returns. A lock file that does not match is our mistake, and fails.

    npm's codes say that it does not match package.json, or a package. All else skips the test.
    """
    return 1 if re.search(r"\bcode (EUSAGE|EINTEGRITY)\b", wrong) else SKIPPED


def addresses_for_members(holders):
    """Reserves three addresses for each of three members, in a new network if it may."""
    sys.path.append(str(HERE.parent))  # only here, since the linter imports this file alone
    from support.ports import reserve
    from support.process import isolate
    isolate()
    first = reserve(holders, 9, above=[0])
    return ",".join(f"127.0.0.1:{first + each}" for each in range(9))


def main(packages, raftlab, states, test):
    missing = [name for command, name in PROGRAMS.items() if shutil.which(command) is None]
    # The one without windows opens a page in half the time.
    chromium = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    if chromium is None:
        missing.append("Chromium")
    if missing:
        print(f"not installed: {', '.join(missing)}")
        return SKIPPED
    packages = pathlib.Path(packages).resolve()
    wrong = install(packages)
    if wrong is not None:
        print(f"{wrong}\nnpm could not install the packages of the page's tests, see above")
        return exit_code_after(wrong)
    environment = dict(os.environ, RAFTLAB=raftlab, STATES=states, PACKAGES=str(packages),
                       CHROMIUM=chromium)
    runner = ["node", "--test"] if test.endswith(".test.mjs") else ["node"]
    with contextlib.ExitStack() as holders:
        if raftlab.endswith("raftlab-server"):
            environment["ADDRESSES"] = addresses_for_members(holders)
        return subprocess.run([*runner, test], env=environment, check=False).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

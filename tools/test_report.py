"""Sums up runs of ctest from their JUnit files: what was skipped, what failed, and the counts."""

import argparse
import fnmatch
import os
import pathlib
import re
import sys
import xml.etree.ElementTree as ElementTree

# A case that is skipped within a test, as tests/run.py and the two reporters of Node tell it.
SKIPPED_CASE = [re.compile(each, re.M) for each in (
    r"^SKIPPED: (.+?): (.*)$", r"^ *ok \d+ - (.+?) # (?:SKIP|TODO) ?(.*)$",
    r"^ *\ufe63 (.+?) \([\d.]+ms\) # (.*)$")]
NODE_PASSED_NONE = re.compile(r"^[#\u2139] pass 0$", re.M)
# CMake's gtest_add_tests() takes a skip for a pass, since the program exits with 0.
GTEST_PASSED_NONE = re.compile(r"^\[  PASSED  \] 0 tests", re.M)
ALLOWED_SKIPS = pathlib.Path(__file__).resolve().with_name("allowed_skips.txt")


def skip_reason(output):
    """What a skipped test said: GoogleTest's message, or else its last line."""
    lines = [line.strip() for line in output.splitlines() if line.strip()]
    for number, line in enumerate(lines[:-1]):
        if line.endswith(": Skipped"):
            reason = lines[number + 1]
            return "no reason given" if reason.startswith("[") else reason
    return lines[-1] if lines else "no reason given"


def skipped_cases(name, output):
    """The name and the reason of each case that a test has skipped."""
    return [(f"{name} {case}", reason or "no reason given")
            for pattern in SKIPPED_CASE for case, reason in pattern.findall(output)]


def outcome(case):
    """Whether a test has passed, its skips, and why it has failed (None if it has not)."""
    name, output = case.get("name"), case.findtext("system-out") or ""
    note = case.find("*[@message]")  # why it was skipped, or how it failed
    message = "" if note is None else note.get("message").removeprefix("Failed")
    skips = skipped_cases(name, output)
    if case.get("status") == "run" and GTEST_PASSED_NONE.search(output):
        reason = skip_reason(output) if "[  SKIPPED ]" in output else "its program has no such test"
        return False, [(name, reason)], None
    if case.get("status") == "run":
        return not (skips and NODE_PASSED_NONE.search(output)), skips, None
    if case.get("status") == "disabled":
        return False, [(name, "disabled")], None
    if message.startswith("SKIP_"):
        return False, skips or [(name, skip_reason(output))], None
    # It failed, timed out, crashed, or has no program to run.
    return False, skips, f"{name}{': ' if message else ''}{message}"


def allowed_skips(text):
    """The rows of allowed_skips.txt: where, name and why."""
    rows = [line.split("|") for line in text.splitlines() if line.strip() and line[0] != "#"]
    return [(where.strip(), name.strip(), why.strip()) for where, name, why in rows]


def may_skip(name, build, has_systemd):
    """Whether CI may skip this in the build of that name."""
    holds = {"anywhere": True, "sanitizers": build in ("sanitizers", "threads"),
             "systemd": has_systemd, "outside GitHub": os.environ.get("GITHUB_ACTIONS") != "true"}
    return any(holds[where] and fnmatch.fnmatchcase(name, pattern)
               for where, pattern, _ in allowed_skips(ALLOWED_SKIPS.read_text("utf-8")))


def cases_of(path, out):
    """The test cases of a report; one that failed if there is no report."""
    try:
        return list(ElementTree.parse(path).getroot().iter("testcase"))
    except (OSError, ElementTree.ParseError) as error:
        out.write(f"ctest left no report ({error}), see {path.with_suffix('.log')}\n")
        return [ElementTree.fromstring('<testcase name="ctest" status="fail"/>')]


def command_for(name: str, folder: pathlib.Path) -> str:
    """Repeats a test of this build. Its seeds follow from the effort, which ./dev has noted."""
    noted = folder / "effort"
    effort = f"RAFTLAB_EFFORT={noted.read_text('utf-8').strip()} " if noted.exists() else ""
    if folder.name == "small":  # a filter would start another build
        return f"{effort}./dev test"
    subcommand = "test" if folder.name == "release" else "sanitize"
    return f"{effort}./dev {subcommand} '^{name.replace('+', '[+]')}$'"


def summary(ctest_code, paths, out, left_out=None, in_ci=False, has_systemd=False):
    """Prints what did not pass or was left out, and last the counts. Returns the exit code."""
    cases = [(path, case) for path in paths for case in cases_of(path, out)]
    failed, skipped, passed = [], [], 0
    for path, case in cases:
        build = path.parent.name
        prefix = "" if path == paths[0] else f"{build}: "  # the same tests in another build
        has_passed, skips, failure = outcome(case)
        passed += has_passed
        if failure:
            name = case.get("name")
            if output := case.findtext("system-out"):
                out.write(f"---- {prefix}{name} ----\n{output.rstrip()}\n\n")
            again = "" if name == "ctest" else f"\n  to repeat it: {command_for(name, path.parent)}"
            failed.append(prefix + failure + again)
        for name, reason in skips:
            if in_ci and not may_skip(name, build, has_systemd):
                failed.append(f"{prefix}{name}: skipped, and not in tools/{ALLOWED_SKIPS.name}: "
                              f"{reason}")
            else:
                skipped.append((prefix + name, reason))
    for name, reason in skipped:
        out.write(f"skipped: {name}: {reason}\n")
    for name in failed:
        out.write(f"FAILED: {name}\n")
    failures = len(failed)
    if failures == 0 and (ctest_code != 0 or not cases):
        out.write("ctest itself failed, see tests.log in the build's folder\n" if cases else
                  "no test has a name that fits the filter\n")
        failures = 1
    if left_out:
        out.write(f"left out: {left_out}\n")
    out.write(f"{passed} passed, {failures} failed")
    out.write(f", {len(skipped)} skipped\n" if skipped else "\n")
    return 1 if failures else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--left-out", metavar="TEXT", help="which tests were not chosen")
    parser.add_argument("code", type=int, help="the exit code of ctest")
    parser.add_argument("reports", nargs="+", type=pathlib.Path, metavar="XML")
    arguments = parser.parse_args()
    return summary(arguments.code, arguments.reports, sys.stdout, arguments.left_out,
                   in_ci=os.environ.get("CI") == "true",
                   has_systemd=os.path.isdir("/run/systemd/system"))


if __name__ == "__main__":
    sys.exit(main())

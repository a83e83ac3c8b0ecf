"""Prints the slowest sources of a build and the slowest tests of the run after it.

The seconds are those of the clock: beside other work they are more.

usage: times.py BUILD [COUNT]        COUNT of each, 20 if it is not given
"""

import pathlib
import re
import sys
import xml.etree.ElementTree as ElementTree


def name_of(build, output):
    """The source that became this object; of several that were compiled as one, their names."""
    unity = build / output.removesuffix(".o")
    if "/Unity/" not in output:
        return re.sub(r".*CMakeFiles/([^/]+)\.dir/(.*)\.o$", r"\2", output)
    sources = re.findall(r'^#include ".*/([^/]+/[^/]+)"$', unity.read_text("utf-8"), re.M)
    return f"{len(sources)} as one: {sources[0]} to {sources[-1]}"


def sources(build):
    """[(seconds, name)]: each by its last compilation."""
    log = build / ".ninja_log"
    last = {}
    for line in log.read_text("utf-8").splitlines() if log.exists() else ():
        if line.endswith("#") or line.startswith("#") or line.count("\t") != 4:
            continue
        start, end, _, output, _ = line.split("\t")
        output = output.removeprefix(f"{build}/")  # CMake names some outputs in both ways
        if output.endswith((".o", ".gch", ".pch")) and (build / output).exists():
            last[output] = (int(end) - int(start)) / 1000
    return [(seconds, name_of(build, output)) for output, seconds in last.items()]


def tests(build):
    """[(seconds, name)] of the last run."""
    report = build / "tests.xml"
    if not report.exists():
        return []
    cases = ElementTree.parse(report).getroot().iter("testcase")
    return [(float(case.get("time")), case.get("name")) for case in cases]


def show(title, found, count):
    print(f"{title}: {len(found)}, {sum(seconds for seconds, _ in found):.0f} s one after another")
    for seconds, name in sorted(found, reverse=True)[:count]:
        print(f"{seconds:8.1f}  {name}")


def main(folder, count="20"):
    build = pathlib.Path(folder)
    if not count.isdigit():
        print(f"times: '{count}' is no number; see ./dev help", file=sys.stderr)
        return 2
    if not (build / ".ninja_log").exists():
        print("times: nothing has been built yet; run ./dev test first", file=sys.stderr)
        return 2
    show("sources", sources(build), int(count))
    show("tests", tests(build), int(count))
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

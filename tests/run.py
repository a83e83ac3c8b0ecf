"""The entry point of the tests that are Python scripts (docs/testing.md).

  run.py tests/server/http_test.py [Probes | Probes.test_name]...
  run.py --list
  run.py --script tests/readme_test.py [ARGUMENT...]

A test with servers (a ProcessTest) gets a network of its own, where that is allowed.
Each case that is skipped gets a line `SKIPPED: CASE: REASON`, which tools/test_report.py reads.
The exit code is 0 if the cases pass, 77 if all are skipped, and 1 if one fails.
"""

import argparse
import importlib
import pathlib
import re
import runpy
import signal
import sys
import unittest

from support import marks, process, programs, skips

TESTS = pathlib.Path(__file__).resolve().parent
ALL_SKIPPED = 77
NOTHING_RAN = 5  # unittest's own exit code, from Python 3.12 on


class Result(unittest.TextTestResult):
    """Counts for the whole process, since a script makes its own runner."""

    passes = 0
    skips = []

    def addSuccess(self, test):
        super().addSuccess(test)
        Result.passes += 1

    def addSubTest(self, test, subtest, err):
        super().addSubTest(test, subtest, err)
        Result.passes += err is None

    def addSkip(self, test, reason):
        super().addSkip(test, reason)
        if whole := re.fullmatch(r"setUp\w+ \((?:.*\.)?(\w+)\)", test.id()):  # a class or a file
            name = whole[1]
        else:
            name = test.id().removeprefix(type(getattr(test, "test_case", test)).__module__ + ".")
        Result.skips.append((name, reason))


def module_of(file):
    parts = file.resolve().relative_to(TESTS).with_suffix("").parts
    return importlib.import_module(".".join(parts))


def cases_of(module):
    """The cases of the classes that the module defines, each by its name `Class.test_name`."""
    return {f"{each.__name__}.{method}": each(method) for each in vars(module).values()
            if isinstance(each, type) and issubclass(each, unittest.TestCase)
            and each.__module__ == module.__name__
            for method in unittest.defaultTestLoader.getTestCaseNames(each)}


def tests_of(file):
    """The tests of ctest in a file: the mark and the arguments of each, by its name."""
    prefix, usual = marks.FOLDERS[file.parent.name]
    name = f"{prefix}/{file.stem.removesuffix('_test')}"
    try:
        module = module_of(file)
        cases = cases_of(module)
    except Exception:  # The file's test will show the mistake; the others can still be built.
        cases = {}
    if not cases:
        return {name: (usual, {})}
    tests = {}
    for case, instance in cases.items():
        group, method = case.split(".", 1)
        of_class = getattr(instance, "MARK", {})
        of_method = getattr(getattr(instance, method), "MARK", {})
        mark = {**usual, **getattr(module, "MARK", {}), **of_class, **of_method}
        if of_method or mark["each_alone"]:
            tests[f"{name}.{group}.{method.removeprefix('test_')}"] = (mark, {case: None})
            continue
        # The name of a class also chooses cases that exist only with more effort.
        has_marked_case = any(hasattr(each, "MARK") for each in (
            getattr(instance, other) for other in dir(instance) if other.startswith("test")))
        _, chosen = tests.setdefault(f"{name}.{group}" if of_class else name, (mark, {}))
        chosen[case if has_marked_case else group] = None
    return tests


def print_list():
    """A line for each test, with the arguments of raftlab_found_test() in CMake."""
    for folder in marks.FOLDERS:
        for file in sorted((TESTS / folder).glob("*_test.py")):
            for name, (mark, chosen) in tests_of(file).items():
                print(name, *marks.words_of(mark), "RUN", file.relative_to(TESTS.parent), *chosen)


def run_file(file, wanted):
    cases = cases_of(module_of(file))
    chosen = {}
    for word in wanted or [""]:
        found = {name: case for name, case in cases.items()
                 if word in ("", name, name.split(".")[0])}
        if not found:
            sys.exit(f"{file} has no case {word}".rstrip())
        chosen |= found
    if any(isinstance(case, process.ProcessTest) for case in chosen.values()):
        process.isolate()
    # A shell that starts this in the background has it ignore Ctrl-C, and the children would, too.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    return int(not unittest.TextTestRunner().run(unittest.TestSuite(chosen.values()))
               .wasSuccessful())


def run_script(script, *arguments):
    """As `python3 SCRIPT ARGUMENTS` does. Returns the exit code."""
    sys.argv = [script, *arguments]
    sys.path[0] = str(pathlib.Path(script).resolve().parent)
    try:
        runpy.run_path(script, run_name="__main__")
    except SystemExit as end:
        return end.code or 0
    return 0


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=programs.build, metavar="FOLDER",
                        help="where the programs are (default: build/release)")
    parser.add_argument("--program", action="append", default=[], metavar="NAME=PATH",
                        help="a program that is elsewhere")
    what = parser.add_mutually_exclusive_group(required=True)
    what.add_argument("--list", action="store_true", help="name all tests, for CMake")
    what.add_argument("--script", nargs=argparse.REMAINDER,
                      help="run a script that reads its own arguments, and report its skips")
    what.add_argument("file", nargs="?", type=pathlib.Path)
    parser.add_argument("cases", nargs="*", default=[], help="classes or cases (default: all)")
    arguments = parser.parse_args()
    programs.build = arguments.build.resolve()
    for each in arguments.program:
        programs.give(*each.split("=", 1))
    if arguments.list:
        return print_list()

    unittest.TextTestRunner.resultclass = Result
    code = (run_script(*arguments.script) if arguments.script else
            run_file(arguments.file, arguments.cases))
    for name, reason in Result.skips:
        skips.report(name, reason)
    return ALL_SKIPPED if code in (0, NOTHING_RAN) and Result.skips and not Result.passes else code


if __name__ == "__main__":
    sys.exit(main())

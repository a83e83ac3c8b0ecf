"""Shows each linter refusing something in a small repository, and holds the exempt list."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

import lint
import lint_batches
import lint_cpp
from house.checkout import skip_without_linters
from lint_batches import Batch
from support.marks import SLOW, mark
from support.programs import ROOT

MARK = mark(tier=SLOW)
setUpModule = skip_without_linters

LINTER = ("tools/lint.py", "tools/lint_batches.py", "tools/lint_cpp.py", "tools/lint_js.py",
          "tools/tower.py", "tests/page/run.py",
          *(f"tools/eslint/{name}"
            for name in (".npmrc", "eslint.config.mjs", "package.json", "package-lock.json")))
RELEASE = "93ea9d0"
UNCHECKED_RESULT = '#include <cstdio>\nvoid finish(FILE* file) { fclose(file); }\n'
# Only the static analyzer finds this, and only if it tries other arguments than a caller's.
DIVISION = "inline int share(int n) {\n  return n == 0 ? 1 / n : n;\n}\n"
PADDED = f"struct Wide {{ {' '.join(f'char c{i}; double d{i};' for i in range(8))} }};\n"
UNUSED_IMPORT = "import os\n"
UNTYPED = "def twice(number):\n    return 2 * number\n"
UNUSED_CONSTANT = "const unused = 1;\n"


class Exempt(unittest.TestCase):
    def test_each_file_is_still_there(self):
        # Otherwise a new file could take the name.
        self.assertEqual([path for path in lint.exempt() if not (ROOT / path).is_file()], [])

    def test_each_file_is_of_the_release(self):
        listed = subprocess.run(["git", "ls-tree", "-r", "--name-only", RELEASE], cwd=ROOT,
                                capture_output=True, text=True, check=False)
        if listed.returncode != 0:
            self.skipTest(f"this clone lacks commit {RELEASE}")
        paths = set(listed.stdout.splitlines())
        moves = ["--find-renames", "-l0", "--diff-filter=R", "--name-status"]
        words = (lint.git("log", "--reverse", "--format=", *moves, f"{RELEASE}..") +
                 lint.git("diff", *moves, "HEAD"))
        for old, new in zip(words[1::3], words[2::3], strict=True):
            if old in paths:
                paths.add(new)
        self.assertEqual(lint.exempt() - paths, set())


class Batches(unittest.TestCase):
    @mock.patch.object(lint_batches, "includes_after_code", lambda path: False)
    def test_a_batch_shares_only_what_each_of_its_files_includes(self):
        def unit(path, *headers, checks="-*,clang-analyzer-core.DivideZero"):
            return lint_cpp.Unit([path], checks, inputs=(path, "/usr/include/stdio.h", *headers))
        a, b = "src/core/a.h", "src/server/b.h"
        users = [unit(f"src/core/{i}.cpp", a, b, f"src/core/{i}.h") for i in range(6)]
        directory = unit("src/core/0.cpp", a, b, checks=lint_cpp.TOGETHER)
        self.assertEqual(lint_batches.in_batches([*users, directory], "/include"),
                         [Batch(users, ["a.h", "b.h"]), Batch([directory], [])])
        users[0] = unit(b, a)
        self.assertEqual(lint_batches.in_batches(users, "/include"), [Batch(users, ["a.h"])])


class Findings(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in (*LINTER, ".clang-tidy", ".gitignore"):
            self.write(name, (ROOT / name).read_text("utf-8"))
        self.write("tools/lint_exempt.txt",
                   "\n".join([*LINTER, "src/old.cpp", "src/old.h", "old.py", "src/old.js"]))
        self.git("init")
        self.commit()

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def git(self, *arguments):
        subprocess.run(["git", "-c", "user.name=A", "-c", "user.email=a@example.org", *arguments],
                       cwd=self.root, capture_output=True, check=True)

    def commit(self):
        self.git("add", ".")
        self.git("commit", "-m", "Add files")

    def expect(self, code, words, *more):
        done = subprocess.run([sys.executable, self.root / "tools/lint.py", "include", *more],
                              capture_output=True, text=True, check=False,
                              env={**os.environ, "XDG_CACHE_HOME": str(self.root / "build")})
        self.assertRegex(done.stdout + done.stderr, words)
        self.assertEqual(done.returncode, code)

    def test_new_files_are_linted_tests_too(self):
        for name, text, finding in (("src/new.cpp", UNCHECKED_RESULT, "cert-err33-c"),
                                    ("src/new.h", UNCHECKED_RESULT, "cert-err33-c"),
                                    ("src/new_test.cpp", UNCHECKED_RESULT, "cert-err33-c"),
                                    ("new.py", UNUSED_IMPORT, "F401"),
                                    ("new_test.py", UNUSED_IMPORT, "F401"),
                                    ("new.py", UNTYPED, "no-untyped-def")):
            with self.subTest(name):
                self.write(name, text)
                self.expect(1, f"{name}:.*{finding}")
                (self.root / name).unlink()

    def test_among_other_files_a_finding_is_reported_at_its_place(self):
        self.write("src/a.cpp", "int share(int n);\nint one() { return share(1); }\n")
        self.write("src/a_test.cpp", "int two() { return 2; }\n")
        for name in ("src/new.cpp", "src/new.h", "src/new_test.cpp"):
            with self.subTest(name):
                self.write(name, DIVISION + UNCHECKED_RESULT)
                self.expect(1, f"(?s)^(?=.*{name}:5:27: [^\n]*cert-err33-c)"
                               f"(?=.*{name}:2:21: [^\n]*DivideZero)")
                (self.root / name).unlink()

    def test_without_the_analyzer_all_else_is_found_and_its_result_does_not_count_for_it(self):
        self.write("src/a.cpp", "int one() { return 1; }\n")
        self.write("src/new.h", DIVISION + UNCHECKED_RESULT)
        self.expect(1, "src/new.h:5:.*cert-err33-c", "--no-analyzer")
        self.write("src/new.h", DIVISION)
        self.expect(0, "no findings", "--no-analyzer")
        self.expect(1, "src/new.h:2:.*DivideZero")

    def test_two_files_may_define_one_name(self):
        for name in ("src/a.cpp", "src/b.cpp"):
            self.write(name, "static int one() { return 1; }\n")
        self.expect(0, "no findings")
        self.write("src/a.cpp", "static int one() { return 2; }\n")
        self.write("src/b.cpp", "static int one() { return 2; }\n" + UNCHECKED_RESULT)
        self.expect(1, "src/b.cpp:3:.*cert-err33-c")

    def test_a_file_must_compile_alone(self):
        self.write("src/a.h", "using Number = int;\n")
        for name in ("src/b.h", "src/b.cpp"):
            with self.subTest(name):
                self.write(name, "Number one();\n")
                self.expect(1, f"{name}:1:.*unknown type name")
                (self.root / name).unlink()

    def test_files_that_share_a_precompiled_header_hide_nothing(self):
        self.write("src/a.h", "#pragma once\ninline int none() { return 0; }\n")
        self.write("src/b.h", "#pragma once\nusing Number = int;\n")
        for i in range(lint_batches.FEWEST_FILES + 4):
            self.write(f"src/user{i}.cpp", '#include "a.h"\n#include "b.h"\n')
        self.write("src/user0.cpp", '#include "a.h"\nNumber one();\n')
        self.write("src/user1.cpp", '#include "a.h"\nint share() { return 6 / none(); }\n')
        self.write("src/user2.cpp", '#include "a.h"\nNumber one();\n#include "b.h"\n')
        self.write("src/old.h", "#pragma once\nNumber two();\n")
        self.write("src/user3.cpp", '#include "a.h"\n#include "old.h"\n#include "b.h"\n')
        self.expect(1, "(?s)^(?=.*src/user0.cpp:2:[^\n]*unknown type name)"
                       "(?=.*src/user2.cpp:2:[^\n]*unknown type name)"
                       "(?=.*src/old.h:2:[^\n]*unknown type name)"
                       "(?=.*src/user1.cpp:2:[^\n]*DivideZero)")

    def test_padding_is_found_among_other_files(self):
        self.write("src/a.cpp", "int one() { return 1; }\n")
        self.write("src/new.h", PADDED)
        self.expect(1, "src/new.h:1:.*Padding")

    def test_a_changed_exempt_file_must_compile_alone_and_no_more(self):
        self.write("src/old.cpp", "Number one();\n")
        self.expect(1, "src/old.cpp:1:.*unknown type name", "HEAD")
        self.write("src/old.cpp", DIVISION + UNCHECKED_RESULT)
        self.expect(0, "no findings", "HEAD")

    def test_a_clean_result_holds_until_an_include_or_the_checks_change(self):
        def marks():
            return {path: path.stat().st_mtime_ns for path in self.root.glob("build/*/lint/*")}
        self.write("src/old.h", "inline int parts() { return 1; }\n")
        self.write("src/new.cpp", '#include "old.h"\nint share() { return 6 / parts(); }\n')
        self.expect(0, "no findings")
        first = marks()
        self.expect(0, "(?s)0 to check, 1 with a cached pass.*no file was examined")
        self.assertTrue(first)
        self.assertEqual(marks(), first)

        self.write("src/old.h", "inline int parts() { return 0; }\n")
        for _ in range(2):
            self.expect(1, "src/new.cpp:2:.*DivideZero")
        self.write("src/old.h", "inline int parts() { return 1; }\n")
        checks = (ROOT / ".clang-tidy").read_text("utf-8")
        self.write(".clang-tidy", checks.replace("-*,", "-*,readability-magic-numbers,", 1))
        self.expect(1, "src/new.cpp:2:.*magic-numbers")

    def test_a_test_needs_no_types(self):
        self.write("new_test.py", UNTYPED)
        self.expect(0, "files: 1\nlint: no findings")

    def test_exempt_files_are_left_alone_also_where_a_new_one_includes_them(self):
        self.write("src/old.cpp", UNCHECKED_RESULT)
        self.write("src/old.h", UNCHECKED_RESULT)
        self.write("old.py", UNUSED_IMPORT)
        self.write("src/new.cpp", '#include "old.h"\n')
        self.expect(0, "(?s)by directory: 1 to check.*no findings")

    def test_new_scripts_are_linted_with_the_globals_of_their_place(self):
        # One test, since each small repository installs ESLint anew.
        for name in ("src/old.js", "tests/released/0.1.0/old.js"):
            self.write(name, UNUSED_CONSTANT)
        self.write("src/good.js", "document.title = 'a';\n")
        self.write("tests/good.mjs", "process.exit(0);\n")
        self.expect(0, "no findings")
        for name, text, finding in (("src/new.js", UNUSED_CONSTANT, "no-unused-vars"),
                                    ("src/new.ts", "export let a: any;\n", "no-explicit-any"),
                                    ("src/new.js", "process.exit(0);\n", "no-undef"),
                                    ("tests/new.mjs", "document.title = 'a';\n", "no-undef")):
            with self.subTest(name, finding=finding):
                self.write(name, text)
                self.expect(1, f"{name}\n +1:.*{finding}")
                (self.root / name).unlink()

    def test_without_node_a_script_fails_and_the_message_says_what_to_install(self):
        self.write("src/new.js", "")
        programs = self.root / "build" / "bin"
        programs.mkdir(parents=True)
        for name in ("git", "clang-tidy-22"):
            (programs / name).symlink_to(shutil.which(name))
        with mock.patch.dict(os.environ, PATH=str(programs)):
            self.expect(1, "without node and npm.*Install Node.js 26")

    def test_a_new_file_changes_no_other_group(self):
        for name in ("a/one", "b/two", "b/room/three"):
            self.write(f"src/core/{name}.cpp", "")
        self.expect(0, "by directory: 3 to check, 0 with", "--no-analyzer")
        self.write("src/core/a/four.cpp", "")
        self.expect(0, "by directory: 2 to check, 2 with", "--no-analyzer")

    def test_a_moved_file_is_compiled_alone_only_if_it_has_changed_too(self):
        self.write("src/new.cpp", DIVISION)
        self.commit()
        self.git("mv", "src/new.cpp", "src/moved.cpp")
        self.expect(0, "alone, changed since HEAD: none", "HEAD")
        self.write("src/moved.cpp", DIVISION + "\n")
        self.expect(1, "DivideZero", "HEAD")

    def test_a_commit_only_limits_what_is_compiled_alone(self):
        self.write("src/new.cpp", DIVISION)
        self.commit()
        self.expect(0, "alone, changed since HEAD: none", "HEAD")
        self.expect(1, "(?s)DivideZero.*then run: ./dev lint HEAD~", "HEAD~")
        self.write("new_test.py", UNUSED_IMPORT)
        self.commit()
        self.expect(1, "F401", "HEAD")
        self.expect(2, "git diff failed.*nonsense", "nonsense")

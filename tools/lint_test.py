"""Shows each linter refusing something in a small repository, and holds the exempt list."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

import lint

ROOT = pathlib.Path(__file__).resolve().parent.parent
RELEASE = "93ea9d0"
UNCHECKED_RESULT = '#include <cstdio>\nvoid finish(FILE* file) { fclose(file); }\n'
UNUSED_IMPORT = "import os\n"
UNTYPED = "def twice(number):\n    return 2 * number\n"


class Exempt(unittest.TestCase):
    def test_each_file_is_still_there(self):
        # Otherwise a new file could take the name.
        self.assertEqual([path for path in lint.exempt() if not (ROOT / path).is_file()], [])

    def test_each_file_is_of_the_release(self):
        listed = subprocess.run(["git", "ls-tree", "-r", "--name-only", RELEASE], cwd=ROOT,
                                capture_output=True, text=True, check=False)
        if listed.returncode != 0:
            self.skipTest(f"this clone lacks commit {RELEASE}")
        self.assertEqual(lint.exempt() - set(listed.stdout.splitlines()), set())


class Findings(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("tools/lint.py", ".clang-tidy", ".flake8", ".gitignore"):
            self.write(name, (ROOT / name).read_text("utf-8"))
        self.write("tools/lint_exempt.txt", "tools/lint.py\nsrc/old.cpp\nsrc/old.h\nold.py\n")
        self.git("init")
        self.commit()

    def write(self, name, text):
        (self.root / name).parent.mkdir(exist_ok=True)
        (self.root / name).write_text(text)

    def git(self, *arguments):
        subprocess.run(["git", "-c", "user.name=A", "-c", "user.email=a@example.org", *arguments],
                       cwd=self.root, capture_output=True, check=True)

    def commit(self):
        self.git("add", ".")
        self.git("commit", "-m", "Add files")

    def expect(self, code, words, *commit):
        done = subprocess.run([sys.executable, self.root / "tools/lint.py", "include", *commit],
                              capture_output=True, text=True, check=False)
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

    def test_a_test_needs_no_types(self):
        self.write("new_test.py", UNTYPED)
        self.expect(0, "new files: 1\nlint: no findings")

    def test_exempt_files_are_left_alone_also_where_a_new_one_includes_them(self):
        self.write("src/old.cpp", UNCHECKED_RESULT)
        self.write("src/old.h", UNCHECKED_RESULT)
        self.write("old.py", UNUSED_IMPORT)
        self.write("src/new.cpp", '#include "old.h"\n')
        self.expect(0, "new files: 1\nlint: no findings")

    def test_with_a_commit_only_what_differs_is_linted(self):
        self.write("new_test.py", UNUSED_IMPORT)
        self.commit()
        self.expect(0, "differ from HEAD: 0", "HEAD")
        self.expect(1, "F401", "HEAD~")
        self.expect(1, "F401")
        self.expect(2, "git diff failed.*nonsense", "nonsense")


if __name__ == "__main__":
    unittest.main()

"""Shows `./dev check` refusing each kind of committed mistake, in a small repository."""

import os
import shutil
from unittest import mock

from house.checkout import Checkout, run, skip_without_linters
from support.marks import SLOW, mark
from support.programs import ROOT

MARK = mark(tier=SLOW)
setUpModule = skip_without_linters

CMAKE = """cmake_minimum_required(VERSION 4.4)
project(small LANGUAGES CXX)
add_executable(unit lib/a.cpp lib/b.cpp lib/main.cpp)
set_target_properties(unit PROPERTIES UNITY_BUILD ON)
enable_testing()
add_test(NAME unit COMMAND unit)
set_tests_properties(unit PROPERTIES REQUIRED_FILES $<TARGET_FILE:unit>)
"""
INCLUDE = "#include <cstdio>\n"
USE = "int end() { return EOF; }\n"


class Check(Checkout):
    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.place / "cache")))
        for name in (".clang-tidy", ".clang-format", "cmake/installed_headers.txt",
                     "tests/page/run.py"):
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, self.root / name)
        self.write(".gitignore", "/*\n!/lib\n")  # only lib/ is checked
        self.write("CMakeLists.txt", CMAKE)
        (self.root / "lib").mkdir()
        self.write("lib/a.cpp", INCLUDE)
        self.write("lib/b.cpp", INCLUDE + USE)
        self.git("init")
        self.commit("lib/main.cpp", "int main() { return 0; }\n")
        self.checked = self.root / "build/checked"

    def git(self, *arguments):
        return run("git", "-c", "user.name=A", "-c", "user.email=a@example.org", *arguments,
                   cwd=self.root).stdout

    def commit(self, path, text):
        self.write(path, text)
        self.git("add", "lib")
        self.git("commit", "-m", "Change a file")

    def expect(self, code, words):
        told = run(self.root / "dev", "check")
        self.assertRegex(told.stdout + told.stderr, words)
        self.assertEqual(told.returncode, code)

    def test_only_a_commit_without_mistakes_is_recorded(self):
        self.expect(0, "1 passed, 0 failed")
        good = self.git("rev-parse", "HEAD")
        for path, text, words in (
                ("lib/b.cpp", "int  one();\n", "not formatted.*run: ./dev tidy"),
                ("lib/b.cpp", INCLUDE + "void end(FILE* f) { fclose(f); }\n",
                 "cert-err33-c.*run: ./dev lint"),
                ("lib/b.cpp", USE, "undeclared identifier 'EOF'.*run: ./dev lint"),
                ("lib/main.cpp", "int main() { return 1; }\n", r"./dev test '\^unit\$'")):
            with self.subTest(words):
                self.git("reset", "--hard", good.strip())
                self.commit(path, text)
                self.expect(1, f"(?s){words}")
                self.assertEqual(self.checked.read_text(), good)
        self.write("lib/main.cpp", "int main() {}\n")
        self.expect(0, "uncommitted changes")
        self.assertEqual(self.checked.read_text(), good)

    def test_the_first_check_sees_each_commit_of_the_checkout(self):
        self.commit("lib/b.cpp", USE)
        self.commit("lib/main.cpp", "int main() {}\n")
        self.expect(1, "undeclared identifier 'EOF'")
        self.assertFalse(self.checked.exists())

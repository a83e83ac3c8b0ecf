"""A small checkout with the real ./raftlab, ./dev and tools/, for the tests of these scripts."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from support.programs import ROOT

# A program that tells its arguments, its input, and where it stands; exits with 5 if asked to.
MAIN = """#include <iostream>
#include <string>
#include "word.h"
int main(int count, char** values) {
  std::cout << WORD;
  for (int i = 1; i < count; ++i) std::cout << " <" << values[i] << ">";
  std::string line;
  if (std::getline(std::cin, line)) std::cout << " input " << line;
  std::cout << "\\n";
  return count > 1 && std::string(values[1]) == "five" ? 5 : 0;
}
"""
CMAKE = """cmake_minimum_required(VERSION 4.4)
project(small LANGUAGES CXX)
add_executable(raftlab src/main.cpp)
"""


def run(*command, stdin="", cwd=None, path=None):
    environment = {**os.environ, "LC_ALL": "C", "CI": ""}
    if path is not None:
        environment["PATH"] = path
    return subprocess.run([str(word) for word in command], input=stdin, cwd=cwd, env=environment,
                          text=True, capture_output=True, timeout=300, check=False)


class Checkout(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.place = pathlib.Path(folder.name)
        self.root = self.place / "a place with blanks"
        (self.root / "src").mkdir(parents=True)
        (self.root / "cmake").mkdir()
        shutil.copytree(ROOT / "tools", self.root / "tools")
        for name in ("raftlab", "dev", "CMakePresets.json"):
            shutil.copy(ROOT / name, self.root / name)
        self.write("src/main.cpp", MAIN)
        self.write("src/word.h", '#define WORD "one"\n')
        self.write("CMakeLists.txt", CMAKE)
        self.raftlab = self.root / "raftlab"

    def write(self, path, text):
        (self.root / path).write_text(text)

    def with_a_solution(self, word):
        (self.root / "solution").mkdir(exist_ok=True)
        self.write("solution/word.h", f'#define WORD "{word}"\n')
        for name in ("main", "tests"):
            self.write(f"solution/{name}.cpp", MAIN)

    def commands(self, *names):
        """A folder with these commands alone, as a PATH; a name=text is a script of that text."""
        folder = self.place / "bin"
        folder.mkdir()
        # Of two with one name the last counts. Not written through the first: as root, that would
        # replace the system's own command.
        for name, text in dict(word.partition("=")[::2] for word in names).items():
            if text:
                (folder / name).write_text(f"#!/bin/sh\n{text}\n")
                (folder / name).chmod(0o755)
            elif found := shutil.which(name):
                (folder / name).symlink_to(found)
        return str(folder)


TOOLS = ("bash", "cat", "cp", "df", "dirname", "env", "find", "flock", "grep", "id", "mkdir",
         "mktemp", "mv", "nproc", "readlink", "rm", "sed", "sh", "sleep", "tail", "tee", "tr")


def skip_without_linters():
    told = run(ROOT / "tests/house/with_linters.sh", "true", cwd=ROOT)
    if told.returncode != 0:
        raise unittest.SkipTest(told.stdout.strip())

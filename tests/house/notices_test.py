"""NOTICE names each package that the build compiles or bundles in, and fits into the lab."""

import json
import re
import unittest

from support.programs import ROOT


def read(path):
    return (ROOT / path).read_text("utf-8")


class Notice(unittest.TestCase):
    def expect(self, packages):
        self.assertTrue(packages)
        words = {word.strip(".,").lower() for word in read("NOTICE").split()}
        self.assertEqual({name.lower().replace("_", "-") for name in packages} - words, set())

    def test_it_names_the_libraries_of_the_program(self):
        self.expect(re.findall(r"set\(RAFTLAB_PACKAGE_(\S+)", read("cmake/RaftlabFloor.cmake")))

    def test_it_names_the_libraries_of_the_runtime(self):
        self.expect(re.findall(r"find_path\(RAFTLAB_(\w+)_INC", read("cmake/RaftlabRuntime.cmake")))

    def test_it_names_the_packages_that_scripts_import(self):
        scripts = "".join(read(path) for path in (ROOT / "src").rglob("*.ts"))
        self.expect(re.findall(r'from "([@\w][\w/-]*)";', scripts))

    def test_it_names_the_packages_of_codemirror(self):
        locked = json.loads(read("src/laboratory/lab/codemirror/package-lock.json"))["packages"]
        self.expect([path.rpartition("node_modules/")[2] for path in locked if path])

    def test_it_ends_neither_a_comment_nor_a_script(self):
        self.assertNotRegex(read("LICENSE") + read("NOTICE"), r"\*/|<|\r")

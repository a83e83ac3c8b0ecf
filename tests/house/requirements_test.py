"""Checks the README's table from the challenge's requirements to the functions that meet them."""

import re
import unittest

from support.programs import ROOT


def rows() -> list[list[str]]:
    """The cells of each row below the heading."""
    table = (ROOT / "README.md").read_text("utf-8").split("\n| requirement |")[1].split("\n\n")[0]
    return [line.strip("| ").split(" | ") for line in table.splitlines()[2:]]


def defines(source: str, function: str) -> bool:
    """`function` is a qualified name, perhaps with the type of its first parameter in brackets."""
    start = function.removesuffix(")") if "(" in function else function + "("
    return re.search(rf"(?m)^(?:[^/\s].* )?{re.escape(start)}[^;]*\{{", source) is not None


class Requirements(unittest.TestCase):
    def test_each_function_is_defined_in_the_linked_file(self) -> None:
        for requirement, functions in rows():
            links = re.findall(r"\[`([^`]+)`\]\((src/[^)]+)\)", functions)
            self.assertEqual(len(links), functions.count(", ") + 1, requirement)
            for function, path in links:
                self.assertTrue(defines((ROOT / path).read_text("utf-8"), function),
                                f"README.md names {function}, which {path} does not define")

    def test_the_table_has_the_requirements_of_the_demo(self) -> None:
        source = (ROOT / "src/laboratory/cli/challenge.cpp").read_text("utf-8")
        listed = re.findall(r'"(.+?)"', source.split("requirements = {")[1].split("};")[0])
        self.assertCountEqual([each for cell, _ in rows() for each in cell.split("; ")],
                              [each for each in listed if not each.startswith("example ")])

    def test_the_solution_and_the_core_have_about_as_many_lines_as_the_readmes_say(self) -> None:
        for page, words, folder in (("README.md", "whole answer in about ", "solution"),
                                    ("solution/README.md", "is about ", "solution"),
                                    ("README.md", "(src/core/raft), has about ", "src/core/raft")):
            claim = (ROOT / page).read_text("utf-8").split(words)[1].split()[0]
            lines = sum(path.read_text("utf-8").count("\n") for path in (ROOT / folder).iterdir()
                        if path.suffix in (".h", ".cpp") and "test" not in path.name)
            self.assertAlmostEqual(int(claim.replace(",", "")), lines, delta=lines / 20, msg=words)

    def test_only_a_definition_counts(self) -> None:
        self.assertTrue(defines("void A::f(int x,\n          int y) {\n", "A::f"))
        self.assertTrue(defines("void A::on(const B& b) {\n", "A::on(const B&)"))
        for source in ("// A::f() {\n", "  A::f() {\n", "void A::f();\n{", "void A::fg() {\n"):
            self.assertFalse(defines(source, "A::f"), source)
        self.assertFalse(defines("void A::on(const C& c) {\n", "A::on(const B&)"))

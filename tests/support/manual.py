"""Reads the manual for the tests: its pages, their sections and their blocks of code.

tests/readme_test.py says what the commands and files in a block mean, and compares outputs.
"""

import dataclasses
import re

from readme_test import ENVIRONMENT, Command, File, commands, fits, judge, run, steps
from support.programs import ROOT

__all__ = ["ENVIRONMENT", "Block", "Command", "File", "blocks", "code_in", "commands", "fits",
           "judge", "page", "parts", "run", "section", "sections", "steps"]

BLOCK = re.compile(r"^(?:<!-- (?P<note>[^\n]*) -->\n)?```(?P<language>\w*)[^\n]*\n"
                   r"(?P<code>.*?)^```$\n?", re.M | re.S)


@dataclasses.dataclass
class Block:
    note: str  # the comment right above it, such as `terminal: 1`
    language: str  # the first word after the fence, if there is one
    code: str
    source: str  # as on the page, with the comment and the fences

    @property
    def terminal(self):
        """The name of the terminal in which it happens, or None."""
        return self.note.removeprefix("terminal: ") if self.note.startswith("terminal: ") else None


def page(name):
    """The text of docs/NAME.md."""
    return (ROOT / "docs" / f"{name}.md").read_text("utf-8")


def headings(text):
    """A match for each, with its marks and its words. A comment in a block of code is none."""
    prose = BLOCK.sub(lambda block: re.sub(".", " ", block[0]), text)
    return list(re.finditer(r"^(#+) (.*)\n", prose, re.M))


def section(text, heading, subsections=True):
    """The text below the first heading with these words."""
    found = headings(text)
    for number, first in enumerate(found):
        if first[2] == heading:
            ends = (each.start() for each in found[number + 1:]
                    if not subsections or len(each[1]) <= len(first[1]))
            return text[first.end():next(ends, None)]
    raise AssertionError(f"the page has no heading '{heading}'")


def sections(text):
    """The text below each heading of the second level, by its words."""
    return {each[2]: section(text[each.start():], each[2])
            for each in headings(text) if each[1] == "##"}


def blocks(text):
    return [Block(each["note"] or "", each["language"], each["code"], each[0])
            for each in BLOCK.finditer(text)]


def code_in(language, text):
    """The code of each block in this language."""
    return [each.code for each in blocks(text) if each.language == language]


def parts(text):
    """The whole text in order: a Block for what happens in a terminal, and the text between."""
    for block in blocks(text):
        if block.terminal:
            before, text = text.split(block.source, 1)
            yield from (before, block)
    yield text

"""Reads prose as a reader does: its sentences, coined words (words.txt), and signs of a diary.

Used by tidy.py for documents. words_in() takes any text, such as a message of the program.
"""

import pathlib
import re

HERE = pathlib.Path(__file__).resolve().parent


def pairs(name):
    """The lines `left = right` of a file in tools/, without its comments."""
    lines = (HERE / name).read_text("utf-8").splitlines()
    return [line.split(" = ", 1) for line in lines if line and not line.startswith("#")]


WORDS = [(re.compile(rf"\b(?:{word})\b".replace(" ", r"\s+"), re.I), better)
         for word, better in pairs("words.txt")]
ALLOWED = dict(pairs("prose_allowed.txt"))

MONTH = "January|February|March|April|May|June|July|August|September|October|November|December"
HISTORY = "the product as it is; history belongs in commit messages"
DIARY = [(re.compile(rf"\b(?:{signs})".replace(" ", r"\s+"), re.I), better) for signs, better in [
    (rf"20\d\d-\d\d-\d\d\b|(?:{MONTH}) (?:\d\d?, )?20\d\d\b",
     "no date: a figure with its command and its machine"),
    (r"(?:goal|aim)(?::| of| is| was) \d[\d,.]*\b|missed by \d+", "the figure, without a goal"),
    (r"by hand\b|hand-(?:written|made|labell?ed)\b", "what is done, without a claim who did it"),
    (r"(?:previously|formerly|originally|until now|we (?:\w+ed|found|ran|made))\b", HISTORY),
    # But not "is used to draw".
    (r"(?!(?:is|are|was|were|be|been|being|gets?|not|also|only)\b)\w+ used to\b", HISTORY),
]]


def found_in(text, patterns):
    return [(match.start(), " ".join(match[0].split()), better)
            for pattern, better in patterns for match in pattern.finditer(text)]


def diary_in(text):
    """Each sign that a text tells how the product came to be, as words_in() returns words."""
    return found_in(text, DIARY)


def words_in(text):
    """Each coined word: (where it begins, the word, what to say instead)."""
    return found_in(text, WORDS)


def prose_of(markdown):
    """Markdown as prose, each line in its place.

    A code block or an address is blank, code within a sentence is one word, and `|` divides
    headings, paragraphs, items and cells.
    """
    def blank(match):
        return "\n" * match[0].count("\n")

    text = re.sub(r"^ *```.*?^ *```|<!--.*?-->|^ *<.*?>$", blank, markdown, flags=re.M | re.S)
    text = re.sub(r"`[^`]*`", lambda match: "`" + blank(match), text)
    text = re.sub(r"\]\([^)\s]*\)", "", text)
    text = re.sub(r"^#+ (.*)$", r"|\1|", text, flags=re.M)
    return re.sub(r"^ *(?:-|\d+\.) |^$", "|", text, flags=re.M)


def sentences(prose):
    """(place, text) of each sentence in what prose_of() returns."""
    for match in re.finditer(r"[^|]+?(?:[.?!][\"')*]*(?=\s)|(?=\|)|\Z)", prose):
        text = match[0].strip(" \n*[(\"")
        if text:
            yield match.start() + match[0].index(text), text


def length(sentence):
    return len(re.findall(r"`|\w[\w'’.,-]*", sentence))

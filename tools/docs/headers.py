"""Reads the comments of the installed headers, for the generated pages and for doxygen."""

import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]
INSTALLED: list[str] = re.findall(
    r"^\w.*", (ROOT / "cmake/installed_headers.txt").read_text("utf-8"), re.M)
# Doxygen cannot place a specialisation of a template in std.
SPECIALISATION = r"template <.*>\nstruct std::(?s:.*?)};"


def path_of(header: str) -> str:
    """From the root, for a header as an #include names it."""
    return next(ROOT.glob(f"src/*/{header}")).relative_to(ROOT).as_posix()


def source(header: str) -> str:
    return (ROOT / path_of(header)).read_text("utf-8")


def commented(text: str) -> list[tuple[str, list[str], list[str]]]:
    """Each line of code or empty line, with the comment lines above it and behind it."""
    found: list[tuple[str, list[str], list[str]]] = []
    above: list[str] = []
    column = None  # where a comment behind the last line of code goes on
    for line in text.splitlines():
        code, *comment = re.split(r"(?:^|(?<= ))//(?: |$)", line, maxsplit=1)
        if code.strip() or not comment:
            found.append((code.rstrip(), above, comment))
            above, column = [], len(code) if comment else None
        elif len(code) == column:
            found[-1][2].extend(comment)
        else:
            above += comment
    return found


def outside_code(pattern: str, replacement: str, text: str) -> str:
    """Like re.sub(), but leaves the text in backticks alone."""
    return re.sub(f"`[^`]*`|{pattern}",
                  lambda it: it[0] if it[0][0] == "`" else it.expand(replacement), text)


def doxygen_comment(lines: list[str], mark: str = "///") -> list[str]:
    """An indented block keeps its layout. The text is literal, except for backticks."""
    text = outside_code(r'[\\@<>#%&"$]|--|(?<=std)::', r"\\\g<0>",
                        "".join(f"{line}\n" for line in lines))
    text = re.sub(r"(?<=[\n:]\n)(?:^  .*\n)+", r"\n<pre>\n\g<0></pre>\n", text, flags=re.M)
    return [f"{mark} {line}" for line in text.splitlines()]


def for_doxygen(header: str) -> str:
    """The header with its plain comments as those of doxygen. The first describes the file."""
    (first, opening, _), *rest = commented(re.sub(SPECIALISATION, "", source(header)))
    lines = ["/// @file", *doxygen_comment(opening), "///",
             f'/// <a href="../source/{path_of(header)}.html">Read the whole header.</a>',
             "", first]
    for code, above, behind in rest:
        if not code or re.match(r"#|}$|namespace|using [\w:]+(==)?;", code):
            lines.append(code)  # doxygen would give its comment to another declaration
        elif code.endswith("{"):
            lines += [*doxygen_comment(above + behind), code]
        else:
            lines += [*doxygen_comment(above), code, *doxygen_comment(behind, "///<")]
    return "\n".join(lines) + "\n"

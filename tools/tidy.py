"""The tidy test: layers, sources of nondeterminism, sizes, formatting, places, prose.

usage: tidy.py [FILE...]     all files of the checkout if none is named

Every complaint is a line `file:line: what stands there; expected: what should`. The file
tests/house/tidy_refuses_test.py shows each rule refusing something.
"""

import concurrent.futures
import pathlib
import posixpath
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator

import prose
from cpp_text import code_only, line_of, outline, without_directives
from tower import (ALLOWED, BANNED_HEADERS, BANNED_WORDS, BELOW, BELOW_TESTS, LIBRARIES, LOWER,
                   NO_THREADS, PAGE_FOLDERS, PARTS, ROOMS, allows)

ROOT = pathlib.Path(__file__).resolve().parent.parent
INSTALLED = (ROOT / "cmake" / "installed_headers.txt").read_text("utf-8").splitlines()

# Words that the page does not contain, and what to do instead.
BANNED_ON_PAGE = [
    (r"\b(?:innerHTML|outerHTML|insertAdjacentHTML|createContextualFragment|DOMParser)\b|"
     r"\bdocument\.write", "el(), svg() and text() of dom.ts: what a file says is never markup"),
    (r"\beval\b|\bnew Function\b", "code that stands in the sources: a file must not run anything"),
    (r"\bMath\.random\b", "the run's own data: a moment looks the same each time"),
    (r"\bnew Date\b|\bDate\.now\b", "virtual time, or performance.now() for what moves"),
    (r"\b(?:fetch|XMLHttpRequest|WebSocket|sendBeacon)\b", "the file alone: the page is offline"),
]

COLUMNS = 100
WORDS_OF_A_SENTENCE = 35
FUNCTION_LINES = {"raft": 40}
FUNCTION_LINES_ELSEWHERE = 50
FUNCTION_LINES_OF_TESTS = 70

CPP = (".h", ".cpp")
SCRIPTS = (".ts", ".mjs", ".js")
CODE = CPP + SCRIPTS + (".css", ".py", ".sh", ".cmake", "CMakeLists.txt", "raftlab", "dev", "run")
TEXT = CODE + (".md", ".json", ".yaml", ".yml", ".in", ".txt", ".html")
PAGE = "src/laboratory/page/ui/"
# Only the lab has these files, so a replay needs no npm.
EDITOR = (f"{PAGE}editing/field.ts", f"{PAGE}editing/look.ts")
EDITOR_PACKAGES = ("@codemirror/", "@lezer/")
STANDARD_FOLDERS = "bin boot dev etc home lib media mnt opt proc root run sbin srv sys tmp usr var"


def floor_of(path):
    parts = pathlib.PurePosixPath(path).parts
    return parts[2] if len(parts) > 3 and parts[0] == "src" else None


def as_included(path: str) -> str:
    """Each part of src/ is a root for includes."""
    return re.sub(r"^src/\w+/", "", path)


def is_test(path):
    return re.search(r"_(test|test_support|fuzz)\.(cpp|h)$|/simulator/", path) is not None


def check_parts(path: str, text: str, _code: str) -> Iterator[tuple[int, str, str]]:
    """Each source is in one of the parts, and includes only the parts below its own."""
    if not path.startswith("src/"):
        return
    part = path.split("/")[1]
    if part not in PARTS or floor_of(path) not in BELOW:
        yield 1, "a file outside the tower", f"a floor of tools/tower.py in {', '.join(PARTS)}"
        return
    order = list(PARTS)
    below = order[:order.index(part)] if is_test(path) else PARTS[part]
    for match in re.finditer(r'^#include "(\w+)/[^"]+"', text, re.M):
        other = next((each for each in PARTS if (ROOT / "src" / each / match[1]).is_dir()), part)
        if other != part and other not in below:
            yield (line_of(text, match.start()), f"{match[1]}/ of {other}/ in {part}/",
                   f"{part}/ or a part below it ({', '.join(below) or 'none'})")


def check_includes(path, text, _code):
    floor = floor_of(path)
    if floor is None:
        return
    room = as_included(path).rpartition("/")[0]
    floors = BELOW.get(floor, ()) + (BELOW_TESTS.get(floor, ()) if is_test(path) else ())
    for match in re.finditer(r'^[ \t]*#[ \t]*include[ \t]*(["<])([^">]+)[">]', text, re.M):
        line, quote, name = line_of(text, match.start()), match[1], match[2]
        folder = name.split("/")[0] if "/" in name else None
        if quote == '"':
            if folder not in BELOW:
                yield line, f'"{name}"', f'a path from its part, such as "{floor}/{name}"'
            elif folder != floor and folder not in floors:
                below = ", ".join(floors) or "none"
                yield line, f'"{name}" in {floor}/', f"{floor}/ or a floor below it ({below})"
            elif folder == floor and room in ROOMS and not is_test(path):
                if name.rpartition("/")[0] not in (room, *ROOMS[room]):
                    below = ", ".join(ROOMS[room]) or "none"
                    yield line, f'"{name}" in {room}/', f"{room}/ or a room that it uses ({below})"
        elif (floor in LOWER or room in ROOMS) and not is_test(path):
            if name == "atomic" and floor != "raft":
                yield line, "<atomic>", f"reference counts are raft/'s alone; {NO_THREADS}"
            elif name in BANNED_HEADERS and (path, f"<{name}>") not in ALLOWED:
                if not allows(floor, BANNED_HEADERS[name]):
                    yield line, f"<{name}>", BANNED_HEADERS[name]
            elif (folder or "." in name) and name not in LIBRARIES.get(floor, ()):
                yield line, f"<{name}>", f"{room}/ uses the C++ standard library alone"


def check_installed(path: str, text: str, _code: str) -> Iterator[tuple[int, str, str]]:
    """An installed header includes only installed headers."""
    if as_included(path) not in INSTALLED:
        return
    for match in re.finditer(r'^#include "([^"]+)"', text, re.M):
        if match[1] not in INSTALLED:
            yield (line_of(text, match.start()), f'"{match[1]}" in an installed header',
                   "a header of cmake/installed_headers.txt")


def check_words(path, _text, code):
    floor = floor_of(path)
    if floor not in LOWER or is_test(path):
        return
    code = without_directives(code)
    for pattern, instead in BANNED_WORDS:
        for match in re.finditer(pattern, code):
            word = match[0].rstrip("( ")
            if (path, word) not in ALLOWED and not allows(floor, instead):
                yield line_of(code, match.start()), f"`{word}`", instead
    if floor != "raft":
        for match in re.finditer(r"\bstd::atomic\w*", code):
            yield line_of(code, match.start()), f"`{match[0]}`", NO_THREADS


def check_sentences(path, text, code):
    """The program speaks plain English. A literal without a blank is a name, and no sentence."""
    if floor_of(path) in (None, "raft") or is_test(path) or path in prose.ALLOWED:
        return
    for match in re.finditer(r'"( +)"', without_directives(code)):
        # But for code in it, and for the fields that a pattern names: `$to {fate=stored?…|…}`.
        said = re.sub(r"`.*?`|\$\w+|\b\w+(?:=\w+)?\?", "`", text[match.start(1):match.end(1)])
        for _, word, better in prose.words_in(said) if " " in said else ():
            yield line_of(text, match.start()), f"`{word}` in a sentence", better


def imports(path: str, text: str) -> Iterator[tuple[int, str, str | None]]:
    """A script's imports, also of types alone: the line, the name, and the page's file, if any."""
    for match in re.finditer(r"""(?:\bfrom|\bimport\b\(?)\s*["']([^"']+)["']""", text):
        name = match[1]
        file = posixpath.normpath(f"{posixpath.dirname(path)}/{name}.ts")
        is_of_page = name.startswith(".") and file.startswith(PAGE)
        yield line_of(text, match.start()), name, file if is_of_page else None


def page_folder(path: str) -> str:
    """Empty for the files that stand beside the folders."""
    return posixpath.dirname(path.removeprefix(PAGE))


def check_imports(path: str, text: str, _code: str) -> Iterator[tuple[int, str, str]]:
    """The page imports its own files and the editor's packages, and nothing imports the page."""
    for line, name, file in imports(path, text):
        if path.startswith(PAGE):
            if file is None and not (path in EDITOR and name.startswith(EDITOR_PACKAGES)):
                yield line, f'"{name}" in {PAGE}', f'a file of {PAGE}, such as "../drawing/dom"'
        elif "page/ui/" in name:
            yield line, f'"{name}"', f"nothing outside imports {PAGE}"


def check_page_folders(path: str, text: str, _code: str) -> Iterator[tuple[int, str, str]]:
    """A folder of the page imports only itself and those before it."""
    if not path.startswith(PAGE) or not (folder := page_folder(path)):
        return
    if folder not in PAGE_FOLDERS:
        yield 1, f"the folder {folder}/", "one of PAGE_FOLDERS in tools/tower.py"
        return
    before = PAGE_FOLDERS[:PAGE_FOLDERS.index(folder)]
    for line, name, file in imports(path, text):
        if file and page_folder(file) not in (folder, *before):
            yield (line, f'"{name}" in {folder}/',
                   f"{folder}/ or a folder before it ({', '.join(before) or 'none'})")


def check_circles(path: str, text: str, _code: str) -> Iterator[tuple[int, str, str]]:
    """No file of the page imports itself through others."""
    if not path.startswith(PAGE):
        return
    ways = [(line, [path, file]) for line, _, file in imports(path, text) if file]
    seen = set()
    for line, way in ways:
        last = way[-1]
        if last == path:
            circle = " -> ".join(pathlib.PurePosixPath(each).stem for each in way)
            yield line, f"the circle {circle}", "what they share in a file of its own"
        elif last not in seen and (ROOT / last).is_file():
            seen.add(last)
            further = imports(last, (ROOT / last).read_text("utf-8"))
            ways += [(line, [*way, file]) for _, _, file in further if file]


def check_page(path, text, _code):
    if not path.startswith(PAGE):
        return
    code = re.sub(r"//[^\n]*|/\*.*?\*/", lambda m: "\n" * m[0].count("\n"), text, flags=re.S)
    for pattern, instead in BANNED_ON_PAGE:
        for match in re.finditer(pattern, code):
            yield line_of(code, match.start()), f"`{match[0]}`", instead


def check_columns(_path, text, _code):
    for number, line in enumerate(text.splitlines(), 1):
        if len(line) > COLUMNS:
            yield number, f"a line of {len(line)} columns", f"at most {COLUMNS}"


def check_outline(path, text, _code):
    floor = floor_of(path)
    limit = FUNCTION_LINES.get(floor, FUNCTION_LINES_ELSEWHERE)
    if is_test(path):
        limit = FUNCTION_LINES_OF_TESTS
    for kind, head, first, last in outline(text):
        if kind == "function" and last - first + 1 > limit:
            name = re.sub(r"\(.*", "", head).split()[-1]
            yield first, f"`{name}` has {last - first + 1} lines", f"at most {limit}"
        if kind == "member" and floor in LOWER and not is_test(path):
            declared = re.split(r"[={]", head)[0]
            if "(" in declared or declared.startswith(("using ", "static ")):
                continue
            if re.search(r"\bsize_t\b", declared):
                yield last, f"the member `{head}`", "a type of the same width everywhere"


def check_header(path, text, _code):
    if not path.endswith(".h"):
        return
    if not text.startswith("//"):
        first = text.split("\n", 1)[0]
        yield 1, f"`{first}`", "first a comment: what the header is, how to read it"
    if not re.search(r"^#pragma once$", text, re.M):
        yield 1, "no #pragma once", "it follows the opening comment"


def check_namespace(path, text, _code):
    """Several tests are compiled as one, so the names in a file must not meet those of others."""
    name = pathlib.PurePosixPath(path).stem
    space = re.search(r"^namespace (raft[\w:]*) {$", text, re.M)
    if name.endswith("_test") and space and not space[1].endswith(f"::{name}"):
        yield line_of(text, space.start()), f"`{space[0]}`", f"`namespace {space[1]}::{name} {{`"


def check_text(path, text, _code):
    for number, line in enumerate(text.split("\n"), 1):
        if "\t" in line:
            yield number, "a tab", "blanks"
        if line.endswith("\r"):
            yield number, "a carriage return", "lines that end with a line feed alone"
        elif line != line.rstrip():
            yield number, "blanks at the end of the line", "none"
    if text and not text.endswith("\n"):
        yield text.count("\n") + 1, "no line feed at the end of the file", "one"


def machine_places(root):
    """Patterns of what belongs to one machine: home folders, and where this checkout stands."""
    places = [r"/(?:home|Users)/\w+"]
    parent = root.parent
    if len(parent.parts) > 1:
        places.append(re.escape(str(root)))
        if len(parent.parts) > 2 or parent.parts[1] not in STANDARD_FOLDERS.split():
            places.append(re.escape(str(parent)) + r"(?=/)")
    return re.compile(r"(?<![\w.])(?:" + "|".join(places) + ")")


PLACES = machine_places(ROOT)


def check_places(_path, text, _code):
    for match in PLACES.finditer(text):
        place = f"`{match[0]}`, a place on one machine"
        yield line_of(text, match.start()), place, "a relative path"


def anchors(markdown):
    """The places that a link can name after `#`, as GitHub makes them of headings."""
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
            for heading in re.findall(r"^#+ (.*)$", markdown, re.M)}


def check_links(path, text, _code):
    """Links inside the checkout lead to something. What stands in a block of code is no link."""
    folder = (ROOT / path).parent
    plain = re.sub(r"^```.*?^```", lambda m: "\n" * m[0].count("\n"), text, flags=re.M | re.S)
    for match in re.finditer(r"\]\(([^)#\s:]*)(?:#([^)\s]*))?\)", plain):
        line, to, heading = line_of(plain, match.start()), folder / match[1], match[2]
        if not to.exists():
            yield line, f"a link to `{match[1]}`", "a file that is there"
        elif heading and (not match[1] or to.suffix == ".md"):
            if heading not in anchors(to.read_text("utf-8") if match[1] else plain):
                yield line, f"a link to `{match[1]}#{heading}`", "a heading that is there"


def check_prose(path, text, _code):
    """A document has short sentences with a subject, in known words, and is no diary."""
    if path in prose.ALLOWED:
        return
    text = prose.prose_of(text)
    for place, sentence in prose.sentences(text):
        start = " ".join(sentence.split()[:3])
        if prose.length(sentence) > WORDS_OF_A_SENTENCE:
            count = f"a sentence of {prose.length(sentence)} words, `{start} …`"
            yield line_of(text, place), count, f"at most {WORDS_OF_A_SENTENCE}; split it"
        if re.match(r"(?:Who|What|Which)\b", sentence) and not sentence.endswith("?"):
            yield line_of(text, place), f"`{start} …`", "a question, or a noun as the subject"
    for place, word, better in prose.words_in(text) + prose.diary_in(text):
        yield line_of(text, place), f"`{word}`", better


RULES = [
    (TEXT, check_parts),
    (CPP, check_includes),
    (CPP, check_installed),
    (CPP, check_words),
    (CPP, check_sentences),
    (CPP, check_outline),
    (CPP, check_header),
    (CPP, check_namespace),
    (SCRIPTS, check_imports),
    (TEXT, check_page_folders),
    (SCRIPTS, check_circles),
    (SCRIPTS, check_page),
    (CODE, check_columns),
    (TEXT, check_text),
    (TEXT, check_places),
    ((".md",), check_links),
    ((".md",), check_prose),
]


def complaints(path, text):
    """All complaints about a file, by line: (line, found, expected). `path` is from the root."""
    code = code_only(text) if path.endswith(CPP) else ""
    found = []
    for endings, rule in RULES:
        if path.endswith(endings):
            found.extend(rule(path, text, code))
    return sorted(found)


def files():
    """What git knows or would add; without git, everything but what was built."""
    command = ["git", "-C", str(ROOT), "ls-files", "-z", "-co", "--exclude-standard"]
    try:
        listed = subprocess.run(command, capture_output=True, check=True).stdout
        paths = [path for path in listed.decode().split("\0") if path]
    except (OSError, subprocess.CalledProcessError):
        everything = (path.relative_to(ROOT) for path in sorted(ROOT.rglob("*")))
        paths = [path.as_posix() for path in everything if path.parts[0] not in ("build", ".git")]
    return [path for path in paths if path.endswith(TEXT) and (ROOT / path).is_file()]


def formatting(paths):
    """clang-format's own complaints; None if version 22, whose opinion we follow, is not there."""
    program = shutil.which("clang-format-22")
    if program is None:
        return None
    command = [program, "--dry-run", "--Werror", "--ferror-limit=1", "--", *paths]
    errors = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False).stderr
    return re.findall(r"^(\S+?:\d+):\d+: error", errors, re.M)


def main(arguments):
    given = [pathlib.Path(path).resolve().relative_to(ROOT).as_posix() for path in arguments]
    paths = given or files()
    formatted = concurrent.futures.ThreadPoolExecutor().submit(
        formatting, [path for path in paths if path.endswith(CPP)])
    count = 0
    for path in paths:
        text = (ROOT / path).read_text(encoding="utf-8")
        for line, found, expected in complaints(path, text):
            print(f"{path}:{line}: {found}; expected: {expected}")
            count += 1
    places = formatted.result()
    for place in places or []:
        print(f"{place}: not formatted; expected: what `./dev format` makes of it")
        count += 1
    if places is None:
        print("SKIPPED: formatting: clang-format-22 is not installed")
    print(f"tidy: {len(paths)} files, {count} complaints")
    return 1 if count else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

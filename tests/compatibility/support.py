"""What the tests of tests/released/ share: its folders, their checksums, and patterns."""
import hashlib
import json
import pathlib
import re
import subprocess

TESTS = pathlib.Path(__file__).resolve().parents[1]
FOLDERS = sorted(path for path in (TESTS / "released").iterdir() if path.is_dir())
RELEASES = [path for path in FOLDERS if re.fullmatch(r"\d+\.\d+\.\d+", path.name)]
RESTORE = "These files stand for a release: restore them, and correct the product instead."
CORRECT = "This worked with that release. Correct the product, not tests/released/."
TYPES = {bool: "<boolean>", int: "<integer>", float: "<number>", str: "<string>",
         list: "<array>", dict: "<object>", type(None): "<null>"}


def changed_files(folder):
    """Yields a complaint for each file that differs from the folder's SHA256SUMS."""
    sums = folder / "SHA256SUMS"
    if not sums.is_file():
        yield f"{sums} is missing"
        return
    listed = {folder / line[66:]: line[:64] for line in sums.read_text("utf-8").splitlines()}
    found = {path: hashlib.sha256(path.read_bytes()).hexdigest()
             for path in folder.rglob("*") if path.is_file() and path != sums}
    for path in sorted(listed.keys() | found.keys()):
        if path not in found:
            yield f"{path} is missing"
        elif path not in listed:
            yield f"{path} was added"
        elif found[path] != listed[path]:
            yield f"{path} has changed"


def run(command, **options):
    return subprocess.run(command, capture_output=True, encoding="utf-8", errors="replace",
                          check=False, **options)


def fits(value, pattern):
    """Whether a JSON value has all that the pattern has. It may have more keys and elements."""
    if isinstance(pattern, dict):
        return isinstance(value, dict) and all(
            key in value and fits(value[key], pattern[key]) for key in pattern)
    if isinstance(pattern, list):
        return (isinstance(value, list) and len(value) >= len(pattern)
                and all(map(fits, value, pattern)))
    if pattern == "<number>":
        return type(value) in (int, float)
    if pattern in TYPES.values():
        return TYPES.get(type(value)) == pattern
    return value == pattern and isinstance(value, bool) == isinstance(pattern, bool)


def json_lines(text):
    return [json.loads(line) for line in text.splitlines()]


def missing_lines(text, patterns):
    try:
        lines = json_lines(text) if patterns else []
    except json.JSONDecodeError as error:
        yield f"prints a line that is no JSON: {error}"
        return
    for pattern in patterns:
        if not any(fits(line, pattern) for line in lines):
            yield f"prints no line that fits {json.dumps(pattern)}"


def broken_promises(case, done, folder):
    """Compares a finished command with its case in commands.json."""
    if done.returncode != case["exit"]:
        yield f"exits with {done.returncode}, not {case['exit']}:\n{done.stdout}{done.stderr}"
        return
    for pattern in case.get("prints", []):
        if not re.search(pattern, done.stdout, re.M):
            yield f"prints nothing that matches {pattern}"
    if case.get("ascii") and not (done.stdout and done.stdout.isascii()):
        yield "prints nothing, or more than ASCII"
    yield from missing_lines(done.stdout, case.get("json", []))
    for name, pattern in case.get("writes", {}).items():
        file = folder / name
        if not (file.is_file() and re.search(pattern, file.read_text("utf-8"), re.M)):
            yield f"writes no {name} that matches {pattern}"


def shape_of(line, tag):
    """The pattern of objects with the same `tag`, and with at least these fields and types."""
    return {key: TYPES[type(value)] for key, value in line.items()} | {tag: line[tag]}


def check_sums():
    if complaints := [each for folder in FOLDERS for each in changed_files(folder)]:
        raise AssertionError("\n".join([*complaints, RESTORE]))


def releases_with(name):
    """The releases that have a file or folder of this name. Fails if any release has changed."""
    check_sums()
    found = [release for release in RELEASES if (release / name).exists()]
    if not found:
        raise AssertionError(f"tests/released/ has no release with {name}. {RESTORE}")
    return found

"""Writes docs/README.md and the pages of docs/generated/ from the programs and their sources.

usage: reference.py BUILD     the folder with raftlab and raftlab-server
"""

import contextlib
import itertools
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator, Sequence
from http.client import HTTPConnection
from typing import Any

from headers import INSTALLED, ROOT, commented, outside_code, path_of, source

sys.path.insert(0, str(ROOT))
from tests.support.ports import reserve  # noqa: E402

START_SECONDS = 60
NO_SETTINGS: dict[str, str] = {}  # an environment without the variables that stand for flags
Blocks = Iterator[str]  # of Markdown


def markdown(text: str) -> str:
    """Plain text on one line, with flags and the names of metrics as code."""
    text = outside_code(r"(?:--|\braftlab_)\w[\w-]*", r"`\g<0>`", " ".join(text.split()))
    text = outside_code(r"docs/([\w/.-]+\.(?:md|json)(?:#[\w-]+)?)", r"[\g<0>](../\1)", text)
    return outside_code("<", "&lt;", outside_code(r"\*", r"\\*", text))


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return "\n".join("| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |"
                     for row in (head, ["---"] * len(head), *rows))


def codes(names: Iterable[str]) -> str:
    return ", ".join(f"`{name}`" for name in names)


def sentence(comment: list[str]) -> str:
    text = re.sub(r"^[a-z]+(?![\w(])", lambda it: it[0].capitalize(), markdown(" ".join(comment)))
    return text and text.removesuffix(".") + "."


def help_of(program: pathlib.Path, *words: str) -> str:
    text = subprocess.check_output([program, *words, "--help"], encoding="utf-8", env=NO_SETTINGS)
    return text.replace(str(program), "raftlab")


def help_blocks(text: str) -> Blocks:
    """CLI11 prints the purpose and the usage, then lists, and after two empty lines a footer."""
    lists, _, footer = text.partition("\n\n\n")
    head, *groups = lists.strip().split("\n\n")
    purpose, usage = head.split("\nUsage: ")
    yield sentence([purpose])
    yield f"Usage: `{usage}`"
    for group in groups:
        title, *entries = re.split(r"\n  (?=\S)", group)
        rows = []
        for entry in entries:
            form, meaning = re.split(r"\s{2,}", entry, maxsplit=1)
            form, *rules = re.split(r" (?=Excludes:|Needs:)", form)
            # CLI11 orders these flags by their addresses in memory.
            rules = [" ".join([word, *sorted(others)]) for word, *others in map(str.split, rules)]
            name = f"`{form}`"
            if usage.startswith("raftlab [") and form.isalpha() and form != "help":
                name = f"[{name}](#raftlab-{form})"
            if form != "-h,--help":
                rows.append((name, markdown(". ".join([meaning, *rules]))))
        if rows:
            yield table((title.rstrip(":"), "Meaning"), rows)
    for part in filter(None, re.split(r"\n\n|\s(?=Exit codes:)", footer.strip("\n"))):
        yield f"```text\n{part}\n```" if re.search("^  ", part, re.M) else markdown(part)


def flags(build: pathlib.Path) -> Blocks:
    yield "# Subcommands and flags"
    yield "`raftlab SUBCOMMAND --help` prints the same text."
    yield "## raftlab"
    overview, of_server = help_of(build / "raftlab"), help_of(build / "raftlab-server")
    yield from help_blocks(overview)
    for name in re.findall(r"^  (?!help )(\w+)  ", overview, re.M):
        yield f"## raftlab {name}"
        program = "raftlab-server" if f"\n  {name}  " in of_server else "raftlab"
        yield from help_blocks(help_of(build / program, name))


def call(port: int, *words: str) -> str:
    return subprocess.run(["redis-cli", "-h", "127.0.0.1", "-p", str(port), "--json", *words],
                          capture_output=True, text=True, check=False).stdout


@contextlib.contextmanager
def member(build: pathlib.Path, version: int) -> Iterator[int]:
    """Runs a cluster of one under this store version. Gives its port; HTTP is on the next."""
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        port = reserve(stack, 3, above=[0])
        addresses = [f"--{flag}=127.0.0.1:{port + i}"
                     for i, flag in enumerate(("listen", "http", "peer"))]
        server = stack.enter_context(subprocess.Popen(
            [build / "raftlab-server", "serve", f"--max-version={version}", "--cluster-enabled",
             *addresses],
            cwd=folder, env=NO_SETTINGS, stderr=subprocess.PIPE, text=True))
        stack.callback(server.kill)
        deadline = time.monotonic() + START_SECONDS
        while f"raft_version:{version}" not in call(port, "INFO"):
            if server.poll() is not None or time.monotonic() > deadline:
                server.kill()
                raise RuntimeError(f"raftlab-server did not start:\n{server.communicate()[1]}")
            time.sleep(0.05)
        yield port


def commands_at(port: int) -> dict[str, dict[str, Any]]:
    """The summary, group and flags of each command and subcommand."""
    found: dict[str, dict[str, Any]] = json.loads(call(port, "COMMAND", "DOCS"))
    for command in list(found.values()):
        for name, subcommand in command.get("subcommands", {}).items():
            found[name] = subcommand | {"group": command["group"]}
    for info in json.loads(call(port, "COMMAND")):
        for name, _, its_flags, *_ in (info, *info[-1]):
            found[name]["flags"] = its_flags
    return found


def commands(build: pathlib.Path) -> Blocks:
    latest = re.findall(r"--max-version N.*?default: (\d+)",
                        help_of(build / "raftlab-server", "serve"), re.S)[0]
    since: dict[str, str] = {}
    for version in range(1, int(latest) + 1):
        with member(build, version) as port:
            found = commands_at(port)
        since = dict.fromkeys(found, str(version)) | since
    yield "# Supported commands"
    yield ("The server has these commands, with [some differences](../server/commands.md) from "
           "Redis. *Since* is the first [store version](../upgrading.md#versions-and-formats) "
           "under which `COMMAND` lists a command. *Flags* are those of `COMMAND INFO`. "
           "A command with subcommands also has the subcommand `HELP`. The group Cluster needs "
           "[`--cluster-enabled`](../reference/clients.md#cluster-mode).")
    for group in sorted({it["group"] for it in found.values()}):
        yield f"## {group.replace('-', ' ').capitalize()}"
        yield table(("Command", "Meaning", "Since", "Flags"), sorted(
            ((f"`{name.upper().replace('|', ' ')}`", markdown(it["summary"]), since[name],
              ", ".join(it["flags"])) for name, it in found.items() if it["group"] == group),
            key=lambda row: row[0].strip("`")))


def metrics(build: pathlib.Path) -> Blocks:
    with member(build, 1) as port, contextlib.closing(HTTPConnection("127.0.0.1", port + 1)) as web:
        web.request("GET", "/metrics")
        text = web.getresponse().read().decode()
    yield "# Metrics"
    yield ("Each member serves these at `/metrics`; see [monitoring](../server/monitoring.md). "
           "Counters reset on restart. WAL is the write-ahead log, in which one entry may hold "
           "many commands.")
    yield table(("Metric", "Type", "Meaning"), (
        (f"`{name}`", kind, markdown(meaning))
        for name, meaning, kind in re.findall(r"# HELP (\w+) (.*)\n# TYPE \1 (\w+)", text)))


def lower_first(name: str) -> str:
    return name[0].lower() + name[1:]


def server_events(kinds: Iterable[str]) -> set[tuple[str, str]]:
    """The kind and the name of each LogEntry that src/server/serve/member/ spells out."""
    text = "".join(file.read_text("utf-8") for file in (ROOT / "src/server/serve/member").iterdir()
                   if file.suffix in (".h", ".cpp") and "_test" not in file.name)
    for constant, value in re.findall(r'char\* (\w+) = (".*");', source("serve/member/log.h")):
        text = text.replace(constant, value)
    return set(re.findall(
        rf'{{(?:\.kind = )?"({"|".join(kinds)})",\s+(?:\.event = )?"(\w+)",', text))


def events() -> Blocks:
    kinds = dict(re.findall(r'{"(\w+)", "(\w+)"}', source("node/event.cpp")))
    rows: list[tuple[str, str, list[str]]] = []
    for code, above, behind in commented(source("node/event.h")):
        if struct := re.match(r"struct (\w+)", code):
            rows.append((lower_first(struct[1]), sentence(above + behind), []))
        elif field := re.match(r"  \S+ (\w+) = ", code):
            rows[-1][2].append(f"<br>`{field[1]}`: {markdown(' '.join(above + behind))}")
    yield "# Events"
    yield ("A member logs an event when its state changes. Filter by its name or kind: any release "
           "may reword its message.")
    yield "## Events of the runtime"
    yield ("The server's JSON log has these names in `event`. A C++ program gets a struct of "
           "[`node/event.h`](../../src/library/node/event.h), such as "
           "`raft::node::event::Started`.")
    yield table(("Event", "Kind", "Meaning, and fields in C++"), (
        (f"`{name}`", f"`{kinds[name]}`", meaning + "".join(it.rstrip(": ") for it in fields))
        for name, meaning, fields in rows))
    yield "## Events of the server"
    own = sorted(server_events([*kinds.values(), "replication", "audit", "other"]))
    yield table(("Kind", "Events"), ((f"`{kind}`", codes(name for _, name in group))
                                     for kind, group in itertools.groupby(own, lambda it: it[0])))
    yield ("The server also logs [facts of Raft](../trace.md), such as `becameLeader`, under the "
           "kinds `role`, `election` and `replication`.")


def enumerators(name: str) -> Iterator[tuple[str, str]]:
    body = source("node/result.h").split(f"enum class {name} ")[1].split("};")[0]
    for code, above, behind in commented(body):
        if enumerator := re.fullmatch(r" +(\w+),", code):
            yield enumerator[1], sentence(behind or above)


def errors() -> Blocks:
    alarms = dict(re.findall(r'{Error::Code::(\w+),\s+"(\w+)"', source("node/event.cpp")))
    yield "# Error codes"
    yield ("A failed call of [the runtime](../runtime.md) returns a "
           "[`raft::Error`](../../src/library/node/result.h). Decide by its kind and its code: "
           "any release "
           "may reword its message, and add codes.")
    yield "## Kinds"
    yield table(("Kind", "Meaning"), ((f"`{name}`", text) for name, text in enumerators("Kind")))
    yield "## Codes"
    yield "Some codes are also alarms. The last column has their names in logs and metrics."
    yield table(("Code", "Meaning", "Alarm"), (
        (f"`{name}`", text, f"`{alarms[name]}`" if name in alarms else "")
        for name, text in enumerators("Code")))


def api() -> Blocks:
    yield "# C++ API"
    yield ("These headers are installed below `raftlab/`, and their comments describe them. Only "
           "what the written pages show is [promised to stay](../upgrading.md). Begin with "
           "[`runtime/replica.h`](../../src/library/runtime/replica.h) for "
           "[the runtime](../runtime.md), "
           "or with [`raft/server.h`](../../src/core/raft/server.h) to "
           "[embed the core](../embedding.md).")
    for folder, headers in itertools.groupby(sorted(INSTALLED), lambda it: it.split("/")[0]):
        yield f"## {folder}/"
        yield table(("Header", "Contents"), (
            (f"[`{header}`](../../{path_of(header)})",
             re.split(r"(?<=\.) (?!\d)", sentence(commented(source(header))[0][1]))[0])
            for header in headers))


def contents() -> Blocks:
    """The navigation of the site, for those who read in the repository."""
    def link(page: str) -> str:
        page = page if (ROOT / "docs" / page).exists() else f"../{page}"
        title = (ROOT / "docs" / page).read_text("utf-8").partition("\n")[0]
        return f"[{title.removeprefix('# ')}]({page})"

    yield "# Contents"
    yield "A guide leads through one task. The reference has the details."
    navigation = (ROOT / "tools/docs/mkdocs.yml").read_text("utf-8")
    navigation = navigation[navigation.index("  - Guides:"):]
    for indent, heading, below in re.findall(r"( +)- (.*):\n((?:.*\.md.*\n)*)", navigation):
        yield f"{'##' if len(indent) == 2 else '###'} {heading}"
        if below:
            yield "\n".join(f"- {link(page)}" for page in re.findall(r"- (\S+\.md)\n", below))


def pages(build: pathlib.Path) -> dict[pathlib.Path, str]:
    note = "`./dev reference` writes this page from the source."
    made = {"flags": flags(build), "commands": commands(build), "metrics": metrics(build),
            "events": events(), "errors": errors(), "api": api()}
    files = {f"generated/{name}": blocks for name, blocks in made.items()} | {"README": contents()}
    return {ROOT / f"docs/{name}.md":
            "\n\n".join([next(blocks), f"<!-- {note} -->", *blocks]) + "\n"
            for name, blocks in files.items()}


if __name__ == "__main__":
    if len(sys.argv) != 2 or not pathlib.Path(sys.argv[1], "raftlab-server").exists():
        sys.exit(__doc__)
    for path, page in pages(pathlib.Path(sys.argv[1]).resolve()).items():
        path.write_text(page, "utf-8")

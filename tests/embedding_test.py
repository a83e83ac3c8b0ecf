#!/usr/bin/env python3
"""docs/embedding.md says what the code says, and the hosts that it shows do what it says.

usage: embedding_test.py REPLICATED_KV SMALLEST_HOST

Every block of C++ on the page stands in a file of examples/, line by line, however it is indented.
REPLICATED_KV kills servers in the middle of writes and starts them again from their files; a second
run goes on with the files of the first.
"""

import pathlib
import re
import subprocess
import sys
import tempfile

from support import manual

ROOT = pathlib.Path(__file__).resolve().parent.parent
HOST_LINES = 150


def read(name):
    return (ROOT / name).read_text("utf-8")


def lines(text):
    """Without indentation, blanks and empty lines."""
    return "\n".join(" ".join(line.split()) for line in text.splitlines() if line.strip())


def complaints_about(page):
    blocks = manual.code_in("cpp", page)
    if not blocks or blocks[0] != read("examples/smallest_host.cpp"):
        yield "it does not begin with examples/smallest_host.cpp, as it stands"
    code = [lines(path.read_text("utf-8")) for path in sorted((ROOT / "examples").glob("*.[hc]*"))]
    for block in blocks:
        if not any(lines(block) in text for text in code):
            yield f"this does not stand in examples/:\n{block}"

    inputs = re.search(r"using Input = std::variant<(.*?)>;",
                       read("src/core/raft/input.h"), re.S)[1]
    effects = read("src/core/raft/effects.h")

    def members(struct):
        body = re.search(rf"^struct {struct} \{{(.*?)^\}};", effects, re.M | re.S)[1]
        return re.findall(r"^  [\w:<>]+ (\w+) = ", body, re.M)

    names = re.findall(r"\w+", inputs) + [each for each in members("Effects") if each != "more"]
    names += [f"more->{each}" for each in members("Beyond")]
    for name in names:
        if not re.search(rf"^\|[^|]*`{name}`", page, re.M):
            yield f"no table has a row for `{name}` of raft/input.h and effects.h"

    careless = re.search(r"enum class Neglect \{\s*Nothing,(.*?)\};",
                         read("examples/careless_hosts_test.cpp"), re.S)[1]
    never = page[page.index("| Never |"):].split("\n\n")[0].splitlines()[2:]
    if len(never) != len(re.findall(r"\w+", careless)):
        yield f"{len(never)} things that a host must never do; careless_hosts_test.cpp does others"


def output_of(*command):
    done = subprocess.run(command, timeout=120, capture_output=True, text=True)
    print(done.stdout + done.stderr, end="")
    return done.stdout if done.returncode == 0 else None


def main(replicated_kv, smallest_host):
    pages = read("docs/embedding.md") + read("docs/reference/embedding.md")
    complaints = list(complaints_about(pages))
    size = len(read("examples/host.h").splitlines())
    if size >= HOST_LINES:
        complaints.append(f"examples/host.h has {size} lines; expected: less than {HOST_LINES}")
    told = sorted((output_of(smallest_host) or "").splitlines())
    if told != [f"server {i} applies: hello" for i in (1, 2, 3)]:
        complaints.append("the smallest host does not print what the page says")
    with tempfile.TemporaryDirectory() as folder:
        for _ in range(2):
            if output_of(replicated_kv, folder, "2") is None:
                complaints.append("replicated_kv failed")
    for complaint in complaints:
        print(f"docs/embedding.md: {complaint}")
    return 1 if complaints else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

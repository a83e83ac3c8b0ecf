"""Runs the commands that pages show, and compares what they print with what the pages show.

usage: readme_test.py [FILE...]     README.md if no file is named
       readme_test.py --list        all commands of README.md, also those that are not run
       readme_test.py --self-test

The commands of a page run one after another, in a folder of their own that looks like the checkout.

In a block fenced as `console` or `sh`, a line that begins with `$ ` is a command, and the lines
below it, if any, are what it prints on its standard output. A line `...` stands for any lines, and
`...` within a line for any words. A command must succeed, or exit as a comment right above the
block says: <!-- exits: 1 -->. A block right below <!-- not run: REASON --> is left out. A fenced
block of another kind is only shown. Right below <!-- file: NAME --> it is also written to the file.
In a table right below <!-- run: the commands of this table -->, each cell that is code alone is a
command.

`./raftlab play` gets the lines below it that begin with `> ` as its input.

`./raftlab cluster` keeps running while the next commands begin with `redis-cli`, and then gets
Ctrl-C. These commands run only so: by themselves, they would reach a server of the user.
"""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest
from dataclasses import dataclass, field, replace

from support import readme_cluster

ROOT = pathlib.Path(__file__).resolve().parent.parent
SKIPPED = 77
TABLE_NOTE = "<!-- run: the commands of this table -->"
SECONDS = 500  # the first ./raftlab builds
# A program should print the same for everybody who reads the page.
ENVIRONMENT = {**os.environ, "COLUMNS": "80", "NO_COLOR": "1", "LC_ALL": "C.UTF-8"}


@dataclass
class Command:
    line: int
    text: str
    exits: int = 0
    printed: list = field(default_factory=list)


@dataclass
class File:
    name: str
    lines: list = field(default_factory=list)


def steps(text):
    """What a reader does, and the reasons why blocks are left out: ([Command or File], [str])."""
    found, left_out = [], []
    fence = note = ""
    for number, line in enumerate(text.split("\n"), 1):
        if fence:
            if line.startswith("```"):
                fence = note = ""
            elif fence == "run" and line.startswith("$ "):
                exits = re.match(r"<!-- exits: (\d+) -->", note)
                found.append(Command(number, line[2:], int(exits[1]) if exits else 0))
            elif fence == "file":
                found[-1].lines.append(line)
            elif fence == "run" and found and found[-1].text.endswith("\\"):
                found[-1].text += "\n" + line.removeprefix("> ")
            elif fence == "run":
                if not found or isinstance(found[-1], File):
                    raise ValueError(f"{number}: `{line}` before any command; expected: `$ …`")
                found[-1].printed.append(line)
        elif line.startswith("```"):
            reason = re.match(r"<!-- not run: (.+) -->", note)
            file = re.match(r"<!-- file: (\S+) -->", note)
            if file:
                fence = "file"
                found.append(File(file[1]))
            elif line.strip("` ") not in ("console", "sh"):
                fence = "shown"
            elif reason:
                fence = "left out"
                left_out.append(f"{number}: {reason[1]}")
            else:
                fence = "run"
        elif line.startswith("|") and note == TABLE_NOTE:
            found += [Command(number, cell) for cell in re.findall(r"\| `([^`]+)` (?=\|)", line)]
        elif line.strip():
            note = line
    return found, left_out


def commands(text):
    """The commands alone."""
    found, left_out = steps(text)
    return [each for each in found if isinstance(each, Command)], left_out


def all_commands(text):
    """The text of each command, whether it is left out or not."""
    return [each.text for each in commands(re.sub(r"<!-- not run: .+ -->", "", text))[0]]


def fits(expected, printed):
    """Whether the lines are those expected, where `...` stands for any lines, or any words."""
    pattern = "".join(
        r"(?:.*\n)*?" if line.strip() == "..." else
        ".*".join(map(re.escape, line.rstrip().split("..."))) + r"[ \t]*\n" for line in expected)
    return re.fullmatch(pattern, "".join(line + "\n" for line in printed)) is not None


def run(command, folder):
    """Runs a command; returns what is wrong, or nothing."""
    source = {"stdin": subprocess.DEVNULL}
    if begins(command, "./raftlab play"):
        source = {"input": "".join(f"{line[2:]}\n" for line in command.printed if line[:2] == "> ")}
    try:
        done = subprocess.run(["bash", "-c", command.text], cwd=folder, env=ENVIRONMENT, text=True,
                              capture_output=True, timeout=SECONDS, check=False, **source)
    except subprocess.TimeoutExpired:
        return f"{command.line}: `{command.text}` ran for {SECONDS} s; expected: that it ends"
    return judge(command, done)


def judge(command, done):
    """What is wrong with a command that has ended, or nothing."""
    if done.returncode != command.exits:
        return (f"{command.line}: `{command.text}` exits with {done.returncode}; expected: "
                f"{command.exits}. It printed:\n{done.stdout}{done.stderr}")
    printed = done.stdout.rstrip("\n").split("\n") if done.stdout else []
    expected = command.printed
    while expected and not expected[-1].strip():
        expected = expected[:-1]
    if expected and not fits(expected, printed):
        return (f"{command.line}: `{command.text}` does not print what the page shows. "
                f"It printed:\n{done.stdout}")
    return ""


def run_cluster(command, clients, folder):
    """Runs a cluster and its clients; returns a list of what is wrong."""
    cluster = readme_cluster.Cluster(command.text, folder, ENVIRONMENT)

    def moved(each):
        return replace(each, text=cluster.moved(each.text),
                       printed=[cluster.moved(line) for line in each.printed])
    try:
        wrong = [f"{command.line}: `{command.text}` does not serve"]
        if cluster.serves(SECONDS):
            wrong = [run(moved(each), folder) for each in clients]
    finally:
        done = cluster.stop()
    return [message for message in (*wrong, judge(moved(command), done)) if message]


def begins(step, words):
    return isinstance(step, Command) and step.text.startswith(words)


def check(path):
    found, left_out = steps(path.read_text("utf-8"))
    for reason in left_out:
        print(f"{path.name}:{reason} (not run)")
    wrong = []
    with tempfile.TemporaryDirectory() as folder:
        for each in ROOT.iterdir():
            (pathlib.Path(folder) / each.name).symlink_to(each)
        left = list(found)
        while left:
            step = left.pop(0)
            if begins(step, readme_cluster.COMMAND):
                clients = []
                while left and begins(left[0], readme_cluster.CLIENT):
                    clients.append(left.pop(0))
                wrong += run_cluster(step, clients, folder)
            elif begins(step, readme_cluster.CLIENT):
                wrong.append(f"{step.line}: `{step.text}` has no cluster; expected: "
                             f"`{readme_cluster.COMMAND}` right before it")
            elif isinstance(step, File):
                place = (pathlib.Path(folder) / step.name).resolve()
                if place.is_relative_to(pathlib.Path(folder).resolve()):
                    place.write_text("\n".join(step.lines) + "\n", "utf-8")
                else:
                    wrong.append(f" <!-- file: {step.name} --> would change the checkout; "
                                 "expected: a name that is not taken there")
            elif message := run(step, folder):
                wrong.append(message)
    for message in wrong:
        print(f"{path.name}:{message}")
    count = sum(isinstance(step, Command) for step in found)
    print(f"{path.name}: {count} commands, {len(wrong)} of them not as the page says")
    return 1 if wrong else 0


class SelfTest(unittest.TestCase):
    def check(self, text):
        with tempfile.TemporaryDirectory() as folder:
            page = pathlib.Path(folder) / "page.md"
            page.write_text(text)
            done = subprocess.run([sys.executable, __file__, str(page)], text=True, check=False,
                                  stdout=subprocess.PIPE)
            return done.returncode, done.stdout

    def test_what_is_as_shown_passes(self):
        for shown in ("", "a\nb\nc\n", "...\nc\n", "a\n...\n", "a\n...\nc\n", "a\nb\nc\n...\n",
                      "a\n...b\nc\n"):
            with self.subTest(shown):
                code, out = self.check(f"```console\n$ printf 'a\\nb\\nc\\n'\n{shown}```\n")
                self.assertEqual(code, 0, out)

    def test_what_is_not_as_shown_fails(self):
        for shown in ("a\n", "a\nc\n", "b\n...\n", "...\nb\n", "a\nb\nc\nd\n", "a\n...c\nb\n"):
            with self.subTest(shown):
                code, out = self.check(f"```sh\n$ printf 'a\\nb\\nc\\n'\n{shown}```\n")
                self.assertEqual(code, 1)
                self.assertIn("page.md:2: `printf 'a\\nb\\nc\\n'` does not print what", out)

    def test_exit_codes(self):
        self.assertEqual(self.check("```sh\n$ exit 1\n```\n")[0], 1)
        self.assertEqual(self.check("<!-- exits: 1 -->\n```sh\n$ exit 1\n```\n")[0], 0)
        self.assertEqual(self.check("<!-- exits: 1 -->\n```sh\n$ true\n```\n")[0], 1)

    def test_what_is_not_to_be_run_is_not(self):
        code, out = self.check("<!-- not run: slow -->\n```sh\n$ exit 1\n```\n```text\n$ no\n```\n")
        self.assertEqual((code, out.split("\n")[0]), (0, "page.md:2: slow (not run)"))
        self.assertIn("0 commands", out)

    def test_the_commands_of_a_marked_table_are_run(self):
        table = "| to | type |\n|---|---|\n| see `x` | `true` |\n| fail | `exit 1` |\n"
        code, out = self.check(f"{TABLE_NOTE}\n{table}\nand\n\n{table}")
        self.assertEqual(code, 1)
        self.assertIn("page.md:5: `exit 1` exits with 1", out)
        self.assertIn("2 commands, 1 of them", out)

    def test_the_list_has_each_readers_command_and_those_that_are_not_run(self):
        listed = all_commands((ROOT / "README.md").read_text("utf-8"))
        self.assertEqual([" ".join(each.split()[:2]) for each in listed[:8]],
                         ["./raftlab solution", "./raftlab demo", "./raftlab play", "./dev example",
                          "./raftlab grade", "./dev runtime", "./raftlab cluster", "./dev test"])

    def test_a_note_counts_for_the_block_below_alone(self):
        text = "<!-- not run: slow -->\n```sh\n$ true\n```\nand\n```sh\n$ exit 1\n```\n"
        self.assertEqual(self.check(text)[0], 1)

    def test_a_file_is_written_before_the_commands_below_it(self):
        text = "<!-- file: a.yaml -->\n```yaml\nservers: 3\n```\n```sh\n$ cat a.yaml\n{}```\n"
        self.assertEqual(self.check(text.format("servers: 3\n"))[0], 0)
        self.assertEqual(self.check(text.format("servers: 4\n"))[0], 1)
        self.assertFalse((ROOT / "a.yaml").exists())

    def test_a_file_of_the_checkout_is_not_written(self):
        readme = (ROOT / "README.md").read_bytes()
        for name in ("README.md", "scenarios/a.yaml"):
            self.assertEqual(self.check(f"<!-- file: {name} -->\n```yaml\na: 1\n```\n")[0], 1)
        self.assertFalse((ROOT / "scenarios/a.yaml").exists())
        self.assertEqual((ROOT / "README.md").read_bytes(), readme)

    def test_a_client_without_a_cluster_is_not_run(self):
        code, out = self.check("```sh\n$ redis-cli --version\n```\n")
        self.assertEqual(code, 1)
        self.assertIn("page.md:2: `redis-cli --version` has no cluster", out)

    def test_a_cluster_runs_beside_its_clients(self):
        text = ("```sh\n$ ./raftlab cluster  # three\n...\n...7003...\n...\n"
                "$ redis-cli -p 7002 set x 10\nOK\n$ redis-cli -p 7001 get x\n11\n```\n")
        code, out = self.check(text)
        self.assertEqual(code, 1)
        self.assertRegex(out, r"^page.md:8: `redis-cli -p \d{5} get x` does not print .*\n10\n")
        self.assertIn("3 commands, 1 of them not as the page says", out)

    def test_a_page_that_is_named_must_be_there(self):
        done = subprocess.run([sys.executable, __file__, "none.md"], text=True, check=False,
                              stdout=subprocess.PIPE)
        self.assertEqual((done.returncode, done.stdout), (1, "none.md: not there\n"))

    def test_a_command_may_go_on_in_the_next_line(self):
        self.assertEqual(self.check("```sh\n$ printf 'a\\n' \\\n> b\na\n```\n")[0], 0)


def main(arguments):
    if arguments == ["--self-test"]:
        unittest.main(argv=[sys.argv[0]])
    if arguments == ["--list"]:
        print("\n".join(all_commands((ROOT / "README.md").read_text("utf-8"))))
        return 0
    paths = [pathlib.Path(each) for each in arguments] or [ROOT / "README.md"]
    missing = [path.name for path in paths if not path.is_file()]
    if missing:
        print(f"{', '.join(missing)}: not there")
        return 1 if arguments else SKIPPED
    return max(check(path) for path in paths)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

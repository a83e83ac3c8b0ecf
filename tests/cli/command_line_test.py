"""What the subcommands of both programs share: times, sizes, help, names in errors, and --json."""
import json
import os
import re
import subprocess

from support.cli import ELECTION, PROGRAM, ROOT, Cli, run
from support.marks import mark

MARK = mark(threads=True)
OF_THE_SERVER = ("serve", "cluster", "admin", "inspect", "recover", "restore", "rewind", "import",
                 "export", "torment")


class Quantities(Cli):
    def test_a_time_has_the_units_of_the_server(self):
        for text, microseconds in (("0", 0), ("0.001h", 3_600_000), ("5 MS", 5000), ("7µs", 7),
                                   (".5s", 500_000), ("1.9us", 1)):
            done = run("why", ELECTION, "--at", text, "--json", "A is up")
            self.assertEqual(json.loads(done.stdout)["time"], microseconds, text)

    def test_so_has_a_range(self):
        self.assertEqual(run("run", ELECTION, "--mermaid", "0..0.00001h").stdout,
                         run("run", ELECTION, "--mermaid", "0ms..36ms").stdout)
        self.refused(run("run", ELECTION, "--mermaid", "0...5s"), "is not a stretch")
        for text, words in (("1..2H", "is no election timeout"), ("2..1h", "in the wrong order"),
                            ("0.1...2s", "expected 0.1..2 s")):
            self.refused(run("grade", "--election-timeout", text, "--", "true"), words)

    def test_a_wrong_time_gets_advice(self):
        for text, words in (("9000h", "is above a year"), ("1,5 sec", "expected 1.5 s"),
                            ("2 days", "ends in 'days': expected a time such as")):
            self.refused(run("run", ELECTION, "--until", text), "--until: ", words)

    def test_a_size_has_the_units_of_the_server(self):
        path = self.file("busy.yaml", "clients: 1\nuntil: 1 s\n")
        for text, size in (("1.5kB", 1500), ("1.5 KiB", 1536), ("2k", 2000), ("2Ki", 2048),
                           ("900", 900)):
            self.refused(run("run", path, "-q", "--max-memory", text), f"limit is {size} bytes")


class Help(Cli):
    def test_the_subcommands_are_grouped_by_reader_and_the_solution_is_first(self):
        groups = {name: re.findall(r"(?m)^  (\w+)", rows)
                  for name, rows in re.findall(r"(?m)^(.+):\n((?:  \w+  .*\n)+)", run().stdout)}
        self.assertEqual({name: commands[0] for name, commands in groups.items()},
                         {"Learn Raft": "solution", "Grade your own Raft": "grade",
                          "Find bugs and measure": "hunt", "Run a store": "cluster",
                          "Get help": "help"})
        commands = sum(groups.values(), [])
        self.assertEqual(commands[:2], ["solution", "demo"])
        offered = run("help", "--complete", "").stdout
        self.assertEqual(re.findall(r"(?m)^(\w+)\t", offered), commands)
        page = run("help", "--man").stdout
        self.assertEqual(re.findall(r"(?m)^\.SS \\fBraftlab (\w+)", page), commands)
        self.assertEqual(re.findall(r"(?m)^\.SH COMMANDS TO (.*)", page),
                         [name.upper() for name in groups])


class Json(Cli):
    def test_list_has_an_object_for_each_scenario(self):
        done = run("list", "--json")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        scenarios = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual([[each["name"], each["title"]] for each in scenarios],
                         [line.split(maxsplit=1) for line in run("list").stdout.splitlines()])
        self.assertIn(ELECTION, [each["file"] for each in scenarios])

    def test_list_keeps_odd_titles_and_reports_a_bad_file_aside(self):
        self.file("a.yaml", "title: '\"Déjà\" \\ vu'\n")
        self.file("b.yaml", "servers: many\n")
        done = run("list", "--json", RAFTLAB_SCENARIOS=str(self.folder))
        self.assertEqual(done.returncode, 2)
        self.assertEqual(json.loads(done.stdout)["title"], '"Déjà" \\ vu')
        self.assertIn("b.yaml:1:", done.stderr)

    def test_a_hunt_is_one_object_that_agrees_with_its_record(self):
        done = run("hunt", "--seeds", "15..16", "--json", "--out", self.folder)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        told = json.loads(done.stdout)
        record = json.loads((self.folder / "seeds-15-16.json").read_text("utf-8"))
        never = told.pop("neverMet")
        self.assertEqual(told, {"passed": True, "interrupted": False, "seeds": [[15, 16]],
                                "runs": 2, "events": record["events"], "findings": [],
                                "simulated": record["simulatedMicroseconds"]})
        untold = {kind for kind, (times, _) in record["coverage"].items() if times == 0}
        self.assertEqual(set(never), untold - {"said", "expected", "whyAsked", "invariantBroken",
                                               "propertyViolated"})
        self.assertIsNone(json.loads(run("hunt", "--seeds", "1", "--json").stdout)["neverMet"])


class PlainWords(Cli):
    def test_what_a_hunt_never_met_is_said_in_words(self):
        self.file("seeds-16-16.json", json.dumps(
            {"seeds": [[16, 16]], "runs": 1, "events": 1, "simulatedMicroseconds": 1, "finds": [],
             "coverage": {"said": [1, 1]}}))
        never = " ".join(run("report", self.folder).stdout.split("never met")[1].split())
        self.assertIn("a refused vote, ", never)
        self.assertNotRegex(never, "[A-Z]")

    def test_the_verdict_names_what_has_failed(self):
        lost = (ROOT / "scenarios/disks/two-lost-disks.yaml").read_text("utf-8")
        lost = re.sub(r"(?m)^violates:.*\n", "", lost)
        verdict = run("run", self.file("a.yaml", lost), "-q").stdout.splitlines()[-1]
        self.assertRegex(verdict, r": ✗ \w+( is|(, \w+)* and \w+ are) violated \(seed")
        wrong = lost.replace("\nsteps:\n", "\nsteps:\n  - expect: A is down\n")
        verdict = run("run", self.file("a.yaml", wrong), "-q").stdout.splitlines()[-1]
        self.assertRegex(verdict, r": ✗ 1 of \d+ expectations failed, and \w+.* violated \(seed")


@mark(needs=("raftlab", "raftlab-server"))
class Server(Cli):
    def typed(self, name, *words, **variables):
        return subprocess.run([name, *words], executable=PROGRAM, cwd=self.folder, text=True,
                              env={**os.environ, **variables}, capture_output=True,
                              stdin=subprocess.DEVNULL, timeout=120, check=False)

    def test_an_error_names_the_command_that_was_typed(self):
        for name in ("raftlab", "./raftlab"):
            for command in OF_THE_SERVER:
                done = self.typed(name, command, "--nonsense")
                self.refused(done)
                self.assertTrue(done.stderr.startswith(f"{name} {command}: "), done.stderr)

    def test_help_lists_the_flags(self):
        for command, flag in zip(OF_THE_SERVER, ("--listen", "--servers", "--server", "--json",
                                                 "--data", "--data", "--index", "--tls-ca",
                                                 "--tls-ca", "--faults"), strict=True):
            page = self.typed("raftlab", "help", command).stdout
            self.assertIn(f"Usage: raftlab {command}", page)
            self.assertIn(f"\n  {flag} ", page)
            self.assertEqual(page, self.typed("raftlab", command, "--help").stdout)

    def test_flags_variables_and_files_have_the_units_of_the_other_subcommands(self):
        # Each value is beyond its bounds, so no server starts.
        for key, text, words in (("max-request", "16M", "is too large: expected 1KiB to 15MiB"),
                                 ("max-request", "1k", "is too small"),
                                 ("max-memory", "0.0001k", "is too small"),
                                 ("timeout", "999µs", "is too small: expected 1ms to 1h"),
                                 ("timeout", "0", "is too small")):
            self.file("settings", f"{key} = {text}\n")
            serve = ("raftlab", "serve", "--tls-key", "none")  # refused, if all else is accepted
            variable = {"RAFTLAB_" + key.upper().replace("-", "_"): text}
            for done in (self.typed(*serve, f"--{key}", text), self.typed(*serve, **variable),
                         self.typed(*serve, "--settings", "settings")):
                self.refused(done, f"'{text}' {words}")
        self.refused(self.typed(*serve, "--max-memory", "4G", "--max-request", "1Ki"),
                     "needs both --tls-certificate and --tls-key")

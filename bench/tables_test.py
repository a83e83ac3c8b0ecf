"""What `bench/run --write` puts on its page, and what it keeps. All samples are fakes."""
import contextlib
import io
import pathlib
import re
import runpy
import tempfile
import unittest
from unittest import mock

import server
import server_bench
import tables

RUN = runpy.run_path(str(pathlib.Path(__file__).with_name("run")))
PUBLISHED = tables.PAGE.read_text("utf-8")
OLD = "# Results\n\nText.\n\n## One more\n\nfirst\n\n## One\n\nsecond\n\n## Two\n\nthird\n"


def titles(page):
    return re.findall(r"^## (.*)", page, re.M)


class Markdown(unittest.TestCase):
    def test_columns_align_without_empty_ones_and_repeated_labels(self):
        table = tables.Table("Note.", [{"Load": "SET", "Ratio": "", "n": n} for n in "112"])
        table.add({"Other": "longer cell"})
        self.assertEqual(table.markdown().splitlines(), [
            "Note.", "", "| Load | n |", "| ---- | - |", "| SET  | 1 |", "|      | 1 |",
            "|      | 2 |", "", "| Other       |", "| ----------- |", "| longer cell |"])

    def test_the_machine_is_its_processor_and_the_usable_cores(self):
        for info, cores, expected in (
                ("model\t: 8\nmodel name\t: Chip(R)  X(TM) 9\n", {0, 3}, "Chip X 9, 2 cores"),
                ("processor\t: 0\n", {0}, "aarch64, 1 core")):
            with (mock.patch("pathlib.Path.read_text", return_value=info),
                  mock.patch("os.sched_getaffinity", return_value=cores),
                  mock.patch("platform.machine", return_value="aarch64")):
                self.assertEqual(tables.machine(), expected)


class Page(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.page = self.folder / "page.md"
        self.page.write_text(OLD)
        self.report = tables.Report("bench", self.page)
        self.output = self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        self.enterContext(contextlib.redirect_stderr(self.output))
        self.enterContext(mock.patch.multiple(tables, PAGE=self.page, machine=lambda: "Chip"))

    def text(self):
        return self.page.read_text("utf-8")

    def run_core(self, flags, programs=("core_work", "libraft_work", "fixture_work")):
        def once(_, program, arguments, before=()):
            count = arguments[-1] if before else 1000
            sample = dict.fromkeys(["entries", "messages", "allocations", "largeAllocations",
                                    "simulatedSeconds", "elections", "events", "checks",
                                    "maxBytes", "configurations"], count)
            is_peer = program in ("libraft_work", "fixture_work") or "textbook" in arguments
            return (sample | {"cpuSeconds": 4 if is_peer else 1, "verdict": "linearizable"},
                    f"Collected : {7 * count}")

        with (mock.patch.multiple(RUN["Bench"], once=once, has=lambda _, name: name in programs),
              mock.patch("shutil.which"),
              mock.patch("sys.argv", ["run", str(self.folder), *flags.split()])):
            RUN["main"]()

    def run_server(self, rows, peers):
        bench = server_bench.Bench(self.folder, [], [])
        bench.entries = {"raftlab": (server.Ours, "")} | {
            name: (server_bench.PEERS[name][0], "") for name in peers}
        sample = {"rate": 1000, "median": 0.001, "p99": 0.002, "processor": 3e-6}
        member = mock.Mock(resident_bytes=lambda _: 1 << 20)

        def start(store, name, *_):
            store.name, store.members = name, [member]

        with (mock.patch.multiple(server.Contender, __init__=start, leader=lambda _: member),
              mock.patch.object(bench, "call"),
              mock.patch("server_rates.measure", return_value=sample)):
            server.measure_rows(bench, server_bench.Scale(1, 1, 10, 1), rows, self.report)

    def test_a_table_replaces_its_own_section_or_goes_last(self):
        for title in ("One", "New", "One"):
            with self.report.table(title, "--flag") as table:
                table.add({"a": "1"})
        new = "Chip: `bench --flag`\n\n| a |\n| - |\n| 1 |"
        self.assertEqual(self.text(), OLD.replace("second", new) + f"\n## New\n\n{new}\n")

    def test_an_empty_or_interrupted_table_is_only_printed(self):
        with self.report.table("One") as table:
            table.note = "No rows."
        with self.assertRaises(KeyboardInterrupt), self.report.table("Two") as table:
            table.add({"a": "1"})
            raise KeyboardInterrupt
        self.assertEqual(self.text(), OLD)
        self.assertIn("| 1 |", self.output.getvalue())

    def test_the_core_writes_its_figures_and_commands(self):
        for part, cells in (("instructions", "C-Raft with its host | 7 | 7"),
                            ("replication", "C-Raft | 4,000,000 ns | 0.25 (0.25)"),
                            ("allocations", "40,000 | 1,000 | 1,000 | 0"),
                            ("simulation", "1,000 | 250 | 4.00 (4.00)"),
                            ("linearizability", "textbook | 4.00 ms | 0 MB | 1,000 | 4.0 (4.0)")):
            self.run_core(f"--write --rounds 2 --only {part}")
            self.assertIn(f"Chip: `./dev bench --only {part} --rounds 2`", self.text())
            self.assertIn(f"| {cells} |", " ".join(self.text().split()))
        self.assertNotIn(str(self.folder), self.text())

    def test_the_page_stays_without_the_flag_or_without_c_raft(self):
        for part in ("instructions", "replication", "simulation"):
            self.run_core(f"--only {part}")
            self.run_core(f"--only {part} --write", programs=["core_work"])
        self.assertEqual(self.text(), OLD)
        self.assertEqual(self.output.getvalue().count("this run lacks C-Raft"), 3)

    def test_quick_runs_and_other_builds_are_refused(self):
        for flag in ("--quick", "--servers other"):
            with self.assertRaises(SystemExit):
                self.run_core(f"--only replication --write {flag}")
        self.assertEqual(self.output.getvalue().count("leave out --quick and --servers"), 2)

    def test_a_table_of_the_server_needs_all_its_rows_and_its_own_peers(self):
        self.run_server(["set1", "get1"], server_bench.PEERS)
        self.run_server(["peak-memory"], ["etcd"])
        self.assertEqual(self.text(), OLD)
        self.run_server(["throughput", "peak-memory"], ["redis"])
        self.assertEqual(titles(self.text()), [*titles(OLD), "Peak memory"])
        self.run_server(list(server.LOADS), server_bench.PEERS)
        self.assertIn("## Throughput and latency\n\nChip: `bench --rows throughput`", self.text())
        self.assertIn("| etcd | 1,000 | 1.00 | 1,000 to 1,000 | 1.00 ms | 2.00 ms | 3.0 µs |",
                      " ".join(self.text().split()))

    def test_the_published_page_has_each_table_of_the_server(self):
        for row, (title, _) in server.TABLES.items():
            self.assertRegex(PUBLISHED, f"\n## {title}\n\n.* --rows {row}`\n")


if __name__ == "__main__":
    unittest.main()

"""How the program writes files, and how it passes a page to a browser."""
import os
import pathlib
import resource
import shutil
import signal
import stat
import subprocess

from support.cli import ELECTION, PROGRAM, Cli, run

SWEEP = ("run", ELECTION, "--seeds", "1..2", "--csv")


def mode_of(path: pathlib.Path) -> int:
    return stat.S_IMODE(path.stat().st_mode)


class Files(Cli):
    def test_each_flag_writes_the_target_of_a_link_and_keeps_its_mode(self) -> None:
        scenario = self.file("m.yaml", "until: 1 s\nmeasure: {m: {count: messages}}\n")
        measure = ("measure", scenario, "--seeds", "1..2")
        link = self.folder / "link"
        link.symlink_to("in/link")
        target = self.file("in/target", "")
        target.chmod(0o640)
        (self.folder / "in/link").symlink_to("target")
        for command, begin in ((SWEEP, "scenario,"), ((*measure, "--csv"), "measure,"),
                               ((*measure, "--svg"), "<svg"), (("run", ELECTION, "--html"), "<!")):
            self.assertEqual(run(*command, link).returncode, 0)
            self.assertTrue(link.is_symlink())
            self.assertTrue(target.read_text("utf-8").startswith(begin), command)
            self.assertEqual(mode_of(target), 0o640)

    def test_a_link_may_lead_to_a_new_file_but_not_to_itself(self) -> None:
        link, circle = self.folder / "link", self.folder / "circle"
        link.symlink_to("new")
        circle.symlink_to("circle")
        self.assertEqual(run(*SWEEP, link).returncode, 0)
        self.assertEqual(mode_of(self.folder / "new"), mode_of(self.file("usual", "")))
        done = run(*SWEEP, circle)
        self.assertEqual(done.returncode, 2)
        self.assertIn("circle cannot be written: Too many levels of symbolic links", done.stderr)

    def test_a_file_keeps_its_other_names_and_its_neighbours(self) -> None:
        table, neighbour = self.file("a.csv", ""), self.file("a.csv.part", "mine")
        run(*SWEEP, table)
        written = table.read_text("utf-8")
        self.assertEqual(neighbour.read_text("utf-8"), "mine")
        os.link(table, self.folder / "b.csv")
        table.write_text("old\n" * 100, "utf-8")
        run(*SWEEP, table)
        self.assertEqual((self.folder / "b.csv").read_text("utf-8"), written)

    def test_the_rights_of_the_file_count_not_those_of_its_folder(self) -> None:
        sweep = ("run", self.file("s.yaml", "until: 1 ms\n"), "--seeds", "1..2", "--csv")
        for folder, mode, code in ((0o777, 0o444, 2), (0o777, 0o666, 0), (0o555, 0o666, 0)):
            table = self.file(f"{folder}-{mode}/a.csv", "old")
            table.chmod(mode)
            table.parent.chmod(folder)
            self.assertEqual(self.run_without_rights(*sweep, table).returncode, code)
            self.assertEqual(table.read_text("utf-8") == "old", code == 2)
            self.assertEqual((mode_of(table), table.stat().st_uid), (mode, os.geteuid()))

    def test_a_write_that_fails_leaves_the_old_file(self) -> None:
        def allow_ten_bytes() -> None:
            signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
            resource.setrlimit(resource.RLIMIT_FSIZE, (10, 10))

        table = self.file("a.csv", "old")
        done = subprocess.run([PROGRAM, *SWEEP, table], capture_output=True, text=True, timeout=60,
                              preexec_fn=allow_ten_bytes, check=False)
        self.assertIn("a.csv cannot be written: File too large", done.stderr)
        self.assertEqual(table.read_text("utf-8"), "old")
        self.assertEqual(list(self.folder.iterdir()), [table])

    def test_standard_output_is_continued_if_it_is_a_file(self) -> None:
        log, link = self.file("log", "before\n"), self.folder / "stdout"
        link.symlink_to("/dev/fd/1")
        with log.open("a") as output:
            subprocess.run([PROGRAM, *SWEEP, link], stdout=output, timeout=60, check=True)
        self.assertRegex(log.read_text("utf-8"), r"(?s)^before\n.*scenario,seed,")


class Browser(Cli):
    def setUp(self) -> None:
        """Installs the program beside an empty lab: no browser reads it."""
        super().setUp()
        self.program = shutil.copy(PROGRAM, self.folder / "raftlab")
        self.file("share/raftlab/scenarios/a.yaml", "until: 1 ms\n")
        for part in ("start.js", "page.js", "hashes", "worker.js", "core.wasm"):
            self.file(f"share/raftlab/lab/{part}", "")
        self.page = self.folder / ".cache/raftlab/lab.html"

    def opener(self, script: str) -> None:
        self.file("bin/xdg-open", f"#!/bin/sh\n{script}\n").chmod(0o755)

    def lab(self, **more: str) -> subprocess.CompletedProcess[str]:
        environment = {"PATH": str(self.folder / "bin"), "HOME": str(self.folder), "DISPLAY": ":0",
                       "TMPDIR": str(self.folder), **more}
        return subprocess.run([self.program, "lab"], capture_output=True, text=True, timeout=60,
                              env=environment, check=True)

    def test_the_opener_gets_a_page_in_a_private_folder(self) -> None:
        self.opener('echo "$@" > "$HOME/opened"')
        done = self.lab()
        self.assertRegex(done.stdout, r"lab.html: \d+ KB; a browser opens it\n$")
        self.assertEqual((self.folder / "opened").read_text("utf-8"), f"{self.page}\n")
        self.assertEqual((mode_of(self.page.parent), done.stderr), (0o700, ""))
        self.assertTrue(self.page.is_file())

    def test_without_a_cache_each_page_gets_a_new_private_folder(self) -> None:
        pages = {pathlib.Path(self.lab(HOME="").stdout.split(": ")[0]) for _ in range(2)}
        self.assertEqual([(page.parent.parent, mode_of(page.parent)) for page in pages],
                         [(self.folder, 0o700)] * 2)

    def test_a_failure_of_the_opener_is_told(self) -> None:
        for script, words in (("", "is not installed"), ("exit 4", "failed with exit code 4"),
                              ("kill $$", "was ended by signal 15")):
            if script:
                self.opener(script)
            done = self.lab()
            self.assertEqual(done.stderr, f"raftlab: warning: xdg-open {words}\n")
            self.assertTrue(done.stdout.endswith("KB; open it in a browser\n"), done.stdout)

    def test_without_a_screen_no_opener_starts(self) -> None:
        self.opener("exit 4")
        done = self.lab(DISPLAY="")
        self.assertEqual(done.stderr, "")
        self.assertIn("open it in a browser", done.stdout)

    def test_an_opener_may_outlive_the_program(self) -> None:
        os.mkfifo(self.folder / "closed")
        self.opener('read -r line < "$HOME/closed"')
        done = self.lab()
        (self.folder / "closed").write_text("\n", "utf-8")
        self.assertIn("a browser opens it", done.stdout)

#!/usr/bin/env python3
"""Gives the program files, folders and names, also ones that are missing or damaged.

Usage: cli_files_test.py <path of raftlab> [unittest arguments]
"""
import os
import pathlib
import subprocess
import unittest

from cli_test_support import ELECTION, FAILS, PROGRAM, Cli, run


class Files(Cli):
    def test_a_folder_runs_all_within_in_order(self):
        for name in ("b.yaml", "a/z.yaml", "a/b/c.yml"):
            self.file(name, f"title: {name}\nuntil: 1 ms\n")
        self.file("a/notes.txt", "not a scenario")
        done = run("run", self.folder, "-q")
        told = [line.split(":")[0] for line in done.stdout.splitlines()]
        self.assertEqual(told, [str(self.folder / name) for name in
                                ("a/b/c.yml", "a/z.yaml", "b.yaml")] + ["3 scenarios"])

    def test_both_endings_are_listed(self):
        for name in ("a.yaml", "b.yml"):
            self.file(name, f"title: {name}\nuntil: 1 ms\n")
        done = run("list", RAFTLAB_SCENARIOS=str(self.folder))
        self.assertEqual((done.returncode, done.stdout), (0, "a  a.yaml\nb  b.yml\n"))
        self.assertEqual(run("run", "b", "-q", RAFTLAB_SCENARIOS=str(self.folder)).returncode, 0)

    def test_what_a_note_says_cannot_command_a_terminal(self):
        path = self.file("esc.yaml", 'steps:\n  - note: "a\\eb"\nuntil: 1 ms\n')
        done = run("run", path)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn("\x1b", done.stdout)
        self.assertIn("a\\x1bb", done.stdout)

    def test_what_ships_is_found_by_name(self):
        for name in ("challenge/1-basic-election", "1-basic-election"):
            self.assertEqual(run("run", name, "-q").returncode, 0)
        self.refused(run("run", "challenge/1-basic-electoin"), "did you mean",
                     "'challenge/1-basic-election'")

    def test_what_nearly_ships_is_answered_with_its_name(self):
        for word, name in (("minority-leadr", "partitions/minority-leader"),
                           ("partition", "partitions"), ("challange", "challenge"),
                           ("mine/minority-leadr.yaml", "partitions/minority-leader"),
                           ("minority", "partitions/minority-leader")):
            self.refused(run("run", word), f"did you mean '{name}'?")
        self.refused(run("run", "paper/figure-8"),
                     "did you mean 'paper/figure-8-d' or 'paper/figure-8-e'?")
        for word in ("frobnicate", "a"):
            self.refused(run("run", word), "`raftlab list` shows the names")
        mine = self.file("mine.yaml", "until: 1 ms\n")
        self.refused(run("run", self.folder / "mine.yml"), f"did you mean '{mine}'?")

    def test_missing_files_and_empty_folders_are_refused(self):
        self.refused(run("run", self.folder / "none.yaml"), "there is no such file")
        self.refused(run("run", self.folder), "there is no scenario in this folder")

    def test_a_file_that_cannot_be_read_is_refused(self):
        path = self.file("secret.yaml", FAILS)
        path.chmod(0)
        self.refused(self.run_without_rights("run", path), "cannot be read: Permission denied")

    def test_what_cannot_even_be_looked_at_is_refused(self):
        self.refused(run("run", "x" * 300), "x: cannot be read: File name too long")
        self.refused(run("run", "x" * 254), "there is no such file")
        self.refused(run("run", ""), "'': expected a file, a folder or a name")
        path = self.file("closed/a.yaml", "until: 1 ms\n")
        path.parent.chmod(0)
        self.addCleanup(path.parent.chmod, 0o700)
        for what in (path, path.parent):
            self.refused(self.run_without_rights("run", what),
                         f"{what}: cannot be read: Permission denied")
        # Nor is a folder below taken for empty.
        self.file("open.yaml", "until: 1 ms\n")
        done = self.run_without_rights("run", self.folder, "-q")
        self.assertEqual(done.returncode, 2)
        self.assertIn(f"{path.parent}: cannot be read: Permission denied", done.stderr)

    def test_a_file_without_end_is_too_long(self):
        for device in ("/dev/zero", "/dev/full"):
            if not os.path.exists(device):
                self.skipTest(f"there is no {device}")
            self.refused(run("run", device), f"{device}: is too long: expected at most 10 MB")

    def test_a_file_with_a_mistake_does_not_keep_the_others_from_running(self):
        good = self.file("a.yaml", "title: good\n")
        bad = self.file("b.yaml", "sevrers: 3\nseed: x\n")
        worse = self.file("c.yaml", "until: -1 ms\n")
        none = self.folder / "none.yaml"
        for flags in ((), ("--seeds", "1..2")):
            done = run("run", good, bad, worse, none, *flags)
            self.assertEqual(done.returncode, 2)
            self.assertIn("nothing was violated" if not flags else "2 runs", done.stdout)
            for words in (f"{bad}:1:1: a scenario has no key 'sevrers'; did you mean 'servers'?\n"
                          "  1 | sevrers: 3\n      ^\n",
                          f"{bad}:2:7: expected a seed", f"{worse}:1:8: '-1 ms' is negative",
                          "none.yaml: there is no such file", "3 of 4 files could not be run"):
                self.assertIn(words, done.stderr)
        # A failure does not hide that a file was not run.
        fails = self.file("fails.yaml", FAILS)
        self.assertEqual(run("run", fails, bad).returncode, 2)
        self.refused(run("run", bad, none), "did you mean 'servers'?", "none.yaml")

    def test_standard_input_is_a_file_called_minus(self):
        for text, code, words in ((FAILS, 1, "-:5:13: at 100 ms, expected: B is leader"),
                                  ("sevrers: 3\n", 2, "-:1:1: a scenario has no key 'sevrers'")):
            done = subprocess.run([PROGRAM, "run", "-", "-q"], input=text, capture_output=True,
                                  text=True, timeout=120, check=False)
            self.assertEqual(done.returncode, code)
            self.assertIn(words, done.stdout + done.stderr)

    def test_what_ships_is_shown_as_it_stands_in_its_file(self):
        done = run("show", "1-basic-election")
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertEqual(done.stdout, pathlib.Path(ELECTION).read_text("utf-8"))
        self.refused(run("show"), "show needs one name from `raftlab list`")
        self.refused(run("show", "a", "b"), "expected one file, not several")
        self.refused(run("show", "1-basic-electoin"), "did you mean 'challenge/1-basic-election'?")
        self.refused(run("show", "challenge"), "'challenge' names 5 scenarios")

    def test_ten_mistakes_of_a_file_are_told_and_the_rest_counted(self):
        path = self.file("many.yaml", "steps:\n" + "  - crsh: A\n" * 13)
        done = run("run", path)
        self.assertEqual(done.stderr.count("did you mean 'crash'"), 10)
        self.assertTrue(done.stderr.endswith(f"{path}: and 3 more mistakes\n"), done.stderr)

    def test_what_a_file_is_warned_of_does_not_keep_it_from_running(self):
        path = self.file("unwise.yaml", "heartbeat interval: 1 s\n")
        for command in (("run", path, "--quiet"), ("why", path, "A is leader")):
            done = run(*command)
            self.assertEqual(done.returncode, 0)
            self.assertIn(f"{path}:1:21: warning: the heartbeat interval (1 s)", done.stderr)

    def test_lines_may_end_in_any_way(self):
        for end in ("\n", "\r\n", "\r"):
            path = self.file("a.yaml", end.join(["# five", "servers: 5", "expect: E is up", ""]))
            self.assertIn("the one expectation holds", run("run", path, "-q").stdout)
            path = self.file("b.yaml", end.join(["# five", "servers: 5", "sede: 1", ""]))
            self.refused(run("run", path), "b.yaml:3:1: ", "\n  3 | sede: 1\n      ^\n")

    def test_a_space_that_is_no_blank_is_named(self):
        for text, words in (("servers:\xa05\n", "column 9 has a no-break space (U+00A0)"),
                            ("until: 1\u202fs\n", "column 9 has a no-break space (U+202F)"),
                            ("steps:\n  - at: 1 s\n\xa0\xa0\xa0\xa0crash: A\n", "no-break space"),
                            ("seed:\u20091\n", "a typographic space (U+2009)")):
            self.refused(run("run", self.file("odd.yaml", text)), words)
        done = run("run", self.file("title.yaml", "title: 10\xa0ms\nuntil: 1 ms\n"))
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_too_deep_a_nesting_names_the_limit(self):
        def nested(lists):
            return run("run", self.file("deep.yaml", f"steps: {'[' * lists}A{']' * lists}\n"))
        self.refused(nested(498), "nested too deeply: expected at most 498 levels")
        self.assertNotIn("too deeply", nested(497).stderr)

    def test_an_unused_name_and_a_malformed_command_are_only_warned_of(self):
        path = self.file("loose.yaml", "steps:\n  - when: there is a leader\n    propose: put x\n"
                         "    name: {old: leader}\nexpect: put x is committed\n")
        done = run("run", path, "-q")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("3:14: warning: 'put x' is not a command", done.stderr)
        self.assertIn("4:12: warning: nothing uses the name 'old'", done.stderr)

    def test_any_bytes_as_a_file_are_refused_or_run(self):
        for i, content in enumerate((b"\xff\xfe\x00", b"\0" * 99, b"[" * 5000, b"a: " * 5000,
                                     b"title: \xc3\x28\n", "title: é ✓\n".encode())):
            path = self.folder / f"{i}.yaml"
            path.write_bytes(content)
            self.assertIn(run("run", path, "-q").returncode, (0, 2), content[:20])


if __name__ == "__main__":
    unittest.main()

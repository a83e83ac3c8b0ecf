#!/usr/bin/env python3
"""Makes Debian's package of a build and looks at it: contents, dependencies, man page, completions.

usage: package_test.py BUILD COMPILER [unittest arguments]

The package is unpacked, not installed: tests/house/bare_debian_test.sh does that. Without cpack or
dpkg-dev the test is skipped (exit 77); what needs another program is skipped without it.
"""

import os
import pathlib
import pty
import re
import select
import shutil
import subprocess
import sys
import tempfile
import types
import unittest

from support.process import PATIENCE, ProcessTest, isolate, until

ROOT = pathlib.Path(__file__).resolve().parent.parent
SHARE = pathlib.Path("usr", "share")
DOCUMENTS = SHARE / "doc" / "raftlab"
BASH = SHARE / "bash-completion" / "completions" / "raftlab"
ZSH = SHARE / "zsh" / "vendor-completions" / "_raftlab"
FISH = SHARE / "fish" / "vendor_completions.d" / "raftlab.fish"
MAN = SHARE / "man" / "man1" / "raftlab.1.gz"


def output(*command, **options):
    """What a command prints; the test fails if it fails."""
    done = subprocess.run([*map(str, command)], capture_output=True, text=True, check=False,
                          timeout=250, **options)
    if done.returncode != 0:
        raise AssertionError(f"{command}: exit {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout


def needs(program):
    return unittest.skipUnless(shutil.which(program), f"{program} is not installed")


def setUpModule():
    """Makes the package, once for all tests, and unpacks it."""
    scratch = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))
    Package.packing = output("sh", "-c", 'cpack --config "$0" -G DEB -B "$1" 2>&1',
                             BUILD / "CPackConfig.cmake", scratch)
    [Package.file] = scratch.glob("*.deb")
    Package.root = scratch / "root"
    output("dpkg-deb", "--extract", Package.file, Package.root)
    Package.program = Package.root / "usr" / "bin" / "raftlab"
    path = f"{Package.program.parent}:{os.environ['PATH']}"
    Package.environment = {**os.environ, "PATH": path, "HOME": str(scratch)}
    Package.environment.pop("RAFTLAB_SCENARIOS", None)


class Package(unittest.TestCase):

    def field(self, name):
        return output("dpkg-deb", "--field", self.file, name).strip()

    def run_program(self, *arguments):
        return output(self.program, *arguments, cwd="/", env=self.environment)

    def flags(self):
        """All flags that --help names, of the program and of each of its own subcommands."""
        page = self.run_program("--help")
        commands = re.findall(r"^  (\w+)  ", page.split("Learn Raft:")[1], re.M)
        self.assertIn("hunt", commands)
        of_the_server = output(f"{self.program}-server", "--help")
        for command in set(commands) - set(re.findall(r"^  (\w+)  ", of_the_server, re.M)):
            page += self.run_program("help", command)
        return commands, set(re.findall(r"^  (?:-\w,)?(--[a-z-]+)", page, re.M))


class Contents(Package):
    def test_it_holds_what_debian_expects(self):
        for path in (MAN, BASH, ZSH, FISH, DOCUMENTS / "copyright", DOCUMENTS / "changelog.gz",
                     DOCUMENTS / "changelog.Debian.gz", DOCUMENTS / "README.md",
                     DOCUMENTS / "docs" / "scenarios.md",
                     SHARE / "raftlab" / "scenarios" / "challenge" / "1-basic-election.yaml"):
            self.assertTrue((self.root / path).is_file(), path)
        self.assertIn("Permission is hereby granted",
                      (self.root / DOCUMENTS / "copyright").read_text(encoding="utf-8"))

    def test_it_holds_the_runtime(self):
        for pattern in ("lib/**/libraftlab_runtime.a", "include/raftlab/runtime/replica.h"):
            self.assertTrue(list((self.root / "usr").glob(pattern)), pattern)
        self.assertIn("libssl-dev", self.field("Suggests"))

    def test_no_library_exports_the_symbols_of_a_dependency(self):
        """OpenSSL, zlib and yaml-cpp are not compiled in: a program links them itself."""
        symbols = output("nm", "--defined-only", "-g", *self.root.rglob("libraftlab_*.a"))
        self.assertIn("16raftlab_nlohmann", symbols)
        theirs = r" (?:_Z[A-Z]*(?:4asio|8nlohmann|3CLI)|asio_|XXH)\w*"
        self.assertEqual(re.findall(theirs, symbols), [])

    def test_its_copyright_file_has_all_notices(self):
        words = (self.root / DOCUMENTS / "copyright").read_text(encoding="utf-8")
        for line in (ROOT / "NOTICE").read_text(encoding="utf-8").splitlines():
            self.assertIn(f"\n {line or '.'}\n", words)

    def test_it_belongs_to_root_and_all_may_read_it_but_the_secrets(self):
        for line in output("dpkg-deb", "--contents", self.file).splitlines():
            is_secret = line.endswith(" ./etc/raftlab/secrets/")
            mode = "drwx------" if is_secret else "(d|-)rw[x-]r-[x-]r-[x-]"
            self.assertRegex(line, f"^{mode} root/root ")

    def test_it_depends_on_the_libraries_that_the_program_needs(self):
        for library in ("libc6 (>=", "zlib1g", "libedit2", "libssl3", "libhttp-parser",
                        "ca-certificates"):
            self.assertIn(library, self.field("Depends"))
        self.assertNotRegex(self.field("Depends"), "yaml|stdc", "Debian has other versions")
        self.assertNotIn("lua", self.field("Depends"), "Lua is linked statically")
        self.assertRegex(self.field("Version"), r"^\d+\.\d+\.\d+-\d+$")

    def test_no_file_names_the_place_where_it_was_built(self):
        for path in self.root.rglob("*"):
            if path.is_file():
                self.assertFalse(f"{ROOT}/".encode() in path.read_bytes(), path)

    @needs("lintian")
    def test_lintian_finds_no_error(self):
        # The package is not uploaded to Debian, so nobody there answers its mail or closes a bug.
        output("lintian", "--fail-on", "error", "--suppress-tags",
               "bogus-mail-host,initial-upload-closes-no-bugs", self.file)


class Program(Package):
    def test_it_finds_its_scenarios_wherever_it_stands(self):
        self.assertIn("challenge/1-basic-election", self.run_program("list"))
        self.assertIn("5 scenarios: all as expected", self.run_program("demo"))

    def test_it_begins_and_grades_a_raft_wherever_it_stands(self):
        shipped = self.root / SHARE / "raftlab" / "grading"
        self.assertEqual(list(shipped.rglob("__pycache__")), [])
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        there = {"cwd": folder, "env": {**self.environment, "PYTHONDONTWRITEBYTECODE": "1"}}
        for language in ("javascript", "python"):
            told = output("raftlab", "grade", "--new", language, **there)
        self.assertEqual({each.name for each in folder.iterdir()},
                         {"my_raft.js", "my_raft.py", "raftlab.py"})
        self.assertTrue(told.endswith("\n  raftlab grade -- python3 my_raft.py\n"), told)
        done = subprocess.run(told.splitlines()[-1].split(), capture_output=True, text=True,
                              check=False, timeout=250, **there)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("Nobody became a candidate", done.stdout)
        output("raftlab", "grade", "--replay", "failure.yaml", "--html", "failure.html",
               "--", "python3", shipped / "python" / "reference.py", **there)
        self.assertTrue((folder / "failure.html").is_file())

    @needs("cmake")
    def test_find_package_finds_its_libraries(self):
        with tempfile.TemporaryDirectory() as build:
            output("cmake", "-S", ROOT / "tests" / "consumer", "-B", build,
                   f"-DCMAKE_CXX_COMPILER={COMPILER}", f"-DCMAKE_PREFIX_PATH={self.root}/usr")
            output("cmake", "--build", build, "--target", "consumer")
            self.assertEqual(output(f"{build}/consumer"), "leads: yes\n")

    @needs("cmake")
    def test_a_prefix_that_cannot_be_written_to_is_refused_with_advice(self):
        done = subprocess.run(["cmake", "--install", BUILD, "--prefix", "/dev/null/x"],
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn("you may not write to /dev/null/x.", " ".join(done.stderr.split()))


class Server(Package, ProcessTest):
    def test_it_serves_and_runs_scripts(self):
        client, peer, log = self.address(), self.address(), self.next_log()
        with log.open("w") as file:
            child = subprocess.Popen([self.program, "serve", "--listen", client, "--peer", peer],
                                     cwd=self.folder, env=self.environment, stdout=file,
                                     stderr=file, stdin=subprocess.DEVNULL)
        self.processes.append(types.SimpleNamespace(child=child, log=log))

        def call(*words):
            self.assertIsNone(child.poll(), "the server has ended")
            return subprocess.run(["redis-cli", "-p", client.split(":")[1], *words], text=True,
                                  capture_output=True, check=False, timeout=PATIENCE).stdout
        until(lambda: call("set", "x", "10") == "OK\n", "a first write")
        script = "return cjson.encode({bit.bor(redis.call('get', KEYS[1]), 1)})"
        self.assertEqual(call("eval", script, "1", "x"), "[11]\n")
        self.assertEqual(os.readlink(f"/proc/{child.pid}/exe"), f"{self.program.resolve()}-server")
        child.terminate()
        self.assertEqual(child.wait(PATIENCE), 0)

    def test_installing_it_starts_nothing(self):
        control = self.folder / "control"
        output("dpkg-deb", "--control", self.file, control)
        self.assertEqual({each.name for each in control.iterdir()},
                         {"conffiles", "control", "md5sums", "postinst", "postrm"})
        self.assertNotRegex((control / "postinst").read_text(), "systemctl.*(start|enable|stop)")
        self.assertCountEqual(
            [*self.root.rglob("*.service"), *self.root.rglob("*.timer")],
            [self.root / "usr/lib/systemd/system" / name
             for name in ("raftlab.service", "raftlab-backup.service", "raftlab-backup.timer")])
        self.assertEqual((control / "conffiles").read_text("utf-8"), "/etc/raftlab/raftlab.conf\n")
        self.assertEqual({each.name for each in (self.root / "etc" / "raftlab").iterdir()},
                         {"raftlab.conf", "secrets"})
        self.assertEqual((self.root / "etc/raftlab/secrets").stat().st_mode & 0o777, 0o700)


class Lab(Package):
    WARNING = "The lab is not built"

    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.is_built = (BUILD / "share" / "raftlab" / "lab" / "core.wasm").exists()

    def attempt(self, *command):
        return subprocess.run(command, capture_output=True, text=True, check=False, cwd="/",
                              env=self.environment)

    def moved_installation(self):
        done = self.attempt("cmake", "--install", BUILD, "--prefix", self.scratch / "first")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.WARNING in done.stderr, not self.is_built)
        return (self.scratch / "first").rename(self.scratch / "moved here")

    def test_the_package_and_a_moved_installation_have_it(self):
        if not self.is_built:
            self.skipTest("the lab is not built")
        page = self.scratch / "lab.html"
        output(BUILD / "raftlab", "lab", "--html", page, env=self.environment)
        expected = page.read_bytes()
        for program in (self.program, self.moved_installation() / "bin" / "raftlab"):
            page.unlink()
            output(program, "lab", "--html", page, cwd="/", env=self.environment)
            self.assertTrue(page.read_bytes() == expected, program)

    def test_without_it_the_program_names_its_own_folder_and_what_to_do(self):
        prefix = self.moved_installation()
        folder = prefix / "share" / "raftlab" / "lab"
        for remove in (lambda: (folder / "worker.js").unlink(missing_ok=True),
                       lambda: shutil.rmtree(folder, ignore_errors=True)):
            remove()
            done = self.attempt(prefix / "bin" / "raftlab", "lab", "--html", self.scratch / "a")
            self.assertEqual(done.returncode, 2)
            self.assertIn(f"without the lab: {folder} is missing", done.stderr)
            self.assertIn("./dev lab", done.stderr)

    def test_whoever_installs_or_packs_without_it_is_warned(self):
        self.assertEqual(self.WARNING in self.packing, not self.is_built)
        done = self.attempt("cmake", f"-Dlab={self.scratch}", "-P",
                            ROOT / "cmake" / "lab-is-built.cmake")
        self.assertEqual(done.returncode, 0)
        self.assertIn(self.WARNING, done.stderr)

    def test_the_demo_suggests_it_and_the_tutorial_of_this_installation(self):
        self.assertIn("\n  raftlab lab\n", output("raftlab", "demo", env=self.environment))
        prefix = self.moved_installation()
        told = output(prefix / "bin" / "raftlab", "demo", env=self.environment)
        self.assertIn(f"\n  '{prefix}/bin/raftlab' lab\n", told)
        self.assertIn(f" {prefix}/share/doc/raftlab/docs/tutorial.md\n", told)


@needs("git")
class Commit(unittest.TestCase):
    """What cmake/RaftlabCommit.cmake finds out, in a small repository with the same files."""

    def setUp(self):
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = self.scratch / "with blanks"
        for name in ("src/a.cpp", "docs/a.md", "cmake/RaftlabCommit.cmake", "CMakeLists.txt",
                     ".gitattributes"):
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name if (ROOT / name).exists() else os.devnull, self.root / name)

    def git(self, *arguments):
        return output("git", "-c", "user.name=a", "-c", "user.email=a@b.invalid", *arguments,
                      cwd=self.root).strip()

    def commit(self, root):
        written = self.scratch / "commit.cpp"
        output("cmake", f"-DGIT={shutil.which('git')}", f"-DROOT={root}", f"-DWRITTEN={written}",
               "-P", root / "cmake" / "RaftlabCommit.cmake")
        return re.search(r'::commit = "(.*)"', written.read_text(encoding="utf-8"))[1]

    def test_it_is_named_with_changes_of_sources_and_in_an_archive(self):
        self.assertEqual(self.commit(self.root), "")
        self.git("init", "--quiet")
        self.git("add", ".")
        self.git("commit", "--quiet", "--message", "a")
        head = self.git("rev-parse", "--short", "HEAD")
        self.assertEqual(self.commit(self.root), head)
        (self.root / "docs" / "a.md").write_text("changed")
        self.assertEqual(self.commit(self.root), head)
        (self.root / "src" / "new.cpp").write_text("")
        self.assertEqual(self.commit(self.root), f"{head} with changes")
        self.git("archive", "--format=tar", "--output=../a.tar", "HEAD")
        shutil.unpack_archive(self.scratch / "a.tar", self.scratch / "archive")
        self.assertEqual(self.commit(self.scratch / "archive"), head)


class Manual(Package):
    @needs("man")
    def test_man_shows_it_without_a_warning_and_it_names_every_flag(self):
        done = subprocess.run(["man", "--warnings", "-l", self.root / MAN], capture_output=True,
                              text=True, check=True, env={**os.environ, "MANWIDTH": "200"})
        self.assertEqual(done.stderr, "")
        commands, flags = self.flags()
        for word in [f"raftlab {command}" for command in commands] + sorted(flags):
            self.assertIn(word, done.stdout)
        for heading in ("NAME", "SYNOPSIS", "EXAMPLES", "EXIT STATUS", "FILES", "SEE ALSO"):
            self.assertRegex(done.stdout, f"(?m)^{heading}$")
        self.assertIn("130 interrupted.", done.stdout)

    @needs("mandoc")
    def test_mandoc_has_no_warning(self):
        output("mandoc", "-T", "lint", "-W", "warning", self.root / MAN)


class Completions(Package):
    # What is typed, some of what is offered, and what is not.
    CASES = (
        ("raftlab ", {"run", "hunt", "cluster", "help"}, {"--json"}),
        ("raftlab serve --max-c", {"--max-clients"}, {"--data"}),
        ("raftlab cluster --data us", {"usr"}, {"--port"}),
        ("raftlab ch", {"check"}, {"run"}),
        ("raftlab run --se", {"--seed", "--seeds"}, {"--json"}),
        ("raftlab run chal", {"challenge", "challenge/1-basic-election"}, {"check"}),
        ("raftlab show chal", {"challenge/1-basic-election"}, {"check"}),
        ("raftlab check --model ", {"auto", "kv"}, {"run"}),
        ("raftlab check --model=k", {"kv"}, {"auto"}),
        ("raftlab grade --new ", {"python", "javascript"}, {"run"}),
        ("raftlab grade --topic chal", {"challenge"}, {"challenge/1-basic-election"}),
        ("raftlab grade -- python3 us", {"usr"}, {"run"}),
        ("raftlab help ", {"hunt"}, {"--json"}),
        ("raftlab hunt --out us", {"usr"}, {"run"}),
        ("raftlab hunt --out=us", {"usr"}, {"run"}),
    )

    def check(self, complete):
        for line, offered, not_offered in self.CASES:
            with self.subTest(line):
                words = {word.rstrip("/").split("=")[-1] for word in complete(line)}
                self.assertLessEqual(offered, words)
                self.assertFalse(not_offered & words, words)

    def in_bash(self, line):
        script = ("source \"$1\"; compopt() { :; }; read -ra COMP_WORDS <<<\"$2\"; "
                  "if [[ $2 == *' ' ]]; then COMP_WORDS+=(''); fi; "
                  "COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _raftlab; "
                  "printf '%s\\n' \"${COMPREPLY[@]}\"")
        return output("bash", "-c", script, "bash", self.root / BASH, line.replace("=", " = "),
                      cwd="/", env=self.environment).splitlines()

    def test_in_bash(self):
        self.check(self.in_bash)

    @needs("fish")
    def test_in_fish(self):
        def complete(line):
            told = output("fish", "--no-config", "-c", "source $argv[1]; complete -C $argv[2]",
                          self.root / FISH, line, cwd="/", env={**self.environment, "HOME": "/"})
            return [each.split("\t")[0] for each in told.splitlines()]
        self.check(complete)
        self.assertIn("~/usr/", complete("raftlab check ~/us"))

    @needs("zsh")
    def test_in_zsh(self):
        try:
            child, terminal = pty.fork()
        except OSError as none:  # as in a chroot without /dev/pts
            self.skipTest(f"no terminal to be had: {none}")
        if child == 0:
            os.chdir("/")
            os.execvpe("zsh", ["zsh", "-f", "-i"], {**self.environment, "TERM": "dumb"})

        def until(end):
            told = b""
            while not told.endswith(end):
                self.assertTrue(select.select([terminal], [], [], 60)[0], told)
                told += os.read(terminal, 65536)
            return told.decode()

        def complete(line):
            os.write(terminal, line.encode() + b"\4")  # Ctrl-D lists what is offered
            listed = until(b"ready> " + line.encode())
            os.write(terminal, b"\25\n")  # Ctrl-U
            until(b"ready> ")
            return listed.split()
        os.write(terminal, "stty rows 900; autoload -Uz compinit; compinit -u -D; source "
                 f"{self.root / ZSH}; unsetopt prompt_sp; unset zle_bracketed_paste; "
                 "PS1='ready''> '\n".encode())
        until(b"ready> ")
        self.check(complete)
        os.close(terminal)
        os.waitpid(child, 0)


if __name__ == "__main__":
    BUILD, COMPILER = pathlib.Path(sys.argv.pop(1)).resolve(), sys.argv.pop(1)
    for tool in ("cpack", "dpkg-deb", "dpkg-shlibdeps"):
        if not shutil.which(tool):
            print(f"{tool} is not installed, so no package is made")
            sys.exit(77)
    isolate()
    unittest.main()

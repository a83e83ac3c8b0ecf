"""Tries ./raftlab and ./dev on a small checkout: first and later calls, and what goes wrong."""

import json
import shutil
import subprocess

from house.checkout import CMAKE, MAIN, TOOLS, Checkout, run
from support.marks import SLOW, mark

MARK = mark(tier=SLOW)


class Raftlab(Checkout):
    def test_builds_once_passes_everything_on_and_rebuilds_when_a_source_changes(self):
        link = self.place / "link"
        link.symlink_to(self.raftlab)
        first = run(link, "a b", "", "*", stdin="line\n", cwd="/")
        self.assertEqual(first.stdout, "one <a b> <> <*> input line\n", first.stderr)
        self.assertRegex(first.stderr, "^link: building in build/release, which takes minutes")

        later = run(self.raftlab, "five")
        self.assertEqual((later.returncode, later.stdout, later.stderr), (5, "one <five>\n", ""))

        self.write("src/word.h", '#define WORD "two"\n')
        changed = run(self.raftlab, "hunt")
        self.assertEqual(changed.stdout, "two <hunt>\n", changed.stderr)
        self.assertIn("raftlab: building in", changed.stderr)
        self.assertEqual(run(self.raftlab, "hunt").stderr, "")

        self.write("src/word.h", "#define WORD nonsense\n")
        broken = run(self.raftlab, "hunt")
        self.assertEqual((broken.returncode, broken.stdout), (3, ""))
        self.assertIn("'nonsense' was not declared", broken.stderr)
        self.assertIn("the build failed, see above", broken.stderr)

        self.write("src/word.h", '#define WORD "three"\n')
        moved = self.root.rename(self.place / "elsewhere")
        self.assertEqual(run(moved / "raftlab", "hunt").stdout, "three <hunt>\n")

    def test_help_neither_installs_nor_builds(self):
        (self.root / "src/laboratory/cli").mkdir(parents=True)
        self.write("src/laboratory/cli/help.txt", "the help\n")
        tools = self.commands("bash", "cat", "dirname", "readlink")
        for words in ((), ("--help",), ("-h",), ("help",)):
            told = run(self.raftlab, *words, path=tools)
            self.assertEqual((told.returncode, told.stdout, told.stderr), (0, "the help\n", ""))
        self.assertFalse((self.root / "build").exists())

    def test_the_program_is_called_by_a_name_that_works_where_it_was_typed(self):
        self.write("src/main.cpp", "#include <cstdio>\nint main(int, char** v) { puts(v[0]); }\n")
        for command in (["./raftlab"], ["bash", "raftlab"]):
            self.assertEqual(run(*command, "hunt", cwd=self.root).stdout, "./raftlab\n")

    def test_a_program_with_a_planted_mistake_hunts_and_runs(self):
        self.write("dev", '#!/bin/sh\n[ "$*" = "mutants --build slip" ] && echo /bin/echo\n')
        for command in ("hunt", "run"):
            done = run(self.raftlab, command, "--mutant", "slip", "a.yaml")
            self.assertEqual((done.returncode, done.stdout), (0, f"{command} a.yaml\n"))

    def test_a_small_program_serves_a_learner_until_the_whole_one_is_built(self):
        self.write("src/small.cpp", MAIN.replace("<< WORD", '<< "small " WORD'))
        self.write("CMakeLists.txt", CMAKE + "add_executable(raftlab-small src/small.cpp)\n")
        first = run(self.raftlab, "demo")
        self.assertEqual(first.stdout, "small one <demo>\n", first.stderr)
        self.assertIn("Meanwhile, read what the demo prints: docs/demo.md\n", first.stderr)
        for command in ("demo", "play", "run", "list", "show", "why"):
            later = run(self.raftlab, command, "--json")
            self.assertEqual((later.stdout, later.stderr),
                             (f"small one <{command}> <--json>\n", ""))
        for words in (("help", "play"), ("play", "--help")):
            self.assertEqual(run(self.raftlab, *words).stdout, "small one <play> <--help>\n")
        self.assertFalse((self.root / "build/release").exists())

        self.write("src/word.h", '#define WORD "two"\n')
        self.assertEqual(run(self.raftlab, "demo").stdout, "small two <demo>\n")
        self.assertEqual(run(self.raftlab, "run", "--seeds=1").stdout, "two <run> <--seeds=1>\n")
        self.assertEqual(run(self.raftlab, "demo").stdout, "two <demo>\n")

    def with_a_server(self):
        self.write("src/server.cpp", MAIN.replace("<< WORD", '<< "server " WORD'))
        self.write("CMakeLists.txt", CMAKE.replace("add_", "if(RAFTLAB_BUILD_PROGRAM)\nadd_") +
                   "endif()\nif(RAFTLAB_BUILD_SERVER)\n"
                   "add_executable(raftlab-server src/server.cpp)\nendif()\n")

    def test_the_server_and_the_program_are_built_apart(self):
        self.with_a_server()
        self.assertEqual(run(self.raftlab, "hunt").stdout, "one <hunt>\n")
        self.assertFalse((self.root / "build/release/raftlab-server").exists())
        self.assertEqual(run(self.raftlab, "cluster", "a b").stdout, "server one <cluster> <a b>\n")
        for words, out in (("hunt", "one <hunt>"), ("help serve", "server one <serve> <--help>")):
            later = run(self.raftlab, *words.split())
            self.assertEqual((later.stdout, later.stderr), (f"{out}\n", ""))

        self.write("src/word.h", '#define WORD "two"\n')
        self.assertEqual(run(self.raftlab, "hunt").stdout, "two <hunt>\n")
        self.assertEqual(run(self.raftlab, "serve").stdout, "server two <serve>\n")

    def test_the_server_needs_none_of_the_packages_of_the_program(self):
        self.with_a_server()
        tools = self.commands(*TOOLS, "cmake", "ninja", "g++", "as", "ld", "id=echo 0",
                              "pkg-config=exit 0", "apt-get=exit 100")
        first = run(self.raftlab, "cluster", path=tools)  # without esbuild
        self.assertEqual(first.stdout, "server one <cluster>\n", first.stderr)
        self.assertIn("RAFTLAB_BUILD_PROGRAM:UNINITIALIZED=OFF",
                      (self.root / "build/release/CMakeCache.txt").read_text())
        self.assertEqual(run(self.raftlab, "hunt").stdout, "one <hunt>\n")

    def test_each_installs_its_own_packages(self):
        tools = self.commands(*TOOLS, "id=echo 1000", "apt-get=exit 1")
        both = "apt-get install cmake ninja-build g++ libcli11-dev "
        self.assertIn(f"{both}nlohmann-json3-dev libasio-dev libxxhash-dev libssl-dev "
                      "liblua5.1-0-dev lua-cjson-dev "
                      "lua-bitop-dev libhttp-parser-dev\n",
                      run(self.raftlab, "cluster", path=tools).stderr)
        self.assertIn(f"{both}libyaml-cpp-dev nlohmann-json3-dev zlib1g-dev libedit-dev "
                      "esbuild\n",
                      run(self.raftlab, "demo", path=tools).stderr)

    def test_first_calls_at_the_same_time_build_once(self):
        calls = [subprocess.Popen([self.raftlab, "hunt"], stdin=subprocess.DEVNULL, text=True,
                                  stdout=subprocess.PIPE, stderr=subprocess.PIPE)
                 for _ in range(4)]
        told = [call.communicate(timeout=300) for call in calls]
        self.assertEqual([out for out, _ in told], ["one <hunt>\n"] * 4, told)
        self.assertEqual("".join(err for _, err in told).count("building in"), 1, told)

    def test_what_another_run_left_behind_does_not_matter(self):
        folder = self.root / "build" / "release"
        folder.mkdir(parents=True)
        (folder / "CMakeCache.txt").write_text(
            f"CMAKE_HOME_DIRECTORY:INTERNAL={self.root}\n"
            "CMAKE_GENERATOR:INTERNAL=Unix Makefiles\n")
        (folder / "build.ninja").write_text("cut sho")
        (folder / ".ninja_log").write_text("# ninja log v5\n1\t2")
        self.assertEqual(run(self.raftlab, "hunt").stdout, "one <hunt>\n")

    def test_a_full_disk_says_what_to_do(self):
        tools = self.commands(
            *TOOLS, "cmake=case $1 in --build) echo 'FAILED: x.o'; echo 'No space left on device'; "
            "exit 1;; esac", "ninja", "g++")
        told = run(self.raftlab, "hunt", path=tools)
        self.assertEqual((told.returncode, told.stdout), (3, ""))
        self.assertIn("a disk is full. The program needs 300 MB in", told.stderr)
        self.assertIn("Make room and run this again:", told.stderr)

    def test_without_apt_it_lists_what_is_missing(self):
        told = run(self.raftlab, "hunt", path=self.commands(*TOOLS))
        self.assertEqual((told.returncode, told.stdout), (3, ""))
        self.assertIn("this system has no apt-get. Please install", told.stderr)
        for name in ("CMake 4.4 or later", "Ninja", "GCC 16 or later", "yaml-cpp 0.7"):
            self.assertIn(f"\n  {name}\n", told.stderr)

    def test_without_apt_it_goes_on_if_all_is_there(self):
        tools = self.commands(*TOOLS, "cmake", "ninja", "g++", "as", "ld")
        self.assertEqual(run(self.raftlab, "hunt", path=tools).stdout, "one <hunt>\n")

    def test_without_root_it_takes_libraries_from_where_cmake_finds_them(self):
        (self.place / "prefix/include/CLI").mkdir(parents=True)
        (self.place / "prefix/include/CLI/CLI.hpp").touch()
        # This compiler sees no library of the system.
        tools = self.commands(
            *TOOLS, "cmake", "ninja", "as", "ld", "id=echo 1000", "apt-get=exit 1",
            f'g++=case "$*" in -E*) set -- "$@" -nostdinc -I{self.place};; esac; '
            f'exec {shutil.which("g++")} "$@"')
        (self.place / "utility").write_text("#define _GLIBCXX_RELEASE 16\n")
        told = run("env", f"CMAKE_PREFIX_PATH={self.place}/prefix", self.raftlab, "hunt",
                   path=tools)
        self.assertEqual(told.stdout, "one <hunt>\n", told.stderr)
        self.assertIn("apt-get install libyaml-cpp-dev", told.stderr)

    def test_another_compiler_counts_after_a_build_and_may_have_several_words(self):
        self.write("src/word.h", '#ifndef WORD\n#define WORD "one"\n#endif\n')
        self.assertEqual(run(self.raftlab, "hunt").stdout, "one <hunt>\n")
        (self.root / "src/main.cpp").touch()
        told = run("env", "CXX=g++ -DWORD=2", self.raftlab, "hunt")
        self.assertEqual(told.stdout, "2 <hunt>\n", told.stderr)

    def test_a_missing_compiler_is_named_before_anything_is_installed(self):
        tools = self.commands(*TOOLS, "id=echo 0", "apt-get=exit 0")
        told = run("env", "CXX=g++-99", self.raftlab, "hunt", path=tools)
        self.assertEqual(told.returncode, 3)
        self.assertIn("g++-99 is: missing\n", told.stderr)
        self.assertNotIn("installing from", told.stderr)

    def test_another_mistake_is_not_blamed_on_the_version_of_cmake(self):
        self.write("CMakeLists.txt", CMAKE + "message(FATAL_ERROR nonsense)\n")
        told = run(self.raftlab, "hunt")
        self.assertEqual(told.returncode, 3)
        self.assertIn("nonsense", told.stderr)
        self.assertNotIn("needs CMake", told.stderr)

    def test_a_failing_apt_says_what_to_do(self):
        tools = self.commands(*TOOLS, "id=echo 0", "apt-get=echo no network; exit 100")
        told = run(self.raftlab, "hunt", path=tools)
        self.assertEqual((told.returncode, told.stdout), (3, ""))
        self.assertIn("raftlab: installing from the distribution's packages: cmake ninja-build g++",
                      told.stderr)
        self.assertIn("no network\nno network\n", told.stderr)
        self.assertIn("apt-get failed, see above", told.stderr)

    def test_neither_root_nor_sudo_says_what_to_do(self):
        tools = self.commands(*TOOLS, "id=echo 1000", "apt-get=exit 1")
        told = run(self.raftlab, "hunt", path=tools)
        self.assertEqual(told.returncode, 3)
        self.assertIn("Please run as root:\nraftlab:   apt-get install cmake", told.stderr)

    def test_apt_runs_through_sudo_without_questions_and_leaves_the_input_alone(self):
        log = self.place / "log"
        tools = self.commands(
            *TOOLS, "id=echo 1000", f'sudo=echo "sudo $@" >>"{log}"; exec "$@"',
            f'apt-get=cat >>"{log}"; echo "$DEBIAN_FRONTEND" >>"{log}"; case "$*" in *update*) ;; '
            f'*) test -e "{log}.again" || {{ touch "{log}.again"; exit 100; }};; esac',
            "touch")
        told = run(self.raftlab, "hunt", stdin="line\n", path=tools)
        # Nothing was installed, so the build fails; what matters is how apt was called.
        self.assertEqual(told.returncode, 3)
        lines = log.read_text().splitlines()
        self.assertEqual([line.split()[8] for line in lines[::2]], ["install", "update", "install"])
        self.assertEqual(set(lines[1::2]), {"noninteractive"})
        self.assertNotIn("line", lines)


class Dev(Checkout):
    def test_help(self):
        self.assertIn("./dev test [FILTER]", run(self.root / "dev").stdout)
        self.assertEqual(run(self.root / "dev", "help").returncode, 0)

    def test_a_misspelt_subcommand(self):
        told = run(self.root / "dev", "tets")
        self.assertEqual((told.returncode, told.stdout), (2, ""))
        self.assertEqual(
            told.stderr, "dev: there is no subcommand 'tets'; did you mean: ./dev test\n")

    def test_runtime_builds_the_bank_alone(self):
        self.write("CMakeLists.txt", CMAKE + "if(RAFTLAB_BUILD_RUNTIME STREQUAL ON)\n"
                   "add_executable(bank src/main.cpp)\nendif()\n")
        told = run(self.root / "dev", "runtime")
        self.assertEqual(told.returncode, 0, told.stderr)
        self.assertTrue((self.root / "build/release/bank").exists())
        self.assertFalse((self.root / "build/release/raftlab").exists())

    def with_tests(self, **commands):
        """Each test runs a program of its own name, and has that name as its label."""
        self.write("CMakeLists.txt", CMAKE + "enable_testing()\n" + "".join(
            f"add_executable({name} src/main.cpp)\nadd_test(NAME {name} COMMAND {name} {words})\n"
            f"set_tests_properties({name} PROPERTIES LABELS {name}\n"
            f"                     REQUIRED_FILES $<TARGET_FILE:{name}>)\n"
            for name, words in commands.items()))

    def test_a_build_that_fails_is_one_failure(self):
        self.with_tests(good="")
        self.write("src/word.h", "#define WORD nonsense\n")
        told = run(self.root / "dev", "test", "--standard")
        self.assertEqual((told.returncode, told.stdout), (1, "0 passed, 1 failed\n"))
        self.assertIn("'nonsense' was not declared", told.stderr)

    def test_counts_what_ctest_runs(self):
        self.with_tests(good="", bad="five")
        told = run(self.root / "dev", "test", "--standard")
        self.assertEqual(told.returncode, 1, told.stderr)
        self.assertRegex(told.stdout, r"\nFAILED: bad\n.*: RAFTLAB_EFFORT=\d+ ./dev test '\^bad\$'"
                                      r"\nleft out: .*\n1 passed, 1 failed\n$")
        self.assertIn("one <five>", told.stdout)
        self.assertRegex(told.stderr, r"Test +#2: bad .*\*\*\*Failed")  # at once, for ./dev nightly
        told = run(self.root / "dev", "test", "go+d")
        self.assertEqual(told.returncode, 0)
        self.assertRegex(told.stdout, r"^left out: .*\n1 passed, 0 failed\n$")
        told = run(self.root / "dev", "test", "none")
        self.assertEqual((told.returncode, told.stdout.splitlines()[-1]), (1, "0 passed, 1 failed"))

    def test_by_default_it_tests_the_challenge_and_names_the_other_commands(self):
        self.with_tests(core="", other="")
        text = (self.root / "CMakeLists.txt").read_text()
        self.write("CMakeLists.txt", text.replace("NAME core", "NAME raft/Log.Grows").replace(
            "properties(core", "properties(raft/Log.Grows"))
        self.with_a_solution("7 passed, 0 failed")
        told = run(self.root / "dev", "test")
        self.assertRegex(told.stdout, "^the small Raft of solution/: 7 passed, 0 failed\n")
        self.assertRegex(told.stdout, r"(?s)runtime: .*server: .*grader: .*--all\n1 passed, 0 f")
        self.assertTrue((self.root / "build/small/core").exists())
        self.assertFalse((self.root / "build/small/other").exists())

    def test_slow_tests_are_neither_built_nor_run_unless_a_filter_names_them(self):
        self.with_tests(good="", slow="", thorough="")
        for words in (("--standard",), ("--standard", "o")):
            self.assertRegex(run(self.root / "dev", "test", *words).stdout,
                             r"^left out: .*; \./dev test --all runs .*\n1 passed, 0 failed\n$")
        for name in ("slow", "thorough", "raftlab"):
            self.assertFalse((self.root / "build/release" / name).exists(), name)
        self.assertIn("\n3 passed, 0 failed\n", run(self.root / "dev", "test", "o").stdout)

    def test_all_and_thorough_add_tests_and_sanitizers(self):
        self.write("src/main.cpp", "int main() {}\n")
        self.with_tests(good="", slow="", thorough="")
        # Nothing is installed, and the three builds are plain ones.
        with open(self.root / "tools/setup.sh", "a", encoding="utf-8") as setup:
            setup.write("missing() { :; }\n")
        self.write("CMakePresets.json", json.dumps({"version": 6, "configurePresets": [
            {"name": name, "generator": "Ninja", "binaryDir": f"build/{name}"}
            for name in ("release", "sanitizers", "threads")]}))
        dev = self.root / "dev"
        self.write("tools/lint.py", "raise SystemExit(1)\n")
        self.assertEqual(run(dev, "test", "--all").stdout, "0 passed, 1 failed\n")
        self.assertFalse((self.root / "build/release/good").exists())
        self.write("tools/lint.py", "")
        for command in ((dev, "test", "--all"), ("env", "CI=true", dev, "test")):
            self.assertRegex(run(*command).stdout,
                             r"^left out: .*; \./dev test --thorough runs .*\n6 passed, 0 failed")
        self.assertEqual(run(dev, "test", "--thorough").stdout,
                         "left out: nothing\n9 passed, 0 failed\n")
        self.assertIn("\n1 passed, 0 failed", run(dev, "thorough", "threads", "o").stdout)
        told = run("env", "CI=true", dev, "test", "--standard")
        self.assertIn("\n1 passed, 0 failed", told.stdout)

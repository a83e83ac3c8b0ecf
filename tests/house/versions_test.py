"""Tries ./raftlab and ./dev with a compiler, CMake or Node.js that is too old."""

import shutil

from house.checkout import TOOLS, Checkout, run
from support.marks import SLOW, mark

MARK = mark(tier=SLOW)
OLD_COMPILER = f'g++=exec {shutil.which("g++")} "$@" -U__GNUC__ -D__GNUC__=15'


class Versions(Checkout):
    def test_an_old_cmake_is_named_before_the_build(self):
        tools = self.commands(*TOOLS, "cmake=echo cmake version 4.3.9", "ninja", "g++")
        told = run(self.raftlab, "hunt", path=tools)
        self.assertEqual((told.returncode, told.stdout), (3, ""))
        self.assertIn("needs CMake 4.4 or later, and this is 4.3.9. Please install", told.stderr)

    def test_an_old_compiler_is_named_before_the_build(self):
        tools = self.commands(*TOOLS, "cmake", "ninja", OLD_COMPILER)
        told = run(self.raftlab, "hunt", path=tools)
        self.assertEqual((told.returncode, told.stdout), (3, ""))
        self.assertRegex(told.stderr, r"needs GCC 16, .* and g\+\+ is: ")

    def test_the_solution_names_an_old_compiler_and_the_remedy(self):
        self.with_a_solution("one")
        told = run(self.raftlab, "solution", path=self.commands(*TOOLS, OLD_COMPILER))
        self.assertEqual((told.returncode, told.stdout), (3, ""))
        self.assertRegex(told.stderr, r"(?s)needs GCC 16, .*CXX=g\+\+-16 .*micromamba")

    def test_a_new_compiler_with_an_old_library_is_named(self):
        (self.place / "utility").write_text("#define _GLIBCXX_RELEASE 14\n")
        told = run("env", f"CXX=g++ -I{self.place}", self.raftlab, "hunt")
        self.assertEqual((told.returncode, told.stdout), (3, ""))
        self.assertIn("clang 22 with that GCC's library", told.stderr)

    def test_conda_replaces_an_old_cmake_and_an_old_compiler_once(self):
        cmake, gxx = shutil.which("cmake"), shutil.which("g++")
        tools = self.commands(
            *TOOLS, "ninja", "as", "ld", "chmod", "ln", "uname", "cmake=echo cmake version 3.25.1",
            OLD_COMPILER, f'''micromamba=mkdir -p "$4/bin" && cd "$4/bin" && case $8 in
              cmake=*) ln -s {cmake} . ;;
              gxx*) echo "-m64 %{{!static:-rpath $4/lib}}" >../specs
                ln -s {self.place}/bin/new-g++ "$(uname -m)-conda-linux-gnu-g++" ;;
            esac''',
            f'new-g++=case $1 in *=specs) echo "${{0%/*}}/../specs";; *) exec {gxx} "$@";; esac')
        told = run(self.raftlab, "hunt", path=tools)
        self.assertEqual(told.stdout, "one <hunt>\n", told.stderr)
        self.assertEqual(told.stderr.count("from conda-forge"), 2, told.stderr)
        self.assertEqual((self.root / "build/gcc/env/specs").read_text(), "-m64\n")
        moved = self.root.rename(self.place / "elsewhere")
        told = run(moved / "raftlab", "hunt", path=tools)
        self.assertEqual(told.stdout, "one <hunt>\n", told.stderr)
        self.assertNotIn("fetching", told.stderr)

    def test_an_old_node_is_named_before_the_lint(self):
        tools = self.commands(*TOOLS, "cmake", "ninja", "g++", "id=echo 0", "apt-get=exit 0",
                              "node=echo v25.9.0")
        told = run(self.root / "dev", "lint", path=tools)
        self.assertEqual(told.returncode, 3)
        self.assertIn("need Node.js 26 or later, and this is 25.9.0. Please install", told.stderr)

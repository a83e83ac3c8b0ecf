"""./dev example, on a small checkout: it builds where ./raftlab demo does, and only what is new."""

from house.checkout import Checkout, run
from support.marks import SLOW, mark

MARK = mark(tier=SLOW)

CMAKE = """cmake_minimum_required(VERSION 4.4)
project(small LANGUAGES CXX)
add_library(library OBJECT src/library.cpp)
link_libraries(library)
add_executable(raftlab src/main.cpp)
add_executable(raftlab-small src/main.cpp)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY examples)
add_executable(challenge_example challenge.cpp)
add_executable(challenge_example_small challenge.cpp)
"""


class Example(Checkout):
    def setUp(self):
        super().setUp()
        self.write("CMakeLists.txt", CMAKE)
        self.write("src/library.cpp", "int number() { return 40; }\n")
        for path in ("src/main.cpp", "challenge.cpp"):
            self.write(path, "int main() {}\n")

    def example(self, expression):
        self.write("challenge.cpp", f"int number();\nint main() {{ return {expression}; }}\n")
        return run(self.root / "dev", "example")

    def libraries(self):
        """Where the library is compiled, and when."""
        return {path: path.stat().st_mtime_ns for path in self.root.rglob("library.cpp.o")}

    def expect_no_second_library_after(self, subcommand):
        self.assertEqual(run(self.raftlab, subcommand).returncode, 0)
        before = self.libraries()
        self.assertEqual(len(before), 1)
        self.assertEqual(self.example("number()").returncode, 40)
        self.assertEqual(self.example("number() + 2").returncode, 42)
        self.assertEqual(self.libraries(), before)

    def test_after_the_small_program(self):
        self.expect_no_second_library_after("demo")

    def test_after_the_whole_program(self):
        self.expect_no_second_library_after("hunt")

    def test_as_the_first_command_and_with_a_mistake(self):
        self.assertEqual(self.example("number()").returncode, 40)
        broken = self.example("nonsense")
        self.assertEqual(broken.returncode, 3)
        self.assertRegex(broken.stderr, r"challenge.cpp:2:\d+: error: .*nonsense")

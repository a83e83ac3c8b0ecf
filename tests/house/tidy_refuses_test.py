"""Shows each rule of the tidy test refusing something, and letting pass what is like it."""

import re
import unittest

import prose
import tidy
from cpp_text import outline

PAGE = tidy.PAGE
HEADER = "// What it is.\n#pragma once\n"


def found(path, text):
    """The complaints as "line: what was found", without what was expected."""
    return [f"{line}: {what}" for line, what, _ in tidy.complaints(path, text)]


class Layers(unittest.TestCase):
    def test_a_floor_may_include_itself_and_what_is_below(self):
        text = '#include "sim/world.h"\n#include "trace/fact.h"\n#include "raft/log.h"\n'
        self.assertEqual(found("src/laboratory/sim/world.cpp", text), [])

    def test_a_floor_may_not_include_what_is_above(self):
        self.assertEqual(
            found("src/core/raft/log.cpp", '#include "trace/fact.h"\n'),
            ['1: "trace/fact.h" in raft/'])

    def test_a_part_may_not_include_one_beside_or_above_it(self):
        for path, name, what in (("library/node/a.cpp", "sim/world.h", "sim/ of laboratory/"),
                                 ("laboratory/cli/a.cpp", "wal/log.h", "wal/ of library/"),
                                 ("library/node/a_test.cpp", "redis/store.h", "redis/ of server/")):
            self.assertIn(f"1: {what} in {path.split('/')[0]}/",
                          found(f"src/{path}", f'#include "{name}"\n'))

    def test_each_source_is_in_a_part(self):
        for path in ("src/a.cpp", "src/raft/a.cpp", "src/core/a.cpp", "src/core/new/a.cpp"):
            self.assertEqual(found(path, ""), ["1: a file outside the tower"])

    def test_an_installed_header_includes_no_internal_one(self):
        text = HEADER + '#include "node/status.h"\n#include "node/node.h"\n'
        self.assertEqual(found("src/library/runtime/replica.h", text),
                         ['4: "node/node.h" in an installed header'])
        self.assertEqual(found("src/library/runtime/loop_service.h", text), [])

    def test_sim_and_check_do_not_know_each_other_even_in_tests(self):
        self.assertEqual(
            found("src/laboratory/sim/bus.cpp", '\n#include "properties/all.h"\n'),
            ['2: "properties/all.h" in sim/'])
        self.assertEqual(
            found("src/laboratory/properties/all_test.cpp", '#include "sim/bus.h"\n'),
            ['1: "sim/bus.h" in properties/'])

    def test_scenario_knows_both_but_not_cli(self):
        text = '#include "sim/world.h"\n#include "properties/all.h"\n#include "cli/story.h"\n'
        self.assertEqual(found("src/laboratory/scenario/run/run.cpp", text),
                         ['3: "cli/story.h" in scenario/'])

    def test_a_room_uses_those_below_it_and_no_library(self):
        text = ('#include "scenario/language/words.h"\n#include "scenario/run/run.h"\n'
                '#include "scenario/yaml.h"\n#include <fmt/format.h>\n')
        self.assertEqual(
            found("src/laboratory/scenario/answers/explain.cpp", text),
            ['2: "scenario/run/run.h" in scenario/answers/',
             '3: "scenario/yaml.h" in scenario/answers/', "4: <fmt/format.h>"])
        self.assertEqual(found("src/laboratory/scenario/answers/explain_test.cpp", text), [])

    def test_our_includes_are_paths_from_src(self):
        self.assertEqual(found("src/core/raft/log.cpp", '#include "log.h"\n'), ['1: "log.h"'])

    def test_lower_floors_include_no_library(self):
        for name in ("fmt/format.h", "unistd.h", "gtest/gtest.h"):
            with self.subTest(name):
                text = f"#include <{name}>\n"
                self.assertEqual(found("src/core/trace/story.cpp", text), [f"1: <{name}>"])
                self.assertEqual(found("src/core/trace/story_test.cpp", text), [])
                self.assertEqual(found("src/laboratory/cli/story.cpp", text), [])


class Sentences(unittest.TestCase):
    def test_the_program_does_not_say_coined_words(self):
        text = '// A deed.\nauto a = "A takes for B";\nauto b = "fate comes";\n'
        self.assertEqual(
            found("src/core/trace/a.cpp", text),
            ["2: `takes for` in a sentence", "3: `fate` in a sentence"])

    def test_names_and_tests_may_have_them(self):
        self.assertEqual(found("src/core/trace/a.cpp", 'auto a = "fates";  // whoever it is\n'), [])
        self.assertEqual(found("src/core/trace/a_test.cpp", 'auto a = "a deed of A";\n'), [])

    def test_patterns_may_name_fields_so(self):
        text = 'auto a = "{fate=stored?has $deed|has no fate}";\n'
        self.assertEqual(found("src/core/trace/a.cpp", text), ["1: `fate` in a sentence"])


class Nondeterminism(unittest.TestCase):
    REFUSED = (
        "std::uniform_int_distribution<int> d;", "std::mt19937_64 g;", "std::random_device r;",
        "int x = rand();", "auto h = std::hash<int>{}(1);", "std::unordered_map<int, int> m;",
        "double d = 1;", "float f = 1;", "auto half = 0.5;", "unsigned long n = 1;",
        "auto t = std::chrono::steady_clock::now();", "auto t = std::time(nullptr);",
        "std::jthread t;", "std::mutex m;", "std::shared_mutex m;", "thread_local int n;",
        'std::printf("x");', "std::cout << 1;", 'std::getenv("HOME");', "throw 1;",
        "try { f(); } catch (...) {}", "assert(x == 1);",
    )
    ALLOWED = (
        "static_assert(x == 1);", "RAFT_ASSERT(x, \"\");", "std::chrono::microseconds t;",
        "long long n = 1'000'000;", "auto random = Random{};", "double_check();", "operand(1);",
        "// a double throw of rand()", 'f("double 0.5 throw");', "world.assert(1);",
    )

    def test_refused_in_lower_floors(self):
        for line in self.REFUSED:
            for floor in tidy.LOWER:
                with self.subTest(line, floor=floor):
                    complaints = found(f"src/core/{floor}/a.cpp", f"\n{line}\n")
                    if floor == "redis" and re.search(r"double|float|\d\.\d|throw|try", line):
                        self.assertEqual(complaints, [])  # Lua needs these
                        continue
                    self.assertTrue(complaints and complaints[0].startswith("2: `"), complaints)

    def test_allowed_above_and_in_tests(self):
        for line in self.REFUSED:
            with self.subTest(line):
                self.assertEqual(found("src/laboratory/cli/a.cpp", line + "\n"), [])
                self.assertEqual(found("src/core/raft/a_test.cpp", line + "\n"), [])

    def test_what_only_looks_like_it_is_allowed(self):
        for line in self.ALLOWED:
            with self.subTest(line):
                self.assertEqual(found("src/core/raft/a.cpp", line + "\n"), [])

    def test_headers(self):
        for name in tidy.BANNED_HEADERS:
            with self.subTest(name):
                text = f"#include <{name}>\n"
                self.assertEqual(found("src/laboratory/properties/a.cpp", text), [f"1: <{name}>"])

    def test_the_store_has_lua_but_no_clock_thread_or_file(self):
        self.assertEqual(found("src/server/redis/a.cpp", "#include <lua.hpp>\n#include <cmath>\n"),
                         [])
        self.assertEqual(found("src/library/wal/a.cpp", "#include <lua.hpp>\n"), ["1: <lua.hpp>"])
        for name in "ctime", "thread", "cstdio", "asio.hpp", "openssl/rand.h":
            self.assertEqual(found("src/server/redis/a.cpp", f"#include <{name}>\n"),
                             [f"1: <{name}>"])

    def test_atomic_is_for_the_reference_counts_of_the_core(self):
        text = "#include <atomic>\nstd::atomic<int> n;\n"
        self.assertEqual(found("src/core/raft/a.cpp", text), [])
        self.assertEqual(found("src/laboratory/sim/a.cpp", text),
                         ["1: <atomic>", "2: `std::atomic`"])

    def test_members_of_a_type_that_differs_between_machines(self):
        text = (HEADER + "struct A {\n  std::size_t size() const;\n  static size_t live;\n"
                "  std::size_t size_ = 0;\n  std::vector<std::size_t> all;\n};\nstd::size_t f();\n")
        self.assertEqual(
            found("src/laboratory/sim/a.h", text),
            ["6: the member `std::size_t size_ = 0`",
             "7: the member `std::vector<std::size_t> all`"])


class Sizes(unittest.TestCase):
    def test_functions(self):
        body = "void f() {\n" + "  g();\n" * 39 + "}\n"
        self.assertEqual(found("src/core/raft/a.cpp", body), ["1: `f` has 41 lines"])
        self.assertEqual(found("src/core/raft/a_test.cpp", body), [])
        self.assertEqual(found("src/laboratory/sim/a.cpp", body), [])
        body = "\nvoid A::f(int x = 1)\n    const {\n" + "  g();\n" * 48 + "}\n"
        self.assertEqual(found("src/laboratory/sim/a.cpp", body), ["2: `A::f` has 51 lines"])

    def test_columns_are_characters(self):
        self.assertEqual(found("tools/a.py", "§" * 100 + "\n"), [])
        self.assertEqual(found("tools/a.py", "§" * 101 + "\n"), ["1: a line of 101 columns"])


class Page(unittest.TestCase):
    def test_it_imports_its_own_files_alone(self):
        text = ('import { el } from "./drawing/dom";\nimport type { Run } from "../run";\n'
                'import "left-pad";\n')
        self.assertEqual(
            found(f"{PAGE}a.ts", text),
            ['2: "../run" in src/laboratory/page/ui/', '3: "left-pad" in src/laboratory/page/ui/'])

    def test_a_folder_imports_itself_and_those_before_it(self):
        text = ('import type { Run } from "../data/run";\nimport { el } from "./dom";\n'
                'import type { Dock } from "../panels/dock";\nexport * from "../servers/ring";\n')
        self.assertEqual(found(f"{PAGE}drawing/a.ts", text),
                         ['3: "../panels/dock" in drawing/', '4: "../servers/ring" in drawing/'])

    def test_the_files_on_top_import_any_folder_and_no_folder_imports_them(self):
        text = 'import "./editing/tools";\nimport "./data/run";\nimport "./page";\n'
        self.assertEqual(found(f"{PAGE}a.ts", text), [])
        self.assertEqual(found(f"{PAGE}editing/a.ts", 'import "../page";\n'),
                         ['1: "../page" in editing/'])

    def test_each_folder_has_a_place_in_the_order(self):
        for folder, name in (("new", "a.ts"), ("new", "a.css"), ("data/deeper", "a.ts")):
            self.assertEqual(found(f"{PAGE}{folder}/{name}", ""), [f"1: the folder {folder}/"])

    def test_its_imports_form_no_circle(self):
        text = '// A part of the dock.\nimport type { Dock } from "./dock";\n'
        self.assertEqual(found(f"{PAGE}panels/search-box.ts", text),
                         ["2: the circle search-box -> dock -> facts -> search-box"])
        self.assertEqual(found(f"{PAGE}panels/export.ts", text), [])
        self.assertEqual(found(f"{PAGE}page.ts", 'import "./stage";\n'),
                         ["1: the circle page -> stage -> page"])

    def test_nothing_else_imports_it(self):
        text = ('import { el } from "../../src/laboratory/page/ui/page";\n'
                'import { a } from "./support.mjs";\n')
        self.assertEqual(found("tests/page/a.mjs", text),
                         ['1: "../../src/laboratory/page/ui/page"'])

    def test_words(self):
        for line in ("a.innerHTML = b;", "eval(a);", "new Function(a);", "document.write(a);",
                     "Math.random();", "Date.now();", "fetch(a);"):
            with self.subTest(line):
                self.assertEqual(len(found(f"{PAGE}a.ts", f"// {line}\n{line}\n")), 1)
                self.assertEqual(found("tests/page/a.mjs", line + "\n"), [])

    def test_columns(self):
        for ending in (".ts", ".css"):
            self.assertEqual(
                found(f"{PAGE}a{ending}", "§" * 101 + "\n"), ["1: a line of 101 columns"])


class Outline(unittest.TestCase):
    def functions(self, text):
        return [(head, first, last) for kind, head, first, last in outline(text)
                if kind == "function"]

    def test_functions_of_every_kind(self):
        self.assertEqual(
            self.functions("""namespace a {
class B final : public C<D> {
 public:
  explicit B(int x = 0) : x_{x}, y_(f({1, 2})) {}
  B& operator+=(const B& b) {
    x_ += b.x_;
  }
  friend bool operator==(const B&, const B&) = default;
  int z = 3, w{4};
};
enum class E : int { x, y };
const char* const names[] = {
    "{", R"(})"
};
int table[] = {f({1}), 2};
#define M(x) \\
  { x }
auto g = [](int x) {
  return x;
};
template <class T>
auto h(T t) -> std::vector<T> {
  if (t) { while (false) {} }
}
TEST(A, B) {
  int x = '{';
}
}  // namespace a
"""),
            [("explicit B(int x = 0) : x_{x}, y_(f({1, 2}))", 4, 4),
             ("B& operator+=(const B& b)", 5, 7),
             ("auto g = [](int x)", 18, 20),
             ("template <class T> auto h(T t) -> std::vector<T>", 21, 24),
             ("TEST(A, B)", 25, 27)])


class Texts(unittest.TestCase):
    def test_headers(self):
        self.assertEqual(found("src/core/raft/a.h", HEADER), [])
        self.assertEqual(found("src/core/raft/a.h", "#pragma once\n"), ["1: `#pragma once`"])
        self.assertEqual(found("src/core/raft/a.h", "// What it is.\n"), ["1: no #pragma once"])

    def test_a_test_has_a_namespace_of_its_own(self):
        self.assertEqual(found("src/core/raft/a_test.cpp", "namespace raft::a_test {\n}\n"), [])
        self.assertEqual(found("src/core/raft/a_test.cpp", "namespace raft {\n}\n"),
                         ["1: `namespace raft {`"])

    def test_blanks(self):
        self.assertEqual(found("README.md", "a\tb\n"), ["1: a tab"])
        self.assertEqual(found("README.md", "a \n"), ["1: blanks at the end of the line"])
        self.assertEqual(found("README.md", "a\r\n"), ["1: a carriage return"])
        self.assertEqual(found("README.md", "a"), ["1: no line feed at the end of the file"])

    def test_places_on_one_machine(self):
        home = "/".join(["", "home", "someone"])
        self.assertEqual(
            found("docs/a.md", f"see {home}/x\n"), [f"1: `{home}`, a place on one machine"])
        self.assertEqual(found("docs/a.md", "see src/home/someone and /usr/bin/python3\n"), [])
        here = tidy.machine_places(tidy.pathlib.Path("/", "shelf", "raftlab"))
        self.assertTrue(here.search("in /shelf/other") and here.search("/shelf/raftlab"))
        self.assertFalse(here.search("a bookshelf/raftlab, /shelfmark"))

    def test_links_lead_somewhere(self):
        text = ("## It's `here`, too\n[a](scenarios.md#disk-latency), [b](../src/core/raft#x), "
                "[c](#its-here-too), [d](https://example.org/no.md#x)\n")
        self.assertEqual(found("docs/a.md", text), [])
        self.assertEqual(
            found("docs/a.md", "\n[a](nothing.md#x)\n```\n[b](no.md)\n```\n[c](../no)\n"
                               "[d](scenarios.md#no), [e](#no)\n"),
            ["2: a link to `nothing.md`", "6: a link to `../no`",
             "7: a link to `#no`", "7: a link to `scenarios.md#no`"])


class Prose(unittest.TestCase):
    def test_a_sentence_is_short(self):
        fits = "One" + " word" * 34
        self.assertEqual(found("docs/a.md", f"# Title\n{fits}.\nOne `a b` more.\n"), [])
        self.assertEqual(found("docs/a.md", f"- a\n- {fits}\n  [more](b.md\n).\n"),
                         ["2: a sentence of 37 words, `One word word …`"])

    def test_its_subject_is_a_noun(self):
        self.assertEqual(found("docs/a.md", "## Who leads?\nA server. *Which one?* See.\n"), [])
        self.assertEqual(
            found("docs/a.md", "Yes. **What** is lost\nis lost.\n\n| a | Who votes |\n"),
            ["1: `What** is lost …`", "4: `Who votes …`"])

    def test_words(self):
        text = "A `deed`.\n```\na deed\n```\n<!-- a deed -->\n[indeed](https://deed.org)\n"
        self.assertEqual(found("docs/a.md", text), [])
        self.assertEqual(found("docs/a.md", "\nTwo deeds stand\nstill.\n"),
                         ["2: `deeds`", "2: `stand still`"])

    def test_a_document_is_no_diary(self):
        for sign in ("2031-02-03", "March 2031", "March 3, 2031", "goal: 50", "aim of 1,000",
                     "missed by 2", "by hand", "hand-written", "Previously", "until now",
                     "we planted", "hunts used to"):
            with self.subTest(sign):
                text = "Title.\nSo " + sign.replace(" ", "\n", 1) + " it is.\n"
                self.assertEqual(found("docs/a.md", text), [f"2: `{sign}`"])

    def test_a_manual_may_cite_a_year_and_name_a_goal(self):
        text = ("A seed is used to draw times (Ongaro, 2014). It may take 2000 ms.\n"
                "A task has a goal: a condition, such as `goal: 2 is committed`.\n")
        self.assertEqual(found("docs/a.md", text), [])

    def test_exceptions_are_needed(self):
        for path in prose.ALLOWED:
            self.assertTrue((tidy.ROOT / path).is_file(), path)


class Formatting(unittest.TestCase):
    def test_clang_format_is_asked(self):
        if tidy.shutil.which("clang-format-22") is None:
            self.skipTest("clang-format-22 is not installed")
        bad = tidy.ROOT / "build" / "tidy_test.cpp"
        bad.parent.mkdir(exist_ok=True)
        bad.write_text("int   f( ) ;\n")
        try:
            self.assertEqual(tidy.formatting(["build/tidy_test.cpp"]), ["build/tidy_test.cpp:1"])
        finally:
            bad.unlink()

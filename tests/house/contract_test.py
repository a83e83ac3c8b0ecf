"""A class or a read with a wrong form does not compile, and the first error has the right form."""

import re
import subprocess
import unittest

from support.marks import mark
from support.programs import ROOT, compiler

MARK = mark(needs=("raftlab_runtime",))
BASES = """#include "runtime/replica.h"
using namespace raft;
using Bytes = std::string_view;
struct Plain {
  std::string apply(Bytes);
  std::string save() const;
  void load(Bytes);
  std::string text;
};
struct Kept : Plain {
  void load(SnapshotSource&);
  Mark storedMark() const;
  void commit(const Mark&);
  void sync(const Mark&);
  bool hasData() const;
};
"""
# The base, the wrong members, and words of the error.
CLASSES = [
    ("Plain", "const char* apply(Bytes);", "std::string apply("),
    ("Plain", "bool save(SnapshotSink&) const;", "void save(raft::SnapshotSink&) const"),
    ("Plain", "void save(SnapshotSink&) const noexcept;", "without noexcept"),
    ("Plain", "Bytes save() const;", "std::string save() const"),
    ("Plain", "int load(Bytes);", "void load(std::string_view)"),
    ("Plain", "Plain load(Bytes);", "void load(std::string_view)"),
    ("Plain", "std::string save(int version = 1) const; enum { machineVersion = 2 };",
     "as a raft::MachineVersion"),
    ("Plain", "void freeze(int);", "View freeze()"),
    ("Plain", "std::string digest();", "std::uint64_t digest() const"),
    ("Plain", "private: std::uint64_t digest() const;", "a public `std::uint64_t digest()"),
    ("Plain", "void onTimeSet(std::chrono::seconds, std::chrono::seconds);", "void onTimeSet("),
    ("Plain", "void commit(const Mark&);", "raft::Mark storedMark() const"),
    ("Kept", "int storedMark() const;", "raft::Mark storedMark() const"),
    ("Kept", "bool commit(const Mark&);", "void commit(const raft::Mark&)"),
    ("Kept", "void sync();", "void sync(const raft::Mark&)"),
    ("Kept", "bool hasData(int) const;", "bool hasData() const"),
]
BORROWED = ["Bytes(it.text)", "&it", "it.text.c_str()", "it.text.begin()",
            "std::optional<Bytes>(it.text)", "std::vector<Bytes>{it.text}", "std::cref(it)"]


def compiled(source):
    return subprocess.run(
        [compiler(), "-std=c++23", "-fsyntax-only", "-Isrc/core", "-Isrc/library", "-xc++", "-"],
        input=BASES + source, cwd=ROOT, capture_output=True, text=True, check=False).stderr


def reading(value):
    return f"(void) replica.read([](const Plain& it) {{ return {value}; }});"


class Contract(unittest.TestCase):
    def test_the_first_error_of_each_class_has_the_right_form(self):
        said = compiled("".join(
            f"struct Wrong{i} : {base} {{ {members} }};"
            f"auto open{i}() {{ return Replica<Wrong{i}>::open({{}}); }}\n"
            for i, (base, members, _) in enumerate(CLASSES)))
        for i, (_, members, words) in enumerate(CLASSES):
            first = re.search(rf"(?s)Contract<Wrong{i}>.*?error: ([^\n]*)", said)
            self.assertIn(words, first[1] if first else "", members)

    def test_a_read_returns_a_copy_and_its_result_is_used(self):
        reads = map(reading, [*BORROWED, "it.text", "std::vector{it.text}"])
        said = compiled("void use(Replica<Plain>& replica, Replica<Kept>& kept) {"
                        f"{''.join(reads)} kept.propose({{}}); }}")
        self.assertEqual(len(re.findall("error: ", said)), len(BORROWED), said)
        self.assertEqual(len(re.findall("error: .*must return a copy", said)), len(BORROWED))
        self.assertIn("unused-result", said)

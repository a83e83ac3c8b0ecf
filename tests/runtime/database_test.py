"""The replicated SQLite of examples/database.cpp, as processes that are killed under load."""

import concurrent.futures
import contextlib
import itertools
import random
import re
import shutil
import sqlite3
import subprocess
import threading

from runtime.support import BankTest
from support.marks import mark
from support.process import until
from support.programs import ROOT, program

MARK = mark(needs=("database",), threads=True)


class Database(BankTest):
    def setUp(self):
        super().setUp()
        self.addresses = [self.address() for _ in range(6)]
        self.members = {}
        self.turns = [threading.Lock() for _ in self.addresses]
        self.numbers, self.answers = itertools.count(), {}

    def start(self, place, *words):
        self.members[place] = self.launch(program("database"), place, self.addresses[place], *words)
        return self.members[place]

    def insist(self, place, line):
        with self.turns[place]:
            return self.members[place].insist(line)

    def insert(self, place):
        number = next(self.numbers)
        with self.turns[place]:
            self.answers[number] = self.members[place].ask(f"INSERT INTO t VALUES({number})")

    def answered(self, start="done"):
        return {number for number, answer in self.answers.copy().items()
                if answer and answer.startswith(start)}

    @contextlib.contextmanager
    def load(self):
        ended = threading.Event()

        def write(place):
            while not ended.wait(0.002):
                self.insert(place)
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            writers = pool.map(write, range(3))
            try:
                yield
            finally:
                ended.set()
            list(writers)

    def goes_on(self, commands):
        goal = len(self.answered()) + commands
        until(lambda: len(self.answered()) >= goal, "more commands")

    def check(self, place, acknowledged):
        rows = [int(word) for word in self.insist(place, "SELECT n FROM t").split()]
        self.assertEqual(len(rows), len(set(rows)), "a command has taken effect twice")
        self.assertEqual(acknowledged - set(rows), set())
        self.assertEqual(self.answered("not done") & set(rows), set())
        return rows

    def found(self):
        for place in range(3):
            self.start(place, "cluster", *self.addresses[:3])
        for place in range(3):
            # Without a key, so that a command that is applied twice shows.
            self.assertEqual(self.insist(place, "CREATE TABLE IF NOT EXISTS t(n)"), "done")

    def crash(self, chance, count):
        victims = chance.sample(sorted(self.members), count)
        for place in victims:
            self.members[place].kill()
        if count == 1:  # the victim misses less than the others keep of their logs, or more
            self.goes_on(chance.choice((1, 60)))
            for place in self.members.keys() - victims:
                self.insist(place, ".snapshot")
        for place in victims:
            self.start(place)
        self.goes_on(chance.randint(1, 40))

    def test_each_acknowledged_command_takes_effect_once(self):
        chance = random.Random(1)
        self.found()
        with self.load():
            self.goes_on(20)
            for count in (3, 1, 2, 1, 1, 3):
                self.crash(chance, count)
            self.start(3, "join", *self.addresses[:3])
            self.check(3, self.answered())
            backed_up = self.answered()
            self.insist(1, ".backup backup")
            for count in (1, 2, 4):
                self.crash(chance, count)
        self.insist(0, "DELETE FROM t WHERE 0")  # after all that is still under way
        rows = self.check(0, self.answered())
        for place in (1, 2, 3):
            self.assertEqual(self.check(place, self.answered()), rows)
        for member in self.members.values():
            member.kill()

        self.start(0, "recover")
        self.start(4, "join", self.addresses[0])
        self.assertEqual([self.check(place, self.answered()) for place in (0, 4)], [rows] * 2)
        self.start(5, "restore", "backup")
        restored = self.check(5, backed_up)
        self.assertEqual(restored, rows[:len(restored)])
        self.assertEqual(self.members[5].end(), 0)
        self.start(5)
        self.assertEqual(self.check(5, backed_up), restored)

    def test_a_new_member_gets_the_store_of_an_earlier_release_and_not_its_log(self):
        shutil.unpack_archive(ROOT / "tests/released/0.14.0/examples/data.tar.gz", self.folder)
        (self.folder / "data/log-only").rename(self.folder / "0")
        with contextlib.closing(sqlite3.connect(self.folder / "0/state.db")) as file:
            # It stands for a row that a replay under other rules would lose.
            file.execute("INSERT INTO t VALUES('kept')")
            file.commit()
        rows = self.start(0).insist("SELECT word FROM t")
        self.assertEqual(rows, "first marked kept logged")
        self.start(1, "join", self.addresses[0])
        self.assertEqual(self.insist(1, "SELECT word FROM t"), rows)

    def test_two_of_three_founders_serve_all_sql(self):
        for place in range(2):
            self.start(place, "cluster", *self.addresses[:3])
        self.insist(0, "CREATE TABLE IF NOT EXISTS t AS SELECT random() AS n")
        self.start(2, "cluster", *self.addresses[:3])
        self.assertEqual(self.check(2, set()), self.check(0, set()))

    def give_file(self, place, rows):
        (self.folder / str(place)).mkdir()
        with contextlib.closing(sqlite3.connect(self.folder / str(place) / "state.db")) as file:
            file.execute("CREATE TABLE t(n)")
            file.executemany("INSERT INTO t VALUES(?)", ((n,) for n in range(rows)))
            file.commit()

    def test_a_file_with_rows_becomes_the_first_state(self):
        self.give_file(0, 1000)
        self.assertEqual(self.start(0, "cluster", self.addresses[0]).end(), 0)
        for place in range(3):
            self.start(place, "bootstrap", *self.addresses[:3])
        # Each try has its own row: the outcome is unknown if the joiner's snapshot includes it.
        self.numbers = itertools.count(1000)
        until(lambda: self.insert(2) or self.answered(), "an acknowledged INSERT")
        for place in range(3):
            rows = self.check(place, self.answered())
            self.assertEqual(set(rows) - self.answers.keys(), set(range(1000)))
        self.give_file(3, 5)
        self.assertEqual(self.start(3, "join", self.addresses[0]).end(), 1)
        self.assertIn("has data, but no mark", self.members[3].log.read_text("utf-8"))

    def test_a_file_is_written_again_after_a_failed_sync(self):
        self.give_file(0, 1000)
        self.assertEqual(self.start(0, "cluster", self.addresses[0]).end(), 0)
        record = self.folder / "0" / "store-syncing"
        record.touch()
        self.start(0)
        until(lambda: self.insert(0) or self.insist(0, ".snapshot") and not record.exists(),
              "a sync")
        self.assertEqual(self.insist(0, "SELECT count(DISTINCT n) FROM t"), "1000")

    def test_the_runtime_leaves_the_names_of_asio_to_the_program(self):
        symbols = subprocess.check_output(["nm", "--defined-only", program("database")], text=True)
        self.assertTrue("12raftlab_asio" in symbols)
        self.assertEqual(re.findall(r"(?: |N4)asio\w*", symbols), [])

    def test_one_of_several_founders_may_bring_no_file(self):
        self.give_file(0, 10)
        self.assertEqual(self.start(0, "cluster", *self.addresses[:3]).end(), 1)
        self.assertIn("only its own address", self.members[0].log.read_text("utf-8"))

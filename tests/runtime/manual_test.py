"""Follows docs/runtime.md, database.md and versions.md, on free ports in place of theirs.

A block right below <!-- terminal: N --> happens in that terminal. `$ ` starts a bank, `> ` is typed
to it, and the next line is its answer, as tests/readme_test.py compares it. `^C` and `^D` are keys.
A line `bank: ...` after a start is its refusal, and `log: ...` a line that its log must get.
"""

import re
import shlex
import signal
import socket
import sqlite3
import ssl
from contextlib import closing

from runtime.support import BankTest
from support import manual
from support.marks import mark
from support.process import PATIENCE, until
from support.programs import program

MARK = mark(threads=True)
BANK = program("bank")
NEW_CERTIFICATE = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc"
CERTIFICATES = f"""```console
$ {NEW_CERTIFICATE} -subj /CN=cluster -keyout ca.key -out ca.pem -addext keyUsage=keyCertSign
$ {NEW_CERTIFICATE} -subj /CN=member -CA ca.pem -CAkey ca.key -keyout member.key -out member.pem \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1
```
"""


class Page(BankTest):
    def section(self, page, heading):
        """The section's text, with free addresses."""
        text = manual.section(manual.page(page), heading)
        addresses = {each: self.address() for each in re.findall(r"127\.0\.0\.1:800\d", text)}
        # Founders are numbered in the order of their addresses.
        free = dict(zip(sorted(addresses), sorted(addresses.values())))
        return re.sub(r"127\.0\.0\.1:800\d", lambda match: free[match[0]], text)

    def run_commands(self, text):
        commands, _ = manual.commands(text)
        self.assertTrue(commands)
        for command in commands:
            self.assertEqual(manual.run(command, self.folder), "")


class Terminals(Page):
    READ = "balances"

    def type(self, bank, line, expected):
        # A reader is slower than an election, and than the news that a status shows.
        bank.insist(self.READ)
        if line in ("status", "version"):
            until(lambda: manual.fits([expected], [bank.ask(line)]), expected)
        else:
            answer = bank.ask(line)
            self.assertTrue(manual.fits([expected], [answer]), f"{line}: {answer}")

    def follow(self, text, terminals):
        for name in ("bank", "bank2", "database"):
            (self.folder / name).symlink_to(BANK.with_name(name))
        blocks = [(each.terminal, each.code) for each in manual.blocks(text) if each.terminal]
        banks = {}
        for terminal, block in blocks:
            lines = iter(block.splitlines())
            for line in lines:
                if line.startswith("$ "):
                    banks[terminal] = self.launch(*shlex.split(line[2:]))
                elif line.startswith("bank: "):
                    self.assertEqual(banks[terminal].end(), 1)
                    told = banks.pop(terminal).log.read_text("utf-8").splitlines()[-1:]
                    self.assertTrue(manual.fits([line], told), told)
                elif line.startswith("log: "):
                    until(lambda: line in banks[terminal].log.read_text("utf-8"), line)
                elif line.startswith("> "):
                    self.type(banks[terminal], line[2:], next(lines))
                elif line == "^C":
                    banks[terminal].child.send_signal(signal.SIGINT)
                    self.assertEqual(banks.pop(terminal).end(), -signal.SIGINT)
                else:
                    self.assertEqual(line, "^D")
                    self.assertEqual(banks.pop(terminal).end(), 0)
        self.assertEqual({terminal for terminal, _ in blocks}, set(terminals))
        self.assertEqual([bank.end() for bank in banks.values()], [0] * len(banks))


@mark(needs=("bank", "database"))
class Database(Terminals):
    READ = "SELECT 1"

    def sqlite3(self, file, line):
        """Does what SQLite's shell does, which the build does not install."""
        with closing(sqlite3.connect(self.folder / file)) as source:
            if line.startswith(".backup "):
                with closing(sqlite3.connect(self.folder / line.split()[1])) as copy:
                    source.backup(copy)
            else:
                source.executescript(line)

    def test_the_reader_moves_one_in_kills_a_member_and_restores_a_backup(self):
        text = self.section("database", "Replicate a database, such as SQLite")
        for command in manual.commands(next(manual.parts(text)))[0]:
            name, *arguments = shlex.split(command.text)
            if name == "sqlite3":
                self.sqlite3(*arguments)
            else:
                self.assertEqual(manual.run(command, self.folder), "")
        self.follow(text, "123")


class Bank(Terminals):
    def test_the_reader_starts_three_kills_one_and_adds_a_fourth(self):
        self.follow(self.section("runtime", "Run a cluster"), "1234")

    def test_the_reader_upgrades_goes_back_and_raises_the_version(self):
        self.follow(self.section("versions", "Upgrade your class"), "123")

    def test_members_use_the_certificates_in_their_working_directory(self):
        self.run_commands(CERTIFICATES)
        addresses = [self.address(), self.address()]
        banks = [self.launch(BANK, place, address, "cluster", *addresses)
                 for place, address in enumerate(addresses)]
        self.type(banks[0], "deposit 5 alice", "alice has 5")
        self.assertEqual(banks[1].balances(), {"alice": 5})
        context = ssl.create_default_context(cafile=self.folder / "ca.pem")
        context.load_cert_chain(self.folder / "member.pem", self.folder / "member.key")
        host, port = addresses[0].split(":")
        with socket.create_connection((host, int(port)), PATIENCE) as plain:
            with context.wrap_socket(plain, server_hostname=host) as secure:
                self.assertEqual(secure.version(), "TLSv1.3")
        self.assertEqual([bank.end() for bank in banks], [0, 0])


@mark(needs=("counter",))
class Counter(Page):
    """The page's own program, which tests/house/install_test.sh builds."""

    def test_it_counts_its_starts(self):
        (self.folder / "build").mkdir()
        (self.folder / "build" / "counter").symlink_to(program("counter"))
        self.run_commands(self.section("runtime", "Replicate your class"))

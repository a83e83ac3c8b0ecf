"""What the tests share that start processes on loopback."""

import contextlib
import ctypes
import fcntl
import functools
import os
import pathlib
import pty
import socket
import struct
import subprocess
import tempfile
import time
import unittest

from support.ports import ABOVE, reserve
from support.programs import ROOT

__all__ = ["PATIENCE", "ROOT", "ProcessTest", "await_work", "isolate", "outside", "terminal",
           "until"]

PATIENCE = 90  # seconds; only a test that fails waits so long
NEW_MOUNTS, NEW_NETWORK = 0x20000, 0x40000000
OWN_NETWORK = "/proc/self/ns/net"


def until(condition, what):
    """The first result of `condition` that is true."""
    end = time.monotonic() + PATIENCE
    while not (result := condition()):
        if time.monotonic() > end:
            raise AssertionError(f"waited in vain for {what}")
        time.sleep(0.02)
    return result


def await_work(child, caught, seconds):
    """Waits until the child catches that signal and has then computed so long, or has ended."""
    def field(number):  # as proc(5) counts them
        stat = pathlib.Path(f"/proc/{child.pid}/stat").read_text("utf-8")
        return int(stat.rpartition(")")[2].split()[number - 3])

    def computed():
        return (field(14) + field(15)) / os.sysconf("SC_CLK_TCK")
    until(lambda: child.poll() is not None or field(34) >> (caught - 1) & 1, "a signal handler")
    if child.poll() is None:
        end = computed() + seconds
        until(lambda: child.poll() is not None or computed() >= end, "the child's work")


@functools.cache
def first_network():
    """A descriptor of the namespace in which this process began."""
    return os.open(OWN_NETWORK, os.O_RDONLY)


def enter(network):
    return ctypes.CDLL(None).setns(network, NEW_NETWORK) == 0


def isolate():
    """Moves this process into new namespaces for mounts and the network, if it may."""
    set_flags, up = 0x8914, 1
    may_return = enter(first_network())
    if not may_return or ctypes.CDLL(None).unshare(NEW_MOUNTS | NEW_NETWORK) != 0:
        return False
    with socket.socket() as handle:
        fcntl.ioctl(handle, set_flags, struct.pack("16sH22x", b"lo", up))
    return subprocess.run(["mount", "--make-rprivate", "/"], check=False).returncode == 0


@contextlib.contextmanager
def outside():
    """Gives this block the machine's network, for a download. Without isolate(), it has that."""
    with open(OWN_NETWORK, "rb") as own:
        enter(first_network())
        try:
            yield
        finally:
            enter(own.fileno())


@contextlib.contextmanager
def terminal():
    """The descriptors of a terminal: the user's side, and the program's. Or it skips the test."""
    try:
        user, program = pty.openpty()
    except OSError as none:  # as in a chroot without /dev/pts
        raise unittest.SkipTest(f"no terminal to be had: {none}") from none
    try:
        yield user, program
    finally:
        os.close(user)
        os.close(program)


class ProcessTest(unittest.TestCase):
    """Gives each test a folder. Ends its processes afterwards, and shows their logs if it fails.

    Each of `processes` has a `child`, which is a Popen, and a `log`, which is a path.
    """

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.processes = []
        self.logs = ""

    def tearDown(self):
        for each in self.processes:
            each.child.kill()
        for each in self.processes:
            each.child.wait()
            if each.child.stdin:
                each.child.stdin.close()
            self.logs += f"--- {each.child.args}\n{each.log.read_text('utf-8', 'replace')}"
        # A process that is killed has no exit code that would show the report of a sanitizer.
        self.assertNotRegex(self.logs, "Sanitizer|runtime error")

    def run(self, result=None):
        before = len(result.failures) + len(result.errors)
        super().run(result)
        if len(result.failures) + len(result.errors) > before:
            print(self.logs)

    def ports(self, count, above=ABOVE):
        """The first of so many ports, with those above them. They are reserved for this case."""
        return reserve(self.enterContext(contextlib.ExitStack()), count, above)

    def port(self):
        return self.ports(1, above=[0])

    def address(self):
        return f"127.0.0.1:{self.port()}"

    def next_log(self):
        return self.folder / f"log-{len(self.processes)}"

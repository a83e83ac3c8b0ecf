"""Members on small disks of their own, in a namespace. Without one, the tests are skipped."""

import contextlib
import errno
import subprocess
import unittest

from server.support.http import WatchedTest, metrics
from server.support.servers import PATIENT
from support.process import isolate, until


def fill(disk):
    """As another program would."""
    with open(disk / "filler", "ab", buffering=0) as filler:
        try:
            while True:
                filler.write(bytes(1 << 16))
        except OSError as error:
            assert error.errno == errno.ENOSPC, error


def alarms(member):
    return {name.split('"')[1] for name, value in metrics(member).items()
            if name.startswith("raftlab_alarm{") and value}


class SmallDisks(WatchedTest):
    SIZE = "size=8m"

    @classmethod
    def setUpClass(cls):
        if not isolate():
            raise unittest.SkipTest("this process may not make namespaces")

    def disk(self, path):
        path.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", self.SIZE, "tmpfs", path], check=True)
        self.mounts.callback(subprocess.run, ["umount", "--lazy", path], check=True)
        return path

    def setUp(self):
        super().setUp()
        self.mounts = contextlib.ExitStack()

    def tearDown(self):
        self.mounts.close()
        super().tearDown()

    def member(self, *flags, peer=None):
        member = super().member(*flags, peer=peer)
        self.disk(member.data)
        return member

    def small_cluster(self):
        cluster = self.cluster("--log-format", "json", *PATIENT)
        for member in cluster:
            until((member.data / "reserve").exists, "a reserve")
        return cluster

    def fill_all(self, cluster):
        for member in cluster:
            fill(member.data)
        until(lambda: all("noRoom" in alarms(each) for each in cluster), "the alarms")

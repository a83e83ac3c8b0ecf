"""Runs the `./raftlab cluster` of a page beside the commands that follow it (readme_test.py).

It gets a network of its own where that is allowed, free ports and a new folder, so that the test
never meets a cluster of its user.
"""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Mapping

from support.ports import reserve
from support.process import isolate, outside

COMMAND = "./raftlab cluster"
CLIENT = "redis-cli "
PORTS = range(7001, 7004)
SECONDS_TO_STOP = 60


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Cluster:
    """The cluster runs from its construction until stop()."""

    def __init__(self, command: str, folder: str, environment: Mapping[str, str]) -> None:
        self.holders = contextlib.ExitStack()
        self.holders.enter_context(outside())  # leaving it gives later commands the network back
        isolate()
        self.shift = reserve(self.holders, len(PORTS)) - PORTS[0]
        place = pathlib.Path(tempfile.mkdtemp(dir=folder))
        self.log = place / "log"
        flags = f"--port {PORTS[0] + self.shift} --data {place.name}/data"
        script = command.replace(COMMAND, f"exec env --default-signal=INT {COMMAND} {flags}", 1)
        with self.log.open("w", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                ["bash", "-c", script], cwd=folder, env=environment, stdin=subprocess.DEVNULL,
                stdout=log, stderr=log, start_new_session=True)

    def moved(self, text: str) -> str:
        """A text of the page, with the ports of this cluster."""
        return re.sub(r"\b(?:70|71|80)0[1-3]\b", lambda port: str(int(port[0]) + self.shift), text)

    def serves(self, seconds: float) -> bool:
        """Waits until all members listen."""
        deadline = time.monotonic() + seconds
        while not all(listens(port + self.shift) for port in PORTS):
            if self.process.poll() is not None or time.monotonic() > deadline:
                return False
            time.sleep(0.05)
        return True

    def stop(self) -> subprocess.CompletedProcess[str]:
        """Types Ctrl-C. Both streams are in the result's `stdout`."""
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGINT)
        try:
            self.process.wait(SECONDS_TO_STOP)
        except subprocess.TimeoutExpired:
            os.killpg(self.process.pid, signal.SIGKILL)
        self.holders.close()
        return subprocess.CompletedProcess(self.process.args, self.process.wait(),
                                           self.log.read_text("utf-8"), "")

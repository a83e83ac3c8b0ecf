"""Many keys go from a Redis into a member, and from its backup into another Redis.

It prints the time and the peak memory of `import` and `export`.
"""

import contextlib
import pathlib
import re
import subprocess
import time

from server.support.rescue import run
from server.support.servers import PROGRAM
from server.support.transfer import TransferTest, fill, url
from support.marks import THOROUGH, mark

MARK = mark(tier=THOROUGH, sanitizers=False, computes=True)
KEYS = 1_000_000
MIB = 1 << 20
MOST_MEMORY = 64 * MIB


def peak_memory(child):
    """Waits for its end. The figure of wait4() would include the memory of this process."""
    peak = 0
    while child.poll() is None:
        with contextlib.suppress(OSError):
            status = pathlib.Path(f"/proc/{child.pid}/status").read_text("utf-8")
            peak = max([peak, *map(int, re.findall(r"VmHWM:\s*(\d+) kB", status))])
        time.sleep(0.01)
    return peak * 1024


class Scale(TransferTest):
    def measure(self, *words):
        begin = time.monotonic()
        with subprocess.Popen([PROGRAM, *words], stdin=subprocess.DEVNULL) as child:
            peak = peak_memory(child)
        print(f"{words[0]}: {time.monotonic() - begin:.1f} s, {peak / MIB:.0f} MiB at the peak",
              flush=True)
        self.assertEqual(child.returncode, 0)
        self.assertTrue(0 < peak < MOST_MEMORY, peak)

    def test_keys_of_all_types_return_as_they_were(self):
        old, new = (self.redis("--enable-debug-command", "yes") for _ in range(2))
        fill(old, KEYS, databases=(0, 1, 15))
        print(f"{KEYS} keys take {old.info('memory')['used_memory_human']} in Redis", flush=True)
        self.measure("import", url(old), self.file)
        member = self.restored("--max-memory", "0")
        self.expect(run("admin", "--server", f"127.0.0.1:{member.port}", "backup", self.file), 0)
        self.measure("export", self.file, url(new))
        self.assertEqual(new.call("DEBUG", "DIGEST"), old.call("DEBUG", "DIGEST"))
        self.assertGreaterEqual(self.expect_equal(old, member, new), KEYS)

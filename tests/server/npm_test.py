"""npm's redis, ioredis and redlock at the leader, at a follower, and across the leader's death.

usage: npm_test.py SERVER PACKAGES

PACKAGES is a folder of the build, into which npm puts what clients/package-lock.json names.
"""

import pathlib
import shutil
import sys

from runtime.support import Process
from page.run import SKIPPED, exit_code_after, install
from support.process import PATIENCE, ROOT
from server.support.servers import PATIENT, ServerTest, main

CLIENTS = ROOT / "tests/server/clients"


class Npm(ServerTest):
    def test_the_clients_work_and_lose_nothing_with_the_leader(self):
        members = self.cluster(*PATIENT)
        leader = members.leader()
        command = ["node", CLIENTS / "clients.mjs", PACKAGES, leader.port,
                   members.followers()[0].port]
        node = Process([*map(str, command)], self.folder, self.next_log())
        self.processes.append(node)
        self.assertEqual(node.lines.get(timeout=PATIENCE), "kill the leader")
        leader.kill()
        members.leader()
        leader.start()
        self.assertEqual(node.end(), 0)
        self.assertEqual(node.lines.get(timeout=PATIENCE), "done")


if __name__ == "__main__":
    PACKAGES = pathlib.Path(sys.argv.pop(1)).resolve()
    if not (shutil.which("node") and shutil.which("npm")):
        print("not installed: Node and npm")
        sys.exit(SKIPPED)
    if (wrong := install(PACKAGES, CLIENTS)) is not None:
        print(f"{wrong}\nnpm could not install the clients, see above")
        sys.exit(exit_code_after(wrong))
    main()

"""npm's redis, ioredis and redlock at the leader, at a follower, and across the leader's death."""

from runtime.support import Process
from server.support.npm import CLIENTS, PACKAGES, need_npm_packages
from server.support.servers import PATIENT, ServerTest
from support.marks import SLOW, mark
from support.process import PATIENCE

MARK = mark(tier=SLOW, sanitizers=False, computes=True)


class Npm(ServerTest):
    @classmethod
    def setUpClass(cls):
        need_npm_packages()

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

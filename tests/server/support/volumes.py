"""What the tests share that copy, wipe and restore the data directories of real members."""

import shutil
import subprocess

from server.support.servers import PROGRAM, Cluster, ServerTest, paused
from support.process import PATIENCE, until


def log_of(member):
    return member.run.log.read_text("utf-8")


class VolumeTest(ServerTest):
    def run_program(self, *words):
        return subprocess.run([PROGRAM, *map(str, words)], cwd=self.folder, capture_output=True,
                              text=True, timeout=PATIENCE, check=False)

    def copy(self, member, to):
        with paused(member):
            shutil.copytree(member.data, to)

    def expect_refusal(self, member, words):
        member.launch()
        self.expect_end(member, words)

    def expect_end(self, member, words):
        member.run.asked_to_end = True
        self.assertEqual(member.run.child.wait(PATIENCE), 2)
        self.assertIn(words, log_of(member))

    def wipe(self, member):
        member.kill()
        shutil.rmtree(member.data)

    def roll_back(self, member):
        shutil.rmtree(member.data)
        shutil.copytree(f"{member.data}.old", member.data)

    def start_watched(self, member):
        member.http = self.port()
        return member.start("--http", f"127.0.0.1:{member.http}")

    def machines(self, count, *flags):
        """Members that have not started, and that take their list from intend()."""
        return Cluster(self.member("--settings", "list.conf", *flags, peer=peer, alone=False)
                       for peer in sorted(self.address() for _ in range(count)))

    def intend(self, members):
        listed = ",".join(each.peer for each in members)
        (self.folder / "list.conf").write_text(f"bootstrap = {listed}\n", "utf-8")

    def start_all(self, members):
        for member in members:
            member.start()
        self.await_voters(members)

    def await_voters(self, members):
        def all_vote():
            infos = [each.info() for each in members]
            return all(info["raft_members"] == str(len(members)) and info["raft_leader"] != "0" and
                       "voter=1" in info.get(f"raft_member{other['raft_id']}", "")
                       for info in infos for other in infos)
        until(all_vote, f"{len(members)} voters")

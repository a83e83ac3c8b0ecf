"""Runs the members of compose.yaml with its settings, on loopback and without containers.

tools/containers.py runs them in the images.
"""

import re
import shutil
import subprocess

from server.support.servers import PROGRAM, Cluster, Server, ServerTest, paused
from support.marks import SLOW, mark
from support.process import PATIENCE, ROOT, until
from support.programs import module

MARK = mark(tier=SLOW, sanitizers=False)
yaml = module("yaml")

TEXT = (ROOT / "compose.yaml").read_text("utf-8")


class Compose(ServerTest):
    def services_on_loopback(self):
        first = self.ports(3)
        text = re.sub(r"(member-\d|0\.0\.0\.0):(?=\d)", "127.0.0.1:", TEXT)
        text = re.sub(r"\b[78][01]0\d\b", lambda port: str(first + int(port[0]) - 7001), text)
        return yaml.safe_load(text.replace("/run/secrets", str(self.folder)))["services"]

    def is_healthy(self, service):
        kind, *words = service["healthcheck"]["test"]
        self.assertEqual(kind, "CMD")
        return subprocess.run(words, capture_output=True).returncode == 0

    def test_the_default_image_adds_the_grader_to_the_server(self):
        stage = (ROOT / "Dockerfile").read_text("utf-8").split("\nFROM ")[-1]
        self.assertRegex(stage, r'(?s)\Aserver AS grader\n.*\nENTRYPOINT \["raftlab"\]')

    def test_its_settings_make_one_cluster_that_passes_the_health_checks(self):
        (self.folder / "password").write_text("sesame\n", "utf-8")
        (self.folder / "admin-password").write_text("boss\n", "utf-8")
        services, cluster = self.services_on_loopback(), Cluster()
        for name, service in services.items():
            self.assertFalse(self.is_healthy(service))
            settings = {**service["environment"], "RAFTLAB_DATA": name}
            member = Server(self, int(settings["RAFTLAB_ADVERTISE"].split(":")[1]),
                            ["env", *map("=".join, settings.items()), PROGRAM, *service["command"]])
            member.password = "sesame"
            cluster.append(member.start())
        self.assertEqual(len(cluster.followers()), 2)
        self.assertRegex(cluster[0].call("RAFT", "SNAPSHOT"), "^-NOPERM")
        for service in services.values():
            until(lambda: self.is_healthy(service), "a health check")
        self.check_with_a_stale_member(cluster, services)

    def check_with_a_stale_member(self, cluster, services):
        stale = cluster.followers()[0]
        name = list(services)[cluster.index(stale)]
        with paused(stale):
            shutil.copytree(self.folder / name, self.folder / "old")
        for _ in range(50):
            stale.call("INCR", "n")
        stale.stop()
        shutil.rmtree(self.folder / name)
        (self.folder / "old").rename(self.folder / name)
        stale.launch()
        stale.run.asked_to_end = True
        self.assertEqual(stale.run.child.wait(PATIENCE), 2)
        until(lambda: any("stale copy" in each.info()["raft_problem"]
                          for each in cluster.running()), "the alarm")
        for each, service in services.items():
            until(lambda: self.is_healthy(service) == (each != name), "a health check")

    def test_each_advertised_address_is_published_on_loopback_alone(self):
        for service in yaml.safe_load(TEXT)["services"].values():
            settings = service["environment"]
            inner = settings["RAFTLAB_LISTEN"].split(":")[1]
            self.assertIn(f"{settings['RAFTLAB_ADVERTISE']}:{inner}", service["ports"])
            self.assertTrue(all(each.startswith("127.0.0.1:") for each in service["ports"]))

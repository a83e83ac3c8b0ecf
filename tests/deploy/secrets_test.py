"""Runs those commands of the guides for Kubernetes and Compose that write a secret or a backup.

Stand-ins take the place of kubectl, Helm and Docker. server/support/operating.py checks the others.
"""

import pathlib
import re
import subprocess
import tempfile
import unittest

from support import manual
from support.privacy import exposed_secrets, use_the_loosest_umask
from support.programs import ROOT

# `kubectl exec` runs a shell's script in the folder `pod`. All else prints Base64.
STAND_INS = """
kubectl() {
  while [ $# != 0 ] && [ "$1" != sh ]; do shift; done
  if [ $# != 0 ]; then (cd pod && PATH=$PWD:$PATH "$@"); else echo c2VjcmV0; fi
}
admin() { kubectl; }
docker() { :; }
redis-cli() { :; }
"""
WRITES = re.compile(r" > |^sh |^openssl ")


class Secrets(unittest.TestCase):
    def setUp(self):
        use_the_loosest_umask(self)
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "pod").mkdir()
        (self.folder / "pod/raftlab-server").symlink_to("/bin/true")

    def shell(self, script):
        subprocess.run(["bash", "-ec", STAND_INS + script], cwd=self.folder, check=True,
                       stdin=subprocess.DEVNULL, capture_output=True)

    def check(self, *written):
        self.assertEqual([each for each in written if not (self.folder / each).exists()], [])
        self.assertEqual(exposed_secrets(self.folder), [])

    def test_the_kubernetes_guide_keeps_them_private(self):
        certificates = manual.section(manual.page("server/security"), "Create certificates")
        for step in manual.steps(certificates + manual.page("server/kubernetes"))[0]:
            if isinstance(step, manual.File):
                script = "\n".join(step.lines).replace("kubectl", ":")
                (self.folder / step.name).write_text(script + "\n")
            elif WRITES.search(step.text):
                self.shell(step.text)
        self.check("password", "shop.password", "new-password", "store.key", "monday.backup",
                   "pod/monday.backup")

    def test_the_compose_guide_keeps_them_private(self):
        text = manual.section(manual.page("installing"), "Docker Compose")
        self.shell(manual.code_in("sh", text)[0])
        self.check(*re.findall(r"file: (\S+)", (ROOT / "compose.yaml").read_text("utf-8")))

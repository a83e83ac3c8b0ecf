"""Kubernetes' own API server, controllers and scheduler, in namespaces of the test's process."""

import contextlib
import json
import os
import re
import secrets
import shutil
import ssl
import subprocess
import threading
import types
import urllib.request

from deploy.support import kubelet
from deploy.support.kubelet import CORE
from support import manual
from support.conda import installed
from support.process import ROOT, ProcessTest, isolate, until
from support.skips import need

SERVER = "https://127.0.0.1:6443"
CONTROLLERS = ("statefulset,serviceaccount,disruption,job,garbagecollector,endpoint,"
               "persistentvolume-binder,pvc-protection")
NODES, VOLUMES = 5, 16


class ControlPlaneTest(ProcessTest):
    """Each image has the programs in the folder `image`. Pods must meet the restricted policy."""

    def setUp(self):
        need(shutil.which("ip"), "iproute2")
        if os.geteuid() != 0:
            self.skipTest("namespaces need root")
        programs = installed("control-plane")
        if not isolate():
            self.skipTest("this process may not make namespaces")
        super().setUp()
        for name in ("bin", "exec", "image"):
            (self.folder / name).mkdir()
        (self.folder / "bin/kubectl").symlink_to(kubelet.HERE / "kubectl.sh")
        shutil.copytree(ROOT / "deploy", self.folder / "deploy")
        # Nothing of the user's own configuration, which would name a real cluster.
        self.env = {"HOME": str(self.folder), "REAL_KUBECTL": str(programs / "kubectl"),
                    "PATH": f"{self.folder}/bin:{self.folder}/image:{programs}:/usr/bin:/bin"}
        self.functions, self.stops = "", []
        self.make_network()
        self.start_control_plane()
        self.add_nodes_and_volumes()
        self.shell("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted")
        self.done = threading.Event()
        # A container dies with the thread that has started it.
        self.kubelet = threading.Thread(target=kubelet.run, args=(self, self.done), daemon=True)
        self.kubelet.start()

    def tearDown(self):
        self.done.set()
        self.kubelet.join()
        super().tearDown()

    def make_network(self):
        kubelet.ip("link add pods up address 02:00:00:00:00:01 type bridge\n"
                   "address add 10.0.0.1/24 dev pods")
        for name, text in (("hosts", "127.0.0.1 localhost\n"), ("nsswitch.conf", "hosts: files\n")):
            (self.folder / name).write_text(text)
            self.shell(f"mount --bind {name} /etc/{name}")
            self.addCleanup(self.shell, f"umount /etc/{name}")
        self.shell("mount -t tmpfs run /run")  # for the names of network namespaces

    def daemon(self, command):
        log = self.next_log()
        with log.open("w") as output:
            child = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command.split()],
                                     cwd=self.folder, env=self.env, stdout=output, stderr=output)
        self.processes.append(types.SimpleNamespace(child=child, log=log))

    def start_control_plane(self):
        self.token = secrets.token_hex()
        (self.folder / "tokens").write_text(f"{self.token},test,test,system:masters\n")
        self.shell(f"""
            openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=api -keyout api.key -out api.crt \
                -addext subjectAltName=IP:127.0.0.1
            kubectl config set-cluster test --server {SERVER} --certificate-authority api.crt
            kubectl config set-credentials test --token {self.token}
            kubectl config set-context test --cluster test --user test
            kubectl config use-context test""")
        tls = ssl.create_default_context(cafile=self.folder / "api.crt")
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                                  urllib.request.HTTPSHandler(context=tls))
        self.daemon("etcd --data-dir /run/etcd")
        self.daemon("kube-apiserver --etcd-servers http://127.0.0.1:2379 --token-auth-file tokens "
                    "--tls-cert-file api.crt --tls-private-key-file api.key "
                    "--service-account-key-file api.key --service-account-signing-key-file api.key "
                    "--service-account-issuer test --service-cluster-ip-range 10.1.0.0/24 "
                    "--advertise-address 10.0.0.1 --endpoint-reconciler-type none "
                    "--disable-admission-plugins TaintNodesByCondition,PersistentVolumeClaimResize")
        until(lambda: self.exists(CORE), "the API server")
        common = "--kubeconfig .kube/config --secure-port 0 --leader-elect=false"
        self.daemon(f"kube-controller-manager {common} --controllers {CONTROLLERS}")
        self.daemon(f"kube-scheduler {common}")
        until(lambda: self.exists(f"{CORE}/serviceaccounts/default"), "the controllers")

    def add_nodes_and_volumes(self):
        for name in (f"node-{number}" for number in range(NODES)):
            # The scheduler would put all pods on the large one, if they let it.
            size = 1000 if name == "node-0" else 8
            self.api("/api/v1/nodes", "POST", {
                "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name,
                                                      "kubernetes.io/arch": "amd64"}},
                "status": {"capacity": {"cpu": size, "memory": f"{size}Gi", "pods": 100}}})
        for name in (f"volume-{number}" for number in range(VOLUMES)):
            (self.folder / name / "lost+found").mkdir(mode=0o700, parents=True)
            self.api("/api/v1/persistentvolumes", "POST", {"metadata": {"name": name}, "spec": {
                "capacity": {"storage": "16Gi"}, "accessModes": ["ReadWriteOnce", "ReadWriteMany"],
                "hostPath": {"path": str(self.folder / name)}}})

    def api(self, path, method="GET", body=None):
        kind = "merge-patch+json" if method == "PATCH" else "json"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": f"application/{kind}"}
        request = urllib.request.Request(SERVER + path, body and json.dumps(body).encode(), headers,
                                         method=method)
        with self.opener.open(request) as reply:
            return json.load(reply)

    def exists(self, path):
        with contextlib.suppress(OSError):
            return self.api(path)
        return None

    def claim(self, name, mode):
        """Makes a claim, and returns the folder of its volume."""
        self.api(f"{CORE}/persistentvolumeclaims", "POST", {"metadata": {"name": name}, "spec": {
            "accessModes": [mode], "resources": {"requests": {"storage": "1Gi"}}}})
        return until(lambda: self.volume(name), f"a volume for {name}")

    def volume(self, claim):
        name = self.api(f"{CORE}/persistentvolumeclaims/{claim}")["spec"].get("volumeName")
        return name and self.folder / name

    def edit(self, name, old, new):
        path = self.folder / name
        self.assertIn(old, path.read_text())
        path.write_text(path.read_text().replace(old, new))

    def attempt(self, script):
        return subprocess.run(["timeout", "180", "bash", "-ec", self.functions + script],
                              cwd=self.folder, env=self.env, stdin=subprocess.DEVNULL, text=True,
                              capture_output=True, check=False)

    def shell(self, script):
        done = self.attempt(script)
        self.assertEqual(done.returncode, 0, f"{script}\n{done.stdout}{done.stderr}")
        return done.stdout

    def follow(self, text):
        """Takes the steps in this part of a page. Functions of the shell stay for later ones."""
        steps, _ = manual.steps(text)
        self.assertTrue(steps)
        for step in steps:
            if isinstance(step, manual.File):
                (self.folder / step.name).write_text("\n".join(step.lines) + "\n")
            elif re.match(r"\w+\(\) ", step.text):
                self.functions += step.text + "\n"
            else:
                print("$", step.text, flush=True)
                if wrong := manual.judge(step, self.attempt(step.text)):
                    self.fail(wrong + self.shell("kubectl get pods,pvc,events"))

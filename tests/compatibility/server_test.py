"""Gives raftlab-server the data directories, backups and settings files of each release.

It follows the steps in each release's server/*.json (tests/released/README.md).
"""
import collections
import json
import os
import re
import shlex
import shutil
import ssl
import string
import subprocess
import time
import unittest.mock
import urllib.request

from compatibility.support import (CORRECT, RELEASES, broken_promises, check_sums, fits,
                                   json_lines, run)
from server.support.servers import PROGRAM, Client, Server, ServerTest, listens, needs
from support.marks import mark
from support.process import PATIENCE, until

MARK = mark(needs=("raftlab-server",), computes=False)


def wrong_replies(server, file):
    with server.connect() as client:
        client.call("HELLO", 3)  # so that the order of a hash's fields does not count
        for line in json_lines(file.read_text("utf-8")):
            reply = client.call(*line["call"])
            may_grow = line["call"][0] == "XINFO"
            if not (fits(reply, line["reply"]) if may_grow else reply == line["reply"]):
                yield f"{line['call']} gives {reply}, not {line['reply']}\n"


class Released(ServerTest):
    @classmethod
    def setUpClass(cls):
        check_sums()
        for variable in [name for name in os.environ if name.startswith("RAFTLAB_")]:
            del os.environ[variable]  # each would be a flag

    def setUp(self):
        super().setUp()
        self.addresses = collections.defaultdict(self.address)
        self.servers = {}

    def filled(self, text):
        """The text with a free address in place of each `$name`, or a port for `$port_name`."""
        ports = {name: self.port_of(name) for name in re.findall(r"\$(port_\w+)", text)}
        return string.Template(text).substitute(self.addresses, **ports)

    def prepare(self, source):
        shutil.copytree(source, self.folder, dirs_exist_ok=True)
        for file in self.folder.glob("*.conf"):
            file.write_text(self.filled(file.read_text("utf-8")), "utf-8")
        for file in self.folder.glob("*password*"):
            file.chmod(0o600)
        for file in self.folder.glob("*.tar.gz"):
            shutil.unpack_archive(file, self.folder)
        subprocess.run([needs("openssl", "openssl"), "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-noenc", "-subj", "/CN=member", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", "key.pem", "-out", "cert.pem"],
                       cwd=self.folder, check=True, capture_output=True)

    def port_of(self, name):
        return int(self.addresses[name].split(":")[1])

    def reply(self, name, words):
        """The name is that of a server, or of a further port, which may still be closed."""
        if name in self.servers:
            return self.servers[name].call(*words)
        until(lambda: listens(self.port_of(name)), f"the port ${name}")
        with Client(self.port_of(name)) as client:
            return client.call(*words)

    def start(self, step):
        server = Server(self, self.port_of(step["start"]), [PROGRAM, *shlex.split(step["run"])])
        if step.get("secured"):
            server.password = (self.folder / "password").read_text("utf-8").strip()
            server.tls = ssl.create_default_context(cafile=self.folder / "cert.pem")
            server.tls.load_cert_chain(self.folder / "cert.pem", self.folder / "key.pem")
        with unittest.mock.patch.dict(os.environ, step.get("variables", {})):
            self.servers[step["start"]] = server.start()

    def outcome(self, step):
        """Takes a step that has a result, and returns that like a finished process."""
        if "run" in step:
            return run([PROGRAM, *shlex.split(step["run"])], cwd=self.folder, input="",
                       timeout=3 * PATIENCE)
        if "holds" in step:
            wrong = "".join(wrong_replies(self.servers[step["at"]], self.folder / step["holds"]))
            return subprocess.CompletedProcess([], 1 if wrong else 0, wrong, "")
        if "call" in step:
            output = str(self.reply(step["at"], step["call"]))
        elif "get" in step:
            direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            headers = {"Host": step["host"]} if "host" in step else {}
            request = urllib.request.Request(f"http://{step['get']}", headers=headers)
            with direct.open(request, timeout=PATIENCE) as response:
                output = response.read().decode()
        else:
            log = self.servers[step["log"]].run.log.read_text("utf-8")
            output = log[:log.rfind("\n") + 1]
        return subprocess.CompletedProcess([], 0, output, "")

    def check(self, step):
        end = time.monotonic() + PATIENCE
        while True:
            done = self.outcome(step)
            complaints = list(broken_promises({"exit": 0, **step}, done, self.folder))
            if not (complaints and step.get("eventually") and time.monotonic() < end):
                break
            time.sleep(0.2)
        self.assertEqual(complaints, [], f"\n{step}\n{done.stdout[:3000]}\n{CORRECT}")

    def take(self, step):
        if "start" in step:
            self.start(step)
        elif "stop" in step:
            self.servers[step["stop"]].stop()
        elif "write" in step:
            (self.folder / step["write"]).write_text(step["text"], "utf-8")
        elif "ends" in step:
            process = self.servers[step["ends"]].run
            process.asked_to_end = True
            self.assertEqual(process.child.wait(PATIENCE), step["exit"], step)
        else:
            self.check(step)


def test_of(file):
    def test(self):
        self.prepare(file.parent)
        for step in json.loads(self.filled(file.read_text("utf-8"))):
            self.take(step)
    return test


for release in RELEASES:
    for steps in sorted((release / "server").glob("*.json")):
        setattr(Released, f"test {release.name} {steps.stem}", test_of(steps))

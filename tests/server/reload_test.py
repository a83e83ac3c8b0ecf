"""A member reloads its passwords and certificates when their files change, without a signal."""
import os
import pathlib
import shutil
import socket
import ssl
import subprocess
import tempfile
import time

from server.support.servers import PATIENT, PROGRAM, Client, ServerTest
from support.marks import mark
from support.process import PATIENCE, until

MARK = mark(threads=True, each_alone=True)
RELOADED = "has reloaded its certificates"
USER, FS_GROUP = 10001, 2000


def logged(member, words):
    return member.run.log.read_text("utf-8").count(words)


def accepted(member, *passwords):
    with Client(member.port, member.tls) as client:
        return [each for each in passwords if client.call("AUTH", each) == "OK"]


class Reload(ServerTest):
    def secret(self, password):
        """A folder with a password that has no newline, a new key, and its certificate."""
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        folder.chmod(0o755)
        (folder / "password").write_text(password, "utf-8")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-noenc", "-subj", "/CN=t",
                        "-days", "99", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key",
                        "-out", "crt"], check=True, capture_output=True, cwd=folder)
        for file in folder.iterdir():
            file.chmod(0o440)
            if os.geteuid() == 0:
                os.chown(file, 0, FS_GROUP)
        return folder

    def mount(self, secret):
        """Swaps a link, as the kubelet does."""
        (self.folder / "..new").symlink_to(secret)
        (self.folder / "..new").rename(self.folder / "..data")

    def pod(self, secret):
        """Under root, the member reaches its secret and its volume only through a group."""
        self.mount(secret)
        for name in ("password", "key", "crt"):
            (self.folder / name).symlink_to(f"..data/{name}")
        member = self.member("--password-file", "password", "--tls-certificate", "crt",
                             "--tls-key", "key", "--peer-certificate", "crt", "--peer-key", "key",
                             "--peer-ca", "crt", *PATIENT)
        (member.data / "lost+found").mkdir(parents=True)
        if os.geteuid() == 0:
            self.folder.chmod(0o755)
            os.chown(member.data, 0, FS_GROUP)
            member.command[:1] = ["setpriv", f"--reuid={USER}", f"--regid={USER}",
                                  f"--groups={FS_GROUP}", shutil.copy(PROGRAM, self.folder)]
        member.data.chmod(0o2775)
        member.tls = ssl.create_default_context(cafile=secret / "crt")
        return member.start()

    def test_a_secret_of_kubernetes(self):
        member = self.pod(self.secret("old"))
        member.password = "old"
        before = member.client()
        mismatched, new = self.secret("new"), self.secret("new")
        (self.secret("other") / "key").replace(mismatched / "key")
        self.mount(mismatched)
        until(lambda: logged(member, "Cannot use 'key'"), "the refusal")
        self.assertEqual(accepted(member, "old", "new"), ["old"])

        self.mount(new)
        until(lambda: logged(member, RELOADED), "the reload")
        member.tls, member.password = ssl.create_default_context(cafile=new / "crt"), "new"
        self.assertEqual(accepted(member, "old", "new"), ["new"])
        with socket.create_connection(member.peer.split(":"), PATIENCE) as peer:
            member.tls.wrap_socket(peer, server_hostname="127.0.0.1").close()
        self.assertEqual(before.call("SET", "a", 1), "OK")
        member.kill()
        for file in member.data.iterdir():  # as fsGroup does at each mount
            file.chmod(file.stat().st_mode | 0o660)
        self.assertEqual(member.start().call("GET", "a"), "1")

    def test_a_half_written_password(self):
        member = self.single(password="old")
        with (self.folder / "password").open("wb", buffering=0) as file:
            until(lambda: logged(member, "is empty"), "the refusal")
            file.write(b"n")
            until(lambda: logged(member, "half written"), "the refusal")
            time.sleep(1.3)  # for another attempt
            self.assertEqual(accepted(member, "old", "n", ""), ["old"])
            file.write(b"ew\n")
        until(lambda: logged(member, RELOADED), "the reload")
        self.assertEqual(accepted(member, "old", "n", "new"), ["new"])
        self.assertEqual(logged(member, "half written"), 1)

    def test_a_pipe_is_read_once(self):
        (self.folder / "admin").write_text("old\n", "utf-8")
        member = self.member("--admin-password-file", "admin")
        member.command[:0] = ["bash", "-c", 'exec "$@" --password-file <(echo piped)', "bash"]
        member.start()
        (self.folder / "admin").write_text("new\n", "utf-8")
        until(lambda: logged(member, RELOADED), "the reload")
        self.assertEqual(accepted(member, "piped", "old", "new"), ["piped", "new"])

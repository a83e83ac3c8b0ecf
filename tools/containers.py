#!/usr/bin/python3
"""Builds the images of the Dockerfile and runs compose.yaml, without an engine or a registry.

usage: sudo tools/containers.py [BASE]

BASE is a folder with a bare Debian 12 and /bin/micromamba. Without it, debootstrap makes one, with
this machine's micromamba. buildah builds the images on it, in a temporary folder. The members then
run in a network namespace of their own, so they meet no server of this machine. Exit codes: 0 all
works, 1 a step has failed, 2 bad usage, 3 a tool or a right is missing.
"""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import secrets
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any, NoReturn

ROOT = pathlib.Path(__file__).resolve().parent.parent
PACKAGES = {"buildah": "buildah", "docker-compose": "docker-compose", "ip": "iproute2",
            "nsenter": "util-linux", "redis-cli": "redis-tools"}
PATIENCE = 120  # seconds
SOLUTION = "/usr/local/share/raftlab/grading/python/reference.py"
Service = dict[str, Any]


def say(text: str) -> None:
    print(f"containers: {text}", file=sys.stderr, flush=True)


def fail(text: str, code: int = 1) -> NoReturn:
    say(text)
    sys.exit(code)


def output(*words: str | pathlib.Path) -> str:
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def until(condition: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + PATIENCE
    while not condition():
        if time.monotonic() > deadline:
            fail(f"waited {PATIENCE} s in vain for {what}")
        time.sleep(0.5)


class Images:
    """buildah, with its storage in a folder of ours."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.buildah = ["buildah", "--root", str(folder / "storage"),
                        "--runroot", str(folder / "run")]

    def close(self) -> None:
        """Unmounts the containers, so that the folder can be removed."""
        self.call("rm", "--all")

    def call(self, *words: str | pathlib.Path) -> str:
        return output(*self.buildah, *words)

    def import_base(self, system: pathlib.Path) -> None:
        container = self.call("from", "scratch")
        self.call("add", "--quiet", container, system, "/")
        self.call("commit", "--quiet", "--rm", container, "base")

    def build(self, target: str | None = None) -> None:
        """A later build finds the layers that it shares with an earlier one."""
        flags = ["--target", target, "--tag", target] if target else ["--tag", "default"]
        subprocess.run([*self.buildah, "build", "--isolation", "chroot", "--pull-never", "--layers",
                        "--build-arg", "BASE=base", "--build-arg", "CONDA=base", *flags, str(ROOT)],
                       check=True)


class Container:
    def __init__(self, images: Images, image: str, *flags: str) -> None:
        self.images = images
        self.name = images.call("from", "--pull-never", *flags, image)
        config = json.loads(images.call("inspect", "--type", "image", image))["OCIv1"]["config"]
        self.entrypoint: list[str] = config["Entrypoint"]
        self.flags: list[str] = []

    def command(self, *words: str) -> list[str]:
        return [*self.images.buildah, "run", "--isolation", "chroot", *self.flags, self.name, "--",
                *words]


class Member(Container):
    """A service of compose.yaml. `network` is the command that enters the members' network."""

    def __init__(self, images: Images, service: Service, network: list[str],
                 hosts: list[str]) -> None:
        super().__init__(images, service["build"]["target"], *hosts)
        self.service = service
        self.network = network
        self.process: subprocess.Popen[bytes] | None = None
        self.host, self.port = service["environment"]["RAFTLAB_ADVERTISE"].split(":")
        self.flags = [f"--env={name}={value}" for name, value in service["environment"].items()]

    def mount(self, folder: pathlib.Path) -> None:
        """As in Docker, a new volume begins as a copy of the image's folder, with its owner."""
        system = self.images.call("mount", self.name)
        for volume in self.service["volumes"]:
            name, path = volume.split(":")
            output("cp", "-a", system + path, folder / name)
            self.flags.append(f"--volume={folder / name}:{path}")
        self.flags += [f"--volume={folder / name}:/run/secrets/{name}:ro"
                       for name in self.service["secrets"]]

    def start(self) -> None:
        words = self.command(*self.entrypoint, *self.service["command"])
        self.process = subprocess.Popen([*self.network, *words], stdin=subprocess.DEVNULL,
                                        start_new_session=True)

    def is_healthy(self) -> bool:
        if self.process and self.process.poll() is not None:
            fail(f"the member of port {self.port} has ended, see above")
        check = self.command(*self.service["healthcheck"]["test"][1:])
        return subprocess.run([*self.network, *check], capture_output=True).returncode == 0

    def ask(self, *words: str) -> str:
        return output(*self.network, "redis-cli", "-h", self.host, "-p", self.port, *words)

    def end(self, how: signal.Signals) -> int | None:
        """Signals the server, as an engine does, and not buildah, whose descendant it is."""
        process, self.process = self.process, None
        if process is None or process.poll() is not None:
            return None
        os.kill(last_descendant(process.pid), how)
        return process.wait(PATIENCE)


def last_descendant(pid: int) -> int:
    lists = pathlib.Path(f"/proc/{pid}/task").glob("*/children")
    children = "".join(each.read_text("ascii") for each in lists).split()
    return last_descendant(int(children[-1])) if children else pid


@contextlib.contextmanager
def private_network(addresses: list[str]) -> Iterator[list[str]]:
    """Yields the command that enters it. It has these addresses, loopback, and no way out."""
    script = "".join(f"ip address add {each}/32 dev lo && " for each in addresses)
    with subprocess.Popen(["unshare", "--net", "sh", "-c",
                           f"ip link set lo up && {script}echo ready && exec cat"],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        if not holder.stdout or not holder.stdout.readline():
            fail("cannot make a network namespace, see above", 3)
        yield ["nsenter", "--net", "--target", str(holder.pid)]


def expect(found: object, wanted: object, what: str) -> None:
    if found != wanted:
        fail(f"{what}: found {found!r}, expected {wanted!r}")
    say(f"{what}: {found}")


def check_failover(members: list[Member], password: str) -> None:
    for member in members:
        member.start()
    for member in members:
        until(member.is_healthy, f"the health check of port {member.port}")
    expect(output(*members[0].command("id", "-un")), "raftlab", "the user")
    expect(members[0].ask("PING").split()[0], "NOAUTH", "a client without the password")
    os.environ["REDISCLI_AUTH"] = password
    expect(members[0].ask("SET", "x", "10"), "OK", "a write")
    leader = next(each for each in members if "raft_role:leader" in each.ask("INFO", "raft"))
    leader.end(signal.SIGKILL)
    other = next(each for each in members if each is not leader)
    expect(other.ask("INCR", "x"), "11", "a write after the leader's death")
    leader.start()
    until(leader.is_healthy, "the member that was killed")
    expect(leader.ask("GET", "x"), "11", "a read at the member that was killed")
    expect([each.end(signal.SIGTERM) for each in members], [0, 0, 0], "exit codes after SIGTERM")


def check_cluster(images: Images, services: dict[str, Service], folder: pathlib.Path) -> None:
    password = secrets.token_hex(24)
    for name, secret in (("password", password), ("admin-password", secrets.token_hex(24))):
        (folder / name).write_text(secret + "\n", "ascii")
        (folder / name).chmod(0o644)  # the folder keeps others out
    # As in an engine's network, these are no addresses of loopback. RFC 5737 reserves them.
    addresses = {name: f"192.0.2.{number}" for number, name in enumerate(services, 1)}
    hosts = [f"--add-host={name}:{address}" for name, address in addresses.items()]
    with private_network(list(addresses.values())) as network, contextlib.ExitStack() as stack:
        members = [Member(images, each, network, hosts) for each in services.values()]
        for member in members:
            member.mount(folder)
            stack.callback(member.end, signal.SIGKILL)
        check_failover(members, password)


def check_grader(images: Images) -> None:
    grader = Container(images, "grader")
    # The authorities for rediss:// come from the image of the server.
    output("unshare", "--net", *grader.command("test", "-s", "/usr/lib/ssl/cert.pem"))
    for words in (["lab", "--html", "lab.html"], ["grade", "--new", "python"],
                  ["grade", "--", "python3", SOLUTION]):
        say(f"$ raftlab {' '.join(words)}")
        subprocess.run(["unshare", "--net", *grader.command(*grader.entrypoint, *words)],
                       stdin=subprocess.DEVNULL, check=True)


def bootstrap(system: pathlib.Path) -> pathlib.Path:
    say("making a bare Debian; this takes a minute")
    script = ('. tools/bootstrap.sh; why=$(why_no_bootstrap); [ -z "$why" ] || '
              '{ echo "$why" >&2; exit 3; }; { bootstrap "$0" && add_sources "$0"; } >/dev/null')
    subprocess.run(["sh", "-c", script, system], cwd=ROOT, check=True)
    return system


def check_all(folder: pathlib.Path, base: pathlib.Path | None) -> None:
    import yaml  # type: ignore[import]  # docker-compose brings it
    # This needs no engine, and warns that the passwords' files are missing.
    output("docker-compose", "--file", ROOT / "compose.yaml", "config", "--quiet")
    services = yaml.safe_load((ROOT / "compose.yaml").read_bytes())["services"]
    with contextlib.closing(Images(folder)) as images:
        images.import_base(base or bootstrap(folder / "base"))
        images.build()
        default = Container(images, "default")
        for subcommand in ("serve", "grade"):
            output("unshare", "--net", *default.command(*default.entrypoint, subcommand, "--help"))
        images.build("server")
        check_cluster(images, services, folder)
        images.build("grader")
        check_grader(images)


def main(arguments: list[str]) -> None:
    if arguments in (["-h"], ["--help"]):
        print(__doc__, end="")
        return
    base = pathlib.Path(arguments[0]).resolve() if arguments else None
    if len(arguments) > 1 or (base and not (base / "etc/debian_version").exists()):
        fail("expected no argument, or a folder with a bare Debian; see --help", 2)
    if missing := [package for tool, package in PACKAGES.items() if not shutil.which(tool)]:
        fail(f"first run: apt-get install --no-install-recommends {' '.join(missing)}", 3)
    if os.getuid() != 0:
        fail("it needs root, for debootstrap, chroot and a network namespace", 3)
    began = time.monotonic()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        with tempfile.TemporaryDirectory(prefix="raftlab-containers-") as folder:
            check_all(pathlib.Path(folder), base)
    except subprocess.CalledProcessError as error:
        fail(f"`{shlex.join(map(str, error.cmd))}` has failed, see above")
    except KeyboardInterrupt:
        fail("interrupted", 130)
    say(f"both images and compose.yaml work; that took {time.monotonic() - began:.0f} s")


if __name__ == "__main__":
    main(sys.argv[1:])

"""An operator who follows the guides in docs/server. Each machine is a folder and two free ports.

`systemctl` is played here: it runs the unit's command, with the unit's credentials. `scp` is `cp`.
`apt-get install` chooses the program that the machine's unit runs from its next start on.
What a command prints must be as on the page, but for sizes, terms, roles and the cluster's id.
No command may leave a secret or a backup that others can read.
"""

import os
import re
import shlex
import shutil
import signal
import subprocess

from server.support.release import old_server
from server.support.servers import PROGRAM, Run, ServerTest
from server.support.units import BACKUP, MEMBER, TIMER, run_backup, values
from support import manual
from support.privacy import exposed_secrets, use_the_loosest_umask
from support.process import PATIENCE, until

DEPLOYING, SECURITY, OPERATING = (manual.sections(manual.page(f"server/{name}"))
                                  for name in ("deploying", "security", "operating"))
RECOVERING, UNDOING = (manual.sections(manual.page(f"server/{name}"))
                       for name in ("recovering", "undoing"))
# The numbered steps, after their introduction at index 0.
STEPS = RECOVERING["Recover from a lost quorum"].split("\n### ")
HOSTS = ("db1", "db2", "db3", "db4")
JOURNAL = "journalctl -u raftlab -o cat"


def without_chance(line):
    line = re.sub(r"\b[0-9a-f]{16}\b", "ID", " ".join(line.split()))
    line = re.sub(r"[\d.]+ (B|[KMGT]iB)\b", "SIZE", line)
    line = re.sub(r"\b(leader|follower|candidate) \d+", "ROLE TERM", line)
    return re.sub(r"Member \d+ leads term \d+|log-\d+", "...", line)


class Operator(ServerTest):
    def setUp(self):
        super().setUp()
        use_the_loosest_umask(self)
        self.first_port = self.ports(len(HOSTS))
        self.units = {}
        self.packages = {}  # the program in each folder of packages
        self.installed = dict.fromkeys(HOSTS, PROGRAM)
        self.definitions = ""  # in the operator's shell
        self.machines = self.folder / "machines"
        for host in HOSTS:
            for folder in ("etc/raftlab/secrets", "var/lib", "var/backups"):
                (self.machines / host / folder).mkdir(parents=True)
        (self.folder / "bin").mkdir()
        for name in ("raftlab", "raftlab-server"):
            (self.folder / "bin" / name).symlink_to(PROGRAM)
        self.environment = {
            **manual.ENVIRONMENT, "PATH": f"{self.folder / 'bin'}:{os.environ['PATH']}",
            "RAFTLAB_TIMEOUT": f"{PATIENCE}s", "RAFTLAB_ELECTION_TIMEOUT": "500ms"}

    def addresses(self):
        """Each address of the page, and the one in its place."""
        return {f"{host}:{port + 7001}": f"127.0.0.1:{self.first_port + place + port}"
                for place, host in enumerate(HOSTS) for port in (0, 1000)}

    def on_loopback(self, text, host=None):
        """A command or a file, as it works here. Without a host, it is the operator's."""
        text = re.sub(r"-h (db\d) -p 7001", lambda found: "--no-raw -h 127.0.0.1 -p " +
                      self.addresses()[f"{found[1]}:7001"].split(":")[1], text)
        text = re.sub(r"root@(db\d|\$1|\$host):", rf"{self.machines}/\1",
                      text.replace("scp ", "cp "))
        text = re.sub(r"DNS:\$\w+", "IP:127.0.0.1", text).replace("root:", f"{os.getuid()}")
        if host:
            text = text.replace("0.0.0.0", host)
            text = re.sub(r" (/etc|/var|/run)/", rf" {self.machines / host}\1/", text)
        for shown, real in self.addresses().items():
            text = text.replace(shown, real)
        self.assertNotRegex(text, r"db\d:|-h db|0\.0\.0\.0|\bssh\b| /(etc|var)/")
        return text

    def as_shown(self, text, host=None):
        for shown, real in self.addresses().items():
            text = text.replace(real, shown)
        return text.replace(f"{self.machines}/{host}", "")

    def launch(self, host):
        self.load_credentials(MEMBER, host)
        settings = self.machines / host / "etc/raftlab/raftlab.conf"
        settings.write_text(self.on_loopback(settings.read_text("utf-8"), host), "utf-8")
        command = values("ExecStart")[0]
        log = self.next_log()
        with log.open("w") as output:
            child = subprocess.Popen(shlex.split(self.on_loopback(command, host)), cwd=self.folder,
                                     stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                     env=self.environment, executable=self.installed[host])
        self.processes.append(Run(child, log, asked_to_end=True))  # a removed member ends itself
        return self.processes[-1]

    def end(self, run, how):
        run.child.send_signal(how)
        self.assertEqual(run.child.wait(PATIENCE), 0)

    def load_credentials(self, unit, host):
        credentials = self.machines / host / "run/credentials" / unit
        credentials.mkdir(parents=True, exist_ok=True)
        name, folder = values("LoadCredential", unit)[0].split(":/")
        for secret in (self.machines / host / folder).iterdir():
            shutil.copy(secret, credentials / f"{name}_{secret.name}")
        return credentials

    def start_backup(self, host):
        """As under systemd, the unit does not see the member's credentials."""
        foreign = self.load_credentials(BACKUP, host).with_name(MEMBER)
        hidden = foreign.rename(foreign.with_name("hidden"))
        done = run_backup(self.machines / host, self.environment)
        hidden.rename(foreign)
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def systemctl(self, verb, host):
        if verb in ("stop", "disable", "restart") and host in self.units:
            self.end(self.units.pop(host), signal.SIGTERM)
        if verb in ("stop", "disable"):
            return
        self.assertIn(verb, ("start", "enable", "restart"))
        run = self.units[host] = self.launch(host)
        until(lambda: run.child.poll() is not None or
              "Listening for clients" in run.log.read_text("utf-8"), f"a member on {host}")
        self.assertIsNone(run.child.poll())

    def judge(self, step, code, output, errors):
        step.printed = [without_chance(line) for line in step.printed]
        output = "\n".join(map(without_chance, output.split("\n")))
        return manual.judge(step, subprocess.CompletedProcess([], code, output, errors))

    def shell(self, step, host):
        """What is wrong with the command, or nothing."""
        text = self.on_loopback(step.text, host)
        if text.startswith("raftlab recover"):
            text += " --yes"
        if text.startswith(JOURNAL):
            text = text.replace(JOURNAL, f"cat {self.units[host].log}")
        done = subprocess.run(["bash", "-ec", self.definitions + text], cwd=self.folder, text=True,
                              env=self.environment, stdin=subprocess.DEVNULL, capture_output=True,
                              timeout=2 * PATIENCE, check=False)
        return self.judge(step, done.returncode, self.as_shown(done.stdout, host), done.stderr)

    def damage(self, host):
        segment = max((self.machines / host / "var/lib/raftlab").glob("log-*"))
        contents = bytearray(segment.read_bytes())
        contents[20] ^= 1  # in the header: a last record would pass for a torn one
        segment.write_bytes(contents)

    def perform(self, step, host):
        if re.match(r"export |\w+\(\) ", step.text):
            self.definitions += self.on_loopback(step.text) + "\n"
        elif step.text == f"systemctl enable --now {TIMER}":
            self.assertEqual(values("WantedBy", TIMER), ["timers.target"])
        elif step.text == f"systemctl start {BACKUP}":
            self.start_backup(host)
        elif step.text.startswith("systemctl "):
            self.systemctl(step.text.split()[1], host)
        elif step.text.startswith("apt-get install "):
            self.installed[host] = self.packages[step.text.split("/")[-2]]
        elif step.text.endswith(" status"):
            try:
                until(lambda: not self.shell(step, host), "the status that the page shows")
            except AssertionError as error:
                self.fail(f"{error}. {self.shell(step, host)}")
        else:
            if step.text.startswith("raftlab inspect ") and step.exits:
                self.damage(host)
            self.assertEqual(self.shell(step, host), "")

    def follow(self, section):
        for step in manual.steps(re.sub(r"^(?=db[\w,]+# )", "$ ", section, flags=re.M))[0]:
            if isinstance(step, manual.File):
                text = "\n".join(step.lines) + "\n"
                is_script = step.name.endswith(".sh")  # settings are translated at each start
                (self.folder / step.name).write_text(self.on_loopback(text) if is_script else text)
                continue
            hosts, step.text = re.fullmatch(r"(?:(db[\w,]+)# )?(.*)", step.text, re.S).groups()
            for host in hosts.split(",") if hosts else [None]:
                self.perform(step, host)
            self.assertEqual(exposed_secrets(self.folder), [], step.text)

    def type(self, *lines):
        """Follows commands and outputs that no page shows."""
        self.follow("\n".join(("```console", *lines, "```")))

    def ask(self, host, command, reply):
        self.type(f"$ redis-cli -h {host} -p 7001 --tls --cacert ca.pem {command}", reply)

    def steps_to_undo_the_last_flush(self):
        """The guide's steps, with the index that db1 has logged, after their introduction."""
        index = int(re.findall(r"ran FLUSH.*\(entry (\d+)", self.units["db1"].log.read_text())[-1])
        return re.sub(r"471([01])", lambda found: str(index - 1 + int(found[1])),
                      UNDOING["Undo a write"]).split("\n### ")

    def check_data(self):
        """Exactly the first three hosts run, and each has the key of the deployment guide."""
        self.assertEqual(set(self.units), set(HOSTS[:3]))
        for host in self.units:
            self.ask(host, "get x", '"10"')


class Upgrader(Operator):
    """Follows "Rolling upgrade" from a real earlier release."""

    def step(self, heading):
        self.follow(manual.section(OPERATING["Rolling upgrade"], heading))
        self.check_data()

    def deploy(self):
        old = old_server()
        self.packages = {"old": old, "new": PROGRAM}
        self.installed = dict.fromkeys(HOSTS, old)
        self.follow(SECURITY["Create certificates"])
        for heading, text in DEPLOYING.items():
            if heading != "5. Check the cluster":  # shows the latest version in force
                self.follow(text)
        definition_of_admin = OPERATING["Check the status"].split("$ admin status")[0]
        self.follow(definition_of_admin)

    def install_pinned(self):
        self.step("Install with the version pinned")
        rows = [f"... {host}:8001 follower 3 0 ... held at 6 {host}:7001" for host in HOSTS[:3]]
        self.type("$ admin status", "...", *rows, "...")

    def roll_back_and_finalize(self):
        self.step("Roll back")
        self.assertEqual(self.installed["db3"], self.packages["old"])
        self.installed["db3"] = PROGRAM
        self.step("Finalize the upgrade")
        self.assertEqual([self.installed[host] for host in self.units], [PROGRAM] * 3)

"""Runs the manual's recipe for Slurm on a real Slurm of one node.

Slurm has its own network, host name and process ids. So it meets no other Slurm, and all its
processes end with the test's shell.
"""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from support import manual
from support.marks import THOROUGH, mark
from support.programs import ROOT, program

MARK = mark(tier=THOROUGH, sanitizers=False, computes=False)
UNSHARE = ["unshare", "--net", "--uts", "--pid", "--kill-child", "--mount-proc"]
PATH = os.environ["PATH"] + ":/usr/sbin"

CONFIG = """ClusterName=test
SlurmctldHost=node(127.0.0.1)
AuthInfo=socket={folder}/munge.socket
StateSaveLocation={folder}/state
SlurmdSpoolDir={folder}/spool
SlurmctldPidFile={folder}/slurmctld.pid
SlurmdPidFile={folder}/slurmd.pid
JobCompType=jobcomp/filetxt
JobCompLoc={folder}/jobs
MailProg=/bin/true
ProctrackType=proctrack/pgid
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=1
SlurmdParameters=config_overrides
NodeName=node NodeAddr=127.0.0.1 CPUs=17
PartitionName=all Nodes=node Default=YES
"""
# The node has room for the report beside two tasks, so only its dependency holds it back.
# Slurm resolves no address on a machine that has only 127.0.0.1.
START = """hostname node
ip link set lo up
ip address add 127.0.0.2/8 dev lo
mungekey --keyfile munge.key
munged --force --key-file "$PWD/munge.key" --socket "$PWD/munge.socket" \\
  --pid-file "$PWD/munge.pid" --log-file "$PWD/munge.log" --seed-file "$PWD/munge.seed"
slurmctld -D &
slurmd -D &
until [ "$(sinfo --noheader --format %T)" = idle ]; do sleep 0.2; done
"""
WAIT = 'while [ -n "$(squeue --noheader)" ]; do sleep 0.2; done\n'
# Part 1 exits as after a finding, and part 2 is killed once.
STAND_IN = """#!/bin/sh
if [ "$3" = 5..6 ] && mkdir killed; then kill -9 $$; fi
"{program}" "$@" || exit
[ "$3" != 3..4 ]
"""


def block(note):
    page = manual.page("reference/hunting")
    [found] = [each.code for each in manual.blocks(page) if each.note == note]
    return found


class Slurm(unittest.TestCase):
    def setUp(self):
        for tool in ("slurmctld", "slurmd", "sbatch", "munged", "ip"):
            if not shutil.which(tool, path=PATH):
                self.skipTest(f"{tool} is not installed")
        if subprocess.run([*UNSHARE, "true"], capture_output=True, check=False).returncode:
            self.skipTest("it needs root, for namespaces")
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write("slurm.conf", CONFIG, "{folder}", self.folder)
        self.write("raftlab", STAND_IN, "{program}", program("raftlab")).chmod(0o755)

    def write(self, name, text, old, new):
        self.assertIn(old, text)
        (self.folder / name).write_text(text.replace(old, str(new)), "utf-8")
        return self.folder / name

    def shell(self, script):
        variables = {"PATH": f"{self.folder}:{PATH}", "SLURM_CONF": f"{self.folder}/slurm.conf"}
        subprocess.run([*UNSHARE, "bash", "-ec", script], cwd=self.folder, env=variables,
                       stdin=subprocess.DEVNULL, timeout=300, check=True)

    def test_the_report_names_a_killed_part_which_can_be_submitted_again(self):
        self.write("hunt-part.sh", block("file: hunt-part.sh"), "size=100000", "size=2")
        self.write("hunt.sbatch", (ROOT / "deploy/slurm/hunt.sbatch").read_text("utf-8"),
                   "--array=0-99", "--array=0-3")
        self.shell(START + block("run: slurm") + WAIT +
                   "sbatch --wait --array=2 --time=02:00:00 hunt.sbatch\n"
                   "raftlab report found/* >whole.txt")
        self.assertRegex((self.folder / "report.txt").read_text("utf-8"),
                         r"(?s)6 runs.*missing.*5\.\.6")
        self.assertIn("seeds 1..8: 8 runs", (self.folder / "whole.txt").read_text("utf-8"))
        jobs = [dict(word.partition("=")[::2] for word in line.split())
                for line in (self.folder / "jobs").read_text("utf-8").splitlines()]
        self.assertCountEqual(
            [(job["ArrayTaskId"], job["JobState"]) for job in jobs if job["Name"] == "hunt"],
            [("2", "FAILED"), *((part, "COMPLETED") for part in "0123")])

"""The chart, and the programs from conda-forge that its tests need."""

import functools
import pathlib
import subprocess

from support.programs import ROOT
from support.skips import need

CHART = ROOT / "deploy/helm/raftlab"
NO_CONDA = 77


@functools.cache
def installed(group):
    """The folder with the programs of this group of tools/kubernetes.sh."""
    done = subprocess.run([ROOT / "tools/kubernetes.sh", group], stdout=subprocess.PIPE, text=True,
                          check=False)
    need(done.returncode != NO_CONDA, "micromamba, mamba or conda, which installs Helm")
    done.check_returncode()
    return pathlib.Path(done.stdout.strip())

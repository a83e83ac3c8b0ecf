"""The programs that come from conda-forge."""

import functools
import pathlib
import subprocess

from support.process import outside
from support.programs import ROOT
from support.skips import need

NO_CONDA = 77


@functools.cache
def installed(group):
    """The folder with the programs of this group of tools/conda.sh."""
    with outside():
        done = subprocess.run([ROOT / "tools/conda.sh", group], stdout=subprocess.PIPE, text=True,
                              check=False)
    need(done.returncode != NO_CONDA, f"micromamba, mamba or conda, which installs {group}")
    done.check_returncode()
    return pathlib.Path(done.stdout.strip())

"""The chart, and the programs from conda-forge that its tests need."""

import functools
import json
import os
import pathlib
import shutil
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


def helm(*words, image="image.repository=raftlab"):
    """Runs it without a cluster."""
    return subprocess.run([installed("helm") / "helm", *words, "--set", image], text=True,
                          env={"KUBECONFIG": os.devnull}, capture_output=True, check=False)


def parent(folder, *aliases):
    """Writes a chart that depends on ours, once for each alias."""
    shutil.copytree(CHART, folder / "charts/raftlab", dirs_exist_ok=True)
    (folder / "Chart.yaml").write_text(json.dumps({
        "apiVersion": "v2", "name": folder.name, "version": "1.0.0",
        "dependencies": [{"name": "raftlab", "version": "*", "condition": f"{each}.enabled"}
                         | ({} if each == "raftlab" else {"alias": each}) for each in aliases]}))
    (folder / "values.yaml").write_text(json.dumps(
        {each: {"image": {"repository": "raftlab"}} for each in aliases}))
    return folder

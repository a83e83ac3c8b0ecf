"""Lints and renders the Helm chart, without a cluster."""

import importlib.util
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

from compatibility.support import CORRECT, fits, releases_with
from deploy.support.helm import CHART, installed
from support import manual, programs
from support.marks import SLOW, mark
from support.skips import need

MARK = mark(tier=SLOW)  # It installs Helm.
yaml = programs.module("yaml")
ALL_OPTIONS = ("tlsSecret=tls,passwordSecret=mine,maxVersion=2,spread=preferred,storage.class=fast,"
               "backup.claim=files,backup.schedule=@daily,restore=a.backup,members=1,"
               "prometheus.enabled=true,prometheus.labels.release=ours,podAnnotations.a=b,"
               "image.pullSecrets={pull},httpHosts={page.example},settings.no-scripts=true")


def helm(*words, image="image.repository=raftlab"):
    return subprocess.run([installed("helm") / "helm", *words, "--set", image], text=True,
                          env={"KUBECONFIG": os.devnull}, capture_output=True, check=False)


def render(values, flag="--set", **options):
    """The objects by their kind."""
    done = helm("template", "store", CHART, flag, values, **options)
    assert done.returncode == 0, done.stderr
    return {each["kind"]: each for each in yaml.safe_load_all(done.stdout) if each}


def settings(objects):
    annotations = objects["StatefulSet"]["spec"]["template"]["metadata"]["annotations"]
    return dict(re.findall("(.*) = (.*)", annotations["raftlab/settings"]))


def has_part(value, part):
    """Whether the value, or one within it, fits the pattern or contains the text."""
    if isinstance(value, (dict, list)):
        inner = value.values() if isinstance(value, dict) else value
        return fits(value, part) or any(has_part(each, part) for each in inner)
    return isinstance(part, str) and part in str(value)


class Chart(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        need(importlib.util.find_spec("yaml"), "the Python module yaml")
        installed("helm")

    def test_it_passes_the_lint(self):
        for values in ("", ALL_OPTIONS):
            done = helm("lint", "--strict", CHART, "--set", values)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_it_has_the_version_of_the_project(self):
        project = (programs.ROOT / "CMakeLists.txt").read_text()
        version = re.search(r"project\(raftlab VERSION (\S+)", project)[1]
        chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
        self.assertEqual((chart["version"], chart["appVersion"]), (version, version))
        self.assertIn(f"$IMAGE:{version}", manual.page("server/kubernetes"))

    def test_the_values_of_each_release_keep_their_effects(self):
        for release in releases_with("helm"):
            objects = render(release / "helm/values.yaml", "--values", image="")
            promised = yaml.safe_load((release / "helm/objects.yaml").read_text("utf-8"))
            advice = f"release {release.name}. {CORRECT}"
            self.assertFalse(objects.keys() & promised["absent"], advice)
            for found, wanted in ((settings(objects), promised["settings"]),
                                  (objects["StatefulSet"]["spec"], promised["immutable"])):
                self.assertEqual({key: found.get(key) for key in wanted}, wanted, advice)
            missing = [(kind, part) for kind, parts in promised["parts"].items()
                       for part in parts if not has_part(objects.get(kind), part)]
            self.assertEqual(missing, [], advice)

    def test_options_add_their_objects(self):
        usual, full = render(""), render(ALL_OPTIONS)
        self.assertEqual(usual.keys() - full.keys(), {"Secret"})
        self.assertEqual(full.keys() - usual.keys(), {"CronJob", "PodMonitor", "PrometheusRule"})
        self.assertNotIn("insecure", settings(full))
        self.assertIn("page.example,", settings(full)["http-hosts"])

    def test_empty_values_are_the_defaults(self):
        usual = render("")
        self.assertEqual(settings(usual)["http-hosts"],
                         "store,store.default,store.default.svc,store.default.svc.cluster.local")
        for values in ("httpHosts={},image.pullSecrets={}",
                       "httpHosts=null,image.pullSecrets=null,settings=null"):
            self.assertEqual(render(values)["StatefulSet"], usual["StatefulSet"])

    def test_the_backup_job_passes_sigterm_on_and_removes_stale_files(self):
        pod = render(ALL_OPTIONS)["CronJob"]["spec"]["jobTemplate"]["spec"]["template"]["spec"]
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            for each in ("stale", "recent", "own"):
                (folder / f"raftlab-backup-{each}.tmp").touch()
            os.utime(folder / "raftlab-backup-stale.tmp", (0, 0))
            (folder / "raftlab-server").write_text(
                "#!/bin/sh\ntrap 'rm ./*own.tmp; exit 130' TERM\nkill $PPID\n"
                "for _ in $(seq 300); do sleep 0.1; done\n")
            (folder / "raftlab-server").chmod(0o755)
            done = subprocess.run(pod["containers"][0]["command"], cwd=folder, check=False,
                                  env={"PATH": f"{folder}:{os.defpath}"})
            self.assertEqual(done.returncode, 1)
            self.assertEqual([each.stem for each in folder.glob("*.tmp")],
                             ["raftlab-backup-recent"])

    def test_only_members_reach_their_port(self):
        objects = render("")
        rules = objects["NetworkPolicy"]["spec"]["ingress"]
        self.assertEqual([each.get("from") for each in rules if {"port": 8001} in each["ports"]],
                         [[{"podSelector": objects["StatefulSet"]["spec"]["selector"]}]])

    def test_a_setting_restarts_the_members_and_their_number_does_not(self):
        usual, five, held = (render(each)["StatefulSet"]["spec"]["template"]
                             for each in ("", "members=5", "maxVersion=2"))
        self.assertEqual(five, usual)
        self.assertNotEqual(held, usual)

    def test_a_large_number_keeps_its_digits(self):
        objects = render("settings.script-instructions=100000000", "--set-json")
        self.assertEqual(settings(objects)["script-instructions"], "100000000")

    def test_the_memory_of_the_manual_is_nine_tenths_of_the_limit(self):
        for memory, limit in (("768Mi", 768), ("2Gi", 2048), ("64Gi,storage.size=1Ti", 65536),
                              ("8Gi,settings.max-reply=2MiB,settings.script-memory=9MiB", 8192)):
            mib = {key: int(value[:-3]) for key, value in
                   settings(render(f"memory={memory}")).items() if value.endswith("MiB")}
            needed = (3 * mib["max-memory"] + 3 * mib["snapshot-after"]
                      + 2 * 4 * max(8, mib["max-request"], mib["max-reply"])
                      + mib["script-memory"] + 320)
            self.assertAlmostEqual(needed, 0.9 * limit, delta=3)

    def test_it_has_the_alerts_of_the_manual(self):
        [group] = render(ALL_OPTIONS)["PrometheusRule"]["spec"]["groups"]
        table = manual.section(manual.page("server/monitoring"), "Alerts")
        self.assertCountEqual(
            [each["expr"].replace('{job="default/store"}', "") for each in group["rules"]],
            ["absent(up == 1)", *re.findall(r"^\| `(.*?)` \|", table, re.M)])

    def test_it_refuses_bad_values(self):
        for values, message in {
            "members=4": "members.*one of 1, 3, 5, 7",
            "replicas=3": "'replicas' not allowed",
            "memory=2GB": r"memory.*Mi\|Gi",
            "memory=767Mi": "at least 768Mi",
            "maxVersion=new": "maxVersion.*want integer",
            "backup.keep=0": "backup/keep.*minimum",
            "backup.schedule=@daily": "Set backup.claim",
            "restore=a.backup": "restore needs members=1",
            "settings.data=/tmp": "settings.data is the chart's",
            "settings.max-reply=1GiB": "Raise memory",
            "settings.max-request=16MiB": "max-request",
            "settings.max-reply=1MB": r"max-reply.*MiB\|GiB",
            "settings.max-memory=1GiB": "Set memory instead",
            "memory=8193Mi": "storage.size: 8Gi is less than memory",
            "cpu=1.2.3": "cpu.*does not match",
            "backup=null": "missing property 'backup'",
        }.items():
            with self.subTest(values):
                done = helm("template", "store", CHART, "--set", values)
                self.assertEqual(done.returncode, 1)
                self.assertRegex(done.stderr, message)
        self.assertIn("set image.repository", helm("template", "store", CHART, image="").stderr)
        self.assertIn("45 characters", helm("template", "a" * 46, CHART).stderr)

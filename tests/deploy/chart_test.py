"""Lints and renders the Helm chart, without a cluster."""

import importlib.util
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from compatibility.support import CORRECT, fits, releases_with
from deploy.support.helm import CHART, helm, parent
from support import manual, programs
from support.conda import installed
from support.marks import SLOW, mark
from support.skips import need

MARK = mark(tier=SLOW)  # The test installs Helm.
yaml = programs.module("yaml")
ALL_OPTIONS = ("tlsSecret=tls,passwordSecret=mine,maxVersion=2,spread=preferred,storage.class=fast,"
               "backup.claim=files,backup.schedule=@daily,restore=a.backup,members=1,"
               "prometheus.enabled=true,prometheus.labels.release=ours,podAnnotations.a=b,"
               "image.pullSecrets={pull},httpHosts={page.example},settings.no-scripts=true,"
               "adminPasswordSecret=boss,podLabels.team=db,priorityClassName=high,"
               "serviceAccount.create=true,serviceAccount.annotations.role=store")
BACKUPS = "backup.claim=files,backup.schedule=@daily"


def all_objects(values, flag="--set", chart=CHART, **options):
    done = helm("template", "store", chart, flag, values, **options)
    assert done.returncode == 0, done.stderr
    return [each for each in yaml.safe_load_all(done.stdout) if each]


def render(*words, **options):
    """The objects by their kind."""
    return {each["kind"]: each for each in all_objects(*words, **options)}


def names(objects):
    return sorted((each["kind"], each["metadata"]["name"]) for each in objects)


def pods(objects):
    """The templates of a member and of a backup."""
    return (objects["StatefulSet"]["spec"]["template"],
            objects["CronJob"]["spec"]["jobTemplate"]["spec"]["template"])


def settings(objects):
    annotations = objects["StatefulSet"]["spec"]["template"]["metadata"]["annotations"]
    return dict(re.findall("(.*) = (.*)", annotations["raftlab/settings"]))


def has_part(value, part):
    """Whether the value, or one within it, fits the pattern or contains the text."""
    if isinstance(value, (dict, list)):
        inner = value.values() if isinstance(value, dict) else value
        return fits(value, part) or any(has_part(each, part) for each in inner)
    return isinstance(part, str) and part in str(value)


class HelmTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        need(importlib.util.find_spec("yaml"), "the Python module yaml")
        installed("helm")

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)


class Chart(HelmTest):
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
        self.assertEqual(full.keys() - usual.keys(),
                         {"CronJob", "PodMonitor", "PrometheusRule", "ServiceAccount"})
        self.assertNotIn("insecure", settings(full))
        self.assertIn("page.example,", settings(full)["http-hosts"])

    def test_empty_values_are_the_defaults(self):
        usual = render("")
        self.assertEqual(settings(usual)["http-hosts"],
                         "store,store.default,store.default.svc,store.default.svc.cluster.local")
        for values in ("httpHosts={},image.pullSecrets={}",
                       "httpHosts=null,image.pullSecrets=null,settings=null",
                       "adminPassword=null,adminPasswordSecret=null,fullnameOverride=null,"
                       "podLabels=null,priorityClassName=null,serviceAccount=null"):
            self.assertEqual(render(values)["StatefulSet"], usual["StatefulSet"])

    def test_members_and_backups_get_an_admin_password_unless_declined(self):
        self.assertNotIn("admin-password", str(all_objects(f"{BACKUPS},adminPassword=false")))
        for values, secret, generated in (
                ("members=3", "store-admin-password", ["store", "store-admin-password"]),
                ("adminPassword=true,passwordSecret=mine", "store-admin-password",
                 ["store-admin-password"]),
                ("adminPassword=true", "store-admin-password", ["store", "store-admin-password"]),
                ("adminPasswordSecret=boss", "boss", ["store"]),
                ("adminPassword=true,adminPasswordSecret=boss,passwordSecret=mine", "boss", [])):
            objects = all_objects(f"{BACKUPS},{values}")
            secrets = [each for each in objects if each["kind"] == "Secret"]
            self.assertEqual([name for _, name in names(secrets)], generated)
            self.assertEqual(len({each["data"]["password"] for each in secrets}), len(generated))
            for pod in pods({each["kind"]: each for each in objects}):
                self.assertTrue(has_part(pod, "admin-password-file = /etc/raftlab/admin-password"))
                self.assertTrue(has_part(pod, {
                    "name": secret, "items": [{"key": "password", "path": "admin-password"}]}))
            notes = helm("install", "store", CHART, "--dry-run=client", "--set", values).stdout
            self.assertRegex(notes, f"\nAdmin: .* get secret {secret} ")

    def seeing(self, *secrets):
        """A copy of the chart for which the cluster has these Secrets."""
        chart = shutil.copytree(CHART, self.folder / "-".join(secrets))
        for template in (chart / "templates").iterdir():
            template.write_text(template.read_text().replace(
                'lookup "v1" "Secret" $.Release.Namespace .',
                f'has . (list {" ".join(map(json.dumps, secrets))})'))
        return chart

    def test_an_upgrade_adds_the_admin_password_once(self):
        admin = "store-admin-password"
        for values, present, generated in (("members=3", ["store"], [admin]),
                                           ("members=3", ["store", admin], []),
                                           ("passwordSecret=mine", ["mine"], [admin]),
                                           ("passwordSecret=mine", ["mine", admin], []),
                                           ("passwordSecret=mine", [admin], [])):
            objects = all_objects(values, chart=self.seeing(*present))
            self.assertEqual([name for kind, name in names(objects) if kind == "Secret"], generated)
            self.assertTrue(has_part(objects, {"secret": {"name": admin}}))

    def test_an_admin_password_in_the_settings_stays(self):
        objects = all_objects("settings.admin-password-file=/vault/admin")
        self.assertNotIn("store-admin-password", str(objects))
        self.assertTrue(has_part(objects, "admin-password-file = /vault/admin"))

    def test_pods_get_labels_and_a_priority_and_the_selector_stays(self):
        objects = render(ALL_OPTIONS)
        for pod in pods(objects):
            self.assertEqual(pod["metadata"]["labels"]["team"], "db")
            self.assertEqual(pod["spec"]["priorityClassName"], "high")
        self.assertNotIn("team", objects["StatefulSet"]["spec"]["selector"]["matchLabels"])

    def test_a_service_account_is_created_or_named(self):
        for values, used, created in (("create=false", None, None), ("name=ours", "ours", None),
                                      ("create=true", "store", "store"),
                                      ("create=true,serviceAccount.name=ours", "ours", "ours")):
            objects = render(f"{BACKUPS},serviceAccount.{values}")
            self.assertEqual(dict(names(objects.values())).get("ServiceAccount"), created)
            for pod in pods(objects):
                self.assertEqual(pod["spec"].get("serviceAccountName"), used)
                self.assertIs(pod["spec"]["automountServiceAccountToken"], False)
        self.assertEqual(render(ALL_OPTIONS)["ServiceAccount"]["metadata"]["annotations"],
                         {"role": "store"})

    def test_the_pause_before_a_stop_leaves_ten_minutes_for_the_snapshot(self):
        pod = render("")["StatefulSet"]["spec"]["template"]["spec"]
        program, seconds = pod["containers"][0]["lifecycle"]["preStop"]["exec"]["command"]
        self.assertEqual(program, "sleep")
        self.assertEqual(pod["terminationGracePeriodSeconds"] - int(seconds), 600)
        self.assertIn(f"for {seconds} more seconds", manual.page("reference/kubernetes"))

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

    def test_priorities_name_the_peers_of_the_first_pods(self):
        objects = render("priorities={2,1}")
        first, second, _ = objects["ConfigMap"]["data"]["bootstrap"].split(",")
        self.assertEqual(settings(objects)["priority"], f"{first}=2,{second}=1")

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
            [each["expr"].replace('{job="default/store"}', "") for each in group["rules"]
             if each["alert"] != "RaftlabMemberNotReady"],
            ["absent(up == 1)", *re.findall(r"^\| `(.*?)` \|", table, re.M)])

    def test_an_unready_member_raises_an_alert_and_a_restart_does_not(self):
        ready = {'namespace="default",statefulset="store"': "3 2 2 3 2x9",  # by the minute
                 'namespace="default",statefulset="other"': "0x13",
                 'namespace="other",statefulset="store"': "0x13"}
        series = [{"series": f"kube_statefulset_{metric}{{{labels}}}", "values": values}
                  for labels, counts in ready.items()
                  for metric, values in (("replicas", "3x13"), ("status_replicas_ready", counts))]
        self.expect_alert("RaftlabMemberNotReady", series, since=9)

    def test_data_that_is_never_evicted_raises_an_alert_and_a_full_cache_does_not(self):
        sizes = {"bytes": "100x13", "limit_bytes": "100x13", "evictable_bytes": "95 50 21 21 19x9"}
        series = [{"series": f'raftlab_data_{name}{{job="default/store"}}', "values": values}
                  for name, values in sizes.items()]
        self.expect_alert("RaftlabMemoryNearlyFull", series, since=5)

    def test_backups_that_stop_raise_an_alert_whoever_has_sent_them_or_restarted(self):
        hour = 3600
        for name, members, since in (  # a sample every 10 hours
                ("never", ["0x11", "0x11"], 12),
                ("stopped", [f"0 {10 * hour}x10", "0x11"], 5),
                ("restarted", [f"0 {10 * hour} 0x9", "0x11"], 5),
                ("in turn", [f"0 {10 * hour}x10", f"0x2 {30 * hour} stale",
                             f"0x4 {50 * hour} 0x5"], 9)):
            metric = 'raftlab_last_backup_timestamp_seconds{{job="default/{}",pod="{}"}}'
            series = [{"series": metric.format("store", pod), "values": values}
                      for pod, values in enumerate(members)]
            series.append({"series": metric.format("other", 0), "values": f"0+{10 * hour}x11"})
            with self.subTest(name):
                self.expect_alert("RaftlabBackupOld", series, since, minutes=600)

    def test_a_short_history_raises_an_alert(self):
        series = {"series": 'raftlab_history_missing_seconds{job="default/store"}',
                  "values": "0x3 600x9"}
        self.expect_alert("RaftlabHistoryShort", [series], since=5)

    def test_weekly_backups_can_have_their_own_age(self):
        rules = render(ALL_OPTIONS + ",backup.maxAgeHours=170")["PrometheusRule"]
        self.assertIn("> 170 * 3600", json.dumps(rules))

    def expect_alert(self, name, series, since, minutes=1):
        """Checks 12 steps of so many minutes. The alert must fire from the step `since` on."""
        need(shutil.which("promtool"), "promtool")
        rules = render(ALL_OPTIONS)["PrometheusRule"]["spec"]
        (self.folder / "rules").write_text(json.dumps(rules))
        firing = f'count(ALERTS{{alertname="{name}",alertstate="firing"}})'
        checks = [{"expr": firing, "eval_time": f"{step * minutes}m",
                   "exp_samples": [{"labels": "{}", "value": 1}] if step >= since else []}
                  for step in range(12)]
        (self.folder / "test").write_text(json.dumps({
            "rule_files": ["rules"], "evaluation_interval": f"{minutes}m", "tests": [
                {"interval": f"{minutes}m", "input_series": series, "promql_expr_test": checks}]}))
        done = subprocess.run(["promtool", "test", "rules", "test"], cwd=self.folder, text=True,
                              capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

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
            "adminPasswordSecret=store": "passwords must differ",
            "adminPasswordSecret=a,passwordSecret=a": "passwords must differ",
            "adminPassword=true,settings.admin-password-file=a": "admin-password-file is the",
            r"podLabels.app\.kubernetes\.io/component=a": "selects its pods by .*/component",
            "fullnameOverride=a.b": "a.b must begin with a letter, with no dot",
            "backup=null": "missing property 'backup'",
        }.items():
            with self.subTest(values):
                done = helm("template", "store", CHART, "--set", values)
                self.assertEqual(done.returncode, 1)
                self.assertRegex(done.stderr, message)
        self.assertIn("set image.repository", helm("template", "store", CHART, image="").stderr)
        self.assertIn("45 characters", helm("template", "a" * 46, CHART).stderr)


class Dependency(HelmTest):
    """kubernetes_test.py has the names that depend on what is installed."""

    def test_a_release_of_its_own_gives_its_name_to_the_objects(self):
        self.assertEqual({name for _, name in names(all_objects(f"{ALL_OPTIONS},enabled=true"))},
                         {"store", "store-members", "store-backup"})

    def test_the_condition_switches_it(self):
        app = parent(self.folder / "app", "raftlab")
        self.assertEqual(all_objects("raftlab.enabled=false", chart=app), [])
        objects = render("raftlab.enabled=true,global.team=db", chart=app)
        self.assertEqual(objects["StatefulSet"]["metadata"]["name"], "store-raftlab")

    def test_each_instance_is_as_a_release_of_its_name(self):
        """So no name, selector, address or alert is that of the parent or of the other."""
        app = parent(self.folder / "app", "raftlab", "My_locks")
        options = ALL_OPTIONS.split(",")
        found = all_objects(",".join(f"{alias}.{each}" for alias in ("raftlab", "My_locks")
                                     for each in options), chart=app)
        wanted = [each for name in ("store-raftlab", "store-my-locks") for each in
                  yaml.safe_load_all(helm("template", name, CHART, "--set", ALL_OPTIONS).stdout)]
        self.assertCountEqual(found, filter(None, wanted))

    def test_the_dependencies_of_two_siblings_differ(self):
        app = parent(self.folder / "app", "raftlab")
        for each in ("shop", "mail"):
            parent(app / "charts" / each, "raftlab")
        self.assertEqual([name for kind, name in names(all_objects("", chart=app))
                          if kind == "Secret"],
                         [name + suffix for name in
                          ("store-mail-raftlab", "store-raftlab", "store-shop-raftlab")
                          for suffix in ("", "-admin-password")])

    def test_the_parent_learns_the_name(self):
        app = parent(self.folder / "app", "raftlab", "locks")
        [call] = re.findall("`(include .*?)`", manual.page("reference/kubernetes"))
        (app / "templates").mkdir()
        (app / "templates/own.yaml").write_text("kind: Own\nname: {{ " + call + " }}")
        self.assertEqual(render("", chart=app)["Own"]["name"], "store-raftlab")

    def test_an_override_keeps_the_name_of_the_release(self):
        app = parent(self.folder / "app", "raftlab")
        self.assertCountEqual(
            all_objects("raftlab.fullnameOverride=store,raftlab.passwordSecret=a", chart=app),
            all_objects("passwordSecret=a"))

    def test_it_refuses_a_name_that_is_long_or_taken(self):
        app = parent(self.folder / "app", "raftlab", "locks")
        self.assertEqual(helm("template", "a" * 37, app).returncode, 0)
        self.assertIn("45 characters", helm("template", "a" * 38, app).stderr)
        done = helm("template", "store", app, "--set", "locks.fullnameOverride=store-raftlab")
        self.assertIn("Two instances are named store-raftlab", done.stderr)

"""The text of GitHub's workflows. No test runs them."""

import importlib.util
import os
import re
import subprocess
import sys
import tempfile
import unittest

from support import conda
from support.marks import SLOW, mark
from support.programs import ROOT
from support.skips import need

MARK = mark(tier=SLOW, needs=())


def workflow(name):
    need(importlib.util.find_spec("yaml"), "the Python module yaml")
    import yaml
    return yaml.safe_load((ROOT / ".github/workflows" / name).read_bytes())


def commands(job):
    return "\n".join(step.get("run") or step["uses"] for step in job.get("steps", [job]))


class Workflows(unittest.TestCase):
    def test_actionlint_finds_nothing(self):
        for folder in (".github/workflows", "grading/github"):
            files = list((ROOT / folder).glob("*.yml"))
            self.assertTrue(files, folder)
            subprocess.run([conda.installed("actionlint") / "actionlint", *files], check=True)

    def test_ci_and_nightly_test_kubernetes_and_the_archive_with_conda(self):
        for name in ("ci.yml", "nightly.yml"):
            [job] = workflow(name)["jobs"].values()
            [chosen] = re.findall("(?s)setup-micromamba.*CI=true ./dev thorough release '(.*?)'",
                                  commands(job))
            for test in ("deploy/kubernetes.Chart", "house/archive_on_a_bare_debian"):
                self.assertRegex(test, chosen)

    def test_a_skip_of_what_a_release_needs_fails_on_github(self):
        for test, on_github, code in (
                ("deploy/chart", "", 0), ("deploy/chart", "true", 1),
                ("deploy/kubernetes.Chart", "true", 1), ("house/release.Files", "true", 1),
                ("house/archive_on_a_bare_debian", "true", 1)):
            with tempfile.NamedTemporaryFile("w") as report:
                print(f'<testcase name="{test}"><skipped message="SKIP_RETURN_CODE=77"/>'
                      '</testcase>', file=report, flush=True)
                self.assertEqual(code, subprocess.call(
                    [sys.executable, ROOT / "tools/test_report.py", "0", report.name],
                    env={**os.environ, "CI": "true", "GITHUB_ACTIONS": on_github},
                    stdout=subprocess.DEVNULL), test)


class Release(unittest.TestCase):
    def setUp(self):
        release = workflow("release.yml")
        self.assertEqual(release["permissions"], {"contents": "read"})
        self.jobs = release["jobs"]
        self.publishers = {name for name, job in self.jobs.items()
                           if "write" in str(job.get("permissions"))}
        self.assertTrue(self.publishers)

    def awaited_by(self, name):
        needs = self.jobs[name].get("needs", [])
        direct = {needs} if isinstance(needs, str) else set(needs)
        return direct.union(*map(self.awaited_by, direct))

    def test_a_job_that_may_publish_waits_for_ci_and_all_jobs_that_may_not(self):
        self.assertEqual(commands(self.jobs["ci"]), "./.github/workflows/ci.yml")
        for name in self.publishers:
            self.assertEqual(set(self.jobs) - self.publishers - self.awaited_by(name), set(), name)

    def test_no_step_is_optional(self):
        for job in [*self.jobs.values(), *workflow("ci.yml")["jobs"].values()]:
            for part in [job, *job.get("steps", [])]:
                self.assertFalse({"if", "continue-on-error"} & set(part), part)

    def test_a_job_that_may_publish_builds_nothing(self):
        for name in self.publishers:
            self.assertIn("download-artifact", commands(self.jobs[name]))
            self.assertNotRegex(commands(self.jobs[name]), r"\./dev|\bbuild\b|helm|tools/")

    def test_all_programs_are_built_and_run_on_both_processors(self):
        for command in ("./dev release", "smoke.sh .*tar.gz", r"\.deb\s+\S+smoke.sh",
                        'smoke.sh "server', 'smoke.sh "grader'):
            [job] = (each for each in self.jobs.values() if re.search(command, commands(each)))
            self.assertEqual(job["runs-on"], "${{ matrix.runner }}")
            self.assertEqual({each["arch"]: each["runner"].endswith("-arm")
                              for each in job["strategy"]["matrix"]["include"]},
                             {"amd64": False, "arm64": True})

"""The files of a release. bare_archive_test.sh also runs the archive on a bare Debian."""

import os
import pathlib
import platform
import re
import shutil
import subprocess
import tempfile
import unittest

from support import conda, programs
from support.marks import SLOW, mark
from support.programs import ROOT
from support.skips import need

MARK = mark(tier=SLOW, needs=("installation",))
# The libraries that each Ubuntu 22.04 has, and their newest symbol versions.
SYSTEM = {"libc.so.6", "libm.so.6", "libstdc++.so.6", "libgcc_s.so.1"}
NEWEST = {"GLIBC": (2, 35), "GLIBCXX": (3, 4, 30), "CXXABI": (1, 3, 13), "GCC": (12, 0, 0)}


def output(*words, **options):
    return subprocess.run(words, check=True, text=True, stdout=subprocess.PIPE, **options).stdout


def with_path(folder):
    return {**os.environ, "PATH": f"{folder}:{os.environ['PATH']}"}


class Packing(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        need(platform.libc_ver() == ("glibc", "2.36"), "Debian 12, where releases are built")
        need(shutil.which("patchelf"), "patchelf")
        need((programs.build / "share/raftlab/lab/core.wasm").exists(), "the lab")
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.version = output(programs.program("raftlab"), "--version").split()[1]


class Archive(Packing):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        output(ROOT / "tools/archive.sh", programs.build, cls.folder, umask=0o077)
        output("tar", "-xpf", *cls.folder.iterdir(), cwd=cls.folder)
        cls.tree = cls.folder / f"raftlab-{cls.version}"
        cls.programs = [cls.tree / "bin/raftlab", cls.tree / "bin/raftlab-server"]
        cls.libraries = list(cls.tree.glob("lib/raftlab/*"))

    def smoke(self, subject):
        alone = ["unshare", "--map-root-user", "--net", "sh", "-c",
                 'ip link set lo up && "$@"', "-"]
        need(subprocess.call([*alone, "true"]) == 0, "iproute2 and a network namespace")
        return subprocess.run([*alone, ROOT / "tools/smoke.sh", subject], text=True, check=False,
                              env=with_path(self.tree / "bin"), stdout=subprocess.PIPE)

    def test_it_passes_the_smoke_test(self):
        done = self.smoke(*self.folder.glob("raftlab-*.tar.gz"))
        self.assertEqual((done.returncode, done.stdout),
                         (0, "the demo, play and lab work\na failover works\n"))

    def test_its_server_passes_the_smoke_test_of_an_image(self):
        done = self.smoke("raftlab-server")
        self.assertEqual((done.returncode, done.stdout), (0, "a failover works\n"))

    def test_the_smoke_test_notices_a_missing_part(self):
        for part, complaint in (("bin", "lacks the program"), ("core.wasm", "`raftlab lab` did")):
            output("tar", "-cf", "broken.tar.gz", "--use-compress-program=gzip -1",
                   "--exclude", part, self.tree.name, cwd=self.folder)
            done = self.smoke(self.folder / "broken.tar.gz")
            self.assertIn(complaint, done.stdout)
            self.assertEqual(done.returncode, 1)

    def test_it_needs_no_symbol_that_ubuntu_22_04_lacks(self):
        for file in self.programs + self.libraries:
            needed = re.findall(rf"Name: ({'|'.join(NEWEST)})_(\S+)", output("readelf", "-V", file))
            self.assertTrue(needed, file)
            for family, version in needed:
                self.assertLessEqual(tuple(map(int, version.split("."))), NEWEST[family], file)

    def test_it_loads_all_other_libraries_from_itself(self):
        loaded = re.findall(r"(\S+) => (\S+)", output("ldd", *self.programs))
        self.assertEqual({pathlib.Path(path).resolve() for name, path in loaded
                          if name not in SYSTEM}, set(self.libraries))

    def test_it_has_the_licence_of_each_library(self):
        for name in ("LICENSE", "NOTICE", "licenses/Apache-2.0",
                     *(f"licenses/{each.name}.txt" for each in self.libraries)):
            self.assertIn("Copyright", (self.tree / "share/doc/raftlab" / name).read_text("utf-8"))

    def test_everyone_may_read_it(self):
        self.assertEqual(output("find", self.tree, "!", "-perm", "-o=r"), "")

    def test_a_build_for_a_newer_system_is_refused(self):
        folder = self.folder / "newer"
        folder.mkdir()
        (folder / "objdump").write_text("#!/bin/sh\necho '    0x069691b8 0x00 09 GLIBC_2.38'\n")
        (folder / "objdump").chmod(0o755)
        done = subprocess.run([ROOT / "tools/archive.sh", programs.build, folder], text=True,
                              env=with_path(folder), capture_output=True, check=False)
        self.assertRegex(done.stderr, "need GLIBC_2.38.*Build them on Debian 12")
        self.assertEqual((done.returncode, os.listdir(folder)), (2, ["objdump"]))


@mark(tier=SLOW)
class Files(Packing):
    def test_each_is_of_this_version_and_has_its_checksum(self):
        need(shutil.which("mkdocs") and shutil.which("doxygen"), "mkdocs-material and doxygen")
        files, name = self.folder / "files", f"raftlab-{self.version}"
        image = "registry.example:5000/owner/raftlab-server"
        env = {**with_path(conda.installed("helm")), "CHART_IMAGE": image}
        output(ROOT / "tools/release.sh", programs.build, files, env=env)
        rendered = output("helm", "template", "store", files / f"{name}.tgz", env=env)
        self.assertEqual(set(re.findall('image: "(.*)"', rendered)), {f"{image}:{self.version}"})
        checked = re.findall("(.*): OK", output("sha256sum", "--check", "SHA256SUMS", cwd=files))
        self.assertCountEqual(checked, [
            f"{name}-linux-{platform.machine()}.tar.gz", f"{name}-site.tar.gz", f"{name}.tgz",
            f"raftlab_{self.version}-1_{output('dpkg', '--print-architecture').strip()}.deb"])
        self.assertCountEqual(os.listdir(files), [*checked, "SHA256SUMS"])
        # The browser tests open this page.
        output(programs.program("raftlab"), "lab", "--html", self.folder / "index.html")
        self.assertTrue(output("tar", "-xOf", files / f"{name}-site.tar.gz", "index.html")
                        == (self.folder / "index.html").read_text("utf-8"))
        self.assertIn('../index.html">Open the lab',
                      output("tar", "-xOf", files / f"{name}-site.tar.gz", "docs/index.html"))

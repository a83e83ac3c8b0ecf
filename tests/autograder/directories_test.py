"""What `raftlab grade DIRECTORY` copies, and what it takes for a directory."""
import os
import shutil

from autograder.kit_test import InAFolder
from autograder.support import GRADING, grade
from support.marks import mark

MARK = mark(sanitizers=False)


class Directories(InAFolder):
    def setUp(self):
        super().setUp()
        self.mine = self.folder / "mine"
        self.mine.mkdir()

    def grade(self, **environment):
        return grade(["mine"], "--topic", "election", "--seeds", "1", folder=self.folder,
                     **environment)[1]

    def test_a_program_in_the_path_goes_before_its_directory(self):
        (self.mine / "mine").write_text(f"#!/bin/sh\nexec python3 '{GRADING}/python/reference.py'")
        (self.mine / "mine").chmod(0o755)
        self.assertEqual(self.grade(PATH=f"{self.mine}:{os.environ['PATH']}")["verdict"], "passed")

    def test_a_file_in_the_path_that_is_no_program_hides_no_directory(self):
        shutil.copy(GRADING / "python/reference.py", self.mine / "my_raft.py")
        (self.mine / "mine").write_text("notes")
        self.assertEqual(self.grade(PATH=f"{self.mine}:{os.environ['PATH']}")["verdict"], "passed")

    def test_the_module_replaces_a_link_that_leads_out(self):
        shutil.copy(GRADING / "python/reference.py", self.mine / "my_raft.py")
        (self.mine / "raftlab.py").symlink_to("../raftlab.py")
        self.assertEqual(self.grade()["verdict"], "passed")

    def test_the_kernel_kills_the_program_first(self):
        (self.mine / "my_raft.sh").write_text("echo score $(cat /proc/self/oom_score_adj) >&2")
        self.assertIn("score 1000", str(self.grade()))

    def test_what_cannot_be_copied_is_refused(self):
        (self.mine / "my_raft.sh").touch()
        self.assertIn("contains the temporary", str(self.grade(TMPDIR=str(self.mine))))
        os.truncate(self.mine / "my_raft.sh", 3 << 30)
        self.assertIn("more than 2 GiB", str(self.grade()))

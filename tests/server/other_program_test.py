"""`inspect` tells the data of another program from that of a later release."""

from runtime.support import Process
from server.support.files import backup_with_version, set_version
from server.support.rescue import RescueTest, files_of, flip, inspected
from server.support.servers import PATIENT
from support.marks import mark
from support.programs import program

MARK = mark(needs=("raftlab-server", "database"))


class Inspect(RescueTest):
    def data_after(self, line):
        address, data = self.address(), self.folder / "db"
        other = Process([program("database"), data, address, "cluster", address], self.folder,
                        self.folder / "db.log")
        with other.child.stdin:
            self.addCleanup(other.kill)
            other.insist("CREATE TABLE IF NOT EXISTS t(n)")
            other.insist(line)
            self.assertEqual(other.end(), 0)
        return data

    def check_foreign(self, path):
        code, found = inspected(path)
        self.assertEqual((code, found["verdict"], found["damage"]), (0, "whole", []))
        self.assertIn("another program", " ".join(found["notes"]))

    def test_a_backup_of_any_version(self):
        self.data_after(".backup backup")
        file = self.folder / "backup"
        whole = file.read_bytes()
        for data in (whole, backup_with_version(whole, 9)):
            file.write_bytes(data)
            self.check_foreign(file)
            flip(file, 200)
            self.assertEqual(inspected(file)[1]["verdict"], "damaged")

    def test_a_high_version_with_a_snapshot(self):
        data = self.data_after(".snapshot")
        set_version(data, 9)
        self.check_foreign(data)

    def test_a_high_version_with_a_log_alone(self):
        data = self.data_after("SELECT 1")
        set_version(data, 9)
        before = files_of(data)
        self.check_foreign(data)
        self.assertEqual(files_of(data), before)
        member = self.single(*PATIENT)
        self.assertEqual(member.call("SET", "x", 1), "OK")
        member.kill()
        set_version(member.data, 9)
        self.assertEqual(inspected(member.data)[1]["verdict"], "newer")

"""`export --databases` into a running cluster, and the offline `restore`."""

import shutil

from server.support.rescue import files_of, inspected, logged, run
from server.support.servers import PATIENT
from server.support.transfer import TransferTest, fill, pipeline, url
from server.support.volumes import VolumeTest


class Export(TransferTest):
    def export(self, databases, target):
        return run("export", "--databases", databases, self.file, url(target))

    def test_two_databases_return_and_the_others_keep_their_later_writes(self):
        member = self.cluster(*PATIENT).followers()[0]
        fill(member, 120, databases=(0, 1, 2))
        self.back_up(member)
        expected = self.restored()
        for each in (member, expected):
            each.call("SET", "later", 1)
        pipeline(member.client(), [("SELECT", 1), ("FLUSHDB",), ("SET", "wrong", 1),
                                   ("SELECT", 2), ("FLUSHDB",)])
        self.expect(self.export("2,1", member), 2, "Database 1 of", "has 1 key")
        self.expect(self.export("3:9", member), 1, "no live keys", "Nothing was written")
        self.expect(self.export("1:9, 2,3", member), 0, "Wrote 80 keys", "keys in database 3")
        pipeline(member.client(), [("SWAPDB", 1, 9), ("SELECT", 9), ("DEL", "wrong")])
        self.assertEqual(self.expect_equal(expected, member), 121)

    def test_a_bad_list_is_refused(self):
        for wrong in ("16", "1:16", "one", "1:", "1,", "1:2:3", "1,1:2", "1:3,2:3"):
            self.expect(run("export", "--databases", wrong), 2, "--databases: ")


class Restore(TransferTest, VolumeTest):
    def restore(self, member, *flags):
        return run("restore", "--data", member.data, *flags, self.file)

    def test_it_keeps_each_key_of_a_cache_and_the_version(self):
        old = self.single("--max-version", 4, *PATIENT)
        fill(old, 60, databases=(0, 1))
        old.call("CONFIG", "SET", "maxmemory-databases", 1, "maxmemory-policy", "allkeys-lru")
        self.back_up(old)
        new = self.plain_member()
        self.expect(self.restore(new), 0, "60 keys", "Restored")
        self.assertEqual(inspected(new.data)[1]["version"], 4)
        before = files_of(new.data)
        self.expect(self.restore(new), 1, "is not empty")
        self.assertEqual(files_of(new.data), before)
        self.assertEqual(self.expect_equal(old, new.start()), 60)

    def lost_cluster(self):
        cluster = self.machines(3, *PATIENT)
        self.intend(cluster)
        self.start_all(cluster)
        self.assertEqual([each.call("INCR", "n") for each in cluster], [1, 2, 3])
        self.back_up(cluster[0])
        for member in cluster:
            member.kill()
        return cluster

    def test_old_hosts_that_boot_stop_also_after_a_second_restore_of_the_backup(self):
        first, *others = cluster = self.lost_cluster()
        flags = ()
        for _ in range(2):
            shutil.rmtree(first.data)
            self.expect(self.restore(first, "--retire-old-cluster", *flags), 0, "It retires")
            self.assertEqual(first.start().call("SET", "lock", 1, "NX"), "OK")
            for member in others:
                self.expect_refusal(member, "has retired")
                shutil.rmtree(member.data)
                member.start()
            self.await_voters(cluster)
            for member in cluster:
                member.kill()
            flags = ("--old-cluster", inspected(first.data)[1]["cluster"])

    def test_a_drill_without_a_list_spares_a_cluster_that_dials_it(self):
        first, *others = self.lost_cluster()
        for member in others:
            member.start()
        self.assertEqual(others[0].call("INCR", "n"), 4)
        shutil.rmtree(first.data)
        self.expect(self.restore(first, "--retire-old-cluster"), 0)
        self.intend([first])
        logged(first.start(), "counts as a copy")
        logged(first, "For a drill")
        self.assertRegex(first.call("GET", "n"), "^-CLUSTERDOWN")
        self.assertEqual([each.call("INCR", "n") for each in others], [5, 6])

    def test_at_a_new_address_it_finds_the_old_hosts_of_its_list(self):
        _, old, _ = self.lost_cluster()
        (self.folder / "password").write_text("secret", "utf-8")
        new = self.plain_member()
        for member in (old, new):
            member.command += ["--password-file", self.folder / "password"]
        self.expect(self.restore(new, "--retire-old-cluster"), 0)
        old.launch()
        new.start("--bootstrap", f"{new.peer},{old.peer}")
        self.expect_end(old, "has retired")

    def test_bad_input_creates_nothing(self):
        new = self.plain_member()
        self.expect(self.restore(new), 2, "store.backup")
        self.file.write_text("text", "utf-8")
        self.expect(self.restore(new), 2, "store.backup")
        self.expect(self.restore(new, "--old-cluster", "12"), 2, "16 digits")
        self.expect(self.restore(new, "--old-cluster", "1" * 16), 2, "--retire-old-cluster")
        self.assertFalse(new.data.exists())

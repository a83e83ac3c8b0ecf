"""An `import` fails if its source changes meanwhile, and only then."""

from server.support.rescue import run
from server.support.servers import PATIENT
from server.support.transfer import Relay, TransferTest, fill, once, pipeline, url
from support.process import until

JOBS = [f"job-{n}" for n in range(200)]


class SourceTest(TransferTest):
    def with_jobs(self, server):
        pipeline(server.client(), [("RPUSH", "waiting", *JOBS), ("SET", "other", 1)])
        return server

    def import_while(self, source, action, login=""):
        """Acts once, after the import has begun to read the list of jobs."""
        relay = Relay(self, source, edit=once(b"job-0\r\n", action))
        return run("import", f"redis://{login}127.0.0.1:{relay.port}", self.file)

    def expire(self, server):
        until(lambda: not server.call("EXISTS", "brief") and server.call("DBSIZE") == 2, "expiry")


class Master(SourceTest):
    def test_a_trial_beside_a_worker_gives_its_notes_and_no_file(self):
        old = self.with_jobs(self.redis())
        old.call("GEOADD", "map", 1, 1, "a")
        done = self.import_while(old, lambda: old.call("RPOPLPUSH", "waiting", "active"))
        self.expect(done, 1, "has changed during the import (by 'rpoplpush')", "Stop all writers",
                    "Not supported", "The data needs", "No backup was saved")
        self.expect_only(None)

    def test_neither_a_script_nor_a_save_hides_a_write(self):
        old = self.with_jobs(self.redis())
        old.call("SAVE")
        commands = [("EVAL", "redis.call('LPOP', 'waiting')", 0), ("SAVE",)]
        self.expect(self.import_while(old, lambda: pipeline(old.client(), commands)), 1, "'lpop'")

    def test_readers_idle_workers_and_saves_change_nothing(self):
        old = self.with_jobs(self.redis())
        for commands in ([("RPOP", "none"), ("SETNX", "other", 2), ("PUBLISH", "news", 1)],
                         [("EVAL", "return redis.call('GET', 'other')", 0), ("SAVE",)]):
            done = self.import_while(old, lambda each=commands: pipeline(old.client(), each))
            self.expect(done, 0, "2 keys")

    def test_a_source_without_counters_is_refused(self):
        old = self.with_jobs(self.redis())
        relay = Relay(self, old, edit=lambda data: data.replace(b"rdb_changes", b"rdb_unknown")
                      .replace(b"cmdstat_", b"unknown_"))
        self.expect(run("import", url(relay), self.file), 1, "counts no writes")


class Replica(SourceTest):
    def setUp(self):
        super().setUp()
        self.master = self.with_jobs(self.redis("--repl-ping-replica-period", 1,
                                                "--repl-diskless-sync-delay", 0))
        self.replica = self.redis("--replicaof", "127.0.0.1", self.master.port)
        until(lambda: self.replica.info("replication")["master_link_status"] == "up", "the sync")

    def replicate(self, *command):
        pipeline(self.master.client(), [command, ("WAIT", 1, 0)])

    def test_keys_that_merely_expire_fail_no_import(self):
        for source in (self.master, self.replica):
            self.replicate("SET", "brief", 1, "PX", 1500)
            self.expect(self.import_while(source, lambda: self.expire(self.replica)), 0)
            self.assertEqual(self.restored().call("DBSIZE"), 2)

    def test_a_deletion_or_a_pop_at_the_master_fails_it(self):
        for command, text in ((("DEL", "other"), "key 'other'"), (("RPOP", "waiting"), "'rpop'")):
            self.replicate("SET", "other", 1)
            relay = Relay(self, self.replica, edit=once(b"job-199", lambda command=command:
                                                        self.replicate(*command)))
            self.expect(run("import", url(relay), self.file), 1, text)
            self.expect_only(None)

    def test_one_that_has_lost_its_master_is_refused(self):
        self.master.kill()
        until(lambda: self.replica.info("replication")["master_link_status"] == "down", "the loss")
        self.expect(run("import", url(self.replica), self.file), 1, "REPLICAOF NO ONE")


class Cluster(SourceTest):
    def work(self, member):
        pipeline(member.client(), [("LMOVE", "waiting", "active", "LEFT", "LEFT")] * 100)

    def test_its_snapshot_has_each_job_beside_a_worker(self):
        cluster = self.cluster(*PATIENT)
        old = self.with_jobs(cluster[0])
        self.expect(self.import_while(old, lambda: self.work(cluster[1])), 0)
        self.assertEqual([each.name for each in self.file.parent.iterdir()], [self.file.name])
        self.assertEqual(self.restored().call("LRANGE", "waiting", 0, -1), JOBS)

    def test_a_named_user_notices_a_worker_at_another_member(self):
        cluster = self.cluster(*PATIENT)
        old = self.with_jobs(cluster[0])
        until(lambda: old.call("ACL", "SETUSER", "reader", "on", ">secret", "~*", "+@all") == "OK",
              "version 5")
        relay = Relay(self, old, edit=once(b"job-0\r\n", lambda: self.work(cluster[1])))
        source = f"redis://reader:secret@127.0.0.1:{relay.port}"
        self.expect(run("import", "--no-users", source, self.file), 1, "has changed", "admin")
        source = f"redis://reader:secret@127.0.0.1:{old.port}"
        self.expect(run("import", "--no-users", source, self.file), 0, "3 keys")

    def test_values_beyond_its_limit_for_a_reply_arrive(self):
        old = self.single(*PATIENT, "--max-reply", "64KiB")
        fill(old, 12)
        pipeline(old.client(), [("SADD", "large", f"{n:30000}") for n in range(10)])
        self.expect(run("import", url(old), self.file), 0, "13 keys")
        self.assertEqual(self.restored().call("SCARD", "large"), 10)

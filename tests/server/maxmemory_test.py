"""The cluster's memory limit and eviction, as an operator sees them."""

from server.support.http import WatchedTest
from server.support.rescue import RescueTest, logged, run
from server.support.servers import PATIENT, STEADY
from server.support.transfer import pipeline
from support.process import until

FLAG, LIMIT, PAGES = 4 << 20, 100_000, 2000
SETTINGS = {"maxmemory-databases": "1", "maxmemory-policy": "allkeys-lru", "maxmemory": str(LIMIT)}


def settings(member):
    member.call("EXISTS", "nothing")  # so it has applied all that was written before
    return {name: member.call("CONFIG", "GET", name)[1] for name in SETTINGS}


class FullStore(RescueTest):
    def test_deadlines_of_fields_do_not_grow_it(self):
        member = self.single("--max-memory", LIMIT, *PATIENT)
        fields = range(LIMIT // 10)
        member.call("HSET", "hash", *(word for field in fields for word in (field, "x")))
        full = member.call("MEMORY", "USAGE", "hash")
        self.assertGreater(full, LIMIT)
        reply = member.call("HEXPIRE", "hash", 999, "FIELDS", 10, *fields[:10])
        self.assertRegex(str(reply), "^-OOM")
        self.assertEqual(member.call("MEMORY", "USAGE", "hash"), full)


class MaxMemory(WatchedTest, RescueTest):
    def test_a_lowered_limit_evicts_everywhere_lasts_and_can_be_undone(self):
        self.secret = self.folder / "admin"
        self.secret.touch(0o600)
        self.secret.write_text("boss-secret\n")
        self.members = self.cluster("--max-memory", FLAG, "--admin-password-file", self.secret,
                                    "--log-format", "json", *PATIENT, *STEADY)
        self.home = self.members.followers()[0]
        pipeline(self.home.client(), [
            ("RPUSH", "jobs", "job"), ("SET", "lease", 1, "PX", 1), ("SELECT", 1),
            *(("SET", page, "x" * 100) for page in range(PAGES))])
        kept = self.lower_the_limit()
        for member in self.members:
            self.check_reports(member, kept)
        self.check_restart()
        self.check_backup(kept)
        self.check_full_memory()
        self.check_default()

    def configure(self, name, value):
        self.assertRegex(self.home.call("CONFIG", "SET", name, value), "^-NOPERM")
        pipeline(self.home.client(), [("AUTH", "boss-secret"), ("CONFIG", "SET", name, value)])

    def lower_the_limit(self):
        """No client writes afterwards. Returns the number of pages that are left."""
        self.assertEqual(self.home.call("CONFIG", "SET", "notify-keyspace-events", "Ee"), "OK")
        listener = self.home.client()
        listener.call("SUBSCRIBE", "__keyevent@1__:evicted")
        for name, value in SETTINGS.items():
            self.configure(name, value)
        until(lambda: int(self.home.info("memory")["used_memory"]) <= LIMIT, "eviction")
        _, kept = pipeline(self.home.client(), [("SELECT", 1), ("KEYS", "*")])
        evicted = [listener.read().plain()[2] for _ in range(PAGES - len(kept))]
        self.assertCountEqual(map(int, kept + evicted), range(PAGES))
        return len(kept)

    def check_reports(self, member, kept):
        self.assertEqual(settings(member), SETTINGS)
        info = member.info("all")
        expected = {"maxmemory": str(LIMIT), "maxmemory_source": "cluster", "expired_keys": "1",
                    "maxmemory_policy": "noeviction", "evicted_keys": str(PAGES - kept)}
        self.assertEqual({name: info[name] for name in expected}, expected)
        _, of_cache = pipeline(member.client(), [("SELECT", 1), ("INFO", "memory")])
        self.assertIn("maxmemory_policy:allkeys-lru", of_cache)
        used = int(info["used_memory"])
        self.assertGreater(used, 0.99 * LIMIT)
        self.shows(member, {
            "raftlab_data_limit_bytes": LIMIT, "raftlab_data_bytes": used,
            "raftlab_data_evictable_bytes": used - member.call("MEMORY", "USAGE", "jobs"),
            "raftlab_evicted_keys_total": PAGES - kept, "raftlab_expired_keys_total": 1})
        logged(member, '"memoryLimitChanged"')
        self.assertNotIn("memoryNearlyFull", member.run.log.read_text())

    def check_restart(self):
        """One member starts from a snapshot, and the others from their logs."""
        pipeline(self.home.client(), [("AUTH", "boss-secret"), ("RAFT", "SNAPSHOT")])
        for member in self.members:
            member.kill()
        for member in self.members:
            member.start()
        for member in self.members:
            self.assertEqual(settings(member), SETTINGS)
            logged(member, f"of {LIMIT} bytes overrides this member's --max-memory of {FLAG} bytes")

    def check_backup(self, kept):
        file = self.folder / "backup"
        self.expect(run("admin", "--server", f"127.0.0.1:{self.home.port}",
                        "--admin-password-file", self.secret, "backup", file), 0)
        self.assertEqual(settings(self.plain_member().start("--restore", file)), SETTINGS)
        real = self.redis()
        self.expect(run("export", file, f"redis://127.0.0.1:{real.port}"), 0,
                    f"Wrote {kept + 1} keys")
        # Redis would evict from all databases.
        self.assertEqual(real.info("memory")["maxmemory_policy"], "noeviction")

    def check_full_memory(self):
        self.assertEqual(self.home.call("RPUSH", "jobs", "x" * LIMIT), 2)
        for member in self.members:
            self.assertRegex(member.call("RPUSH", "jobs", "more"), "^-OOM")
            logged(member, '"memoryNearlyFull"')

    def check_default(self):
        self.configure("maxmemory", "default")
        for length, member in enumerate(self.members, 3):
            self.assertEqual(member.call("RPUSH", "jobs", "more"), length)
            self.assertEqual(settings(member), SETTINGS | {"maxmemory": str(FLAG)})
            self.assertEqual(member.info("memory")["maxmemory_source"], "flag")
            logged(member, f"--max-memory of {FLAG} bytes applies again")

"""An `export` gives all of the data, or fails and leaves its target as it was."""

import contextlib
import signal
import unittest

from server.support.rescue import run
from server.support.servers import PATIENT
from server.support.transfer import (FAKETIME, Relay, TransferTest, fill, once, pipeline, shifted,
                                     url)
from support.marks import mark
from support.process import PATIENCE

MIB = 1 << 20
REMOVED = "has removed all that it wrote"
FIRST_PUSH = rb"(?m)^:\d{4}\r"  # the reply has the length of the list


def in_database(server, number, *commands):
    with server.connect() as client:
        return pipeline(client, [("SELECT", number), *commands])[-1]


def used(server):
    return int(server.info("memory")["used_memory"])


class ExportTest(TransferTest):
    def undo(self, target):
        return run("export", "--databases", "0:9", self.file, url(target))

    def with_jobs(self, count, size, *flags):
        member = self.single(*PATIENT, *flags)
        pipeline(member.client(), [("RPUSH", "jobs", f"{n:{size}}") for n in range(count)])
        self.back_up(member)
        return member

    def expect_copy(self, member, *read):
        self.assertTrue(in_database(member, 9, read) == member.call(*read), read[:2])


class Sizes(ExportTest):
    def test_the_largest_bitmap(self):
        member = self.single(*PATIENT)
        self.assertEqual(member.call("SETBIT", "bitmap", 15 * MIB * 8 - 1, 1), 0)
        self.back_up(member)
        self.expect(self.undo(member), 0, "Wrote 1 key")
        self.expect_copy(member, "GET", "bitmap")

    def test_many_jobs_under_small_limits(self):
        member = self.with_jobs(300, 10_000, "--max-request", "1MiB", "--max-reply", "16KiB")
        self.expect(self.undo(member), 0, "Wrote 1 key")
        for index in range(300):
            self.expect_copy(member, "LINDEX", "jobs", index)

    def test_the_same_for_a_user_of_one_database(self):
        member = self.with_jobs(300, 10_000, "--max-request", "1MiB")
        member.call("ACL", "SETUSER", "team", "on", ">secret", "~*", "+@all", "-@admin", "db=9")
        login = f"redis://team:secret@127.0.0.1:{member.port}"
        self.expect(run("export", "--databases", "0:9", self.file, login), 0, "Wrote 1 key")

    def test_elements_and_names_that_fill_a_request(self):
        member, name = self.single(*PATIENT, "--max-request", "1MiB"), "n" * 1000
        pipeline(member.client(), [("XADD", "log", "*", "f", "x" * (MIB - 51)),
                                   ("RPUSH", "l", "y" * (MIB - 34)), ("RENAME", "l", name)])
        self.back_up(member)
        self.expect(self.undo(member), 0, "Wrote 2 keys")
        self.expect_copy(member, "XRANGE", "log", "-", "+")
        self.expect_copy(member, "LINDEX", name, 0)
        self.expect_copy(member, "DBSIZE")

    def test_a_value_beyond_the_limit_of_the_target_is_refused_first(self):
        self.with_jobs(1, 2 * MIB)
        for target, setting in ((self.single("--max-request", "1MiB"), "--max-request"),
                                (self.redis("--proto-max-bulk-len", "1mb"), "proto-max-bulk-len")):
            self.expect(self.undo(target), 1, "key 'jobs'", setting, "Nothing was written")


class Room(ExportTest):
    def test_a_copy_that_does_not_fit_takes_no_memory_and_one_that_just_fits_arrives(self):
        member = self.with_jobs(7000, 1000)
        before = used(member)
        member.call("CONFIG", "SET", "maxmemory", 2 * before - 1)
        self.expect(self.undo(member), 1, "does not fit", "Nothing was written")
        self.assertEqual(used(member), before)
        member.call("CONFIG", "SET", "maxmemory", 2 * before)
        self.expect(self.undo(member), 0)
        self.expect_copy(member, "LRANGE", "jobs", 0, -1)

    def test_it_makes_a_cluster_evict_no_key(self):
        member = self.with_jobs(7000, 1000)
        in_database(member, 1, *(("SET", n, f"{n:1000}") for n in range(7000)))
        for databases in ("1", "1,9"):
            member.call("CONFIG", "SET", "maxmemory", used(member) * 5 // 4,
                        "maxmemory-databases", databases, "maxmemory-policy", "allkeys-lru")
            self.expect(self.undo(member), 1, "does not fit", "Nothing was written")
            self.assertEqual(member.info("stats")["evicted_keys"], "0")

    def test_it_neither_fills_a_redis_nor_makes_it_evict(self):
        member = self.single(*PATIENT)
        fill(member, 10_000)
        self.back_up(member)
        new = self.redis("--maxmemory-policy", "allkeys-lru")
        fill(new, 100, databases=(1,))
        new.call("CONFIG", "SET", "maxmemory", used(new) + 2 * MIB)
        self.expect(self.undo(new), 2, "could evict other keys")
        new.call("CONFIG", "SET", "maxmemory-policy", "noeviction")
        self.expect(self.undo(new), 1, "does not fit", REMOVED)
        self.assertEqual(list(new.info("keyspace")), ["db1"])
        new.call("CONFIG", "SET", "maxmemory", used(new) + 20 * MIB)
        self.expect(self.undo(new), 0, "Wrote 10000 keys")


class Meanwhile(ExportTest):
    def test_the_target_evicts_a_list(self):
        member = self.with_jobs(7000, 1000)
        member.call("CONFIG", "SET", "maxmemory", 3 * used(member), "maxmemory-databases", "1,9",
                    "maxmemory-policy", "allkeys-lru")

        def flood():
            in_database(member, 1, *(("SET", n, "x" * MIB) for n in range(30)), ("FLUSHDB",))
        done = self.undo(Relay(self, member, edit=once(FIRST_PUSH, flood)))
        self.expect(done, 1, "key 'jobs' in database 9", "evicted", REMOVED)
        self.assertEqual(in_database(member, 9, ("DBSIZE",)), 0)

    def test_the_key_of_another_client_fails_it_and_stays(self):
        self.with_jobs(7000, 1000)
        new = self.redis()
        intrude = once(FIRST_PUSH, lambda: in_database(new, 9, ("SET", "theirs", 1)))
        self.expect(self.undo(Relay(self, new, edit=intrude)), 1, "have added 1 key")
        self.assertEqual(in_database(new, 9, ("KEYS", "*")), ["theirs"])

    def test_the_job_of_another_client_in_an_exported_list_stays(self):
        self.with_jobs(7000, 1000)
        new = self.redis()
        intrude = once(FIRST_PUSH, lambda: in_database(new, 9, ("LPUSH", "jobs", "theirs")))
        self.expect(self.undo(Relay(self, new, edit=intrude)), 1, "save its data", "FLUSHDB")
        self.assertEqual(in_database(new, 9, ("LINDEX", "jobs", 0)), "theirs")

    def test_it_cleans_up_over_a_new_connection(self):
        member, new = self.single(*PATIENT), self.redis()
        fill(member, 3000)
        self.back_up(member)
        relay = Relay(self, new, 40_000, returns=True)
        relay.cut.set()
        self.expect(self.undo(relay), 1, "No reply", REMOVED)
        self.assertEqual(new.info("keyspace"), {})

    def test_it_cleans_up_after_a_signal(self):
        member = self.with_jobs(7000, 1000)
        for how in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            children = []
            stop = once(FIRST_PUSH, lambda children=children, how=how: children[0].send_signal(how))
            children.append(self.begin("export", "--databases", "0:9", self.file,
                                       url(Relay(self, member, edit=stop))))
            self.assertEqual(children[0].wait(PATIENCE), 130)
            self.assertIn(REMOVED.encode(), children[0].stderr.read())
            self.assertEqual(in_database(member, 9, ("DBSIZE",)), 0)


@mark(sanitizers=False)  # libfaketime and a sanitizer cannot share a process
@unittest.skipUnless(FAKETIME, "libfaketime is missing (Debian: apt-get install libfaketime)")
class Clocks(ExportTest):
    @contextlib.contextmanager
    def member_off_by(self, hours):
        member = self.plain_member()
        member.command = [*shifted(hours), *member.command]
        yield member.start()
        member.stop()  # libfaketime cleans up only after a clean stop

    def test_keys_and_fields_keep_their_ttls_whichever_clock_is_wrong(self):
        for old_hours, new_hours in ((0, 48), (0, -48), (48, 0)):
            with (self.subTest(old=old_hours, new=new_hours), self.member_off_by(old_hours) as old,
                  self.member_off_by(new_hours) as new):
                pipeline(old.client(), [*(("SET", n, n, "EX", 36_000) for n in range(1000)),
                                        ("HSETEX", "h", "EX", 36_000, "FIELDS", 1, "f", "v")])
                self.back_up(old)
                self.expect(self.undo(new), 0, "Wrote 1001 keys")
                self.assertEqual(in_database(new, 9, ("DBSIZE",)), 1001)
                left = [in_database(new, 9, ("TTL", 7)),
                        *in_database(new, 9, ("HTTL", "h", "FIELDS", 1, "f"))]
                self.assertEqual([round(each / 3600) for each in left], [10, 10])

    def test_a_user_without_the_time_moves_no_ttl(self):
        member = self.single(*PATIENT)
        member.call("SET", "lease", 1, "EX", 36_000)
        member.call("ACL", "SETUSER", "team", "on", ">secret", "~*", "+@all", "-time")
        self.back_up(member)
        login = f"redis://team:secret@127.0.0.1:{member.port}"
        self.expect(run("export", "--databases", "0:9", self.file, login), 1, "+time")
        self.expect(run("import", "--no-users", login, self.file), 1, "+time")

    def test_an_import_keeps_them_too(self):
        for hours in (48, -48):
            with self.subTest(hours), self.member_off_by(hours) as old:
                old.call("SET", "lease", 1, "EX", 36_000)
                self.expect(run("import", url(old), self.file), 0)
                self.assertEqual(round(self.restored().call("TTL", "lease") / 3600), 10)

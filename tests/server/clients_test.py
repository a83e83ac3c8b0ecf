"""Stock clients at the leader, at a follower, and across the leader's death."""

import concurrent.futures
import csv
import subprocess
import threading

from server.support.servers import PATIENT, Run, ServerTest, encode, needs
from support.marks import mark
from support.process import PATIENCE, until
from support.programs import module

MARK = mark(computes=True)
redis = module("redis")


class Clients(ServerTest):
    def setUp(self):
        super().setUp()
        self.members = self.cluster(*PATIENT)
        self.leader = self.members.leader()
        self.follower, self.witness = self.members.followers()

    def count(self, key):
        return int(self.witness.call("GET", key) or 0)

    def await_progress(self, *keys):
        for key in keys:
            goal = self.count(key) + 10
            until(lambda: self.count(key) >= goal, f"increments of {key}")

    def assert_counted(self, key, replies, unanswered):
        """No increment has been lost or doubled. At most `unanswered` have happened besides."""
        self.assertEqual(replies, list(range(1, len(replies) + 1)))
        self.assertIn(self.count(key) - len(replies), range(unanswered + 1))


@mark(sanitizers=False)
class Tools(Clients):
    def command(self, program, member, *words):
        return [needs(program, "redis-tools"), "-p", str(member.port), *map(str, words)]

    def tool(self, program, member, *words, typed=b""):
        done = subprocess.run(self.command(program, member, *words), input=typed, check=False,
                              capture_output=True, timeout=PATIENCE)
        # They warn if COMMAND DOCS or CONFIG GET fails.
        self.assertEqual((done.returncode, done.stderr), (0, b""), done.stdout)
        return done.stdout.decode()

    def background(self, program, member, *words):
        log = self.next_log()
        with log.open("w") as output:
            child = subprocess.Popen(self.command(program, member, *words), stdout=output,
                                     stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.processes.append(Run(child, log, asked_to_end=True))
        return self.processes[-1]

    def use_cli(self, member):
        def cli(*words, typed=b""):
            return self.tool("redis-cli", member, *words, typed=typed)

        self.assertEqual(cli("flushall"), "OK\n")
        self.assertEqual(cli("-x", "set", "x", typed=b"a\r\n\0"), "OK\n")
        self.assertEqual(self.witness.call("GET", "x"), "a\r\n\0")
        self.assertEqual(cli("-3", "--no-raw", "mget", "x", "y"), '1) "a\\r\\n\\x00"\n2) (nil)\n')
        self.assertEqual(cli(typed=b"multi\nincr n\nincr n\nexec\n"), "OK\nQUEUED\nQUEUED\n1\n2\n")
        self.assertEqual(cli("eval", "return redis.call('incr', KEYS[1])", 1, "n"), "3\n")
        self.assertIn("ERR value is not an integer", cli("incr", "x"))
        self.assertIn("raft_role:", cli("-3", "info", "raft"))
        self.assertIn("Writes a value", cli("help", "set"))
        keys = [f"key:{number}" for number in range(500)]
        self.assertIn("errors: 0, replies: 500",
                      cli("--pipe", typed=b"".join(encode("SET", key, 1) for key in keys)))
        self.assertCountEqual(cli("--scan", "--pattern", "key:*").split(), keys)

    def use_benchmark(self, member, *flags):
        member.call("FLUSHALL")
        printed = self.tool("redis-benchmark", member, "-t", "set,get,incr,mset", "-n", 800,
                            "--csv", *flags)
        self.assertEqual([row["test"] for row in csv.DictReader(printed.splitlines())],
                         ["SET", "GET", "INCR", "MSET (10 keys)"])
        self.assertEqual(self.count("counter:__rand_int__"), 800)

    def test_they_work_at_the_leader_and_at_a_follower(self):
        for member in (self.leader, self.follower):
            self.use_cli(member)
            for flags in ([], ["-3"], ["-P", 16]):
                self.use_benchmark(member, *flags)

    def test_no_acknowledged_write_is_lost_with_the_leader(self):
        self.assertEqual(self.tool("redis-cli", self.leader, "set", "lock", "a", "nx"), "OK\n")
        counters = {key: self.background("redis-cli", member, "-r", 10**6, "-i", 0.001, "incr", key)
                    for key, member in (("leader", self.leader), ("follower", self.follower))}
        self.await_progress(*counters)
        loads = {key: self.background("redis-benchmark", self.follower, "-q", "-c", 4, *flags,
                                      "-n", count, "incr", key)
                 for key, count, flags in (("plain", 4000, []), ("resp3", 4000, ["-3"]),
                                           ("pipelined", 48_000, ["-P", 16]))}
        until(lambda: all(map(self.count, loads)), "the loads")
        self.leader.kill()
        self.await_progress("follower")
        self.assertEqual([load.child.wait(PATIENCE) for load in loads.values()], [0, 0, 0])
        self.assertEqual([*map(self.count, loads)], [4000, 4000, 48_000])
        counters["follower"].child.kill()
        for key, counter in counters.items():
            counter.child.wait(PATIENCE)
            self.assert_counted(key, [*map(int, counter.log.read_text().split())], unanswered=1)
        self.assertEqual(self.tool("redis-cli", self.follower, "set", "lock", "b", "nx"), "\n")


@mark(threads=True, computes=False)
class Python(Clients):
    def client(self, member):
        return self.enterContext(redis.Redis("127.0.0.1", member.port, decode_responses=True,
                                             socket_timeout=PATIENCE))

    def use_commands(self, client):
        self.assertTrue(client.flushall())
        self.assertTrue(client.set("x", "ä", ex=1000))
        self.assertIsNone(client.set("x", "b", nx=True))
        self.assertEqual(client.mget("x", "y"), ["ä", None])
        self.assertIn(client.ttl("x"), range(1, 1001))
        self.assertEqual(client.incrbyfloat("f", 1.5), 1.5)
        self.assertCountEqual(client.scan_iter(), ["x", "f"])
        self.assertEqual(client.info()["role"], "master")
        self.assertEqual(client.command()["get"]["arity"], 2)
        self.assertTrue(client.client_setname("test"))
        self.assertEqual(client.client_getname(), "test")
        self.assertEqual(client.client_info()["name"], "test")
        self.assertIn("client|list", [each["cmd"] for each in client.client_list()])
        self.assertRaisesRegex(redis.ResponseError, "not an integer", client.incr, "x")
        for transaction in (True, False):
            pipeline = client.pipeline(transaction).set("n", 1).incr("n").get("n").delete("n")
            self.assertEqual(pipeline.execute(), [True, 2, "2", 1])

    def watching(self, client, key):
        """A transaction that is ready to double the key's value."""
        pipeline = self.enterContext(client.pipeline())
        pipeline.watch(key)
        value = int(pipeline.get(key))
        pipeline.multi()
        return pipeline.set(key, 2 * value)

    def use_lock(self, lock, rival):
        """The lock is held."""
        self.assertTrue(lock.owned())
        self.assertFalse(rival.acquire(blocking=False))
        self.assertTrue(lock.extend(1000))
        self.assertTrue(lock.reacquire())
        lock.release()
        self.assertTrue(rival.acquire(blocking=False))
        self.assertFalse(lock.owned())
        rival.release()

    def test_it_works_at_the_leader_and_at_a_follower(self):
        other = self.client(self.witness)
        for client in map(self.client, (self.leader, self.follower)):
            self.use_commands(client)
            other.set("n", 1)
            self.assertEqual(self.watching(client, "n").execute(), [True])
            overtaken = self.watching(client, "n")
            self.assertEqual(other.incr("n"), 3)
            self.assertRaises(redis.WatchError, overtaken.execute)
            self.assertEqual(client.get("n"), "3")
            lock = client.lock("lock", timeout=1000)
            self.assertTrue(lock.acquire(blocking=False))
            self.use_lock(lock, other.lock("lock", timeout=1000))

    def test_a_lock_and_a_watch_outlive_the_leader(self):
        at_leader, at_follower, other = map(self.client, (self.leader, self.follower, self.witness))
        locks = [at_leader.lock("a", timeout=1000), at_follower.lock("b", timeout=1000)]
        self.assertEqual([lock.acquire(blocking=False) for lock in locks], [True, True])
        other.mset({"kept": 1, "changed": 1})
        kept, changed = self.watching(at_follower, "kept"), self.watching(at_follower, "changed")
        at_leader.set("changed", 1)
        self.leader.kill()
        self.assertEqual(kept.execute(), [True])
        self.assertRaises(redis.WatchError, changed.execute)
        self.use_lock(locks[1], other.lock("b"))
        self.assertFalse(other.lock("a").acquire(blocking=False))
        self.leader.start()
        self.use_lock(locks[0], other.lock("a"))

    def test_no_acknowledged_write_is_lost_with_the_leader(self):
        is_over = threading.Event()

        def increment(key, member, at_once):
            client, replies = self.client(member), []
            try:
                while not is_over.is_set():
                    pipeline = client.pipeline(transaction=key == "transaction")
                    for _ in range(at_once):
                        pipeline.incr(key)
                    replies += pipeline.execute() if at_once > 1 else [client.incr(key)]
            except redis.ConnectionError:
                self.assertIs(member, self.leader)
            return replies

        work = {"leader": (self.leader, 1), "plain": (self.follower, 1),
                "pipeline": (self.follower, 5), "transaction": (self.follower, 5)}
        with concurrent.futures.ThreadPoolExecutor(len(work)) as pool:
            results = {key: pool.submit(increment, key, *how) for key, how in work.items()}
            try:
                self.await_progress(*work)
                self.leader.kill()
                self.await_progress("plain", "pipeline", "transaction")
            finally:
                is_over.set()
        for key, result in results.items():
            self.assert_counted(key, result.result(), unanswered=1 if key == "leader" else 0)

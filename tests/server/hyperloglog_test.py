"""HyperLogLogs and small sets of integers, beside a real Redis."""

from server.support.servers import ServerTest


class BesideRedis(ServerTest):
    def setUp(self):
        super().setUp()
        self.ours, self.theirs = self.single().client(), self.redis().client()

    def both(self, *words):
        reply = self.ours.typed(*words)
        self.assertEqual(reply, self.theirs.typed(*words), words[:3])
        return reply

    def test_the_counts_are_equal_and_each_reads_the_others_values(self):
        encodings, added = set(), 0
        for step in (0, 1, 1, 5, 50, 300, 1000, 1000, 5000, 40_000, 100_000):
            self.both("PFADD", "all", *(f"user{'-' * (n % 19)}{n}" for n in range(added + step)))
            self.both("PFADD", f"part{step}", *range(added, added + step))
            added += step
            count = self.both("PFCOUNT", "all")
            self.both("PFCOUNT", "all", f"part{step}", "missing")
            self.both("PFMERGE", "merged", f"part{step}", "missing")
            self.both("PFCOUNT", "merged")
            for source, target in ((self.ours, self.theirs), (self.theirs, self.ours)):
                value = source.typed("GET", "all").value
                encodings.add((source is self.ours, value[4]))
                target.call("SET", "copy", value)
                self.assertEqual(target.typed("PFCOUNT", "copy"), count)
        self.assertEqual(len(encodings), 4, "both have written both encodings")

    def test_other_values_get_the_errors_of_redis_and_a_deadline_stays(self):
        self.both("PFADD", "short", "a")
        self.both("EXPIRE", "short", 10**6)
        self.both("PFADD", "short", "b")
        self.both("PFMERGE", "short")
        self.assertGreater(self.ours.call("TTL", "short"), 0)
        self.both("APPEND", "short", "hello")
        self.both("SET", "text", "HYLL")
        self.both("LPUSH", "list", 1)
        for key in ("short", "text", "list"):
            self.assertEqual(self.both("PFCOUNT", key).kind, "-")
            self.assertEqual(self.both("PFMERGE", "to", key).kind, "-")

    def test_a_small_set_of_integers_comes_back_sorted(self):
        self.both("SADD", "a", *range(250, -250, -1))
        self.both("SADD", "b", 7, -3, 100)
        for words in (("SMEMBERS", "a"), ("SINTER", "a", "b"), ("SDIFF", "a", "b")):
            self.both(*words)

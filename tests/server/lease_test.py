"""--lease-reads, and the metric that counts each kind of read."""
from server.support.http import WatchedTest, metrics
from support.marks import mark
from support.process import until

MARK = mark(threads=True)


def batches_after_read(cluster, kind):
    leader = cluster.leader()
    leader.call("GET", "key")
    return metrics(leader)[f'raftlab_read_batches_total{{kind="{kind}"}}']


class LeaseReads(WatchedTest):
    def test_with_the_flag_a_lease_confirms_reads_and_every_member_sees_the_last_write(self):
        cluster = self.cluster("--lease-reads")
        until(lambda: batches_after_read(cluster, "lease") > 0, "a read by a lease")
        for member in cluster:
            count = cluster.leader().call("INCR", "key")
            self.assertEqual(int(member.call("GET", "key")), count)

    def test_without_the_flag_a_quorum_confirms_all_reads(self):
        cluster = self.cluster()
        until(lambda: batches_after_read(cluster, "quorum") > 0, "a read by a quorum")
        self.assertEqual(batches_after_read(cluster, "lease"), 0)

    def test_members_that_are_held_at_the_first_version_with_leases_grant_them(self):
        cluster = self.cluster("--lease-reads", "--max-version", 5)
        until(lambda: batches_after_read(cluster, "lease") > 0, "a read by a lease")

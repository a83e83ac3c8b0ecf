"""SENTINEL, the advertised addresses, and the connections of a member that has no leader."""

import subprocess

from server.support.servers import PATIENT, STEADY, ServerTest, encode, paused
from support.process import PATIENCE, until

DISMISSAL = "closes its clients' connections"


def master_at(member, name="raftlab"):
    return member.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name)


def address_of(member):
    return ["127.0.0.1", str(member.port)]


def fields(words):
    return dict(zip(words[::2], words[1::2]))


def sentinels_at(member):
    return {each["name"]: each for each in map(fields, member.call("SENTINEL", "SENTINELS",
                                                                   "raftlab"))}


def rest_of(client):
    """The replies up to the end of the connection."""
    replies = []
    while client.input.peek(1):
        replies.append(client.read().plain())
    return replies


class Answers(ServerTest):
    def test_each_member_names_the_leader_and_the_other_members(self):
        cluster = self.cluster(*PATIENT, "--election-timeout", "1s")
        leader = cluster.leader()
        for member in cluster:
            others = {f"127.0.0.1:{each.port}" for each in cluster if each is not member}
            until(lambda: set(sentinels_at(member)) == others, "the other members' addresses")
            self.assertEqual(master_at(member), address_of(leader))
            for name, other in sentinels_at(member).items():
                self.assertEqual((f"{other['ip']}:{other['port']}", other["flags"]),
                                 (name, "sentinel"))
        master = {"name": "raftlab", "ip": "127.0.0.1", "port": str(leader.port), "flags": "master",
                  "role-reported": "master", "config-epoch": leader.info()["raft_term"],
                  "num-slaves": "0", "num-other-sentinels": "2", "quorum": "2"}
        client = cluster.followers()[0].client()
        self.assertEqual(fields(client.call("SENTINEL", "MASTER", "raftlab")), master)
        self.assertEqual([*map(fields, client.call("SENTINEL", "MASTERS"))], [master])
        client.call("HELLO", 3)
        self.assertEqual(client.call("sentinel", "master", "raftlab"), master)
        self.assertEqual(client.call("sentinel", "masters"), [master])
        for word in ("REPLICAS", "SLAVES"):
            self.assertEqual(client.call("SENTINEL", word, "raftlab"), [])

    def test_it_needs_the_password_and_the_right_name(self):
        member = self.single("--sentinel-name", "my-store", password="secret")
        self.assertEqual(master_at(member, "my-store"), address_of(member))
        self.assertIsNone(master_at(member))
        for word in ("MASTER", "SENTINELS", "REPLICAS", "CKQUORUM", "FAILOVER"):
            self.assertRegex(member.call("SENTINEL", word, "raftlab"),
                             "^-ERR No such master with that name.*'my-store'")
        self.assertRegex(member.call("SENTINEL", "MASTER"), "^-ERR wrong number of arguments")
        self.assertRegex(member.call("SENTINEL", "REMOVE", "my-store"), "^-ERR unknown subcomm")
        self.assertRegex(member.call("EVAL", "return redis.call('SENTINEL', 'MASTERS')", 0), "^-")
        member.password = None
        self.assertRegex(member.call("SENTINEL", "MASTERS"), "^-NOAUTH")

    def test_it_answers_under_version_1(self):
        member = self.single("--max-version", 1)
        self.assertEqual(master_at(member), address_of(member))

    def test_the_loss_of_a_master_is_announced_and_a_mere_transfer_is_not(self):
        cluster = self.cluster(*PATIENT, "--election-timeout", "500ms")
        first, (second, third) = cluster.leader(), cluster.followers()
        until(lambda: len(sentinels_at(third)) == 2, "the other members' addresses")
        switches, downs, all_channels = third.client(), third.client(), third.client()
        switches.call("SUBSCRIBE", "+switch-master", "mark")
        switches.read()
        downs.call("PSUBSCRIBE", "[-+]sdown")
        all_channels.call("PSUBSCRIBE", "*")
        # A member notes its leader at a tick. This timeout outlasts one.
        self.assertIsNone(third.call("BLPOP", "none", 0.3))
        number = int(second.info()["raft_id"])
        until(lambda: first.call("RAFT", "TRANSFER", number) == number, "a transfer")
        self.assertIsNone(third.call("BLPOP", "none", 0.3))
        third.call("PUBLISH", "mark", 1)
        self.assertEqual(switches.read().plain(), ["message", "mark", "1"])

        first.kill()
        lost = f"raftlab 127.0.0.1 {first.port}"
        self.assertEqual(switches.read().plain(),
                         ["message", "+switch-master", f"{lost} 127.0.0.1 {second.port}"])
        self.assertEqual(downs.read().plain()[2:], ["+sdown", f"master {lost}"])
        self.assertIn("s_down", sentinels_at(third)[f"127.0.0.1:{first.port}"]["flags"])
        third.call("PUBLISH", "mark", 2)
        self.assertEqual([all_channels.read().plain()[3] for _ in range(2)], ["1", "2"])

    def test_a_leader_with_a_higher_priority_is_announced(self):
        cluster = self.cluster(*PATIENT, *STEADY)
        far, (near, asked) = cluster.leader(), cluster.followers()
        near.stop()
        until(lambda: len(sentinels_at(asked)) >= 1, "the leader's address")
        switches = asked.client()
        switches.call("SUBSCRIBE", "+switch-master")
        near.start("--priority", 1)
        self.assertEqual(switches.read().plain()[2],
                         f"raftlab 127.0.0.1 {far.port} 127.0.0.1 {near.port}")


class Advertised(ServerTest):
    def test_members_tell_each_other_names_and_ipv6_addresses(self):
        cluster = self.cluster(*PATIENT)
        told = {"store.example:6379": ["store.example", "6379"],
                "[2001:db8::1]:7001": ["2001:db8::1", "7001"]}
        for member, address in zip(cluster, told):
            member.kill()
            member.start("--advertise", address)
        asked = cluster[2]
        until(lambda: {name: [each["ip"], each["port"]]
                       for name, each in sentinels_at(asked).items()} == told, "the new addresses")
        for number, address in enumerate(told.values(), 1):
            until(lambda: asked.call("RAFT", "TRANSFER", number) == number
                  and master_at(asked) == address, f"the master at {address}")

    def test_the_default_is_listen_with_the_host_of_peer_for_a_wildcard(self):
        for listen, host in (("localhost", "localhost"), ("0.0.0.0", "127.0.0.1")):
            (self.folder / "password").write_text("secret\n")
            (self.folder / "password").chmod(0o600)
            member = self.member("--password-file", self.folder / "password")
            member.password = "secret"
            member.command[member.command.index("--listen") + 1] = f"{listen}:{member.port}"
            member.start()
            self.assertEqual(until(lambda: master_at(member), "a leader"), [host, str(member.port)])

    def test_bad_values_are_refused(self):
        for flag, value, why in (("--advertise", "0.0.0.0:7001", "0.0.0.0"),
                                 ("--advertise", "[::]:7001", "::"),
                                 ("--advertise", "store.example", "port"),
                                 ("--sentinel-name", "my store", "is not a valid name")):
            done = subprocess.run(self.member(flag, value).command, capture_output=True, text=True,
                                  timeout=PATIENCE, check=False)
            self.assertEqual(done.returncode, 2, value)
            self.assertRegex(done.stderr, f"(?i){flag}: .*{why}")


class WithoutALeader(ServerTest):
    def waiting_clients(self, member):
        idle, blocked, subscriber = member.client(), member.client(), member.client()
        self.assertEqual(idle.call("PING"), "PONG")
        until(lambda: subscriber.call("SUBSCRIBE", "news")[0] == "subscribe", "a subscription")
        blocked.send(encode("BLPOP", "jobs", 0))
        until(lambda: member.info("clients")["blocked_clients"] == "1", "a blocked client")
        return idle, blocked, subscriber

    def test_an_election_closes_nobody(self):
        cluster = self.cluster(*PATIENT)
        leader, member = cluster.leader(), cluster.followers()[0]
        idle, blocked, subscriber = self.waiting_clients(member)
        leader.kill()
        self.assertEqual(idle.call("LPUSH", "jobs", "a"), 1)
        self.assertEqual(blocked.read().plain(), ["jobs", "a"])
        self.assertEqual(idle.call("PUBLISH", "news", "b"), 1)
        self.assertEqual(subscriber.read().plain(), ["message", "news", "b"])
        self.assertNotIn(DISMISSAL, member.run.log.read_text())
        self.assertIn("is down has cut it short",
                      "".join(each.run.log.read_text() for each in cluster))

    def test_a_member_without_a_majority_does_not_wait_for_the_timeout(self):
        cluster = self.cluster("--timeout", "1h")
        member, others = cluster.leader(), cluster.followers()
        writer, *waiting = self.waiting_clients(member)
        with paused(*others):
            writer.send(encode("SET", "x", 1))
            self.assertRegex(rest_of(writer)[-1], "^-(UNKNOWN|CLUSTERDOWN) .*1 of 3 members")
            self.assertEqual([rest_of(each) for each in waiting], [[]] * 2)

    def test_a_pop_in_flight_outlasts_the_loss_of_the_majority(self):
        cluster = self.cluster("--timeout", "1h")
        member, others = cluster.leader(), cluster.followers()
        idle, worker = member.client(), member.client()
        self.assertEqual(idle.call("RPUSH", "jobs", "a"), 1)
        with paused(*others):
            worker.send(encode("BRPOP", "jobs", 0))
            self.assertEqual(rest_of(idle), [])
        self.assertEqual(worker.read().plain(), ["jobs", "a"])

    def test_clients_are_closed_after_their_errors_and_operators_stay(self):
        cluster = self.cluster("--timeout", "2s", "--election-timeout", "700ms")
        member, others = cluster.leader(), cluster.followers()
        waiting = self.waiting_clients(member)
        writer, backup = member.client(), member.client()
        self.assertIsInstance(backup.call("RAFT", "BACKUP"), int)
        earlier = member.run.log.read_text().count(DISMISSAL)  # a slow start may have had one
        with paused(*others):
            until(lambda: master_at(member) is None, "no master")
            writer.send(encode("SET", "x", 1) + encode("GET", "x"))
            self.assertEqual([rest_of(each) for each in waiting], [[]] * 3)
            self.assertRegex("\n".join(rest_of(writer)), "^-CLUSTERDOWN .*\n-CLUSTERDOWN .*$")
            self.assertEqual(backup.typed("RAFT", "BACKUP", "NEXT").kind, "$")

            operator, late, asker = member.client(), member.client(), member.client()
            late.send(encode("BLPOP", "jobs", 0))
            self.assertRegex("\n".join(rest_of(late)), "^-CLUSTERDOWN .*1 of 3 members answers")
            self.assertRegex(operator.call("PING"), "^-CLUSTERDOWN")
            self.assertIn("raft_leader:0", operator.call("INFO", "raft"))
            self.assertIn("s_down", fields(operator.call("SENTINEL", "MASTERS")[0])["flags"])
            self.assertIn("no leader", operator.call("RAFT", "STATUS"))
            asker.send(encode("SENTINEL", "MASTER", "raftlab") + encode("PING"))
            self.assertEqual([fields(each)["flags"] for each in rest_of(asker)],
                             ["s_down,master,disconnected"])
            self.assertEqual(member.run.log.read_text().count(DISMISSAL), earlier + 1)
        until(lambda: master_at(member), "a master")
        self.assertEqual(operator.call("SET", "x", 2), "OK")

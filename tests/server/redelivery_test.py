"""By default, no element of a blocking pop dies with a member or a connection.

The classes with twenty kills print how many jobs were lost, and how many ran twice.
"""

import base64
import concurrent.futures
import ctypes
import itertools
import json
import socket
import ssl
import struct
import subprocess

from server import queues_test
from server.queues_test import QueueTest
from server.support.rescue import RescueTest, logged, run
from server.support.servers import PATIENT, encode, paused
from support.marks import SLOW, THOROUGH, mark
from support.process import PATIENCE, ROOT, until

# More than the receiver's window holds, so its TCP acknowledges all only when it reads.
LARGE = "x" * (1 << 20)
# As under gVisor.
NO_SIOCOUTQ = """
#include <sys/syscall.h>
#include <unistd.h>
extern "C" int ioctl(int file, unsigned long request, void* value) {
  return request == 0x5411 ? -1 : syscall(SYS_ioctl, file, request, value);
}
"""


def parked(member):
    return int(member.info("memory")["parked_pops"])


def turn_off(member):
    until(lambda: member.call("CONFIG", "SET", "redelivery", "no") == "OK", "version 2")


class Replies(RescueTest):
    def stall(self, member):
        """Returns a client whose pop has happened, and whose reply is on its way."""
        client = member.client()
        client.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
        member.call("RPUSH", "jobs", LARGE)
        client.send(encode("BRPOP", "jobs", 0))
        until(lambda: parked(member) == 1, "a parked pop")
        return client

    def await_return(self, member):
        self.assertEqual(member.call("BRPOP", "jobs", PATIENCE - 1), ["jobs", LARGE])
        until(lambda: parked(member) == 0, "the release")
        self.assertEqual(member.call("EXISTS", "jobs"), 0)

    def deliver_twenty(self, member):
        member.call("RPUSH", "jobs", *range(20))
        workers = [member.client() for _ in range(20)]
        for worker in workers:
            worker.send(encode("BRPOP", "jobs", 0))
        self.assertCountEqual([int(each.read().plain()[1]) for each in workers], range(20))
        return workers

    def expect_none_returns(self, member):
        member.call("EXISTS", "jobs")  # so that it has applied its log
        until(lambda: parked(member) == 0, "the end of all parked pops")
        self.assertEqual(member.call("LLEN", "jobs"), 0)


class OneReply(Replies):
    def check_connections(self, member):
        client = self.stall(member)
        self.assertEqual(client.read().plain(), ["jobs", LARGE])
        until(lambda: parked(member) == 0, "the release")
        self.assertEqual(member.call("EXISTS", "jobs"), 0)
        self.stall(member).close()
        self.await_return(member)

    def test_a_reply_that_arrives_is_released_and_one_that_does_not_goes_back(self):
        self.check_connections(self.single(*PATIENT))

    def test_the_same_with_tls(self):
        key, certificate = self.folder / "key.pem", self.folder / "certificate.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=a",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out",
                        certificate], check=True, capture_output=True)
        member = self.member(*PATIENT, "--tls-certificate", certificate, "--tls-key", key)
        member.tls = ssl.create_default_context(cafile=certificate)
        self.check_connections(member.start())

    def test_a_restart_puts_it_back_from_the_log_or_a_snapshot(self):
        member = self.single(*PATIENT)
        for has_snapshot in (False, True):
            self.stall(member)
            if has_snapshot:
                self.assertIsInstance(member.call("RAFT", "SNAPSHOT"), int)
            member.kill()
            self.await_return(member.start())
            logged(member, "has undone 1 of the blocking pops")

    def test_a_clean_stop_repeats_no_job_that_has_arrived(self):
        member = self.single(*PATIENT)
        for _ in range(3):
            self.deliver_twenty(member)
            member.stop()
            self.expect_none_returns(member.start())

    def test_neither_does_a_clean_stop_of_all_members_at_once(self):
        members = self.cluster(*PATIENT)
        for choose in (members.leader, lambda: members.followers()[0]):
            workers = self.deliver_twenty(choose())
            with concurrent.futures.ThreadPoolExecutor(len(members)) as pool:
                list(pool.map(lambda each: each.stop(), members))
            for worker in workers:
                worker.close()
            for each in members:
                each.start()
            for each in members:
                self.expect_none_returns(each)

    def test_a_backup_has_it(self):
        member = self.single(*PATIENT)
        self.stall(member)
        backup = self.folder / "backup"
        self.expect(run("admin", "--server", f"127.0.0.1:{member.port}", "backup", backup), 0)
        self.await_return(self.plain_member().start("--restore", backup))

    def test_the_leader_puts_it_back_for_a_silent_member(self):
        members = self.cluster(*PATIENT)
        silent, other = members.followers()
        client = self.stall(silent)
        with paused(silent):
            self.await_return(other)
        # That is the price: the job runs twice.
        self.assertEqual(client.read().plain(), ["jobs", LARGE])
        self.assertEqual(silent.call("EXISTS", "jobs"), 0)


class WithoutRedelivery(Replies):
    def test_a_pop_that_gets_unknown_goes_back(self):
        members = self.cluster("--timeout", "1s", "--election-timeout", "2s")
        turn_off(members[0])
        for push, pop in (("RPUSH", "l", "job"), "BRPOP"), (("ZADD", "z", 1, "job"), "BZPOPMIN"):
            leader, followers = members.leader(), members.followers()
            self.assertEqual(leader.call(*push), 1)
            with paused(*followers):
                self.assertRegex(leader.call(pop, push[1], 0), "^-UNKNOWN")
            until(lambda: leader.call("SET", "after", 1) == "OK", "a write after the pop")
            self.assertEqual(followers[0].call(pop, push[1], PATIENCE - 1)[1], "job")

    def test_a_crash_repeats_no_job(self):
        member = self.single(*PATIENT)
        turn_off(member)
        self.deliver_twenty(member)
        member.kill()
        self.expect_none_returns(member.start())


@mark(sanitizers=False)
class WithoutSiocoutq(Replies):
    def test_the_clients_next_step_is_the_acknowledgement(self):
        member = self.member(*PATIENT)
        self.preload(member, NO_SIOCOUTQ)
        workers = self.deliver_twenty(member.start())
        self.assertEqual(parked(member), 20)
        for worker in workers[:10]:
            worker.close()
        for worker in workers[10:]:
            worker.call("PING")
        self.expect_none_returns(member)
        self.stall(member).close()
        self.assertEqual(member.call("BRPOP", "jobs", 0), ["jobs", LARGE])


@mark(tier=SLOW, sanitizers=False)
class VanishedMachine(Replies):
    def test_its_job_returns(self):
        member = self.single(*PATIENT)
        workers = [member.client() for _ in range(10)]
        for worker in workers:
            worker.send(encode("BRPOP", "jobs", 0))
        until(lambda: member.info("clients")["blocked_clients"] == "10", "the workers")
        attach_filter = 26
        drop_all = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))
        for worker in workers:
            worker.socket.setsockopt(socket.SOL_SOCKET, attach_filter,
                                     struct.pack("HP", 1, ctypes.addressof(drop_all)))
        member.call("RPUSH", "jobs", LARGE)
        self.await_return(member)


class TwentyKills:
    """For a QueueTest. Each member has a worker, and the members take turns at being killed.

    The jobs wait in a second list. Each round moves some to `queue`, and has its kill amid them.
    """

    JOBS = range(10_000)
    ROUND = len(JOBS) // 20
    MOVE = "for _ = 1, ARGV[1] do redis.call('RPOPLPUSH', 'later', KEYS[1]) end"

    def enqueue_all(self):
        self.copy_section(type(self).__name__)
        producer = self.start(self.producer)
        producer.child.stdin.write("".join(f"{job} 0\n" for job in self.JOBS).encode())
        for count in range(self.ROUND, len(self.JOBS) + 1, self.ROUND):
            until(lambda: self.home.call("LLEN", self.queue) >= count, f"{count} jobs")
        producer.asked_to_end = True
        producer.child.kill()
        self.home.call("RENAME", self.queue, "later")

    def start_worker(self):
        """At `home`. It has read its files when it waits for a job."""
        worker = self.start(self.copy_section(type(self).__name__))
        until(lambda: self.home.info("clients")["blocked_clients"] != "0", "a worker")
        return worker

    def kill_amid_jobs(self, member):
        with member.connect() as client:
            self.assertIsNone(client.call("EVAL", self.MOVE, 1, self.queue, self.ROUND))
            until(lambda: any(client.call("LLEN", self.queue) <= self.ROUND * 2 // 3
                              for _ in range(1000)), "a third of the jobs")
        member.kill()
        self.members.leader()
        member.start()
        self.await_no_keys([self.queue])

    def lost_jobs(self, redelivery):
        if not redelivery:
            turn_off(self.home)
        self.enqueue_all()
        workers = [self.start_worker() for self.home in self.members]
        for _, member in zip(self.JOBS[::self.ROUND], itertools.cycle(self.members)):
            self.kill_amid_jobs(member)
        until(lambda: parked(self.home) == 0, "the end of all parked pops")
        self.await_no_keys([self.queue])
        for worker in workers:
            worker.asked_to_end = True
            worker.child.terminate()
            worker.child.wait(PATIENCE)
        runs = self.runs()
        lost = set(self.JOBS) - set(runs) - self.kept_jobs()
        print(f"{type(self).__name__}, redelivery {'on' if redelivery else 'off'}: {len(lost)} of "
              f"{len(self.JOBS)} jobs lost, {runs.total() - len(runs)} further runs")
        return lost

    def kept_jobs(self):
        """The jobs that the library keeps in the store for a later run."""
        return set()


class LosesNone(TwentyKills):
    def test_none_is_lost_with_redelivery(self):
        self.assertEqual(self.lost_jobs(redelivery=True), set())

    def test_some_are_lost_without(self):
        self.assertNotEqual(self.lost_jobs(redelivery=False), set())


@mark(tier=SLOW, sanitizers=False, computes=True)
class Plain(LosesNone, QueueTest):
    queue = "jobs"

    def enqueue_all(self):
        self.home.call("LPUSH", "later", *self.JOBS)

    def start_worker(self):
        return self.start(f"python3 {ROOT}/tests/server/queues/pop.py {self.home.port}")


@mark(tier=THOROUGH, sanitizers=False, computes=True)
class Sidekiq(LosesNone, QueueTest):
    producer = "ruby produce.rb"
    queue = "queue:default"
    setUpClass = queues_test.Sidekiq.setUpClass


@mark(tier=THOROUGH, sanitizers=False, computes=True)
class Celery(TwentyKills, QueueTest):
    """Celery records a job in a second command, so a kill between the two loses the job."""

    producer = "python3 produce.py"
    queue = "celery"
    setUpClass = queues_test.Celery.setUpClass

    def kept_jobs(self):
        messages = [json.loads(each)[0] for each in self.home.call("HVALS", "unacked")]
        messages += map(json.loads, self.home.call("LRANGE", self.queue, 0, -1))
        return {json.loads(base64.b64decode(each["body"]))[0][0] for each in messages}

    def test_a_kill_loses_at_most_one_job_with_redelivery(self):
        self.assertLessEqual(len(self.lost_jobs(redelivery=True)), 20)

    def test_a_kill_loses_at_most_one_job_without(self):
        self.assertLessEqual(len(self.lost_jobs(redelivery=False)), 20)

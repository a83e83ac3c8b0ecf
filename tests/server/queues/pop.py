"""Four plain BRPOP workers at the member with this port. After SIGTERM, each ends its job."""

import signal
import sys
import threading
import time

import redis
from work import work

stopping = threading.Event()


def take_jobs():
    store = redis.Redis("127.0.0.1", int(sys.argv[1]))
    while not stopping.is_set():
        try:
            if popped := store.brpop("jobs", 0.2):
                work(int(popped[1]))
        except redis.RedisError:
            time.sleep(0.05)


signal.signal(signal.SIGTERM, lambda *_: stopping.set())
workers = [threading.Thread(target=take_jobs) for _ in range(4)]
for worker in workers:
    worker.start()
for worker in workers:
    worker.join()

"""For failover_test.py: a client keeps telling the round that it reads, and where."""

import sys
import time

import redis


def report(store):
    while True:
        try:
            seen = f"{int(store.get('round'))} {store.info('raft')['raft_id']}"
            store.set(f"seen:{sys.argv[1]}", seen)
        except redis.RedisError as error:
            print(repr(error), flush=True)
        time.sleep(0.05)

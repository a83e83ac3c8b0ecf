"""For unavailable_test.py: a client prints the rounds that reach it by one kind of command.

A subscriber survives only the errors that a restart of Redis causes. The others survive any, as the
guide demands.
"""

import os
import sys
import time

import redis
from redis.exceptions import RedisClusterException

CONNECTION_ERRORS = redis.ConnectionError, redis.TimeoutError, RedisClusterException


def follow(store):
    work = sys.argv[1]
    survived = CONNECTION_ERRORS if work == "subscribe" else (redis.RedisError, *CONNECTION_ERRORS)
    while True:
        try:
            if work == "subscribe":
                if isinstance(store, redis.RedisCluster):
                    store.nodes_manager.initialize()
                with store.pubsub() as channels:
                    channels.subscribe("rounds")
                    for message in channels.listen():
                        print(message["data"], flush=True)
            print(store.get("round") if work == "get" else store.blpop(os.environ["LIST"], 2),
                  flush=True)
        except survived as error:
            print(repr(error), flush=True)
        time.sleep(0.2)

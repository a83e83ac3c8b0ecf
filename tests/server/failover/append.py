"""For cluster_mode_test.py: a client adds numbers to a set, and notes the acknowledged ones."""

import itertools
import logging
import sys
import time

from redis.exceptions import RedisClusterException, RedisError


def append(store):
    logging.disable()  # redis-py logs a traceback for each attempt
    name = sys.argv[1]
    with open(f"{name}.acknowledged", "a", buffering=1) as notes:
        for number in itertools.count():
            try:
                store.sadd(name, number)
                notes.write(f"{number}\n")
            except (RedisError, RedisClusterException) as error:
                print(repr(error), flush=True)
            time.sleep(0.02)

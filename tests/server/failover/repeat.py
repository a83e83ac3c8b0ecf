"""Keeps enqueueing the number in the file `round`, by tasks.py of docs/server/queues.md."""

import pathlib
import time

import kombu.exceptions
import redis
import tasks

while True:
    try:
        tasks.enqueue(int(pathlib.Path("round").read_text("utf-8")))
    except (redis.RedisError, kombu.exceptions.OperationalError) as error:
        print(repr(error), flush=True)
    time.sleep(0.1)

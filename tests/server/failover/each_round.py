"""As repeat.py, but it enqueues each number once."""

import contextlib
import pathlib
import time

import redis
import tasks

last = 0
while True:
    number = int(pathlib.Path("round").read_text("utf-8"))
    if number != last:
        with contextlib.suppress(redis.RedisError):
            tasks.enqueue(number)
            last = number
    time.sleep(0.1)

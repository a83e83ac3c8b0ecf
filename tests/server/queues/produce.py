"""Enqueues a job for each input line `NUMBER DELAY`, by tasks.py of docs/server/queues.md."""

import sys

import tasks

results = [tasks.enqueue(*map(int, line.split())) for line in sys.stdin]
if hasattr(tasks, "app"):  # Celery publishes each result to the producer
    for result in results:
        result.get()

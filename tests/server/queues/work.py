"""The job of queues_test.py. Files in the current folder tell it to wait or to fail."""

import os
import time


def work(number):
    with open("runs", "a", encoding="utf-8") as runs:
        runs.write(f"{number}\n")
    while os.path.exists(f"hold-{number}"):
        time.sleep(0.01)
    if os.path.exists(f"fail-{number}"):
        os.remove(f"fail-{number}")
        raise RuntimeError("on purpose")

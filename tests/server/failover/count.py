"""For resending_test.py: for each input line `COUNTER TIMES`, a client writes so many times.

It notes each outcome in the file `outcomes`: the counter, and the reply unless the write failed.
"""

import sys

import example


def increment(counter, times):
    if times == 1:
        return [example.store.incr(counter)]
    pipeline = example.store.pipeline(transaction=False)
    for _ in range(times):
        pipeline.incr(counter)
    return pipeline.execute()


def write(counter, times):
    if hasattr(example, "enqueue"):
        return [example.enqueue(int(counter)).id]
    return increment(counter, times)


with open("outcomes", "a", buffering=1, encoding="utf-8") as outcomes:
    for name, count in map(str.split, sys.stdin):
        try:
            replies = write(name, int(count))
        except Exception as error:  # the libraries have no common class
            print(repr(error), flush=True)
            replies = [""] * int(count)
        outcomes.write("".join(f"{name} {reply}\n" for reply in replies))

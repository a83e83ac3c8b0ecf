"""For each key in its input, it prints the value that the cache of redis-py gives.

usage: python cache.py PORT
"""

import sys

import redis.cache

client = redis.Redis("127.0.0.1", int(sys.argv[1]), decode_responses=True, protocol=3,
                     cache_config=redis.cache.CacheConfig())
for line in sys.stdin:
    try:
        print(client.get(line.strip()), flush=True)
    except redis.RedisError:
        print("error", flush=True)

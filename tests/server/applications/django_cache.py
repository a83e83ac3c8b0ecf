"""Django with django-redis, for full_memory_test.py. usage: django_cache.py URL clear|overfill"""

import json
import sys

from django.conf import settings
from django.contrib.sessions.backends.cache import SessionStore
from django.core.cache import cache

# The keys are as long as those of Django's cache_page().
PAGE = "views.decorators.cache.cache_page..GET.{0:032x}.{0:032x}.en-us.UTC"


def add_pages(count, size):
    for first in range(0, count, 1000):
        cache.set_many({PAGE.format(n): "x" * size for n in range(first, first + 1000)}, 3600)


def clear():
    add_pages(60_000, 10)
    # This is delete_pattern() of newer releases. Debian's 5.2 deletes without a transaction.
    transaction = cache.client.get_client().pipeline()
    for key in cache.iter_keys("views.*", itersize=1000):
        cache.delete(key, client=transaction)
    return sum(transaction.execute())


def overfill():
    add_pages(5000, 1000)
    session = SessionStore()
    session["user"] = "anna"
    session.create()
    return SessionStore(session.session_key)["user"]


settings.configure(SECRET_KEY="test", CACHES={
    "default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": sys.argv[1]}})
print(json.dumps({"clear": clear, "overfill": overfill}[sys.argv[2]]()))

"""Compares the client's CPU time with that of redis-py and `json.dumps`. The arguments are `GRAMME_URLS REDIS_URL`."""

import json
import sys
from collections.abc import Callable
from functools import partial
from statistics import median
from time import process_time
from timeit import timeit

import redis

from gramme import Gramme
from gramme._values.formats import format_of


def compare(name: str, ours: Callable[[], object], theirs: Callable[[], object], calls: int) -> None:
    cost = partial(timeit, setup="gc.enable()", timer=process_time, number=calls)
    ratios = [cost(ours) / cost(theirs) for _ in range(9)]
    print(f"{name}: {median(ratios):.2f} times ({min(ratios):.2f} to {max(ratios):.2f})")


bucket, other = Gramme(sys.argv[1]).bucket("costs", bytes), redis.Redis.from_url(sys.argv[2])
for store in bucket, other:
    store.set("costs", bytes(100), 600)
compare("a get of 100 bytes", partial(bucket.get, "costs"), partial(other.get, "costs"), 300)

for shape, value in {
    "records": [{"id": i, "name": f"item {i}", "price": i / 4, "tags": ["a", "b"], "sold": False} for i in range(750)],
    "one object": {f"name {i}": i for i in range(3_500)},
    "words": [f"word {i}" for i in range(4_500)],
    "one text": {"text": "tea " * 15_000},
}.items():
    compare(f"encoding {shape}", partial(format_of(None).encode, value), partial(json.dumps, value), 10)

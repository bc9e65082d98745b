"""Python's part of SharedCases.java. The arguments are `write FILE` or `read FILE`, with the file of cases."""

import json
import os
import sys
from pathlib import Path
from typing import Any

from gramme import Gramme

step, cases = sys.argv[1], json.loads(Path(sys.argv[2]).read_bytes())
cases["bytes"] = {key: bytes.fromhex(value) for key, value in cases["bytes"].items()}
kinds: dict[str, Any] = {"json": None, "text": str, "bytes": bytes}
client = Gramme(os.environ["GRAMME_URL"])

for policy in "siblings", "last-write-wins", "merge", "strong":
    for name in ["json"] if policy == "merge" else kinds:
        for writer in ["python"] if step == "write" else ["java", "typescript"]:
            bucket, values = client.bucket(f"{writer}-{policy}", kinds[name]), cases[name]
            if step == "write":
                bucket.mset(values)
                bucket.records(name).mset(values)
            listed = {entry.sort: entry.value for entry in bucket.records(name).scan()}
            for found in (
                listed,
                {key: bucket.get(key) for key in values},
                dict(zip(values, bucket.mget(values), strict=True)),
            ):
                # `==` would take False for 0, and a float for an integer.
                assert json.dumps(found, sort_keys=True, default=repr) == json.dumps(
                    values, sort_keys=True, default=repr
                ), (writer, policy, found)

locks, limiter = client.locks("java-strong"), client.rate_limiter("java-strong", limit=2, window=3_600)
assert not locks.try_acquire("held by Java")
if step == "write":
    assert limiter.try_acquire("used up by Python", 2)
    with locks.lock("Tür/🔒") as lock:
        print(lock.token)
else:
    assert not locks.try_acquire("Tür/🔒"), "TypeScript holds it"
    assert not limiter.try_acquire("Zoë"), "Java and TypeScript have used a permit each"

# A program for the client 0.7.0, whose wheel is beside it. Never adapt it to a later client.
# Each run checks what the one before has written, and adds to it. The argument is the number of earlier runs.

import asyncio
import os
import sys
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from decimal import Decimal

import django
import pytest
from django.conf import settings
from django.core.cache import cache
from flask import Flask, session

import gramme.asyncio
from gramme import Change, ConditionFailedError, Gramme
from gramme.django.sessions import SessionStore
from gramme.flask import GrammeSessionInterface


@dataclass
class Order:
    runs: int
    price: Decimal
    placed: datetime
    tags: set[str]


def order(runs):
    placed = datetime(2026, 1, 31, 13, 30, 0, 250_000, timezone(timedelta(hours=1)))
    return Order(runs, Decimal("1.10"), placed, {"Tür/🔒"})


runs, urls = int(sys.argv[1]), os.environ["GRAMME_URL"]
client = Gramme(urls)
client.ensure("pypi-0.7", consistency="strong", records=True)
plain, orders = client.bucket("pypi-0.7"), client.bucket("pypi-0.7", Order)

if runs == 0:
    assert orders.set("a/b", order(0), nx=True)
assert orders.get("a/b") == order(runs)
assert orders.update("a/b", lambda old: order(old.runs + 1)).placed.utcoffset() == timedelta(hours=1)
with pytest.raises(ConditionFailedError):
    orders.patch("a/b", Change(only_if={"/runs": {"equals": runs}}, increment={"/runs": 1}))

assert plain.mget(["big", "run"]) == ([2**70, runs - 1] if runs else [None, None])
plain.mset({"big": 2**70, "run": runs})
log = client.bucket("pypi-0.7", bytes).records("log")
log.set(str(runs), bytes([runs, 0xFF]))
assert [entry.value for entry in log.scan()] == [bytes([run, 0xFF]) for run in range(runs + 1)]

with client.locks("pypi-0.7", lease=30).lock("job", wait=60) as lock:
    assert runs == 0 or 0 < lock.token - plain.get("token") < 100
    client.transaction().holding(lock).set(plain, "token", lock.token).commit()
assert client.rate_limiter("pypi-0.7", limit=9, window=3600).try_acquire("ann").remaining == 8 - runs


async def count():
    async with gramme.asyncio.Gramme(urls) as other:
        return await other.bucket("pypi-0.7", int).incr("count")


assert asyncio.run(count()) == runs + 1

backend = {"BACKEND": "gramme.django.cache.GrammeCache", "OPTIONS": {"bucket": "pypi-0.7-cache", "timeout": 10}}
settings.configure(SECRET_KEY="a test", GRAMME={"urls": urls}, CACHES={"default": backend})
django.setup()
assert cache.get("tuple") == ((runs - 1,) if runs else None)
cache.set("tuple", (runs,))
assert cache.add("number", 0) == (runs == 0)
assert cache.incr("number") == runs + 1

store = SessionStore(plain.get("django's session"))
assert store.get("runs", 0) == runs
store["runs"] = runs + 1
store.save()
plain.set("django's session", store.session_key)

app = Flask(__name__)
app.secret_key = "a test"
app.session_interface = GrammeSessionInterface(client)


@app.get("/")
def visit():
    session["runs"] = session.get("runs", 0) + 1
    return str(session["runs"])


browser = app.test_client()
if runs > 0:
    browser.set_cookie("session", plain.get("flask's session"))
assert browser.get("/").text == str(runs + 1)
plain.set("flask's session", browser.get_cookie("session").value)

client.close()

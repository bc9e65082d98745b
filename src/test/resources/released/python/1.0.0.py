# A program for the client 1.0.0. Never adapt it to a later client.
# Each run checks what the one before has written, and adds to it. The argument is the number of earlier runs.

import asyncio
import os
import sys
from collections import Counter
from dataclasses import dataclass
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from typing import Generic, TypeVar

import django
import pytest
from django.conf import settings
from django.core.cache import cache
from flask import Flask, session
from pydantic import AliasPath, BaseModel, Field

import gramme.asyncio
from gramme import Change, ConditionFailedError, Gramme, Lookup
from gramme.django.sessions import SessionStore
from gramme.flask import GrammeSessionInterface

E = TypeVar("E")
ROME, NOW = datetime.fromisoformat("2026-03-01T13:30+01:00"), datetime.fromisoformat("2026-03-01T13:00+00:00")


@dataclass
class Order:
    runs: int
    price: Decimal
    placed: datetime
    tags: set[str]


class Auction(BaseModel):
    closes: datetime = Field(alias="closesAt")
    price: Decimal = Decimal("9.5")
    bids: int = 0


@dataclass
class Page(Generic[E]):
    items: list[E]
    counts: Counter[int]


class Visit(BaseModel):
    user_id: int = Field(validation_alias="userId")
    city: str = Field(validation_alias=AliasPath("address", "city"), serialization_alias="where")


def order(runs):
    placed = datetime(2026, 1, 31, 13, 30, 0, 250_000, timezone(timedelta(hours=1)))
    return Order(runs, Decimal("1.10"), placed, {"Tür/🔒"})


runs, urls = int(sys.argv[1]), os.environ["GRAMME_URL"]
client = Gramme(urls)
client.ensure("pypi-1.0", consistency="strong", records=True)
plain, orders = client.bucket("pypi-1.0"), client.bucket("pypi-1.0", Order)

if runs == 0:
    assert orders.set("a/b", order(0), nx=True)
assert orders.get("a/b") == order(runs)
assert orders.update("a/b", lambda old: order(old.runs + 1)).placed.utcoffset() == timedelta(hours=1)
with pytest.raises(ConditionFailedError):
    orders.patch("a/b", Change(only_if={"/runs": {"equals": runs}}, increment={"/runs": 1}))

assert plain.mget(["big", "run"]) == ([2**70, runs - 1] if runs else [None, None])
plain.mset({"big": 2**70, "run": runs})
log = client.bucket("pypi-1.0", bytes).records("log")
log.set(str(runs), bytes([runs, 0xFF]))
assert [entry.value for entry in log.scan()] == [bytes([run, 0xFF]) for run in range(runs + 1)]

auctions = client.bucket("pypi-1.0", Auction)

if runs == 0:
    auctions.set("rome", Auction(closesAt=ROME))
# As text, 13:30 would be later.
bid = Change(only_if={"/closesAt": {"lessThan": NOW}}, increment={"/bids": 1})
after = auctions.patch_and_get("rome", bid)
assert (after, after.closes.utcoffset()) == (Auction(closesAt=ROME, bids=runs + 1), ROME.utcoffset())

assert [each.value for each in auctions.mlookup(["sortable"])] == [Auction(closesAt=ROME) if runs else None]
client.bucket("pypi-1.0", Auction, sortable_times=True).set("sortable", Auction(closesAt=ROME))
stored = {"closesAt": "2026-03-01T12:30:00.000000000Z", "price": 9.5, "bids": 0}
assert client.bucket("pypi-1.0").lookup("sortable").value == stored
assert auctions.lookup("none") == Lookup(None, unconfirmed=False)

pages, visits = client.bucket("pypi-1.0", Page[date]), client.bucket("pypi-1.0", Visit)

page = pages.get("page") or Page([], Counter())
assert page.items == [date(2026, 2, 2)] * runs
assert (page.counts[7], page.counts[8]) == (runs, 0)
pages.set("page", Page([*page.items, date(2026, 2, 2)], page.counts + Counter([7])))

# Each field is stored where the model reads it.
stored = {"userId": 7, "address": {"city": "Rome"}}
assert visits.get("visit") == (Visit.model_validate(stored) if runs else None)
visits.set("visit", Visit.model_validate(stored))
assert client.bucket("pypi-1.0").get("visit") == stored

# Every run sends these writes, which must act once.
numbers = client.bucket("pypi-1.0", int)
assert numbers.incr("once", 5, idempotency_key="order-17") == 5
client.transaction().patch(plain, "sold", Change(increment={"/count": 1})).commit(idempotency_key="pypi-1.0-18")
assert plain.get("sold") == {"count": 1}

for ex, mode, hours in [(3600, "set", 1), (10_800, "extend", 3), (3600, "extend", 3)]:
    numbers.incr("visits", ex=ex, ex_mode=mode)
    assert round(numbers.ttl("visits") / 3600) == hours
assert numbers.incr("visits", ex="never") == 4 * (runs + 1)
assert numbers.ttl("visits") == float("inf")

# The cursor of a page is valid for the other client.
hours = numbers.records("hours")
hours.mset({"09": 9, "10": 10, "11": 11})
morning = hours.scan(through="10", page_size=1)
cursor = plain.get("cursor") or next(morning.pages()).next
assert [entry.value for page in morning.pages(after=cursor) for entry in page.entries] == [10]
plain.set("cursor", next(morning.pages()).next)

with client.locks("pypi-1.0", lease=30).lock("job", wait=60) as lock:
    assert runs == 0 or lock.token > plain.get("token")
    client.transaction().holding(lock).set(plain, "token", lock.token).commit()
assert client.rate_limiter("pypi-1.0", limit=9, window=3600).try_acquire("ann").remaining == 8 - runs


async def count():
    async with gramme.asyncio.Gramme(urls) as other:
        return await other.bucket("pypi-1.0", int).incr("count")


assert asyncio.run(count()) == runs + 1

backend = {"BACKEND": "gramme.django.cache.GrammeCache", "OPTIONS": {"bucket": "pypi-1.0-cache", "timeout": 10}}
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

# A program for the client 0.8.0, whose wheel is beside it. Never adapt it to a later client.
# Each run checks what the one before has written, and adds to it. The argument is the number of earlier runs.

import os
import sys
from datetime import datetime
from decimal import Decimal

from pydantic import BaseModel, Field

from gramme import Change, Gramme, Lookup

ROME, NOW = datetime.fromisoformat("2026-03-01T13:30+01:00"), datetime.fromisoformat("2026-03-01T13:00+00:00")


class Auction(BaseModel):
    closes: datetime = Field(alias="closesAt")
    price: Decimal = Decimal("9.5")
    bids: int = 0


runs = int(sys.argv[1])
with Gramme(os.environ["GRAMME_URL"]) as client:
    client.ensure("pypi-0.8", consistency="strong")
    auctions = client.bucket("pypi-0.8", Auction)

    if runs == 0:
        auctions.set("rome", Auction(closesAt=ROME))
    # As text, 13:30 would be later.
    bid = Change(only_if={"/closesAt": {"lessThan": NOW}}, increment={"/bids": 1})
    after = auctions.patch_and_get("rome", bid)
    assert (after, after.closes.utcoffset()) == (Auction(closesAt=ROME, bids=runs + 1), ROME.utcoffset())

    assert [each.value for each in auctions.mlookup(["sortable"])] == [Auction(closesAt=ROME) if runs else None]
    client.bucket("pypi-0.8", Auction, sortable_times=True).set("sortable", Auction(closesAt=ROME))
    stored = {"closesAt": "2026-03-01T12:30:00.000000000Z", "price": 9.5, "bids": 0}
    assert client.bucket("pypi-0.8").lookup("sortable").value == stored
    assert auctions.lookup("none") == Lookup(None, unconfirmed=False)

# A program for the client 0.9.0. Never adapt it to a later client.
# Each run checks what the one before has written, and adds to it. The argument is the number of earlier runs.

import os
import sys
from collections import Counter
from dataclasses import dataclass
from datetime import date
from typing import Generic, TypeVar

from pydantic import AliasPath, BaseModel, Field

from gramme import Gramme

E = TypeVar("E")


@dataclass
class Page(Generic[E]):
    items: list[E]
    counts: Counter[int]


class Visit(BaseModel):
    user_id: int = Field(validation_alias="userId")
    city: str = Field(validation_alias=AliasPath("address", "city"), serialization_alias="where")


runs = int(sys.argv[1])
with Gramme(os.environ["GRAMME_URL"]) as client:
    client.ensure("pypi-0.9", consistency="strong")
    pages, visits = client.bucket("pypi-0.9", Page[date]), client.bucket("pypi-0.9", Visit)

    page = pages.get("page") or Page([], Counter())
    assert page.items == [date(2026, 2, 2)] * runs
    assert (page.counts[7], page.counts[8]) == (runs, 0)
    pages.set("page", Page([*page.items, date(2026, 2, 2)], page.counts + Counter([7])))

    # Each field is stored where the model reads it.
    stored = {"userId": 7, "address": {"city": "Rome"}}
    assert visits.get("visit") == (Visit.model_validate(stored) if runs else None)
    visits.set("visit", Visit.model_validate(stored))
    assert client.bucket("pypi-0.9").get("visit") == stored

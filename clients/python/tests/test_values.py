import math
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass, field, replace
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from enum import Enum
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any, Generic, Literal, NamedTuple, TypeVar
from uuid import UUID, uuid4

import pytest

from gramme import Gramme, UnreadableValueError

E = TypeVar("E")


class Size(Enum):
    LARGE = "L"


class Offer(NamedTuple):
    price: Decimal
    until: date | None = None


@dataclass
class Line:
    sku: str


@dataclass
class Gift(Line):
    note: str


@dataclass(frozen=True)
class Order:
    total: Decimal
    lines: list[Line] = field(default_factory=list)
    parent: "Order | None" = field(default=None, compare=False)


@dataclass
class Page(Generic[E]):
    items: list[E]
    next: "Page[E] | None" = None


@dataclass
class NotedPage(Page[Line], Generic[E]):
    note: E | None = None


@dataclass
class Offers(Page[Offer]):
    pass


class Prices(dict[date, Decimal]):
    pass


@dataclass
class Tally:
    counts: Counter[int]
    lines: defaultdict[str, list[Line]]
    order: OrderedDict[str, Size]
    prices: Prices


@pytest.mark.parametrize(
    ("kind", "value"),
    [
        (Page[Line], Page([Line("tea")], Page([Line("milk")]))),
        (Page[Page[Decimal]], Page([Page([Decimal("4.50")])])),
        (NotedPage[date], NotedPage([Line("tea")], note=date(2027, 3, 1))),
        (Offers, Offers([Offer(Decimal("4.50"))])),
        (Order, Order(Decimal("0.12345678901234567890"), [Line("tea")], Order(Decimal("4.50")))),
        (list[Line | Gift], [Line("tea"), Gift("tea", "for Ann")]),
        (dict[int, tuple[Size, bytes]], {7: (Size.LARGE, b"\xff")}),
        (dict[UUID, set[date]], {uuid4(): {date(2027, 3, 1)}}),
        (tuple[datetime, ...], (datetime(2027, 3, 1, 0, 0, 0, 5), datetime.now(timezone.utc))),
        (tuple[Literal["a"], float, Any], ("a", 0.1, {"b": [1.5, None, True]})),
        (list[Offer], [Offer(Decimal("4.50"), date(2027, 3, 1))]),
        (deque[timedelta], deque([timedelta(0), timedelta(seconds=10), timedelta(-400, 0, 50)])),
        (tuple[Path, IPv4Address], (Path("a/b"), IPv4Address("127.0.0.1"))),
        (list[Decimal | str], ["4.50", Decimal("4.50")]),
        (None, ["\ud83d", 10**30, -0.0, 1e20]),
    ],
)
def test_a_value_comes_back_as_it_was_set(client: Gramme, key: str, kind: Any, value: object) -> None:
    bucket = client.bucket("values", kind)
    bucket.set(key, value)
    assert repr(bucket.get(key)) == repr(value)


@pytest.mark.parametrize(
    ("kind", "value"),
    [
        *(
            (None, value)
            for value in ((1,), {1: 2}, {1}, math.nan, b"", date.today(), Line("a"), Decimal("0.1"), object())
        ),
        (Line, Gift("tea", "lost")),
        (Order, Order(Decimal(1), parent=Order(Decimal(1), [Gift("tea", "lost")]))),
        (None, [1, {"a": [{"b": (1,)}]}]),
        (None, [[], {"a": 1}, {None: 1}]),
        (int, True),
        (bytes, 5),
        (str, b"text"),
    ],
)
def test_a_value_that_would_change_is_refused(client: Gramme, key: str, kind: Any, value: object) -> None:
    bucket = client.bucket("values", kind)
    with pytest.raises((TypeError, ValueError)):
        bucket.set(key, value)
    assert not bucket.exists(key)


def test_an_unreadable_value_names_its_field(client: Gramme, key: str) -> None:
    client.bucket("values").set(key, {"total": 1, "lines": [{"sku": 5}]})
    with pytest.raises(UnreadableValueError, match=r"lines\[0\].sku"):
        client.bucket("values", Order).get(key)


def test_update_keeps_unknown_fields_and_all_digits(client: Gramme, strong: str, key: str) -> None:
    text, orders = client.bucket(strong, str), client.bucket(strong, Order)
    text.set(key, '{"total":1,"lines":[{"sku":"a"},{"sku":"b","note":"x"}],"pi":3.14159265358979323846}')
    orders.update(key, lambda old: old and replace(old, lines=[old.lines[1], Line("c")]))
    client.bucket(strong).update(key, lambda old: old and {**old, "total": 2})
    with pytest.raises(TypeError, match="note"):
        orders.update(key, lambda old: old and replace(old, lines=[Line("B")]))
    lines = '[{"sku":"b","note":"x"},{"sku":"c"}]'
    assert text.get(key) == f'{{"total":2,"lines":{lines},"pi":3.14159265358979323846,"parent":null}}'


def test_a_dataclass_reads_the_strings_that_pydantic_writes(client: Gramme, key: str) -> None:
    client.bucket("values").set(key, [{"total": "4.50", "parent": {"total": "1"}}, "P1DT1M0.5S"])
    expected = (Order(Decimal("4.50"), parent=Order(Decimal(1))), timedelta(1, 60.5))
    assert repr(client.bucket("values", tuple[Order, timedelta]).get(key)) == repr(expected)


def test_a_decimal_in_plain_json_warns_once(client: Gramme, key: str, caplog: pytest.LogCaptureFixture) -> None:
    for price in "19.25", "19.50":
        client.bucket("values").set(key, {"price": Decimal(price)})
    assert client.bucket("values").get(key) == {"price": 19.5}
    assert caplog.text.count("will be refused") == 1


def test_a_mapping_comes_back_as_its_declared_class(client: Gramme, strong: str, key: str) -> None:
    bucket, prices = client.bucket(strong, Tally), Prices({date(2027, 3, 1): Decimal("4.50")})
    tally = Tally(Counter([7, 7]), defaultdict(list, a=[Line("tea")]), OrderedDict(b=Size.LARGE), prices)
    bucket.set(key, tally)

    def add(old: Any) -> Any:
        old.counts[8] += 1
        old.lines["new"].append(Line("milk"))
        return old

    bucket.update(key, add)
    found = bucket.get(key)
    assert repr(found) == repr(add(tally))
    assert found
    assert type(found.prices) is Prices


def test_the_result_of_ttl_is_a_valid_expiry(client: Gramme, key: str) -> None:
    bucket = client.bucket("values")
    bucket.set(key, 1)
    bucket.set(key + "copy", 1, ex=bucket.ttl(key))
    assert bucket.ttl(key + "copy") == math.inf

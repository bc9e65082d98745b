"""JSON that keeps every digit, and spells times, UUIDs and bytes as the Java client does."""

import json
from base64 import b64encode
from collections import deque
from collections.abc import Mapping
from dataclasses import fields, is_dataclass
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network
from itertools import chain
from pathlib import PurePath
from typing import Any
from uuid import UUID

from gramme._values.models import is_model, tree_of
from gramme._values.times import duration_text, time_text

WRITTEN_AS_STR = (UUID, PurePath, IPv4Address, IPv6Address, IPv4Network, IPv6Network)

_SCALARS = frozenset((str, int, float, bool, type(None)))
_MAX_PLAIN_DEPTH = 100
_encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode


class _RoundedFloat(float):
    """Remembers the digits that a float has no room for, so that writing it back changes nothing."""

    exact: Decimal


def float_of(number: str | Decimal) -> float:
    nearest = float(number)
    if (shortest := repr(nearest)) == number or Decimal(shortest) == Decimal(number):
        return nearest
    rounded = _RoundedFloat(nearest)
    rounded.exact = Decimal(number)
    return rounded


_with_floats = json.JSONDecoder(parse_float=float_of).decode
_with_decimals = json.JSONDecoder(parse_float=Decimal).decode


def loads(data: bytes, *, decimals: bool = False) -> Any:
    return (_with_decimals if decimals else _with_floats)(data.decode().removeprefix("\ufeff"))


def dumps_plain(value: object) -> bytes | None:
    """Encodes a value that has only JSON's own types, and so needs no reading back. Returns None for any other."""
    try:
        data = _encode(value).encode()
    except (TypeError, ValueError, RecursionError):
        return None
    # The encoder also takes tuples, subclasses and numbers as keys. Going level by level keeps most loops in C.
    level: list[Any] = [value]
    for _ in range(_MAX_PLAIN_DEPTH):
        if (kinds := set(map(type, level))) <= _SCALARS:
            return data
        objects, arrays = _all_of(dict, level, kinds), _all_of(list, level, kinds)
        if kinds - _SCALARS - {dict, list} or not {str}.issuperset(map(type, set().union(*objects))):
            break
        level = list(chain.from_iterable(map(dict.values, objects)))
        for array in arrays:
            level += array
    return None


def _all_of(kind: type, level: list[Any], kinds: set[type]) -> list[Any]:
    if kind not in kinds:
        return []
    return level if len(kinds) == 1 else [each for each in level if type(each) is kind]


def dumps(value: object, *, sortable: bool = False) -> bytes:
    """With `sortable`, times are spelled so that their text has the order of their instants."""
    try:
        # A lone surrogate becomes JSON's escape for it.
        return _text(value, sortable).encode(errors="backslashreplace")
    except RecursionError:
        raise ValueError("the value contains itself, or is nested too deeply for JSON") from None


def _text(value: object, sortable: bool = False) -> str:
    if isinstance(value, _RoundedFloat):
        return str(value.exact)
    if value is None or isinstance(value, str | int | float):
        return _encode(value)
    if isinstance(value, Decimal) and value.is_finite():
        return str(value)
    if isinstance(value, Mapping):
        return "{" + ",".join(f"{_encode(name_of(name))}:{_text(each, sortable)}" for name, each in value.items()) + "}"
    if isinstance(value, list | tuple | deque):
        return f"[{','.join(_text(each, sortable) for each in value)}]"
    if isinstance(value, set | frozenset):
        return f"[{','.join(sorted(_text(each, sortable) for each in value))}]"
    return _text(time_text(value, sortable) if isinstance(value, date | time) else _simplified(value), sortable)


def _simplified(value: object) -> object:
    if isinstance(value, Enum):
        return value.value
    if is_dataclass(value) and not isinstance(value, type):
        return fields_of(value)
    if is_model(type(value)):
        return tree_of(value)
    if isinstance(value, timedelta):
        return duration_text(value)
    if isinstance(value, WRITTEN_AS_STR):
        return str(value)
    if isinstance(value, bytes):
        return b64encode(value).decode()
    raise TypeError(f"JSON can't express this {type(value).__name__}. Convert it, or give the bucket a Format")


def name_of(key: object) -> str:
    """Returns a dictionary's key as the name of a field."""
    return key if type(key) is str else str(json.loads(_text(key)))


def fields_of(instance: Any) -> dict[str, Any]:
    return {field.name: getattr(instance, field.name) for field in fields(instance)}

"""JSON that keeps every digit, and spells times, UUIDs and bytes as the Java client does."""

import json
import re
from base64 import b64encode
from collections.abc import Mapping
from dataclasses import fields, is_dataclass
from datetime import date, datetime, time
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID

_encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False).encode


class _RoundedFloat(float):
    """Remembers the digits that a float has no room for, so that writing it back changes nothing."""

    exact: Decimal


def float_of(number: str | Decimal) -> float:
    nearest = float(number)
    if Decimal(repr(nearest)) == Decimal(number):
        return nearest
    rounded = _RoundedFloat(nearest)
    rounded.exact = Decimal(number)
    return rounded


def loads(data: bytes, *, decimals: bool = False) -> Any:
    return json.loads(data.decode("utf-8-sig"), parse_float=Decimal if decimals else float_of)


def dumps(value: object) -> bytes:
    try:
        # A lone surrogate becomes JSON's escape for it.
        return _text(value).encode(errors="backslashreplace")
    except RecursionError:
        raise ValueError("the value contains itself, or is nested too deeply for JSON") from None


def _text(value: object) -> str:
    if isinstance(value, _RoundedFloat):
        return str(value.exact)
    if value is None or isinstance(value, str | int | float):
        return _encode(value)
    if isinstance(value, Decimal) and value.is_finite():
        return str(value)
    if isinstance(value, Mapping):
        return "{" + ",".join(f"{_encode(name_of(name))}:{_text(each)}" for name, each in value.items()) + "}"
    if isinstance(value, list | tuple):
        return f"[{','.join(map(_text, value))}]"
    if isinstance(value, set | frozenset):
        return f"[{','.join(sorted(map(_text, value)))}]"
    return _text(_simplified(value))


def _simplified(value: object) -> object:
    if isinstance(value, Enum):
        return value.value
    if is_dataclass(value) and not isinstance(value, type):
        return fields_of(value)
    if isinstance(value, date | time):
        return re.sub(r"\+00:00$", "Z", value.isoformat())
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, bytes):
        return b64encode(value).decode()
    raise TypeError(f"JSON can't express this {type(value).__name__}. Convert it, or give the bucket a Format")


def name_of(key: object) -> str:
    """Returns a dictionary's key as the name of a field."""
    return key if type(key) is str else str(json.loads(_text(key)))


def fields_of(instance: Any) -> dict[str, Any]:
    return {field.name: getattr(instance, field.name) for field in fields(instance)}


def iso_text(text: str) -> str:
    """Python 3.10 parses neither a Z, nor a fraction of any length, nor Java's name of a zone."""
    text = re.sub(r"Z$", "+00:00", re.sub(r"\[.+\]$", "", text))
    return re.sub(r"\.(\d+)", lambda fraction: "." + fraction[1][:6].ljust(6, "0"), text)


def parse_time(text: str) -> datetime:
    return datetime.fromisoformat(iso_text(text))

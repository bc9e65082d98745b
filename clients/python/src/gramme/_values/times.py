"""Times and durations in ISO 8601, as the Java client and Pydantic spell them."""

import re
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from typing import TypeGuard

_DURATION = re.compile(r"(-?)P(?=.*\d)(?:(\d+)Y)?(?:(\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?\d+(?:\.\d+)?)S)?)?")
_UNIT_SECONDS = (365 * 86_400, 86_400, 3_600, 60, 1)


def is_instant(value: object) -> TypeGuard[datetime]:
    return isinstance(value, datetime) and value.utcoffset() is not None


def time_text(value: date | time, sortable: bool) -> str:
    """The sortable spelling is that of all clients: UTC, with nine digits after the seconds."""
    if sortable and is_instant(value):
        return value.astimezone(timezone.utc).isoformat(timespec="microseconds").replace("+00:00", "000Z")
    return re.sub(r"\+00:00$", "Z", value.isoformat())


def iso_text(text: str) -> str:
    """Python 3.10 parses neither a Z, nor a fraction of any length, nor Java's name of a zone."""
    text = re.sub(r"Z$", "+00:00", re.sub(r"\[.+\]$", "", text))
    return re.sub(r"\.(\d+)", lambda fraction: "." + fraction[1][:6].ljust(6, "0"), text)


def parse_time(text: str) -> datetime:
    return datetime.fromisoformat(iso_text(text))


def duration_text(value: timedelta) -> str:
    seconds, rest = divmod(abs(value), timedelta(seconds=1))
    return f"{'-' if value.days < 0 else ''}PT{seconds}{f'.{rest.microseconds:06}'.rstrip('.0')}S"


def parse_duration(text: str) -> timedelta:
    if not (found := _DURATION.fullmatch(text)):
        raise ValueError(f"{text!r} is no duration, such as PT90S")
    sign, *counts = found.groups("0")
    seconds = sum(Decimal(count) * unit for count, unit in zip(counts, _UNIT_SECONDS, strict=True))
    return timedelta(microseconds=int(seconds * (-1_000_000 if sign else 1_000_000)))

from base64 import b64decode
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from functools import reduce
from typing import Any, Generic, TypeVar

from gramme._core.operation import Key
from gramme._errors import UnreadableValueError
from gramme._transport.messages import METADATA, Answer
from gramme._values.formats import Format
from gramme._values.times import parse_time

T = TypeVar("T")

Listed = Mapping[str, Any]
"""A key as a listing, a stream or a 300 response shows it."""


@dataclass(frozen=True)
class Stored(Generic[T]):
    """A value with what is stored beside it. `etag` and `context` are for a write that is based on this read."""

    value: T
    etag: str
    context: str
    content_type: str
    metadata: dict[str, str]
    expires: datetime | None


@dataclass(frozen=True)
class Lookup(Generic[T]):
    """The result of a read, whether or not it has found a value."""

    stored: Stored[T] | None
    unconfirmed: bool
    """The node could not reach the key's owners. A missing key may exist, and a value may be outdated or incomplete."""

    @property
    def value(self) -> T | None:
        return self.stored.value if self.stored else None


@dataclass(frozen=True)
class Sibling:
    data: bytes
    content_type: str
    metadata: dict[str, str]
    expires: str | None


def names_of(listed: Listed) -> tuple[Key, Key | None]:
    key, sort = (listed.get(name) or b64decode(listed.get(name + "Base64", "")) for name in ("key", "sort"))
    return key, sort or None


def listed_sibling(found: Listed) -> Sibling:
    data = b64decode(found.get("value", ""))
    return Sibling(data, found.get("contentType", ""), found.get("metadata", {}), found.get("expires"))


def listed_siblings(listed: Listed) -> list[Sibling]:
    """Returns them with the latest last."""
    live = [found for found in listed.get("siblings", ()) if not found.get("deleted")]
    if len(live) > 1:
        live.sort(key=lambda found: parse_time(found["time"]))
    return [listed_sibling(found) for found in live]


def siblings_of(answer: Answer) -> list[Sibling]:
    if answer.status != 200:
        return listed_siblings(answer.json()) if answer.status == 300 else []
    headers = answer.headers
    metadata = {name.removeprefix(METADATA): headers[name] for name in headers if name.startswith(METADATA)}
    return [Sibling(answer.body, headers.get("content-type", ""), metadata, headers.get("gramme-expires"))]


def expiry_of(siblings: list[Sibling]) -> datetime | None:
    """Returns when the last of the siblings expires."""
    times = [parse_time(sibling.expires) for sibling in siblings if sibling.expires]
    return max(times) if times and len(times) == len(siblings) else None


@dataclass(frozen=True)
class Decoder(Generic[T]):
    """Turns the siblings of a key into one value."""

    bucket: str
    format: Format[T]
    merge: Callable[[T, T], T] | None

    def value(self, key: Key, siblings: list[Sibling]) -> T:
        values = [self._decode(key, sibling.data) for sibling in siblings]
        if self.merge:
            return reduce(self.merge, values)
        if all(sibling.data == siblings[0].data for sibling in siblings):
            return values[0]
        raise UnreadableValueError(
            f"{key!r} in {self.bucket} has {len(values)} siblings. Give the bucket a merge function, "
            "or set its conflict_policy to merge or last-write-wins"
        )

    def found(self, key: Key, answer: Answer) -> T | None:
        if answer.status == 200:
            return self._decode(key, answer.body)
        return self.value(key, siblings) if (siblings := siblings_of(answer)) else None

    def lookup(self, key: Key, answer: Answer) -> Lookup[T]:
        return Lookup(self.stored(key, answer), answer.is_unconfirmed)

    def stored(self, key: Key, answer: Answer) -> Stored[T] | None:
        if not (siblings := siblings_of(answer)):
            return None
        return Stored(
            self.value(key, siblings),
            answer.headers.get("etag", ""),
            answer.headers.get("gramme-context", ""),
            siblings[-1].content_type,
            {name: value for sibling in siblings for name, value in sibling.metadata.items()},
            expiry_of(siblings),
        )

    def _decode(self, key: Key, data: bytes) -> T:
        try:
            return self.format.decode(data)
        except Exception as error:
            message = f"{key!r} in {self.bucket} can't be read: {error}. A bucket of bytes reads any value"
            raise UnreadableValueError(message) from error

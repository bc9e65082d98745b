from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, is_dataclass
from decimal import Decimal
from typing import Any, Generic, TypeVar

from gramme._errors import warn_once
from gramme._values.hints import build
from gramme._values.json_text import dumps, dumps_plain, fields_of, loads
from gramme._values.models import fields_of_model, is_model
from gramme._values.overlay import overlay
from gramme._values.times import is_instant

T = TypeVar("T")


@dataclass(frozen=True)
class Format(Generic[T]):
    """Converts between values and their stored bytes. Both functions should raise if they would lose something."""

    content_type: str
    encode: Callable[[T], bytes]
    decode: Callable[[bytes], T]

    def rewrite(self, stored: bytes, edited: T) -> bytes:
        """Encodes a value that `update` has made from the stored one. JSON keeps the fields that `decode` ignores."""
        data = self.encode(edited)
        if "json" not in self.content_type.lower() or not isinstance(data, bytes):
            return data
        try:
            found, before, after = (loads(each, decimals=True) for each in (stored, self._recoded(stored), data))
        except Exception:  # It is no JSON after all, or `encode` refuses the old value.
            return data
        if found == before:
            return data
        with suppress(Exception):
            merged = dumps(overlay(found, before, after, _warn_of_loss, is_json=True))
            if self._recoded(merged) == data or not _difference(self.decode(data), self.decode(merged)):
                return merged
        warn_once("update drops stored fields that a Format does not write, because they would change the new value")
        return data

    def _recoded(self, data: bytes) -> bytes:
        return self.encode(self.decode(data))


def _warn_of_loss(names: list[str]) -> None:
    warn_once(f"update drops {names} from the edited elements of an array. Let the Format write these fields")


class _Lossless(Format[Any]):
    def rewrite(self, stored: bytes, edited: Any) -> bytes:
        return self.encode(edited)


@dataclass(frozen=True)
class _TypedJson(Format[Any]):
    sortable_times: bool

    def rewrite(self, stored: bytes, edited: Any) -> bytes:
        self.encode(edited)  # Refuses what would not come back.
        data = dumps(overlay(loads(stored, decimals=True), self.decode(stored), edited), sortable=self.sortable_times)
        if difference := _difference(edited, self.decode(data)):
            raise TypeError(f"value{difference}, because of a stored field that the class does not write. Use set")
        return data


def format_of(kind: Any, sortable_times: bool = False) -> Format[Any]:
    if sortable_times and (isinstance(kind, Format) or kind in (str, bytes)):
        raise TypeError("sortable_times needs values that the client converts to JSON, such as dataclasses or models")
    if isinstance(kind, Format):
        return kind
    if isinstance(kind, str):
        raise TypeError(f"pass a type, such as str, bytes or a dataclass, instead of {kind!r}")
    if kind is str:
        return Format("text/plain; charset=utf-8", lambda text: _only(text, str).encode(), bytes.decode)
    if kind is bytes:
        return Format("application/octet-stream", lambda data: bytes(_only(data, bytes, bytearray, memoryview)), bytes)

    def decode(data: bytes) -> Any:
        return loads(data) if kind is None else build(kind, loads(data, decimals=True))

    def encode(value: Any) -> bytes:
        if (kind is None or type(value) is (dict if kind == dict[str, Any] else kind)) and (data := dumps_plain(value)):
            return data
        data = dumps(value, sortable=sortable_times)
        if difference := _difference(value, decode(data)):
            raise TypeError(f"value{difference}. Convert it, or declare its type, as in bucket(name, MyDataclass)")
        return data

    if kind is None:
        return _Lossless("application/json", encode, decode)
    return _TypedJson("application/json", encode, decode, sortable_times)


def _only(value: Any, *kinds: type) -> Any:
    if not isinstance(value, kinds):
        raise TypeError(f"this bucket takes {kinds[0].__name__}, not {type(value).__name__}")
    return value


def _difference(given: Any, read: Any) -> str | None:
    """Says where two values differ. A dataclass's own `==` may ignore fields, or be missing."""
    if is_dataclass(given) and type(given) is type(read):
        given, read = fields_of(given), fields_of(read)
    elif is_model(type(given)) and type(given) is type(read):
        given, read = fields_of_model(given), fields_of_model(read)
    elif isinstance(read, list | tuple) and isinstance(given, type(read)):
        given, read = dict(enumerate(given)), dict(enumerate(read))
    elif is_instant(given) and is_instant(read) and not given - read:
        return None  # `==` is false in the hour that the end of daylight saving time repeats.
    elif isinstance(given, Decimal) and isinstance(read, int | float) and given == read:
        warn_once(
            "a Decimal in plain JSON is read as a float or an int, and other digits, such as 19.99, will be refused. "
            "Declare its type, as in bucket(name, MyDataclass)"
        )
    if isinstance(given, Mapping) and isinstance(read, Mapping):
        if given.keys() != read.keys():
            return " has keys that would be read as another type"
        return next((f"[{key!r}]{found}" for key in given if (found := _difference(given[key], read[key]))), None)
    return None if given == read else f" ({type(given).__name__}) would be read as a different {type(read).__name__}"

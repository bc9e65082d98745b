from collections.abc import Callable, Mapping
from dataclasses import dataclass, is_dataclass
from datetime import datetime
from typing import Any, Generic, TypeVar

from gramme._values.hints import build
from gramme._values.json_text import dumps, fields_of, loads, name_of

T = TypeVar("T")


@dataclass(frozen=True)
class Format(Generic[T]):
    """Converts between values and their stored bytes. Both functions should raise if they would lose something."""

    content_type: str
    encode: Callable[[T], bytes]
    decode: Callable[[bytes], T]

    def rewrite(self, stored: bytes, edited: T) -> bytes:
        """Encodes a value that `update` has made from the stored one."""
        return self.encode(edited)


class _TypedJson(Format[Any]):
    def rewrite(self, stored: bytes, edited: Any) -> bytes:
        """Keeps the fields that the classes lack, which another service or a newer release may have written."""
        self.encode(edited)  # Refuses what would not come back.
        return dumps(_overlay(loads(stored, decimals=True), self.decode(stored), edited))


def format_of(kind: Any) -> Format[Any]:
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
        data = dumps(value)
        if difference := _difference(value, decode(data)):
            raise TypeError(f"value{difference}. Convert it, or declare its type, as in bucket(name, MyDataclass)")
        return data

    return (Format if kind is None else _TypedJson)("application/json", encode, decode)


def _only(value: Any, *kinds: type) -> Any:
    if not isinstance(value, kinds):
        raise TypeError(f"this bucket takes {kinds[0].__name__}, not {type(value).__name__}")
    return value


def _difference(given: Any, read: Any) -> str | None:
    """Says where two values differ. A dataclass's own `==` may ignore fields, or be missing."""
    if is_dataclass(given) and type(given) is type(read):
        given, read = fields_of(given), fields_of(read)
    elif isinstance(read, list | tuple) and isinstance(given, type(read)):
        given, read = dict(enumerate(given)), dict(enumerate(read))
    elif isinstance(given, datetime) and isinstance(read, datetime):
        given, read = given.isoformat(), read.isoformat()
    if isinstance(given, Mapping) and isinstance(read, Mapping):
        if given.keys() != read.keys():
            return " has keys that would be read as another type"
        return next((f"[{key!r}]{found}" for key in given if (found := _difference(given[key], read[key]))), None)
    return None if given == read else f" ({type(given).__name__}) would be read as a different {type(read).__name__}"


def _overlay(stored: Any, before: Any, after: Any) -> Any:
    """Applies the changes from `before` to `after` to the JSON from which `before` was built."""
    if dumps(before) == dumps(after):
        return stored
    unknown = {}
    if is_dataclass(before) and type(before) is type(after) and isinstance(stored, dict):
        unknown, before, after = stored, fields_of(before), fields_of(after)
    if all(isinstance(each, Mapping) for each in (stored, before, after)):
        return unknown | {
            name_of(key): _overlay(stored[name_of(key)], before[key], value)
            if key in before and name_of(key) in stored
            else value
            for key, value in after.items()
        }
    if all(isinstance(each, list | tuple) for each in (stored, before, after)) and len(stored) == len(before):
        return _overlay_elements(stored, before, after)
    if isinstance(after, set | frozenset):
        _refuse_loss(stored, dumps(before))
    return after


def _overlay_elements(stored: Any, before: Any, after: Any) -> list[Any]:
    unused: dict[bytes, list[Any]] = {}
    for found, element in zip(stored, before, strict=True):
        unused.setdefault(dumps(element), []).append(found)
    elements, has_new = [], False
    for element in after:
        same = unused.get(dumps(element))
        has_new |= not same
        elements.append(same.pop(0) if same else element)
    if has_new:
        # Nothing tells whether a new element is an edited old one, which should keep its other fields.
        for known, gone in unused.items():
            _refuse_loss(gone, known)
    return elements


def _refuse_loss(stored: Any, known: bytes) -> None:
    if lost := _names_in(stored) - _names_in(loads(known)):
        raise TypeError(
            f"update would drop {sorted(lost)} from the elements of an array. Add these fields to the class"
        )


def _names_in(found: Any) -> set[str]:
    if isinstance(found, dict):
        return set(found) | _names_in(list(found.values()))
    return {name for each in found for name in _names_in(each)} if isinstance(found, list) else set()

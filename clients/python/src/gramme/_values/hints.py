"""Builds the value that a type hint describes from JSON whose fractions are Decimals."""

import json
from base64 import b64decode
from collections import abc
from contextlib import suppress
from dataclasses import fields, is_dataclass
from datetime import date, datetime, time
from decimal import Decimal
from enum import Enum
from functools import lru_cache
from types import NoneType, UnionType
from typing import Any, Literal, TypeVar, Union, get_args, get_origin, get_type_hints
from uuid import UUID

from gramme._values.json_text import fields_of, float_of, iso_text

_hints_of = lru_cache(maxsize=1_024)(get_type_hints)
_ARRAYS: dict[object, type] = {
    list: list,
    abc.Sequence: list,
    tuple: tuple,
    set: set,
    abc.Set: set,
    frozenset: frozenset,
}


def build(hint: Any, found: Any, path: str = "value") -> Any:
    """Raises a TypeError or ValueError if the JSON does not fit."""
    kind, arguments = get_origin(hint) or hint, get_args(hint)
    if hint in (Any, object) or isinstance(hint, TypeVar):
        return build(float if isinstance(found, Decimal) else type(found), found, path)
    # A NewType, or the alias of a `type` statement.
    if meant := getattr(hint, "__supertype__", None) or getattr(hint, "__value__", None):
        return build(meant, found, path)
    if kind in (Union, UnionType):
        return _alternative(arguments, found, path)
    if kind is Literal and found in arguments:
        return arguments[arguments.index(found)]
    if isinstance(found, dict) and isinstance(kind, type) and (is_dataclass(kind) or issubclass(kind, abc.Mapping)):
        return _object(kind, arguments, found, path)
    if isinstance(found, list) and kind in _ARRAYS:
        is_fixed = kind is tuple and arguments and arguments[-1] is not ...
        hints = arguments if is_fixed else (arguments[:1] or (Any,)) * len(found)
        if len(hints) == len(found):
            return _ARRAYS[kind](build(hints[i], each, f"{path}[{i}]") for i, each in enumerate(found))
        raise TypeError(f"{path} must have {len(hints)} elements, not {len(found)}")
    return _scalar(hint, found, path)


def _alternative(hints: tuple[Any, ...], found: Any, path: str) -> Any:
    """Of the alternatives that fit, returns the first one that leaves out the fewest fields."""
    values, objections = [], []
    for hint in hints:
        try:
            values.append(build(hint, found, path))
        except (TypeError, ValueError) as error:
            objections.append(str(error))
    if not values:
        raise TypeError("; or ".join(objections))
    return min(values, key=lambda value: len(found.keys() - fields_of(value).keys()) if is_dataclass(value) else 0)


def _object(kind: type, arguments: tuple[Any, ...], found: dict[str, Any], path: str) -> Any:
    hints = _hints_of(kind)
    if not is_dataclass(kind):
        keys, values = arguments if len(arguments) == 2 else (str, Any)
        return {
            _key(keys, name, path): build(hints.get(name, values), each, f"{path}.{name}")
            for name, each in found.items()
        }
    present = [field for field in fields(kind) if field.name in found]
    built = {field: build(hints[field.name], found[field.name], f"{path}.{field.name}") for field in present}
    instance = kind(**{field.name: value for field, value in built.items() if field.init})
    for field, value in built.items():
        if not field.init:
            object.__setattr__(instance, field.name, value)
    return instance


def _key(hint: Any, name: str, path: str) -> Any:
    with suppress(TypeError, ValueError):
        return build(hint, name, path)
    return build(hint, json.loads(name, parse_float=Decimal), f"a key of {path}")


def _scalar(hint: Any, found: Any, path: str) -> Any:
    if type(found) is (NoneType if hint is None else hint):
        return found
    if isinstance(hint, type) and issubclass(hint, Enum):
        return hint(build(Any, found))
    if type(found) in (int, Decimal):
        if hint is float:
            return float_of(Decimal(found))
        if hint is Decimal or (hint is int and float(found).is_integer() and found == int(found)):
            return hint(found)
    if isinstance(found, str):
        if hint in (datetime, date, time):
            return hint.fromisoformat(iso_text(found))
        if hint is UUID:
            return UUID(found)
        if hint is bytes:
            return b64decode(found, validate=True)
    wanted = hint.__name__ if isinstance(hint, type) else hint
    raise TypeError(f"{path} is stored as {type(found).__name__}, which can't be converted to {wanted}")

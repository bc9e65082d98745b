"""Builds the value that a type hint describes from JSON whose fractions are Decimals."""

import json
import re
from base64 import b64decode
from collections import abc, deque
from contextlib import suppress
from dataclasses import fields, is_dataclass
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from functools import lru_cache
from types import NoneType, UnionType
from typing import Annotated, Any, Final, Literal, TypeVar, Union, get_args, get_origin, get_type_hints
from uuid import UUID

from gramme._values.json_text import WRITTEN_AS_STR, dumps, fields_of, float_of
from gramme._values.models import is_model, tree_of, with_quoted_decimals
from gramme._values.times import iso_text, parse_duration

_hints_of = lru_cache(maxsize=1_024)(get_type_hints)
_NUMBER = re.compile(r"-?\d+(\.\d+)?([eE][-+]?\d{1,9})?")
_ARRAYS: dict[object, type] = {
    list: list,
    abc.Sequence: list,
    abc.MutableSequence: list,
    abc.Collection: list,
    abc.Iterable: list,
    deque: deque,
    tuple: tuple,
    set: set,
    abc.Set: set,
    abc.MutableSet: set,
    frozenset: frozenset,
}


def build(hint: Any, found: Any, path: str = "value", strict: bool = False) -> Any:
    """Raises a TypeError or ValueError if the JSON does not fit.

    If `strict`, a string becomes no Decimal, path or the like. A union tries that first, so `Decimal | str` keeps "1".
    """
    kind, arguments = get_origin(hint) or hint, get_args(hint)
    if hint in (Any, object) or isinstance(hint, TypeVar):
        return build(float if isinstance(found, Decimal) else type(found), found, path)
    # A NewType, or the alias of a `type` statement.
    if meant := getattr(hint, "__supertype__", None) or getattr(hint, "__value__", None):
        return build(meant, found, path, strict)
    if kind in (Annotated, Final):
        return build(arguments[0] if arguments else Any, found, path, strict)
    if is_model(kind):
        model = kind.model_validate_json(dumps(found))
        exact = with_quoted_decimals(found, model)
        return model if exact == found else kind.model_validate_json(dumps(exact))
    if kind in (Union, UnionType):
        return _alternative(arguments, found, path, strict)
    if kind is Literal and found in arguments:
        return arguments[arguments.index(found)]
    if isinstance(found, dict) and isinstance(kind, type) and (is_dataclass(kind) or issubclass(kind, abc.Mapping)):
        return _object(kind, arguments, found, path, strict)
    if isinstance(found, list) and hasattr(kind, "_fields") and len(found) <= len(kind._fields):
        named = zip(kind._fields, found, strict=False)
        return kind(*(build(_hints_of(kind).get(name, Any), each, f"{path}.{name}", strict) for name, each in named))
    if isinstance(found, list) and kind in _ARRAYS:
        is_fixed = kind is tuple and arguments and arguments[-1] is not ...
        hints = arguments if is_fixed else (arguments[:1] or (Any,)) * len(found)
        if len(hints) == len(found):
            return _ARRAYS[kind](build(hints[i], each, f"{path}[{i}]", strict) for i, each in enumerate(found))
        raise TypeError(f"{path} must have {len(hints)} elements, not {len(found)}")
    return _scalar(hint, found, path, strict)


def _alternative(hints: tuple[Any, ...], found: Any, path: str, strict: bool) -> Any:
    """Of the alternatives that fit, returns the first one that leaves out the fewest fields."""
    values, objections = [], []
    is_optional = len(hints) == 2 and NoneType in hints
    for is_strict in (strict,) if strict or is_optional else (True, False):
        for hint in hints:
            try:
                values.append(build(hint, found, path, is_strict))
            except (TypeError, ValueError) as error:
                objections.append(str(error))
        if exact := [value for value in values if not _left_out(found, value)]:
            return exact[0]
    if not values:
        raise TypeError("; or ".join(dict.fromkeys(objections)))
    return min(values, key=lambda value: _left_out(found, value))


def _left_out(found: Any, value: Any) -> int:
    known = fields_of(value) if is_dataclass(value) else tree_of(value) if is_model(type(value)) else None
    return len(found.keys() - known.keys()) if isinstance(known, dict) and isinstance(found, dict) else 0


def _object(kind: type, arguments: tuple[Any, ...], found: dict[str, Any], path: str, strict: bool) -> Any:
    hints = _hints_of(kind)
    if not is_dataclass(kind):
        keys, values = arguments if len(arguments) == 2 else (str, Any)
        return {
            _key(keys, name, path, strict): build(hints.get(name, values), each, f"{path}.{name}", strict)
            for name, each in found.items()
        }
    present = [field for field in fields(kind) if field.name in found]
    built = {field: build(hints[field.name], found[field.name], f"{path}.{field.name}", strict) for field in present}
    instance = kind(**{field.name: value for field, value in built.items() if field.init})
    for field, value in built.items():
        if not field.init:
            object.__setattr__(instance, field.name, value)
    return instance


def _key(hint: Any, name: str, path: str, strict: bool) -> Any:
    with suppress(TypeError, ValueError):
        return build(hint, name, path, strict)
    return build(hint, json.loads(name, parse_float=Decimal), f"a key of {path}")


def _scalar(hint: Any, found: Any, path: str, strict: bool) -> Any:
    if type(found) is (NoneType if hint is None else hint):
        return found
    if isinstance(hint, type) and issubclass(hint, Enum):
        return hint(build(Any, found))
    if type(found) in (int, Decimal):
        if hint is float:
            return float_of(Decimal(found))
        if hint is Decimal or (hint is int and float(found).is_integer() and found == int(found)):
            return hint(found)
    if isinstance(found, str) and isinstance(hint, type) and not get_origin(hint):
        if issubclass(hint, (date, time)):  # freezegun replaces these classes.
            return hint.fromisoformat(iso_text(found))
        if hint is UUID:
            return UUID(found)
        if hint is bytes:
            return b64decode(found, validate=True)
        if not strict and hint is timedelta:
            return parse_duration(found)
        if not strict and (issubclass(hint, (str, *WRITTEN_AS_STR)) or (hint is Decimal and _NUMBER.fullmatch(found))):
            return hint(found)
    wanted = hint.__name__ if isinstance(hint, type) else hint
    raise TypeError(f"{path} is stored as {type(found).__name__}, which can't be converted to {wanted}")

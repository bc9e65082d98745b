"""Builds the value that a type hint describes from JSON whose fractions are Decimals."""

import json
import re
from base64 import b64decode
from collections import Counter, abc, defaultdict, deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import fields, is_dataclass
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from functools import partial
from inspect import isabstract
from types import NoneType, UnionType
from typing import Annotated, Any, Final, Literal, TypeVar, Union, get_args, get_origin, is_typeddict
from uuid import UUID

from gramme._values.generics import ancestors, bindings, field_hints, substituted
from gramme._values.json_text import WRITTEN_AS_STR, dumps, fields_of, float_of
from gramme._values.models import is_model, tree_of, with_quoted_decimals
from gramme._values.times import iso_text, parse_duration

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
        return build(substituted(meant, bindings(kind, arguments)), found, path, strict)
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
        named, declared = zip(kind._fields, found, strict=False), field_hints(kind, arguments)
        return kind(*(build(declared.get(name, Any), each, f"{path}.{name}", strict) for name, each in named))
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
    hints = field_hints(kind, arguments)
    if not is_dataclass(kind):
        keys, values = (str, Any) if is_typeddict(kind) else _entry_hints(kind, arguments)
        entries = {
            _key(keys, name, path, strict): build(hints.get(name, values), each, f"{path}.{name}", strict)
            for name, each in found.items()
        }
        return _mapping(kind, values, entries)
    present = [field for field in fields(kind) if field.name in found]
    built = {field: build(hints[field.name], found[field.name], f"{path}.{field.name}", strict) for field in present}
    instance = kind(**{field.name: value for field, value in built.items() if field.init})
    for field, value in built.items():
        if not field.init:
            object.__setattr__(instance, field.name, value)
    return instance


def _entry_hints(kind: type, arguments: tuple[Any, ...]) -> tuple[Any, Any]:
    """Returns the types of a mapping's keys and values, which a subclass declares in its base."""
    for owner, given in ancestors(kind, arguments):
        if issubclass(owner, Counter) and len(given) == 1:
            return given[0], Any  # Counts may be fractions.
        if issubclass(owner, abc.Mapping) and len(given) == 2 and not getattr(owner, "__parameters__", ()):
            return given[0], given[1]
    return str, Any


def _mapping(kind: Any, values: Any, entries: dict[Any, Any]) -> Any:
    if kind is defaultdict:
        return defaultdict(_factory(values), entries)
    if kind is dict or isabstract(kind) or is_typeddict(kind):
        return entries
    with suppress(TypeError):  # A subclass may have a constructor that takes something else.
        if (mapping := kind(entries)) == entries:
            return mapping
    return entries


def _factory(hint: Any) -> Callable[[], Any] | None:
    """JSON has no place for a defaultdict's factory, so it makes an empty value of the declared type."""
    kind = _ARRAYS.get(origin := get_origin(hint) or hint, origin)
    if not isinstance(kind, type) or kind in (Any, UnionType, Annotated):
        return None
    return partial(build, hint, {}) if issubclass(kind, abc.Mapping) else kind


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

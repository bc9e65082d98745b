"""Resolves type variables, so that the fields of a `Page[Item]` are known to hold items."""

from collections.abc import Iterator
from functools import lru_cache
from inspect import get_annotations
from typing import Any, TypeVar, get_args, get_origin, get_type_hints

_hints_of = lru_cache(maxsize=1_024)(get_type_hints)


def bindings(kind: Any, arguments: tuple[Any, ...]) -> dict[Any, Any]:
    return dict(zip(getattr(kind, "__parameters__", ()), arguments, strict=False))


def substituted(hint: Any, bound: dict[Any, Any]) -> Any:
    if isinstance(hint, TypeVar):
        return bound.get(hint, hint)
    # A bare generic class has parameters too, but they are its own. Pydantic's `Page[E]` is a class.
    is_subscripted = get_origin(hint) or getattr(hint, "__pydantic_generic_metadata__", {}).get("origin")
    parameters = getattr(hint, "__parameters__", ()) if bound and is_subscripted else ()
    return hint[tuple(bound.get(each, each) for each in parameters)] if parameters else hint


def ancestors(kind: type, arguments: tuple[Any, ...]) -> Iterator[tuple[type, tuple[Any, ...]]]:
    """Yields the class and then its bases, each with its type arguments."""
    yield kind, arguments
    bound = bindings(kind, arguments)
    for base in vars(kind).get("__orig_bases__", kind.__bases__):
        if isinstance(origin := get_origin(base) or base, type):
            yield from ancestors(origin, tuple(substituted(each, bound) for each in get_args(base)))


def field_hints(kind: type, arguments: tuple[Any, ...]) -> dict[str, Any]:
    """A base may use the same variable for another type, so each field takes the bindings of the class that has it."""
    hints = _hints_of(kind)
    if not hints or not hasattr(kind, "__orig_bases__"):
        return hints
    resolved: dict[str, Any] = {}
    for owner, given in ancestors(kind, arguments):
        for name in get_annotations(owner).keys() & hints.keys() - resolved.keys():
            resolved[name] = substituted(hints[name], bindings(owner, given))
    return hints | resolved

"""Keeps the stored fields that a class lacks, which another service or a newer release may have written."""

from collections import deque
from collections.abc import Callable, Mapping
from dataclasses import is_dataclass
from typing import Any

from gramme._values.json_text import dumps, fields_of, loads, name_of
from gramme._values.models import is_model, tree_of

_OnLoss = Callable[[list[str]], None]
"""Gets the names of the fields that can't be kept."""


def _refuse(names: list[str]) -> None:
    raise TypeError(f"update would drop {names} from the elements of an array. Add these fields to the class")


def overlay(stored: Any, before: Any, after: Any, on_loss: _OnLoss = _refuse, *, is_json: bool = False) -> Any:
    """Applies the changes from `before` to `after` to the JSON from which `before` was built.

    With `is_json`, the two are already converted, so any dictionary may stand for a class.
    """
    if dumps(before) == dumps(after):
        return stored
    if is_model(type(before)) and type(before) is type(after):
        return overlay(stored, tree_of(before), tree_of(after), on_loss, is_json=True)
    unknown = {}
    if is_json and all(isinstance(each, dict) for each in (stored, before, after)):
        unknown = {name: value for name, value in stored.items() if name in after or name not in before}
    if is_dataclass(before) and type(before) is type(after) and isinstance(stored, dict):
        unknown, before, after = stored, fields_of(before), fields_of(after)
    if all(isinstance(each, Mapping) for each in (stored, before, after)):
        return unknown | {
            name_of(key): overlay(stored[name_of(key)], before[key], value, on_loss, is_json=is_json)
            if key in before and name_of(key) in stored
            else value
            for key, value in after.items()
        }
    if all(isinstance(each, list | tuple | deque) for each in (stored, before, after)) and len(stored) == len(before):
        return _overlay_elements(stored, before, after, on_loss)
    if isinstance(after, set | frozenset):
        _check_loss(stored, dumps(before), on_loss)
    return after


def _overlay_elements(stored: Any, before: Any, after: Any, on_loss: _OnLoss) -> list[Any]:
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
            _check_loss(gone, known, on_loss)
    return elements


def _check_loss(stored: Any, known: bytes, on_loss: _OnLoss) -> None:
    if lost := _names_in(stored) - _names_in(loads(known)):
        on_loss(sorted(lost))


def _names_in(found: Any) -> set[str]:
    if isinstance(found, dict):
        return set(found) | _names_in(list(found.values()))
    return {name for each in found for name in _names_in(each)} if isinstance(found, list) else set()

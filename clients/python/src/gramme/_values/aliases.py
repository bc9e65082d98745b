"""Pydantic may write a field under another name than it reads. This stores each where it is read."""

from collections import deque
from collections.abc import Mapping
from dataclasses import is_dataclass
from functools import lru_cache
from typing import Any


def dump(model: Any, mode: str) -> Any:
    """Returns the model with each field under a name that its class reads, which need not be the one that it writes."""
    by_alias = _writes_aliases(type(model))
    try:
        tree = model.model_dump(mode=mode, by_alias=by_alias, round_trip=True)
    except TypeError:
        if mode == "json":
            raise
        # Pydantic fails on a set of models, because their dictionaries can't be hashed.
        fields = type(model).model_fields
        tree = {_written_name(name, field, by_alias): getattr(model, name) for name, field in fields.items()}
    return _renamed(tree, model, by_alias)


def _writes_aliases(kind: Any) -> bool:
    return all(
        field.serialization_alias in (None, name) or field.validation_alias for name, field in kind.model_fields.items()
    )


def _written_name(name: str, field: Any, by_alias: bool) -> str:
    return (field.serialization_alias or name) if by_alias else name


def _renamed(tree: Any, value: Any, by_alias: bool) -> Any:
    """Moves the fields of all models and dataclasses in `value` to where Pydantic looks for them."""
    if not isinstance(tree, dict | list | tuple | deque):
        return tree
    kind = type(value)
    if getattr(kind, "__pydantic_root_model__", False):
        return _renamed(tree, value.root, by_alias)
    if isinstance(tree, dict) and (hasattr(kind, "model_fields") or is_dataclass(kind)):
        return _renamed_fields(tree, value, by_alias)
    if isinstance(tree, dict) and isinstance(value, Mapping) and len(tree) == len(value):
        return {
            name: _renamed(tree[name], value.get(name, each), by_alias)
            for name, each in zip(tree, value.values(), strict=True)
        }
    if (
        isinstance(tree, list | tuple | deque)
        and isinstance(value, list | tuple | deque | set | frozenset)
        and len(tree) == len(value)
    ):
        return [_renamed(each, element, by_alias) for each, element in zip(tree, value, strict=True)]
    return tree


def _renamed_fields(tree: dict[str, Any], value: Any, by_alias: bool) -> dict[Any, Any]:
    renamed: dict[Any, Any] = {}
    kind: type = type(value)
    places = _places(kind, by_alias)
    for written, each in tree.items():
        name, path = places.get(written) or (str(written), [written])
        _place(renamed, path, _renamed(each, getattr(value, name, None), by_alias))
    return renamed


@lru_cache(maxsize=1_024)
def _places(kind: type, by_alias: bool) -> dict[str, tuple[str, list[str | int]]]:
    """Maps the name that Pydantic writes to the field's own, and to its place. That is the written name if possible."""
    fields = getattr(kind, "model_fields", None) or getattr(kind, "__pydantic_fields__", {})
    config = getattr(kind, "model_config", None) or getattr(kind, "__pydantic_config__", {})
    places: dict[str, tuple[str, list[str | int]]] = {}
    for name, field in fields.items():
        written, paths = _written_name(name, field, by_alias), _read_paths(name, field, config)
        places[written] = (name, [written] if [written] in paths else paths[0])
    return places


def _read_paths(name: str, field: Any, config: Mapping[str, Any]) -> list[list[str | int]]:
    """Returns where Pydantic looks for a field. An alias is a name, an `AliasPath` or an `AliasChoices`."""
    alias = field.validation_alias if config.get("validate_by_alias", True) else None
    choices = [getattr(each, "path", [each]) for each in getattr(alias, "choices", [alias] if alias else [])]
    takes_name = not choices or config.get("populate_by_name") or config.get("validate_by_name")
    return [*choices, [name]] if takes_name else choices


def _place(tree: Any, path: list[str | int], value: Any) -> None:
    step, *rest = path
    if isinstance(step, int):
        tree.extend([None] * (max(step + 1, -step) - len(tree)))
    else:
        tree.setdefault(step, None)
    if not rest:
        tree[step] = value
        return
    if tree[step] is None:
        tree[step] = [] if isinstance(rest[0], int) else {}
    _place(tree[step], rest, value)

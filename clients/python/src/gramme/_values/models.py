"""Pydantic 2 models, recognised by their methods.

Pydantic writes a Decimal as a string, which nodes could neither increment nor sort. So Decimals and times are stored
as those of a dataclass are, unless the model has its own serializer for them.
"""

from collections.abc import Callable
from contextlib import suppress
from datetime import datetime
from decimal import Decimal
from typing import Any

from gramme._values.aliases import dump
from gramme._values.times import parse_time


def is_model(kind: object) -> bool:
    return hasattr(kind, "model_validate_json")


def fields_of_model(model: Any) -> dict[str, Any]:
    return {name: getattr(model, name) for name in type(model).model_fields} | (model.model_extra or {})


def tree_of(model: Any) -> Any:
    """Returns the model as JSON values, Decimals and times."""
    return _paired(dump(model, "json"), dump(model, "python"), _unquoted)


def with_quoted_decimals(found: Any, model: Any) -> Any:
    """Pydantic reads a number through a float, so this quotes those in `found` whose digits the model has lost."""
    return _paired(found, dump(model, "python"), _quoted)


def _unquoted(written: Any, value: Any) -> Any:
    if isinstance(value, Decimal) and value.is_finite() and written == str(value):
        return value
    if isinstance(value, datetime) and isinstance(written, str) and "T" in written:
        with suppress(ValueError):
            return value if parse_time(written).isoformat() == value.isoformat() else written
    return written


def _quoted(found: Any, value: Any) -> Any:
    is_changed = isinstance(value, Decimal) and isinstance(found, Decimal | int) and str(found) != str(value)
    return str(found) if is_changed else found


def _paired(tree: Any, values: Any, leaf: Callable[[Any, Any], Any]) -> Any:
    if isinstance(tree, dict) and isinstance(values, dict):
        if len(tree) == len(values) and not all(isinstance(key, str) for key in values):
            values = dict(zip(tree, values.values(), strict=True))
        return {name: _paired(each, values.get(name), leaf) for name, each in tree.items()}
    if isinstance(tree, list) and isinstance(values, list | tuple) and len(tree) == len(values):
        return [_paired(each, value, leaf) for each, value in zip(tree, values, strict=True)]
    return leaf(tree, values)

"""Reads and writes many named keys. The timeout applies to each request."""

import json
from collections import deque
from collections.abc import Iterable
from typing import Any, TypeVar

from gramme._core.keyspace import Keyspace
from gramme._core.operation import Key, Operation
from gramme._core.stored import Lookup
from gramme._errors import GrammeError, OutcomeUnknownError
from gramme._transport.messages import JSON_BODY, Request, with_query

T = TypeVar("T")

_KEYS_PER_BATCH = 100
_WRITERS = 16


async def read_all(keyspace: Keyspace[T], keys: list[Key]) -> list[Lookup[T]]:
    transport, lookups = keyspace.transport, []
    path = with_query("/v1/batch", {"quorum": transport.quorum})
    for start in range(0, len(keys), _KEYS_PER_BATCH):
        some = keys[start : start + _KEYS_PER_BATCH]
        body = json.dumps([keyspace.get(key).to_json() for key in some]).encode()
        batch = await transport.send(transport.call(), Request("POST", path, JSON_BODY, body, takes_timeout=True))
        for key, answer in zip(some, batch.split(len(some)), strict=True):
            if answer.status != 200 and not answer.is_absent:
                answer = await keyspace.send(transport.call(), keyspace.get(key))
            lookups.append(keyspace.decoder.lookup(key, answer))
    return lookups


async def write_all(keyspace: Keyspace[Any], operations: Iterable[Operation]) -> None:
    """Starts no more writes after the first failure, and raises it when the others have ended."""
    queue = deque({(each.key, each.sort): each for each in operations}.values())
    runtime, failures = keyspace.transport.runtime, list[GrammeError]()

    async def write() -> None:
        while not failures:
            try:
                operation = queue.popleft()
            except IndexError:
                return
            try:
                await keyspace.send(keyspace.transport.call(), operation)
            except GrammeError as error:
                failures.append(error)

    try:
        for writer in [runtime.start(write) for _ in range(min(_WRITERS, len(queue)))]:
            await runtime.join(writer)
    finally:
        queue.clear()
    if failures:
        first = failures[0]
        raise OutcomeUnknownError(f"some values may have been written: {first}", first.status, first.problem) from first

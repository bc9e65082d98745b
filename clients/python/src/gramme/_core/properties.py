import re
from collections.abc import Mapping, Sequence
from typing import Any, Literal, TypedDict

from gramme._clock import monotonic
from gramme._errors import RequestFailedError, log
from gramme._transport.attempts import Call
from gramme._transport.messages import JSON_BODY, Request
from gramme._transport.runtime import chance
from gramme._transport.transport import Transport
from gramme._values.json_text import dumps, loads

_SPREAD_SECONDS, _POLL_SECONDS, _RECHECK_SECONDS = 2, 0.05, 0.25


class BucketProperties(TypedDict, total=False):
    consistency: Literal["eventual", "strong"]
    conflict_policy: Literal["siblings", "last-write-wins", "merge", "strong"]
    resolve: Literal["siblings", "latest"]
    quorum: Literal["sloppy", "strict", "local"]
    r: int
    w: int
    ttl_seconds: int
    records: bool
    indexes: Mapping[str, Sequence[str]]
    changes: Literal["none", "keys", "history"]
    shards: int


def bucket_name(name: str) -> str:
    if not isinstance(name, str) or not re.fullmatch(r"[A-Za-z0-9._-]+", name):
        raise ValueError(
            f"the name of a bucket has only letters, digits, dots, dashes and underscores, unlike {name!r}"
        )
    return name


class Properties:
    """Reads and sets the properties of buckets, under names in snake case."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._strong: set[str] = set()  # A bucket that is strong stays so.

    async def read(self, call: Call, bucket: str) -> dict[str, Any]:
        found = (await self._transport.send(call, Request("GET", _path(bucket), is_urgent=True))).json()
        if found.get("consistency") == "strong":
            self._strong.add(bucket)
        return {re.sub(r"[A-Z]", r"_\g<0>", name).lower(): value for name, value in found.items()}

    async def is_strong(self, call: Call, bucket: str) -> bool:
        if bucket not in self._strong:
            async with call.runtime.turn(("properties", bucket), call.spare):
                if bucket not in self._strong:
                    await self.read(call, bucket)
        return bucket in self._strong

    async def configure(self, call: Call, bucket: str, wanted: Mapping[str, Any]) -> None:
        """Returns once each node that answers has the new properties, or has had two seconds for that."""
        change = {re.sub(r"_(.)", lambda found: found[1].upper(), name): value for name, value in wanted.items()}
        request = Request("PUT", _path(bucket), JSON_BODY, dumps(change), is_write=True)
        result = (await self._transport.send(call, request)).json()
        end = monotonic() + min(_SPREAD_SECONDS, call.spare)
        while monotonic() < end:
            answers = await self._transport.ask_all(call, request.path)
            if all(answer.json().get(name) == result.get(name) for answer in answers for name in change):
                return
            await call.pause(_POLL_SECONDS)

    async def ensure(self, call: Call, bucket: str, wanted: Mapping[str, Any]) -> None:
        was_refused = False
        # A service whose bucket is set up needs neither the admin permission nor all members.
        while change := _missing(bucket, loads(dumps(wanted)), await self.read(call, bucket)):
            try:
                await self.configure(call, bucket, change)
                # Indexes are replaced as a whole, so another instance that adds one at this moment may drop ours.
                if "indexes" not in change:
                    return
            except RequestFailedError as error:
                # Another instance may just have set the bucket up, and written to it.
                if error.status != 409 or was_refused:
                    raise
                was_refused = True
            await call.pause(_RECHECK_SECONDS * (1 + chance()))


def _path(bucket: str) -> str:
    return f"/v1/buckets/{bucket_name(bucket)}"


def _missing(bucket: str, wanted: dict[str, Any], present: dict[str, Any]) -> dict[str, Any]:
    """Returns the change that sets what is wanted, but drops no index and ends no stream; empty if none is needed."""
    indexes, present_indexes = wanted.pop("indexes", {}), present.get("indexes", {})
    kept = [(f"the index {name}", fields, indexes.get(name)) for name, fields in present_indexes.items()]
    if present.get("changes"):
        kept += [(name, present.get(name), wanted.pop(name, None)) for name in ("changes", "shards")]
    for what, value, asked in kept:
        if asked not in (None, value):
            log.warning("ensure keeps %s of %s at %s. Use configure to change it to %s", what, bucket, value, asked)
    if indexes.keys() - present_indexes.keys():
        wanted["indexes"] = indexes | present_indexes
    return wanted if any(present.get(name) != value for name, value in wanted.items()) else {}

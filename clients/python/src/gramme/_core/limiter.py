from collections.abc import Hashable
from copy import copy
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from gramme._arguments import Seconds, name_bytes, seconds, whole_number
from gramme._core.keyspace import Keyspace
from gramme._core.operation import Change, Key
from gramme._core.stored import Stored
from gramme._errors import GrammeError, OutcomeUnknownError
from gramme._transport.attempts import Call
from gramme._transport.runtime import Runtime
from gramme._transport.signals import Outcome


@dataclass(frozen=True)
class Verdict:
    """Is true if the call is allowed."""

    allowed: bool
    remaining: int
    """The permits that are left in this window."""
    reset_after: float
    """The seconds until this window ends, by the cluster's clock."""

    def __bool__(self) -> bool:
        return self.allowed


@dataclass(eq=False)
class _Claim:
    permits: int
    call: Call
    outcome: Outcome[Verdict] = field(default_factory=Outcome)
    is_abandoned: bool = False


@dataclass
class _Batch:
    """The claims that wait for the next request for their key."""

    job: Outcome[None]
    claims: list[_Claim] = field(default_factory=list)


class RateLimiter:
    """An exact limit for fixed windows, each of which begins with its first permit.

    Calls that arrive while a request for their key is in flight share the next one. A refused call uses no permits.
    """

    def __init__(self, keyspace: Keyspace[Any], limit: int, window: Seconds) -> None:
        self._keyspace = keyspace
        self._limit = whole_number("limit", limit)
        self._window_seconds = whole_number("window", seconds("window", window, 1))

    async def try_acquire(self, key: Key, permits: int = 1) -> Verdict:
        """Takes all of the permits or none. If the cluster can't decide, it raises."""
        window = b"rate:%d:%s" % (self._window_seconds, name_bytes("a key", key))
        claim = _Claim(whole_number("permits", permits, self._limit), self._keyspace.transport.call())
        runtime, name = claim.call.runtime, (self._keyspace.bucket, window, self._limit)
        try:
            while True:
                with runtime.mutex:
                    if not (batch := runtime.batches.get(name)) or batch.job.is_set:
                        batch = runtime.batches[name] = _Batch(
                            runtime.start(partial(self._serve, runtime, name, window))
                        )
                    batch.claims.append(claim)
                # The margin lets the request's own error arrive, which says more.
                await runtime.wait(1.05 * claim.call.left, claim.outcome, batch.job)
                if claim.outcome.is_set:
                    return claim.outcome.result()
                # If somebody has cancelled the job before it took this claim, another job can serve it.
                if not (batch.job.is_set and claim in batch.claims and claim.call.spare > 0):
                    raise OutcomeUnknownError(f"the cluster did not decide on the permits for {key!r} in time", 0)
        finally:
            claim.is_abandoned = True

    async def _serve(self, runtime: Runtime, name: Hashable, window: bytes) -> None:
        await runtime.wait(0)  # An eager task would otherwise run before its first claim is added.
        while True:
            with runtime.mutex:
                batch = runtime.batches[name]
                claims, batch.claims = [claim for claim in batch.claims if not claim.is_abandoned], []
                if not claims:
                    del runtime.batches[name]
                    return
            try:
                verdicts = await self._decide(claims[-1].call, window, claims)
            except Exception as error:
                for claim in claims:
                    # Each caller adds its own traceback.
                    claim.outcome.fail(copy(error) if isinstance(error, GrammeError) else error)
            else:
                for claim, verdict in zip(claims, verdicts, strict=True):
                    claim.outcome.succeed(verdict)

    async def _decide(self, call: Call, window: bytes, claims: list[_Claim]) -> list[Verdict]:
        keyspace = self._keyspace
        await keyspace.require_strong(call, "a rate limiter")
        while True:
            before = keyspace.decoder.stored(window, await keyspace.send(call, keyspace.get(window)))
            used, total, shares = before.value["used"] if before else 0, 0, []
            for claim in claims:
                shares.append(claim.permits if used + total + claim.permits <= self._limit else 0)
                total += shares[-1]
            if total == 0:
                return self._verdicts(used, shares, before)
            if before:
                change = Change(only_if={"/used": {"atMost": self._limit - total}}, increment={"/used": total})
                write = keyspace.patch(window, change)
            else:
                write = keyspace.put(window, {"used": total}, self._window_seconds).provided(nx=True)
            if answer := await keyspace.try_send(call, write, returns_value=before is not None):
                # The answer to a retry may have no body.
                after = keyspace.decoder.stored(window, answer)
                dated = after if after and after.expires else before
                return self._verdicts(after.value["used"] - total if after else used, shares, dated)

    def _verdicts(self, used: int, shares: list[int], window: Stored[Any] | None) -> list[Verdict]:
        left, verdicts = float(self._window_seconds), []
        if window and window.expires:
            left = max(0, min(left, window.expires.timestamp() - self._keyspace.transport.nodes.clock.now()))
        for share in shares:
            used += share
            verdicts.append(Verdict(share > 0, max(0, self._limit - used), left))
        return verdicts

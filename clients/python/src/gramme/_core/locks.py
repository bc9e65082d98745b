import math
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from typing import Any

from gramme._arguments import Seconds, seconds, whole_number
from gramme._clock import monotonic
from gramme._core.keyspace import Keyspace
from gramme._core.lease import Lease
from gramme._errors import GrammeError, LockBusyError, LockLostError, RequestFailedError, log
from gramme._transport.runtime import chance
from gramme._transport.signals import Outcome

_FIRST_PAUSE_SECONDS, _MAX_PAUSE_SECONDS = 0.01, 0.25


class LockState:
    def __init__(self, lease: Lease) -> None:
        self._lease = lease
        self.token = lease.token
        """The fencing token, which is higher than that of every earlier holder."""

    @property
    def is_held(self) -> bool:
        """Whether it is neither released nor lost. This sends no request."""
        return self._lease.is_held

    def raise_if_lost(self) -> None:
        if loss := self._lease.loss:
            raise LockLostError(f"the lock {self._lease.name} is lost: {loss}") from self._lease.failure


class Lock(LockState):
    """A lock that this process has acquired. It renews itself until it is released or lost."""

    def __del__(self) -> None:
        # It is not released here, because a program may hold a lock for its whole life without keeping the object.
        if not sys.is_finalizing() and self.is_held:
            log.warning(
                "the lock %s was never released, and is renewed until the client is closed. Use `with locks.lock(...)`",
                self._lease.name,
            )

    async def wait_lost(self, timeout: Seconds = math.inf) -> bool:
        """Returns True as soon as the lock is lost, or False after its release or the timeout."""
        lease, end = self._lease, monotonic() + seconds("timeout", timeout, 0, math.inf)
        while lease.is_held and monotonic() < end:
            await lease.runtime.wait(min(end, lease.valid_until) - monotonic(), lease.ended, lease.runtime.closing)
        return lease.loss is not None

    async def release(self) -> None:
        """May be called again. If the cluster is unavailable, the lock ends with its lease."""
        await self._lease.release()


class Locks:
    """The locks in a strong bucket. They are not reentrant, and fair only among the waiters of one client."""

    def __init__(self, keyspace: Keyspace[Any], lease: Seconds) -> None:
        self._keyspace = keyspace
        self._lease_seconds = whole_number("lease", seconds("lease", lease, 1))

    @asynccontextmanager
    async def lock(self, name: str, *, wait: Seconds | None = None) -> AsyncIterator[Lock]:
        """Acquires the lock for a block, and raises a `LockLostError` at its end if the lock was lost."""
        lock = await self.acquire(name, wait=wait)
        try:
            yield lock
        finally:
            await lock.release()
        lock.raise_if_lost()

    async def acquire(self, name: str, *, wait: Seconds | None = None) -> Lock:
        """Waits, by default for the client's timeout, and then raises a `LockBusyError`. `wait` may be `math.inf`."""
        if lock := await self.try_acquire(name, wait=self._keyspace.transport.timeout if wait is None else wait):
            return lock
        raise LockBusyError(f"somebody else has held the lock {name} for the whole wait")

    async def try_acquire(self, name: str, *, wait: Seconds = 0) -> Lock | None:
        """Returns None if somebody else has the lock. The last attempt can add the client's timeout to the wait."""
        runtime, pause = self._keyspace.transport.runtime, _FIRST_PAUSE_SECONDS
        end = monotonic() + seconds("wait", wait, 0, math.inf)
        # Only the first waiter polls. The others still make one attempt in the end, which tells busy from unavailable.
        async with runtime.turn(("lock", self._keyspace.bucket, name), end - monotonic()) as has_turn:
            seems_busy = not has_turn
            while not runtime.closing.is_set:
                lease = Lease(self._keyspace, runtime, name, self._lease_seconds)
                try:
                    if await self._attempt(lease, seems_busy=seems_busy):
                        return Lock(lease)
                    if monotonic() >= end and not runtime.closing.is_set:
                        return None
                except GrammeError as error:
                    if not error.is_transient or monotonic() >= end:
                        raise
                await runtime.wait(min(pause * (1 + chance()) / 2, end - monotonic()), runtime.closing)
                seems_busy, pause = True, min(2 * pause, _MAX_PAUSE_SECONDS)
        raise RequestFailedError(f"the client was closed during the wait for the lock {name}")

    async def _attempt(self, lease: Lease, *, seems_busy: bool) -> bool:
        call, runtime = self._keyspace.transport.call(), lease.runtime
        await self._keyspace.require_strong(call, "a lock")
        # A waiter reads first, because even a refused write costs an fsync.
        if seems_busy and not await lease.is_free(call):
            return False
        # These requests outlive a cancelled caller, because a grant that nobody sees would stay until it expires.
        taken = Outcome[bool]()
        try:
            holding = runtime.start(partial(lease.hold, call, taken))
            await runtime.wait(math.inf, taken, holding)
            if not taken.is_set:
                holding.result()  # It was cancelled.
            return taken.result() and lease.is_held
        except BaseException:
            lease.abandon()
            raise

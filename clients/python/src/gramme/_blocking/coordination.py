import math
from collections.abc import Iterator
from contextlib import contextmanager

import gramme.asyncio as core
from gramme._arguments import Seconds
from gramme._core.limiter import Verdict
from gramme._core.locks import LockState
from gramme._core.operation import Key
from gramme._transport.runtime import run


class Lock(LockState):
    """A lock that this process has acquired. A thread renews it until it is released or lost."""

    def __init__(self, lock: core.Lock) -> None:
        super().__init__(lock._lease)
        self._core = lock

    def wait_lost(self, timeout: Seconds = math.inf) -> bool:
        """Returns True as soon as the lock is lost, or False after its release or the timeout."""
        return run(self._core.wait_lost(timeout))

    def release(self) -> None:
        """May be called again. If the cluster is unavailable, the lock ends with its lease."""
        run(self._core.release())


class Locks:
    """The locks in a strong bucket. They are not reentrant, and fair only among the waiters of one client."""

    def __init__(self, locks: core.Locks) -> None:
        self._core = locks

    @contextmanager
    def lock(self, name: str, *, wait: Seconds | None = None) -> Iterator[Lock]:
        """Acquires the lock for a block, and raises a `LockLostError` at its end if the lock was lost."""
        lock = self.acquire(name, wait=wait)
        try:
            yield lock
        finally:
            lock.release()
        lock.raise_if_lost()

    def acquire(self, name: str, *, wait: Seconds | None = None) -> Lock:
        """Waits, by default for the client's timeout, and then raises a `LockBusyError`. `wait` may be `math.inf`."""
        return Lock(run(self._core.acquire(name, wait=wait)))

    def try_acquire(self, name: str, *, wait: Seconds = 0) -> Lock | None:
        """Returns None if somebody else has the lock. The last attempt can add the client's timeout to the wait."""
        lock = run(self._core.try_acquire(name, wait=wait))
        return Lock(lock) if lock else None


class RateLimiter:
    """An exact limit for fixed windows, each of which begins with its first permit."""

    def __init__(self, limiter: core.RateLimiter) -> None:
        self._core = limiter

    def try_acquire(self, key: Key, permits: int = 1) -> Verdict:
        """Takes all of the permits or none. If the cluster can't decide, it raises."""
        return run(self._core.try_acquire(key, permits))

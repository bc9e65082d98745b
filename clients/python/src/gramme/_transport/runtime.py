"""All that differs between the blocking client and the one for asyncio.

The rest of the package consists of coroutines that await only a runtime. Those of `Threads` block instead of
suspending, so `run` completes them in the caller's thread, without an event loop.

A runtime holds all connections, mutexes and background work of a client, and belongs to one process and event loop.
The child of a fork gets a new one, and never touches its parent's.
"""

import asyncio
import math
import os
import random
import socket
import ssl
import sys
import threading
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Awaitable, Callable, Hashable, Iterator, Sequence
from contextlib import contextmanager
from contextvars import copy_context
from importlib import import_module
from typing import Any, Protocol, TypeVar, cast

from gramme._clock import monotonic
from gramme._transport.connections import AsyncioConnection, BlockingConnection, Connection
from gramme._transport.settings import Url
from gramme._transport.signals import Outcome, Signal, Work

T = TypeVar("T")

_MIN_DIAL_SECONDS, _MAX_DIAL_SECONDS = 10, 60

chance = random.SystemRandom().random
"""Differs between forked processes, and leaves the sequence of a seeded application alone."""


def run(work: Awaitable[T]) -> T:
    try:
        next(work.__await__())
    except StopIteration as end:
        return cast(T, end.value)
    raise TypeError("the blocking client can't await anything. Use gramme.asyncio")


class _Closable(Protocol):
    def close(self) -> None: ...


class Runtime(ABC):
    def __init__(self, tls: ssl.SSLContext | None, timeout: float) -> None:
        self.pools: dict[str, _Closable] = {}
        self.is_closed = False
        self.chance = random.Random().random
        """Saves each request the system calls of the module's `chance`."""
        self.closing = Signal()
        """Ends whatever has no deadline: followers, locks, and waits for them."""
        self.mutex = threading.RLock()
        """Guards lines, pools and batches. Nothing waits while it holds this."""
        self.batches: dict[Hashable, Any] = {}
        self.lines: dict[Hashable, deque[Signal]] = {}
        self._essential: set[Signal] = set()
        self._pid = os.getpid()
        self._tls = tls
        self._dial_seconds = min(max(timeout, _MIN_DIAL_SECONDS), _MAX_DIAL_SECONDS)

    @property
    def is_inherited(self) -> bool:
        return self._pid != os.getpid()

    @abstractmethod
    async def wait(self, seconds: float, *signals: Signal) -> bool:
        """Returns True as soon as one of the signals is set, or False after the time."""

    @abstractmethod
    async def resolve(self, host: str, port: int) -> list[str]: ...

    @abstractmethod
    async def connect(self, url: Url, address: str) -> Connection: ...

    @abstractmethod
    def _spawn(self, work: Work[T], outcome: Outcome[T]) -> None:
        """Sets the outcome however the work ends."""

    def start(self, work: Work[T], *, is_essential: bool = True) -> Outcome[T]:
        """Runs work in the background, where it survives a cancelled caller. `close` awaits essential work."""
        outcome, essential = Outcome[T](), self._essential
        if is_essential:
            essential.add(outcome)
            outcome.listeners.add(lambda: essential.discard(outcome))
        self._spawn(work, outcome)
        return outcome

    def start_briefly(self, work: Work[T], outcome: Outcome[T]) -> Outcome[T]:
        """Starts work that has a deadline, so that the caller can do it where no thread can start."""
        self._spawn(work, outcome)
        return outcome

    async def join(self, outcome: Outcome[T]) -> T:
        await self.wait(math.inf, outcome)
        return outcome.result()

    def turn(self, name: Hashable, seconds: float, *, width: int = 1) -> "_Turn":
        """Waits in a line whose first `width` members proceed. Yields False if the time passes first."""
        return _Turn(self, name, seconds, width)

    async def close(self, seconds: float) -> None:
        self.closing.set()
        end = monotonic() + seconds
        try:
            while (pending := [job for job in self._essential.copy() if not job.is_set]) and monotonic() < end:
                await self.wait(end - monotonic(), *pending)
        finally:
            self.is_closed = True
            for pool in list(self.pools.values()):
                pool.close()

    @contextmanager
    def _listening(self, signals: Sequence[Signal], wake: Callable[[], None]) -> Iterator[None]:
        if self.is_inherited:
            raise RuntimeError("this call began before the process forked. Repeat it in the child")
        for signal in signals:
            signal.listeners.add(wake)
            if signal.is_set:
                wake()
        try:
            yield
        finally:
            for signal in signals:
                signal.listeners.discard(wake)


class _Turn(Signal):
    def __init__(self, runtime: Runtime, name: Hashable, seconds: float, width: int) -> None:
        super().__init__()
        self._runtime, self._name, self._seconds, self._width = runtime, name, seconds, width

    async def __aenter__(self) -> bool:
        with self._runtime.mutex:
            line = self._runtime.lines.setdefault(self._name, deque())
            line.append(self)
            self.is_set = len(line) <= self._width
        try:
            return self.is_set or await self._runtime.wait(self._seconds, self)
        except BaseException:
            await self.__aexit__()
            raise

    async def __aexit__(self, *_error: object) -> None:
        if not self._runtime.is_inherited:
            with self._runtime.mutex:
                line = self._runtime.lines[self._name]
                line.remove(self)
                if not line:
                    del self._runtime.lines[self._name]
                elif len(line) >= self._width:
                    line[self._width - 1].set()


def _needs_greenlets() -> bool:
    """After `patch_all(thread=False)`, as in grequests, a socket works only in the thread that has opened it."""
    monkey = sys.modules.get("gevent.monkey")
    return bool(monkey and monkey.is_module_patched("socket") and not monkey.is_module_patched("threading"))


class Threads(Runtime):
    async def wait(self, seconds: float, *signals: Signal) -> bool:
        woken: threading.Event = (import_module("gevent.event") if _needs_greenlets() else threading).Event()
        with self._listening(signals, woken.set):
            return woken.wait(seconds if seconds < threading.TIMEOUT_MAX else None)

    async def resolve(self, host: str, port: int) -> list[str]:
        return [str(found[4][0]) for found in socket.getaddrinfo(host, port, 0, socket.SOCK_STREAM)]

    async def connect(self, url: Url, address: str) -> Connection:
        return BlockingConnection(
            (address, url.port), self._tls if url.is_secure else None, url.host, self._dial_seconds
        )

    def start_briefly(self, work: Work[T], outcome: Outcome[T]) -> Outcome[T]:
        try:
            self._spawn(work, outcome)
        except RuntimeError:  # As in an `atexit` handler of Python 3.12.
            run(outcome.follow(work))
        return outcome

    def _spawn(self, work: Work[T], outcome: Outcome[T]) -> None:
        context = copy_context()  # It has the current span.

        def job() -> None:
            context.run(run, outcome.follow(work))

        if _needs_greenlets():
            import_module("gevent").spawn(job)
        else:
            threading.Thread(target=job, name="gramme", daemon=True).start()


class Tasks(Runtime):
    def __init__(self, tls: ssl.SSLContext | None, timeout: float) -> None:
        super().__init__(tls, timeout)
        self._tasks: set[asyncio.Task[None]] = set()
        self._loop = asyncio.get_running_loop()

    def __del__(self) -> None:
        # The loop would keep a discarded client's sockets, and Python 3.10 logs an error when it collects one with TLS.
        for pool in () if self.is_closed or self.is_inherited else self.pools.values():
            if self._loop.is_closed():
                pool.close()
            else:
                self._loop.call_soon_threadsafe(pool.close)

    async def wait(self, seconds: float, *signals: Signal) -> bool:
        woken, loop = asyncio.Event(), asyncio.get_running_loop()
        timer = loop.call_later(seconds, woken.set) if seconds > 0 else loop.call_soon(woken.set)
        try:
            with self._listening(signals, woken.set):
                await woken.wait()
        finally:
            timer.cancel()
        return any(signal.is_set for signal in signals)

    async def resolve(self, host: str, port: int) -> list[str]:
        loop = asyncio.get_running_loop()
        return [str(found[4][0]) for found in await loop.getaddrinfo(host, port, type=socket.SOCK_STREAM)]

    async def connect(self, url: Url, address: str) -> Connection:
        """Must run in a task of its own, which it cancels after the time for a dial."""
        loop, task = asyncio.get_running_loop(), cast(asyncio.Task[None], asyncio.current_task())
        tls, name = (self._tls, url.host) if url.is_secure else (None, None)
        timer = loop.call_later(self._dial_seconds, task.cancel)
        try:
            opened = await loop.create_connection(AsyncioConnection, address, url.port, ssl=tls, server_hostname=name)
            return opened[1]
        except asyncio.CancelledError:
            raise TimeoutError("timed out while connecting") from None
        finally:
            timer.cancel()

    def _spawn(self, work: Work[T], outcome: Outcome[T]) -> None:
        task = asyncio.create_task(outcome.follow(work), name="gramme")
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        task.add_done_callback(lambda _: outcome.cancel())  # It may be cancelled before its first step.

    async def close(self, seconds: float) -> None:
        try:
            await super().close(seconds)
        finally:
            for task in self._tasks:
                task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)
        await asyncio.sleep(0)  # Transports close their sockets in the next turn of the loop.

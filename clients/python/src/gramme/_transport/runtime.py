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
import threading
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Hashable, Iterator, Sequence
from contextlib import asynccontextmanager, contextmanager
from time import monotonic
from typing import Any, Generic, TypeVar, cast

from gramme._transport.connections import Connections

T = TypeVar("T")
Work = Callable[[], Coroutine[Any, Any, T]]

chance = random.SystemRandom().random
"""Differs between forked processes, and leaves the sequence of a seeded application alone."""


def run(work: Awaitable[T]) -> T:
    try:
        next(work.__await__())
    except StopIteration as end:
        return cast(T, end.value)
    raise TypeError("the blocking client can't await anything. Use gramme.asyncio")


class Signal:
    """Is set once. Unlike with an Event, a runtime can wait for the first of several."""

    def __init__(self) -> None:
        self.is_set = False
        self.listeners: set[Callable[[], None]] = set()

    def set(self) -> None:
        self.is_set = True
        for listener in self.listeners.copy():
            listener()


class Outcome(Signal, Generic[T]):
    _value: T
    _error: BaseException | None = None

    def succeed(self, value: T) -> None:
        self._value = value
        self.set()

    def fail(self, error: BaseException) -> None:
        self._error = error
        self.set()

    def result(self) -> T:
        if self._error:
            raise self._error
        return self._value


class Runtime(ABC):
    def __init__(self, connections: Connections[Any]) -> None:
        self.connections = connections
        self.closing = Signal()
        """Ends whatever has no deadline: followers, locks, and waits for them."""
        self.mutex = threading.RLock()
        """Guards lines and batches. Nothing waits while it holds this."""
        self.batches: dict[Hashable, list[Any]] = {}
        self._lines: dict[Hashable, deque[Signal]] = {}
        self._essential: set[Signal] = set()
        self._pid = os.getpid()

    @property
    def is_inherited(self) -> bool:
        return self._pid != os.getpid()

    @abstractmethod
    async def wait(self, seconds: float, *signals: Signal) -> bool:
        """Returns True as soon as one of the signals is set, or False after the time."""

    @abstractmethod
    def _spawn(self, work: Work[None]) -> None: ...

    def start(self, work: Work[T], *, is_essential: bool = True) -> Outcome[T]:
        """Runs work in the background, where it survives a cancelled caller. `close` awaits essential work."""
        outcome = Outcome[T]()

        async def job() -> None:
            try:
                outcome.succeed(await work())
            except (Exception, asyncio.CancelledError) as error:
                outcome.fail(error)
            finally:
                self._essential.discard(outcome)

        if is_essential:
            self._essential.add(outcome)
        self._spawn(job)
        return outcome

    async def join(self, outcome: Outcome[T]) -> T:
        await self.wait(math.inf, outcome)
        return outcome.result()

    @asynccontextmanager
    async def turn(self, name: Hashable, seconds: float, *, width: int = 1) -> AsyncIterator[bool]:
        """Waits in a line whose first `width` members proceed. Yields False if the time passes first."""
        place = Signal()
        with self.mutex:
            line = self._lines.setdefault(name, deque())
            line.append(place)
            place.is_set = len(line) <= width
        try:
            yield place.is_set or await self.wait(seconds, place)
        finally:
            if not self.is_inherited:
                with self.mutex:
                    line.remove(place)
                    if not line:
                        del self._lines[name]
                    elif len(line) >= width:
                        line[width - 1].set()

    async def close(self, seconds: float) -> None:
        self.closing.set()
        end = monotonic() + seconds
        while (pending := [job for job in self._essential.copy() if not job.is_set]) and monotonic() < end:
            await self.wait(end - monotonic(), *pending)
        await self.connections.close()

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


class Threads(Runtime):
    async def wait(self, seconds: float, *signals: Signal) -> bool:
        woken = threading.Event()
        with self._listening(signals, woken.set):
            return woken.wait(seconds if seconds < threading.TIMEOUT_MAX else None)

    def _spawn(self, work: Work[None]) -> None:
        threading.Thread(target=lambda: run(work()), name="gramme", daemon=True).start()


class Tasks(Runtime):
    def __init__(self, connections: Connections[Any]) -> None:
        super().__init__(connections)
        self._tasks: set[asyncio.Task[None]] = set()

    async def wait(self, seconds: float, *signals: Signal) -> bool:
        woken = asyncio.Event()
        timer = asyncio.get_running_loop().call_later(seconds, woken.set)
        try:
            with self._listening(signals, woken.set):
                await woken.wait()
        finally:
            timer.cancel()
        return any(signal.is_set for signal in signals)

    def _spawn(self, work: Work[None]) -> None:
        task = asyncio.create_task(work(), name="gramme")
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def close(self, seconds: float) -> None:
        await super().close(seconds)
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)

"""The connections to one URL. Lookups and dials run in the background, so a slow one outlives its request."""

import math
import socket
from collections import deque
from dataclasses import dataclass, field
from functools import partial
from typing import cast

from gramme._clock import monotonic
from gramme._transport.connections import Connection, is_refused_by_tls
from gramme._transport.runtime import Runtime
from gramme._transport.settings import parse_url
from gramme._transport.signals import Outcome, Signal

_IDLE_SECONDS = 30
_MAX_AGE_SECONDS = 60
"""Replacing connections spreads a client over the nodes that have joined a balancer."""
_LOOKUP_SECONDS = 5
_GRACE_SECONDS = 10
"""Weighted and multivalue records answer with only some addresses, so one is gone only after this long an absence."""
_NEXT_ADDRESS_SECONDS = 0.25
"""The connection attempt delay of RFC 8305."""
_MAX_DIALS = 16
_RECENT_SECONDS = 1


@dataclass(eq=False)
class Pooled:
    connection: Connection
    address: str
    opened_at: float = field(default_factory=monotonic)
    idle_since: float = 0
    is_new: bool = True
    successor: Signal | None = None
    """The dial that replaces it. It serves until then, so that no call waits for the handshake."""


class Pool:
    """Holds no reference to its runtime, because a cycle would keep the sockets of a discarded client open."""

    def __init__(self, runtime: Runtime, url: str) -> None:
        self.url = parse_url(url)
        self.waiters: set[object] = set()
        self._mutex = runtime.mutex
        self._idle: deque[Pooled] = deque()
        self._refilled = Signal()
        self._dials: list[Outcome[None]] = []
        self._addresses = [self.url.host] if self.url.is_numeric else []
        self._absent_since: dict[str, float] = {}
        self._suspect: str | None = None
        self._resolved_at = self._lookup_due = math.inf if self._addresses else -math.inf
        self._lookup: Outcome[None] | None = None

    @staticmethod
    def of(runtime: Runtime, url: str) -> "Pool":
        return cast(Pool, runtime.pools.get(url) or runtime.pools.setdefault(url, Pool(runtime, url)))

    def take(self, runtime: Runtime, is_read: bool) -> Pooled | Signal:
        """Returns an idle connection, or else the signal that there may be one again."""
        now = monotonic()
        if now > self._lookup_due:
            self._look_up(runtime)
        while True:
            with self._mutex:
                if not self._idle:
                    if self._refilled.is_set:
                        self._refilled = Signal()
                    return self._refilled
                pooled = self._idle.pop()
            if self._is_usable(pooled, now, is_read):
                pooled.is_new = False
                if now - pooled.opened_at > _MAX_AGE_SECONDS and not pooled.successor:
                    pooled.successor = self.dial(runtime)
                return pooled
            pooled.connection.close()

    def put(self, runtime: Runtime, pooled: Pooled) -> None:
        """After the client is closed, keeps a connection only for a call that still waits for one."""
        with self._mutex:
            pooled.idle_since = monotonic()
            self._idle.append(pooled)
            is_needless = runtime.is_closed and not self.waiters
            self._close_idle(math.inf if is_needless else pooled.idle_since - _IDLE_SECONDS)
            if not self._refilled.is_set:
                self._refilled.set()

    def distrust(self, pooled: Pooled, sent_at: float) -> None:
        """After silence or a reset, drops the connections that have not worked since, which are probably dead too."""
        with self._mutex:
            self._suspect = pooled.address
            self._lookup_due = min(self._lookup_due, self._resolved_at)
            self._close_idle(sent_at)

    def dial(self, runtime: Runtime) -> Outcome[None]:
        """Adds a connection to the pool, or returns a dial in progress if there are many."""
        with self._mutex:
            self._dials = [dial for dial in self._dials if not dial.is_set]
            if len(self._dials) >= _MAX_DIALS:
                return self._dials[-1]
            self._dials.append(dial := Outcome[None]())
        return runtime.start_briefly(partial(self._connect, runtime), dial)

    def close(self) -> None:
        with self._mutex:
            self._close_idle(math.inf)

    def _close_idle(self, since: float) -> None:
        while self._idle and self._idle[0].idle_since <= since:
            self._idle.popleft().connection.close()

    def _is_usable(self, pooled: Pooled, now: float, is_read: bool) -> bool:
        is_gone = pooled.address not in self._addresses and pooled.address not in self._absent_since
        if is_gone or (pooled.successor and pooled.successor.is_set):
            return False
        is_recent = now - pooled.idle_since < _RECENT_SECONDS
        if is_recent and pooled.is_new:
            return True  # If a server closes each connection at once, the attempt must fail instead of dialling again.
        # A closed connection costs a read only a retry, but would leave the outcome of a write in doubt.
        return now - pooled.idle_since < _IDLE_SECONDS and pooled.connection.is_idle(probes=not (is_recent and is_read))

    def _look_up(self, runtime: Runtime) -> Outcome[None]:
        with self._mutex:
            self._lookup_due = monotonic() + _LOOKUP_SECONDS
            if self._lookup and not self._lookup.is_set:
                return self._lookup
            lookup = self._lookup = Outcome[None]()
        return runtime.start_briefly(partial(self._resolve, runtime), lookup)

    async def _resolve(self, runtime: Runtime) -> None:
        try:
            self._record(await runtime.resolve(self.url.host, self.url.port))
        except OSError as error:
            # While the name server is down, the known addresses stay valid.
            if not self._addresses or error.errno == socket.EAI_NONAME:
                raise
        self._resolved_at = monotonic()

    def _record(self, found: list[str]) -> None:
        now = monotonic()
        absent = self._absent_since | dict.fromkeys(self._addresses, now)
        self._absent_since = {
            each: at for each, at in absent.items() if each not in found and now - at < _GRACE_SECONDS
        }
        self._addresses = list(dict.fromkeys(found))

    async def _connect(self, runtime: Runtime) -> None:
        if monotonic() - self._resolved_at > _IDLE_SECONDS:
            await runtime.join(self._look_up(runtime))
        addresses = sorted(self._addresses, key=lambda address: address == self._suspect)
        jobs: list[Outcome[None]] = []
        errors: list[BaseException] = []
        while jobs or addresses:
            if addresses:
                jobs.append(runtime.start_briefly(partial(self._open, runtime, addresses.pop(0)), Outcome()))
            await runtime.wait(_NEXT_ADDRESS_SECONDS if addresses else math.inf, *jobs)
            for job in [job for job in jobs if job.is_set]:
                if not job.error:
                    return
                jobs.remove(job)
                errors.append(job.error)
        # The node may have moved.
        self._lookup_due = min(self._lookup_due, self._resolved_at)
        raise max(errors, key=is_refused_by_tls)

    async def _open(self, runtime: Runtime, address: str) -> None:
        self.put(runtime, Pooled(await runtime.connect(self.url, address), address))

import asyncio
import math
import os
import ssl
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from functools import partial

from gramme._errors import RequestFailedError
from gramme._transport.attempts import Attempts, Call
from gramme._transport.exchange import ask_once
from gramme._transport.messages import Answer, Request, with_query
from gramme._transport.nodes import Nodes
from gramme._transport.runtime import Runtime, Tasks, Threads
from gramme._transport.tracing import is_tracing, traced

_MAX_IN_FLIGHT = 64
_Place = tuple[int, asyncio.AbstractEventLoop | None]


@dataclass(eq=False, repr=False)
class Transport:
    """Sends a client's requests, with the runtime of the calling process and event loop."""

    nodes: Nodes
    authorization: Callable[[], str]
    tls: ssl.SSLContext | None
    timeout: float
    quorum: str | None
    is_blocking: bool
    retries: bool = True
    _runtimes: dict[_Place, Runtime] = field(default_factory=dict)

    @property
    def runtime(self) -> Runtime:
        place = self._place()
        if runtime := self._runtimes.get(place):
            return runtime
        for pid, loop in self._runtimes.copy():
            if loop and loop.is_closed():
                self._runtimes.pop((pid, loop), None)
        new = (Threads if self.is_blocking else Tasks)(self.tls, self.timeout)
        return self._runtimes.setdefault(place, new)

    def call(self) -> Call:
        return Call(self.runtime, self.timeout)

    def send(self, call: Call, request: Request) -> Awaitable[Answer]:
        send = self._send_traced if is_tracing() and not request.hold_seconds else self._send
        return send(call, request, self._headers())

    async def _send_traced(self, call: Call, request: Request, headers: dict[str, str]) -> Answer:
        with traced(request, headers):
            return await self._send(call, request, headers)

    async def _send(self, call: Call, request: Request, headers: dict[str, str]) -> Answer:
        if request.is_urgent:
            return await Attempts(self.nodes, call, request, headers).run(retries=self.retries)
        async with call.runtime.turn("requests", call.spare, width=_MAX_IN_FLIGHT) as has_turn:
            if not has_turn:
                raise RequestFailedError(
                    "the timeout passed behind this client's other requests. Send fewer at once", 0
                )
            return await Attempts(self.nodes, call, request, headers).run(retries=self.retries)

    async def ask_all(self, call: Call, path: str) -> list[Answer]:
        """Asks each node once, and returns the successful answers."""
        runtime, request = call.runtime, Request("GET", path, self._headers())
        urls = [node.url for node in self.nodes.order(runtime) if not node.is_silent]
        jobs = [runtime.start(partial(ask_once, runtime, url, request, call.timeout / 10)) for url in urls]
        return [answer for job in jobs if (answer := await runtime.join(job)).is_success]

    async def read_at(self, call: Call, url: str, request: Request, attempt_seconds: float) -> Answer:
        """Sends a read of a key to one node, once. The answer may have any status."""
        path = with_query(request.path, {"timeout": math.ceil(attempt_seconds * 2_000 / 3)})
        async with call.runtime.turn("requests", attempt_seconds, width=_MAX_IN_FLIGHT) as has_turn:
            if not has_turn:
                return Answer.none(url, "not sent")
            return await ask_once(call.runtime, url, Request("GET", path, self._headers()), attempt_seconds)

    async def close(self) -> None:
        try:
            await self.runtime.close(self.timeout)
        finally:
            self._runtimes.pop(self._place(), None)

    def _place(self) -> _Place:
        return os.getpid(), None if self.is_blocking else asyncio.get_running_loop()

    def _headers(self) -> dict[str, str]:
        headers = {"gramme-ring": "?"}
        if authorization := self.authorization():
            headers["authorization"] = authorization
        return headers

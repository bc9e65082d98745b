"""HTTP over httpx's transports, which neither follow redirects, nor decompress values, nor use proxies."""

import ssl
from abc import ABC, abstractmethod
from contextlib import suppress
from functools import lru_cache
from time import monotonic
from typing import Generic, TypeVar

import httpx

from gramme._transport.messages import Answer, Request

C = TypeVar("C")

_LIMITS = httpx.Limits(max_connections=1, keepalive_expiry=30)
_parse = lru_cache(maxsize=1_024)(httpx.URL)


class _Deadline:
    """httpx has a timeout for each phase of a request. This gives each phase only the time that is left."""

    def __init__(self, seconds: float) -> None:
        self._end = monotonic() + seconds
        self.timeouts = dict.fromkeys(("connect", "write", "read"), seconds)
        self.is_sent = False

    def check(self) -> None:
        if (left := self._end - monotonic()) <= 0:
            raise TimeoutError("timed out")
        self.timeouts.update(write=left, read=left)

    def trace(self, event: str, _details: object) -> None:
        if event.endswith("_headers.started"):
            self.check()
            self.is_sent = True

    async def atrace(self, event: str, details: object) -> None:
        self.trace(event, details)


class Connections(ABC, Generic[C]):
    """Keeps a transport for each connection, because a shared one scans all its connections for each request."""

    def __init__(self, tls: ssl.SSLContext) -> None:
        self._tls = tls
        self._idle: dict[str, list[C]] = {}
        self._is_closed = False

    async def send(self, url: str, request: Request, seconds: float) -> Answer:
        """Asks one node once. A failure is an answer with the status 0."""
        deadline, base = _Deadline(seconds), _parse(url)
        # As part of the URL, the keys "." and ".." would be normalised away.
        extensions = {"timeout": deadline.timeouts, "target": base.raw_path.rstrip(b"/") + request.path.encode()}
        sent = httpx.Request(request.method, base, headers=request.headers, content=request.body, extensions=extensions)
        idle = self._idle.setdefault(url, [])
        try:
            connection = idle.pop()
        except IndexError:
            connection = self._open()
        try:
            response, body = await self._exchange(connection, sent, deadline)
        except BaseException as error:
            if not isinstance(error, GeneratorExit):
                await self._close(connection)
            if not isinstance(error, httpx.TransportError | OSError):
                raise
            return Answer.none(url, str(error) or type(error).__name__, may_have_arrived=deadline.is_sent)
        idle.append(connection)
        if self._is_closed:
            await self.close()
        return Answer(url, response.status_code, dict(response.headers.items()), body)

    async def close(self) -> None:
        self._is_closed = True
        for idle in list(self._idle.values()):
            with suppress(IndexError):  # Another thread may take the last one.
                while idle:
                    await self._close(idle.pop())

    @abstractmethod
    def _open(self) -> C: ...

    @abstractmethod
    async def _close(self, connection: C) -> None: ...

    @abstractmethod
    async def _exchange(
        self, connection: C, request: httpx.Request, deadline: _Deadline
    ) -> tuple[httpx.Response, bytes]: ...


class BlockingConnections(Connections[httpx.HTTPTransport]):
    def _open(self) -> httpx.HTTPTransport:
        return httpx.HTTPTransport(self._tls, limits=_LIMITS)

    async def _close(self, connection: httpx.HTTPTransport) -> None:
        connection.close()

    async def _exchange(
        self, connection: httpx.HTTPTransport, request: httpx.Request, deadline: _Deadline
    ) -> tuple[httpx.Response, bytes]:
        request.extensions["trace"] = deadline.trace
        response, chunks = connection.handle_request(request), list[bytes]()
        for chunk in response.iter_raw():
            if chunks:
                deadline.check()
            chunks.append(chunk)
        return response, b"".join(chunks)


class AsyncioConnections(Connections[httpx.AsyncHTTPTransport]):
    def _open(self) -> httpx.AsyncHTTPTransport:
        return httpx.AsyncHTTPTransport(self._tls, limits=_LIMITS)

    async def _close(self, connection: httpx.AsyncHTTPTransport) -> None:
        await connection.aclose()

    async def _exchange(
        self, connection: httpx.AsyncHTTPTransport, request: httpx.Request, deadline: _Deadline
    ) -> tuple[httpx.Response, bytes]:
        request.extensions["trace"] = deadline.atrace
        response, chunks = await connection.handle_async_request(request), list[bytes]()
        async for chunk in response.aiter_raw():
            if chunks:
                deadline.check()
            chunks.append(chunk)
        return response, b"".join(chunks)

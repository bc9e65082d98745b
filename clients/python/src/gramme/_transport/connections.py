"""Byte streams over TCP or TLS, blocking and for asyncio. A wait that times out leaves the stream intact."""

import asyncio
import re
import socket
import ssl
from abc import ABC, abstractmethod
from collections import deque
from contextlib import suppress
from typing import cast

from gramme._clock import monotonic

_CHUNK_BYTES = 1 << 16
_NOT_READY = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)
_TLS_REFUSAL = re.compile(r"CERTIFICATE|UNKNOWN_CA|HANDSHAKE_FAILURE|PROTOCOL_VERSION|WRONG_VERSION")
_OUTDATED = re.compile(r"has expired|not yet valid")
"""A node with such a certificate is merely unavailable until it is renewed."""


def is_refused_by_tls(error: BaseException) -> bool:
    """Whether the two sides disagree on certificates or on the protocol, which no retry can cure."""
    return (
        isinstance(error, ssl.SSLError) and bool(_TLS_REFUSAL.search(str(error))) and not _OUTDATED.search(str(error))
    )


class Connection(ABC):
    @abstractmethod
    def write(self, data: bytes) -> None:
        """Doesn't wait. The rest is sent during `read`."""

    @abstractmethod
    async def read(self, end: float) -> bytes | None:
        """Returns no bytes if the peer has closed the connection, and None if none have come by the time `end`."""

    @abstractmethod
    def is_idle(self, *, probes: bool) -> bool:
        """Whether it is open, with nothing left to send or to read. Without `probes`, it makes no system call."""

    @abstractmethod
    def close(self) -> None: ...


class BlockingConnection(Connection):
    def __init__(self, address: tuple[str, int], tls: ssl.SSLContext | None, name: str, seconds: float) -> None:
        self._unsent = memoryview(b"")
        self._socket = socket.socket(socket.AF_INET6 if ":" in address[0] else socket.AF_INET)
        try:
            self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self._socket.settimeout(seconds)
            self._socket.connect(address)
            if tls:
                self._socket = _secured(self._socket, tls, name)
        except BaseException:
            self.close()
            raise

    def write(self, data: bytes) -> None:
        self._unsent = memoryview(data)

    async def read(self, end: float) -> bytes | None:
        if self._unsent:
            self._send(end)
        self._limit(end)
        try:
            return self._socket.recv(_CHUNK_BYTES)
        except TimeoutError as error:
            if error.errno:  # The kernel has given up on the connection.
                raise
            return None

    def _send(self, end: float) -> None:
        # A server may refuse a large request without reading it. The read finds its response, or the failure.
        try:
            while self._unsent and self._limit(end):
                self._unsent = self._unsent[self._socket.send(self._unsent[:_CHUNK_BYTES]) :]
        except OSError:
            return

    def _limit(self, end: float) -> bool:
        """Returns whether time is left. Setting the timeout is a system call, so one that is nearly right stays."""
        left = end - monotonic()
        if not 0.9 * left < (self._socket.gettimeout() or 0) < 1.02 * left:
            self._socket.settimeout(max(0.001, left))
        return left > 0

    def is_idle(self, *, probes: bool) -> bool:
        if self._unsent or not probes:
            return not self._unsent
        try:
            self._socket.settimeout(0)
            self._socket.recv(1)
        except OSError as error:
            return isinstance(error, _NOT_READY)
        return False

    def close(self) -> None:
        self._socket.close()


def _secured(plain: socket.socket, tls: ssl.SSLContext, name: str) -> socket.socket:
    if not isinstance(tls, ssl.SSLContext) and ssl.SSLSocket.__module__.startswith("gevent"):
        # The context is older than gevent's patch, as with `gunicorn --preload`, so its own method would fail.
        tls.sslsocket_class = ssl.SSLSocket
        return ssl.SSLContext.wrap_socket(tls, plain, server_hostname=name)
    return tls.wrap_socket(plain, server_hostname=name)


class AsyncioConnection(Connection, asyncio.Protocol):
    _transport: asyncio.Transport

    def __init__(self) -> None:
        self._received: deque[bytes | Exception] = deque()
        self._woken = asyncio.Event()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)

    def data_received(self, data: bytes | Exception) -> None:
        self._received.append(data)
        self._woken.set()

    def eof_received(self) -> None:
        self.data_received(b"")

    def connection_lost(self, error: Exception | None) -> None:
        self.data_received(error or b"")

    def write(self, data: bytes) -> None:
        if not self._transport.is_closing():
            self._transport.write(data)

    async def read(self, end: float) -> bytes | None:
        if not self._received:
            # `asyncio.wait_for` can swallow a cancellation before Python 3.12.
            self._woken.clear()
            timer = asyncio.get_running_loop().call_later(end - monotonic(), self._woken.set)
            try:
                await self._woken.wait()
            finally:
                timer.cancel()
        data = self._received.popleft() if self._received else None
        if isinstance(data, Exception):
            raise data
        return data

    def is_idle(self, *, probes: bool) -> bool:
        return not (self._received or self._transport.is_closing() or self._transport.get_write_buffer_size())

    def close(self) -> None:
        with suppress(RuntimeError):  # The event loop is closed.
            self._transport.abort()

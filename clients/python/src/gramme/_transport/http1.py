"""HTTP/1.1 (RFC 9112) without I/O. It neither follows redirects, nor decompresses values, nor uses proxies."""

import re
from collections.abc import Generator, Iterator, Mapping
from contextlib import suppress
from typing import Any, NamedTuple

from gramme._transport.messages import Request

_MAX_HEAD_BYTES = 1 << 20
_NAME = re.compile(r"\n([^:\n]+):")
_STATUS_LINE = re.compile(r"HTTP/1\.[01] ([1-9]\d\d)\b")


class Headers(Mapping[str, str]):
    """Finds a header by its name in lower case. Most are never asked for, so they are not parsed."""

    def __init__(self, head: str) -> None:
        self._head = head + "\r\n"
        self._lowered = self._head.lower()

    def get(self, name: str, default: Any = None) -> Any:
        start, end, value = f"\n{name}:", 0, None
        while (at := self._lowered.find(start, end)) >= 0:
            end = self._head.index("\r", at)
            found = self._head[at + len(start) : end].strip(" \t")
            value = found if value in (None, found) else f"{value}, {found}"
        return default if value is None else value

    def __getitem__(self, name: str) -> str:
        value: str | None = self.get(name)
        if value is None:
            raise KeyError(name)
        with suppress(UnicodeError):
            return value.encode("latin-1").decode()
        return value

    def __contains__(self, name: object) -> bool:
        return f"\n{name}:" in self._lowered

    def __iter__(self) -> Iterator[str]:
        return iter(dict.fromkeys(_NAME.findall(self._lowered)))

    def __len__(self) -> int:
        return sum(1 for _ in self)


class Response(NamedTuple):
    status: int
    headers: Headers
    body: bytes
    keeps_connection: bool


def encode(request: Request, authority: str, base_path: str) -> bytes:
    lines = [f"{request.method} {base_path}{request.path} HTTP/1.1", f"host: {authority}"]
    lines += map(": ".join, request.headers.items())
    if request.method != "GET":
        lines.append(f"content-length: {len(request.body or b'')}")
    if "\n" in (text := "".join(lines)) or "\r" in text:
        raise ValueError("an HTTP header, such as the content type, must not contain a line break")
    return b"%s\r\n\r\n%s" % ("\r\n".join(lines).encode(), request.body or b"")


class Parser:
    """Reads one response. Its generators yield whenever they need more bytes."""

    def __init__(self) -> None:
        self._buffer = bytearray()
        self._has_ended = False
        self._steps = self._response()

    def feed(self, data: bytes) -> Response | None:
        """Returns the response once it is complete. No bytes stand for the end of the connection."""
        self._buffer += data
        self._has_ended = not data
        try:
            next(self._steps)
        except StopIteration as end:
            response: Response = end.value
            return response
        except ValueError as error:
            raise ConnectionError(f"the response is not HTTP ({error}). Check the URL's scheme and port") from error
        if self._has_ended:
            raise ConnectionError("the connection was closed without a complete response")
        return None

    def _response(self) -> Generator[None, None, Response]:
        status = 100
        while status < 200:
            head = (yield from self._until(b"\r\n\r\n")).decode("latin-1")
            if not (found := _STATUS_LINE.match(head)):
                raise ValueError("no status line")
            status = int(found[1])
        headers = Headers(head)
        keeps_connection = head.startswith("HTTP/1.1") and "close" not in headers.get("connection", "").lower()
        if status in (204, 304):
            body = b""
        elif coding := headers.get("transfer-encoding"):
            if coding.lower() != "chunked":
                raise ValueError(f"unknown transfer coding {coding}")
            body = yield from self._chunks()
        elif (length := headers.get("content-length")) is not None:
            body = yield from self._take(int(length))
        else:
            while not self._has_ended:
                yield
            body, keeps_connection = bytes(self._buffer), False
        return Response(status, headers, body, keeps_connection and not self._buffer)

    def _chunks(self) -> Generator[None, None, bytes]:
        chunks = []
        while size := int((yield from self._until(b"\r\n")).partition(b";")[0], 16):
            chunks.append((yield from self._take(size)))
            if (yield from self._take(2)) != b"\r\n":
                raise ValueError("a chunk exceeds its size")
        while (yield from self._until(b"\r\n")):
            pass  # A trailer field.
        return b"".join(chunks)

    def _until(self, separator: bytes) -> Generator[None, None, bytearray]:
        while (end := self._buffer.find(separator)) < 0:
            if len(self._buffer) > _MAX_HEAD_BYTES:
                raise ValueError("its headers don't end")
            yield
        part = self._buffer[:end]
        del self._buffer[: end + len(separator)]
        return part

    def _take(self, size: int) -> Generator[None, None, bytes]:
        if size < 0:
            raise ValueError("negative length")
        while len(self._buffer) < size:
            yield
        part = bytes(self._buffer[:size])
        del self._buffer[:size]
        return part

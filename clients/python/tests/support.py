import json
import os
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import dataclass
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, TypeVar
from urllib.parse import urlsplit
from uuid import uuid4

from gramme import Gramme

T = TypeVar("T")
Reply = tuple[int, dict[str, str], bytes] | None
"""None hangs up."""

URLS = os.environ["GRAMME_URL"]


@dataclass
class Received:
    method: str
    path: str
    headers: dict[str, str]
    body: bytes


def forward(request: Received) -> Reply:
    with closing(HTTPConnection(urlsplit(URLS.split(",")[0]).netloc)) as node:
        node.request(request.method, request.path, request.body or None, request.headers)
        response = node.getresponse()
        return response.status, {name.lower(): value for name, value in response.getheaders()}, response.read()


def answering(status: int, body: object = None, **headers: str) -> Callable[[Received], Reply]:
    return lambda _: (status, headers, b"" if body is None else json.dumps(body).encode())


unavailable = answering(503, {"outcome": "failed"}, **{"retry-after": "60"})


class FakeNode(ThreadingHTTPServer):
    """Records its requests, and passes them to the cluster unless the test replaces its handler."""

    request_queue_size = 128

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.handler: Callable[[Received], Reply] = forward
        self.requests: list[Received] = []
        self.ports: set[int] = set()
        self.thawed = threading.Event()
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def frozen(self, _request: Received) -> Reply:
        self.thawed.wait()
        return None

    def server_close(self) -> None:
        self.thawed.set()
        self.shutdown()
        super().server_close()


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: FakeNode

    def serve(self) -> None:
        headers = {name.lower(): value for name, value in self.headers.items()}
        request = Received(self.command, self.path, headers, self.rfile.read(int(headers.get("content-length", 0))))
        self.server.requests.append(request)
        self.server.ports.add(self.client_address[1])
        if not (reply := self.server.handler(request)):
            self.close_connection = True
            return
        status, headers, body = reply
        self.send_response_only(status)
        for name, value in {**headers, "content-length": str(len(body))}.items():
            if name != "transfer-encoding":
                self.send_header(name, value)
        with suppress(ConnectionError):
            self.end_headers()
            self.wfile.write(body)

    do_GET = do_PUT = do_POST = do_PATCH = do_DELETE = serve  # noqa: N815


def unique() -> str:
    return uuid4().hex


def new_bucket(**properties: Any) -> str:
    with Gramme(URLS) as client:
        client.ensure(name := unique(), **properties)
    return name


def until(condition: Callable[[], object]) -> None:
    end = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < end, "the condition never came true"
        time.sleep(0.02)


def concurrently(count: int, work: Callable[[], T]) -> list[T]:
    start = threading.Barrier(count)
    with ThreadPoolExecutor(count) as threads:
        return list(threads.map(lambda _: (start.wait(), work())[1], range(count)))

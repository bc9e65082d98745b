"""Python's part of NetworkCases.java. The arguments are `blocking` or `asyncio`, and `URL TIMEOUT_MILLIS [CA_FILE]`."""

import asyncio
import socket
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import gramme.asyncio

flavour, url, millis, *ca = sys.argv[1:]
kind = gramme.Gramme if flavour == "blocking" else gramme.asyncio.Gramme
bucket = kind(url, timeout=int(millis) / 1_000, ca=ca[0] if ca else None).bucket("values", str)
addresses: list[str] = []


def resolve(_host: object, port: int, *_options: object) -> list[Any]:
    return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", (address, port)) for address in addresses]


async def call(method: Any, *arguments: str) -> str:
    try:
        result = await (asyncio.to_thread(method, *arguments) if flavour == "blocking" else method(*arguments))
    except gramme.OutcomeUnknownError:
        return "unknown"
    except gramme.GrammeError as error:
        return "transient" if error.is_transient else "failed"
    return "ok" if result is True else str(result)


async def main() -> None:
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(64))
    while words := (await asyncio.to_thread(sys.stdin.readline)).split():
        if words[0] == "get":
            results = await asyncio.gather(*(call(bucket.get, str(i)) for i in range(int(words[1]))))
        elif words[0] == "put":
            results = [await call(bucket.set, "key", "value")]
        else:
            addresses[:], results = words[1:], ["ok"]
        print(*sorted(set(results)), flush=True)


socket.getaddrinfo = resolve  # type: ignore[assignment]
asyncio.run(main())

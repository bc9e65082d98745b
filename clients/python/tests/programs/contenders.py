"""Does what LockContenders.java does. The arguments are the URLs, and `threads` or `asyncio`."""

import asyncio
import math
import os
import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import gramme.asyncio
from gramme import Change, Gramme, GrammeError, Lock

signals: list[str] = []


def next_change(ledger: Any, lock: Lock | gramme.asyncio.Lock) -> Change:
    if signals:
        print("holding at", name := signals.pop(), flush=True)
        signal.raise_signal(signal.Signals["SIG" + name])
        if not lock.is_held:
            print("told of the loss", flush=True)
    return Change(set={"/count": ledger["count"] + 1}, append={"/tokens": [lock.token]})


@contextmanager
def logging_failures() -> Iterator[None]:
    try:
        yield
    except GrammeError as error:
        print(repr(error), flush=True)


def contend(client: Gramme) -> None:
    ledgers = client.bucket("locks")
    while True:
        with logging_failures(), client.locks("locks", lease=3).lock("ledger", wait=math.inf) as lock:
            change = next_change(ledgers.get("ledger"), lock)
            client.transaction().holding(lock).patch(ledgers, "ledger", change).commit()


async def contend_in_task(client: gramme.asyncio.Gramme) -> None:
    ledgers = client.bucket("locks")
    while True:
        with logging_failures():
            async with client.locks("locks", lease=3).lock("ledger", wait=math.inf) as lock:
                change = next_change(await ledgers.get("ledger"), lock)
                await client.transaction().holding(lock).patch(ledgers, "ledger", change).commit()


async def main(urls: str, style: str) -> None:
    blocking, client = Gramme(urls, timeout=3), gramme.asyncio.Gramme(urls, timeout=3)
    await asyncio.gather(
        *(asyncio.to_thread(contend, blocking) if style == "threads" else contend_in_task(client) for _ in range(5))
    )


threading.Thread(target=asyncio.run, args=[main(*sys.argv[1:])]).start()
for line in sys.stdin:
    signals.append(line.strip())
os._exit(0)

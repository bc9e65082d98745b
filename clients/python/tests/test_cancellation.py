import asyncio
from contextlib import suppress

import pytest
from support import URLS, FakeNode, answering

from gramme import OutcomeUnknownError
from gramme.asyncio import Gramme


async def pass_turns(count: int) -> None:
    for _ in range(count):
        await asyncio.sleep(0)


def test_a_call_can_be_cancelled_at_any_turn_of_the_loop(node: FakeNode) -> None:
    async def cancel_after(turns: int) -> None:
        async with Gramme(node.url) as client:
            bucket = client.bucket("values")
            task = asyncio.create_task(bucket.get("a"))
            await pass_turns(turns)
            if task.cancel():
                with pytest.raises(asyncio.CancelledError):
                    await task
            assert await bucket.get("b") == "/v1/kv/values/b"

    node.handler = lambda request: answering(200, request.path.partition("?")[0])(request)
    for turns in range(30):
        asyncio.run(cancel_after(turns))


@pytest.mark.parametrize("spares_caller", [False, True])
def test_a_limiter_survives_the_cancellation_of_all_other_tasks(strong: str, key: str, spares_caller: bool) -> None:
    async def cancel_after(turns: int) -> None:
        async with Gramme(URLS) as client:
            limiter = client.rate_limiter(strong, limit=100, window=600)
            first = asyncio.create_task(limiter.try_acquire(key))
            await pass_turns(turns)
            for task in asyncio.all_tasks() - {asyncio.current_task(), first if spares_caller else None}:
                task.cancel()
            assert await limiter.try_acquire(key)
            with suppress(OutcomeUnknownError if spares_caller else asyncio.CancelledError):
                await first

    for turns in range(12):
        asyncio.run(cancel_after(turns))

import pytest
from support import FakeNode

from gramme import Gramme, GrammeError
from gramme._transport import pool
from gramme._transport.runtime import Threads, run


def test_a_connection_lasts_until_lookups_have_lacked_its_address_for_ten_seconds(
    node: FakeNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    class Rotating(Threads):
        address = "127.0.0.1"

        async def resolve(self, host: str, port: int) -> list[str]:
            return [self.address]

    runtime = Rotating(None, 10)
    connections = pool.Pool(runtime, node.url.replace("127.0.0.1", "store.test"))
    run(runtime.join(connections.dial(runtime)))
    pooled = connections.take(runtime, True)
    assert isinstance(pooled, pool.Pooled)
    is_kept = []
    for index, last_byte in enumerate("212222"):
        monkeypatch.setattr(pool, "monotonic", lambda now=4 * index: now)
        runtime.address, pooled.idle_since = f"127.0.0.{last_byte}", 4 * index
        run(connections._resolve(runtime))
        is_kept.append(connections._is_usable(pooled, 4 * index, True))
    pooled.connection.close()
    assert is_kept == [True, True, True, True, True, False]


def test_a_node_that_hangs_up_on_plain_http_may_need_tls(node: FakeNode) -> None:
    node.handler = lambda _: None
    with Gramme(node.url, timeout=2) as client, pytest.raises(GrammeError, match="write https://"):
        client.bucket("values").get("key")

from gramme._clock import monotonic
from gramme._transport.connections import is_refused_by_tls
from gramme._transport.http1 import Parser, encode
from gramme._transport.messages import Answer, Request
from gramme._transport.pool import Pool, Pooled
from gramme._transport.runtime import Runtime
from gramme._transport.signals import Outcome

_ABANDON_CHECK_SECONDS = 0.1


class Exchange:
    """One request to one node. It begins in the caller's thread or task, and can go on in the background."""

    def __init__(self, runtime: Runtime, url: str, request: Request) -> None:
        self._runtime = runtime
        self._url = url
        self._pool = Pool.of(runtime, url)
        self._data = encode(request, self._pool.url.authority, self._pool.url.path)
        self._is_read = request.method == "GET"
        self._parser = Parser()
        self._dial: Outcome[None] | None = None
        self._pooled: Pooled | None = None
        self._sent_at: float | None = None
        self._is_abandoned = False

    async def advance(self, end: float) -> Answer | None:
        """Returns None if there is no answer by the time `end`. A failure is an answer with the status 0."""
        try:
            pooled = self._pooled or await self._send(end)
            while pooled:
                data = await pooled.connection.read(end)
                if data is not None and (response := self._parser.feed(data)):
                    if response.keeps_connection:
                        self._pooled = None
                        self._pool.put(self._runtime, pooled)
                    else:
                        self.close()
                    return Answer(self._url, response.status, response.headers, response.body)
                if monotonic() >= end:
                    break
        except OSError as error:
            self.distrust()
            self.close()
            answer = self.abandon(self._describe(error))
            answer.is_refused_by_tls = is_refused_by_tls(error)
            return answer
        except BaseException:
            self.close()
            raise
        return None

    def in_background(self, end: float) -> Outcome[Answer]:
        async def finish() -> Answer:
            # Only this thread may close the socket, so it checks whether the caller still waits.
            while not self._is_abandoned and monotonic() < end:
                if answer := await self.advance(min(end, monotonic() + _ABANDON_CHECK_SECONDS)):
                    return answer
            return self.abandon()

        outcome = Outcome[Answer]()
        outcome.listeners.add(self.close)
        return self._runtime.start_briefly(finish, outcome)

    def abandon(self, reason: str = "timed out") -> Answer:
        """A request that has not been sent by now never will be."""
        with self._runtime.mutex:
            self._is_abandoned = True
            return Answer.none(self._url, reason, may_have_arrived=self._sent_at is not None)

    def distrust(self) -> None:
        if (pooled := self._pooled) and self._sent_at is not None:
            self._pool.distrust(pooled, self._sent_at)

    def close(self) -> None:
        if pooled := self._pooled:
            self._pooled = None
            pooled.connection.close()

    def _describe(self, error: OSError) -> str:
        """A port with TLS closes a plain request's connection, or resets it if a body is left unread."""
        text = str(error) or type(error).__name__
        may_need_tls = self._sent_at is not None and not self._pool.url.is_secure and isinstance(error, ConnectionError)
        return f"{text}. If the node uses TLS, write https://" if may_need_tls else text

    async def _send(self, end: float) -> Pooled | None:
        runtime = self._runtime
        while not isinstance(found := self._pool.take(runtime, self._is_read), Pooled):
            if self._dial and (error := self._dial.error):
                raise error if isinstance(error, OSError) else ConnectionError(f"can't connect: {error}")
            if self._is_abandoned or monotonic() >= end:
                return None
            self._pool.waiters.add(self)
            try:
                if not self._dial or self._dial.is_set:
                    self._dial = self._pool.dial(runtime)
                await runtime.wait(end - monotonic(), found, self._dial)
            finally:
                self._pool.waiters.discard(self)
        with runtime.mutex:
            if self._is_abandoned or (now := monotonic()) >= end:
                self._pool.put(runtime, found)
                return None
            self._pooled, self._sent_at = found, now
        found.connection.write(self._data)
        return found


async def ask_once(runtime: Runtime, url: str, request: Request, seconds: float) -> Answer:
    exchange = Exchange(runtime, url, request)
    if answer := await exchange.advance(monotonic() + seconds):
        return answer
    exchange.distrust()
    exchange.close()
    return exchange.abandon()

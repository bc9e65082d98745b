"""The attempts of one request, by the rules of docs/internals/writing-once.md."""

import json
import math
from contextlib import suppress
from time import monotonic
from uuid import uuid4

from gramme._errors import ConditionFailedError, GrammeError, OutcomeUnknownError, RequestFailedError, is_transient
from gramme._transport.messages import Answer, Request, with_query
from gramme._transport.nodes import Node, Nodes
from gramme._transport.runtime import Runtime, chance

_PATIENCE = 0.3
"""The share of the timeout that one node gets. It leaves time for a third node if two do not answer."""
_FIRST_READ_SECONDS = 0.25
_FIRST_COPY_SECONDS = 0.3
"""A dated write's first attempt is valid for this long, and no second one may be sent earlier."""
_MAX_NODE_TIMEOUT_MILLIS = 60_000


def backoff(rounds: int) -> float:
    return chance() * 0.05 * (1 << min(rounds, 4))


class Call:
    """The deadline that all requests of one method call share."""

    def __init__(self, runtime: Runtime, timeout: float) -> None:
        self.runtime = runtime
        self.timeout = timeout
        self.deadline = monotonic() + timeout

    @property
    def left(self) -> float:
        return self.deadline - monotonic()

    @property
    def spare(self) -> float:
        """How long a request can still be put off. A later one would likely end with an unknown outcome."""
        return self.left - self.timeout / 10

    def limited_to(self, seconds: float) -> "Call":
        call = Call(self.runtime, min(self.timeout, seconds))
        call.deadline = min(call.deadline, self.deadline)
        return call

    async def pause(self, seconds: float) -> None:
        await self.runtime.wait(min(seconds, self.spare))


class _Dates:
    """The header `Gramme-Attempt`, which keeps a copy that waits in a frozen node from undoing later writes."""

    def __init__(self, cluster_seconds: float, delay: float) -> None:
        self._first_millis = int(1_000 * cluster_seconds) + 1
        self._hedge_millis = self._first_millis + math.ceil(1_000 * delay)
        self.retry_at = monotonic() + delay + 0.002

    def header(self, patience: float, *, is_first: bool) -> str:
        extra_millis = 0 if is_first else math.ceil(1_000 * (max(0, monotonic() - self.retry_at) + patience))
        return f"{self._first_millis} {self._hedge_millis} {self._hedge_millis + extra_millis}"


class Attempts:
    """Asks one node after the other, and backs off between rounds.

    An attempt is abandoned before the next begins, so the first never wins after a later one, and needs no reminder.
    """

    def __init__(self, nodes: Nodes, call: Call, request: Request) -> None:
        self._nodes = nodes
        self._call = call.limited_to(request.retry_seconds) if request.is_write else call
        self._request = request
        self._idempotency_key = str(uuid4()) if request.is_write else None
        self._wants_dates = request.is_dated
        self._dates: _Dates | None = None
        self._copies = 0
        self._may_have_acted = False
        self._retry_after = 0
        self._last = Answer.none("", "the timeout passed before the request was sent")

    async def run(self) -> Answer:
        """Returns a success, siblings or a missing key, or raises."""
        call, rounds = self._call, 0
        while True:
            for node in self._nodes.order(call.runtime):
                if self._dates and self._may_have_acted:
                    await call.pause(self._dates.retry_at - monotonic())
                # The process may also have been paused beyond the retry window.
                if call.spare <= 0:
                    raise await self._error(self._last)
                answer = await self._ask(node)
                if answer.is_success:
                    return answer
                if not (answer.is_late or is_transient(answer.status)):
                    raise await self._error(answer)
                self._failed(answer)
            pause = self._retry_after + backoff(rounds)
            if pause >= call.spare:
                raise await self._error(self._last)
            await call.pause(pause)
            self._retry_after, rounds = 0, rounds + 1

    async def _ask(self, node: Node) -> Answer:
        call, request = self._call, self._request
        patience = min(call.left, _PATIENCE * call.timeout + request.hold_seconds)
        copy = self._copy(patience)
        if request.kind and not request.is_write and self._copies == 0:
            patience = min(patience, max(_FIRST_READ_SECONDS, self._nodes.slow_seconds(node, request.kind)))
        self._copies += 1
        began = monotonic()
        answer = await call.runtime.connections.send(node.url, copy, max(0.001, patience))
        self._nodes.clock.heard(answer)
        if request.operation and answer.is_success:
            [answer] = answer.split(1)
        self._nodes.judge(node, request.kind, answer, monotonic() - began)
        return answer

    def _copy(self, patience: float) -> Request:
        request, clock = self._request, self._nodes.clock
        if not self._may_have_acted:
            # No copy is left that could act late, so the write starts over.
            is_dated = self._wants_dates and clock.is_known
            self._dates = _Dates(clock.now(), min(patience, _FIRST_COPY_SECONDS)) if is_dated else None
        attempt = self._dates.header(patience, is_first=not self._may_have_acted) if self._dates else None
        # The node gives up first, and can then say whether it has written anything.
        millis = min(_MAX_NODE_TIMEOUT_MILLIS, max(1, int(patience * 2_000 / 3)))
        path = with_query(request.path, {"timeout": millis if request.takes_timeout else None})
        if request.operation:
            operation = {**request.operation, **_present({"idempotencyKey": self._idempotency_key, "attempt": attempt})}
            return Request(request.method, path, request.headers, json.dumps([operation]).encode())
        headers = _present({"idempotency-key": self._idempotency_key, "gramme-attempt": attempt})
        return Request(request.method, path, {**request.headers, **headers}, request.body)

    def _failed(self, answer: Answer) -> None:
        self._may_have_acted |= self._request.is_write and answer.is_indeterminate
        if (seconds := answer.headers.get("retry-after", "")).isdecimal():
            self._retry_after = max(self._retry_after, int(seconds))
        if answer.is_late:
            self._wants_dates = False
            self._last = Answer.none(answer.url, answer.description)
        elif answer.status != 0 or self._last.status == 0:
            # A node's own explanation says more than another's silence.
            self._last = answer

    async def _error(self, answer: Answer) -> GrammeError:
        message = f"{answer.url}{self._request.path}: {answer.description}"
        if self._may_have_acted and not await self._is_remembered(answer):
            return OutcomeUnknownError(f"the write may still take effect: {message}", answer.status, answer.problem)
        kind = ConditionFailedError if answer.status == 412 else RequestFailedError
        return kind(message, answer.status, answer.problem)

    async def _is_remembered(self, answer: Answer) -> bool:
        if answer.status in (409, 412) and self._request.remembers_refusals:
            with suppress(GrammeError):
                return await self._request.remembers_refusals()
        return False


def _present(fields: dict[str, str | None]) -> dict[str, str]:
    return {name: value for name, value in fields.items() if value}

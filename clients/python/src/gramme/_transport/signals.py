from collections.abc import Callable, Coroutine
from typing import Any, Generic, TypeVar

from gramme._errors import OutcomeUnknownError

T = TypeVar("T")
Work = Callable[[], Coroutine[Any, Any, T]]


class Signal:
    """Is set once. Unlike with an Event, a runtime can wait for the first of several."""

    def __init__(self) -> None:
        self.is_set = False
        self.listeners: set[Callable[[], None]] = set()

    def set(self) -> None:
        self.is_set = True
        for listener in self.listeners.copy():
            listener()


class Outcome(Signal, Generic[T]):
    _value: T
    error: BaseException | None = None

    def succeed(self, value: T) -> None:
        self._value = value
        self.set()

    def fail(self, error: BaseException) -> None:
        self.error = error
        self.set()

    async def follow(self, work: Work[T]) -> None:
        try:
            self.succeed(await work())
        except Exception as error:
            self.fail(error)
        finally:
            self.cancel()

    def cancel(self) -> None:
        """Its waiters get an ordinary error, because nobody has cancelled them."""
        if not self.is_set:
            self.fail(OutcomeUnknownError("a background task of the client was cancelled", 0))

    def result(self) -> T:
        if self.error:
            raise self.error
        return self._value

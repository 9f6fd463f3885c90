"""What `read` returns: a generator of events that also has the position for an append condition."""

from collections.abc import AsyncGenerator, Callable, Coroutine, Generator
from dataclasses import dataclass
from typing import Any

from ._effects import Effect, Emit, Iteration
from ._points import Position


@dataclass(frozen=True)
class ReadEnd:
    after: Position
    history: str


@dataclass(frozen=True)
class NoPosition:
    reason: str


type ReadSteps[T] = Generator[Effect | Emit[T], Any, ReadEnd | NoPosition]


class _Outcome:
    """Separate from the reading, so that no reference cycle keeps an abandoned read's page alive."""

    _end: ReadEnd | NoPosition = NoPosition("it has not finished; iterate to its end, or pass a limit")

    def record[T](self, steps: ReadSteps[T]) -> Iteration[T]:
        self._end = yield from steps

    def end(self) -> ReadEnd:
        if isinstance(self._end, NoPosition):
            raise ValueError(f"the read has no position for a condition, because {self._end.reason}")
        return self._end


class _Positioned:
    def __init__(self) -> None:
        self._outcome = _Outcome()

    def after(self) -> Position:
        """Returns the position for `Unless`. Raises ValueError unless a read by query has finished."""
        return self._outcome.end().after

    def history(self) -> str:
        """Returns the id of the history that `after()` belongs to."""
        return self._outcome.end().history


class Reading[T](_Positioned, Generator[T]):
    """The events of `Firn.read`."""

    def __init__(self, steps: ReadSteps[T], drive: Callable[[Iteration[T]], Generator[T]]) -> None:
        super().__init__()
        self._events = drive(self._outcome.record(steps))

    def __next__(self) -> T:
        return next(self._events)

    def send(self, value: None, /) -> T:
        return self._events.send(value)

    def throw(self, *exception: Any) -> T:
        return self._events.throw(*exception)

    def close(self) -> None:
        self._events.close()


class AsyncReading[T](_Positioned, AsyncGenerator[T]):
    """The events of `AsyncFirn.read`."""

    def __init__(self, steps: ReadSteps[T], drive: Callable[[Iteration[T]], AsyncGenerator[T]]) -> None:
        super().__init__()
        self._events = drive(self._outcome.record(steps))

    def __anext__(self) -> Coroutine[Any, Any, T]:
        return self._events.__anext__()

    def asend(self, value: None, /) -> Coroutine[Any, Any, T]:
        return self._events.asend(value)

    def athrow(self, *exception: Any) -> Coroutine[Any, Any, T]:
        return self._events.athrow(*exception)

    def aclose(self) -> Coroutine[Any, Any, None]:
        return self._events.aclose()

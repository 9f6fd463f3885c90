"""Operations are generators that do no I/O: they yield what is to be done, and get its result.

Firn and AsyncFirn only carry out these effects, so both share all other logic.
"""

from collections.abc import Generator, Iterable
from dataclasses import dataclass
from typing import Any

from ._http import Request
from ._signals import Signal
from ._stop import Stop


class Captured:
    """Does nothing. It comes once an operation has read its arguments, and before its time begins to count.

    AsyncFirn runs an operation up to its first effect at once, and the rest when it is awaited.
    """


@dataclass
class Send:
    """Gives the response, or raises TransportError. Receive reads the body of a successful stream."""

    request: Request


@dataclass
class Receive:
    """Gives the next bytes of the streamed response, and none at its end."""

    seconds: float | None  # of silence, after which it raises


@dataclass
class WaitForSignal:
    """Gives whether the signal was set within the time."""

    signal: Signal
    seconds: float


@dataclass
class JoinQueue:
    """Gives a place among the decisions for a stream, which the operation keeps until it ends."""

    stream: str


@dataclass
class Sleep:
    seconds: float


@dataclass
class Wait:
    """Gives whether a job, which is a future of the client's kind, has ended within the time."""

    job: Any
    seconds: float


@dataclass
class StopOn:
    """Ends the iteration as soon as the event is set, even in the middle of a later effect."""

    stop: Stop | None


@dataclass
class Emit[T]:
    """Hands items to the caller's loop, one by one. It takes each only when the caller asks."""

    items: Iterable[T]


Effect = Captured | Send | Receive | JoinQueue | Sleep | Wait | WaitForSignal | StopOn
type Operation[T] = Generator[Effect, Any, T]
type Iteration[T] = Generator[Effect | Emit[T], Any]

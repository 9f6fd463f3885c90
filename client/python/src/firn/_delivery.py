"""What a handler gets, and how its outcome becomes an answer."""

from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from ._events import Event
from ._json import Json, format_duration, present
from ._session import log

_REASON_CHARACTERS_MAX = 256  # which fit into the 1,024 bytes that are kept
_DELAY_SECONDS_MAX = 24 * 3600  # a node refuses a longer one


@dataclass(frozen=True)
class Delivery[E = Any]:
    """An event for a handler. It may come again, with the same id. `attempt` counts from 1."""

    event: Event[E]
    attempt: int
    replay: bool  # it was parked before or is redelivered, or the group was rewound
    last_attempt: bool = False  # the event is parked if this attempt fails


class Park(Exception):
    """Raised by a handler to set its event aside for a person, with the message as the reason."""


class RetryAfter(Exception):
    """Raised by a handler to fail its attempt, and to set the delay before the next one.

    A number means seconds. The delay is cut to 24 hours. If it is not positive, the group's backoff applies.
    """

    def __init__(self, delay: timedelta | float, reason: str = "the handler asked for a retry") -> None:
        super().__init__(delay, reason)
        seconds = delay.total_seconds() if isinstance(delay, timedelta) else delay
        if not isinstance(seconds, int | float):
            raise TypeError(f"the delay is {delay!r}; pass a timedelta or a number of seconds")
        self.delay = timedelta(seconds=min(seconds, _DELAY_SECONDS_MAX) if seconds > 0 else 0)
        self.reason = reason

    def __str__(self) -> str:
        return str(self.reason)


class NotNow(RetryAfter):
    """Like RetryAfter, for a sound event that has to wait, as at a rate limit. It spends no attempt."""

    def __init__(self, delay: timedelta | float = 0, reason: str = "not now") -> None:
        super().__init__(delay, reason)


def park(reason: str) -> Json:
    return {"outcome": "park", "reason": _reason(reason)}


def answer_to_failure(event: Event, failure: BaseException) -> Json:
    if isinstance(failure, Park):
        return park(str(failure))
    if isinstance(failure, NotNow):
        log.info(
            "the handler said not now at position %d of %r: %r", event.position, event.stream, str(failure)
        )
        delay = format_duration(failure.delay or None)
        return present(outcome="not-now", reason=_reason(str(failure)), delay=delay)
    log.warning("the handler failed at position %d of %r", event.position, event.stream, exc_info=failure)
    if isinstance(failure, RetryAfter):
        delay = format_duration(failure.delay or None)
        return present(outcome="retry", reason=_reason(str(failure)), delay=delay)
    return {"outcome": "retry", "reason": _reason(repr(failure))}


def _reason(text: str) -> str:
    return text[:_REASON_CHARACTERS_MAX].encode(errors="replace").decode()

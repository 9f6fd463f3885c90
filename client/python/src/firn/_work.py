"""A worker of a consumer group."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import timedelta
from time import monotonic
from typing import Any, Generic

from . import errors
from ._effects import Operation, Sleep, Wait
from ._events import E, Event, fault_of, head, parse_event
from ._json import Json, format_duration, present
from ._origin import caused_by
from ._points import HasPosition, Position, position_of
from ._session import Call, Session, log, segment
from ._tracing import consumer_span
from ._typed import UNTYPED, EventClasses, check_untyped

_POLL_SECONDS = 1  # an idle worker notices within this time that it is to stop
_REASON_CHARACTERS_MAX = 256  # which fit into the 1,024 bytes that are kept
_DELAY_SECONDS_MAX = 24 * 3600  # a node refuses a longer one
_SETTINGS_SECONDS = 1  # for which a worker reuses the max_attempts that it has read


@dataclass(frozen=True)
class Delivery(Generic[E]):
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


class Handling:
    """What surrounds each run of a handler, in the handler's own thread or task."""

    def __init__(self, group: str, handler: Callable[..., object], events: Any) -> None:
        if events is UNTYPED:
            check_untyped(handler, Delivery)
        self._group = group
        self._classes = EventClasses(events)

    @contextmanager
    def of(self, delivery: Delivery) -> Iterator[Delivery]:
        """An event that cannot be decoded fails as its handler would: a newer worker may read it."""
        with consumer_span(self._group, delivery.event), caused_by(delivery.event):
            yield replace(delivery, event=self._classes.decode(delivery.event))


class Worker:
    """Runs in several slots at once. Each holds one delivery, so none waits while its lease runs."""

    def __init__(
        self,
        session: Session,
        group: str,
        concurrency: int,
        start: Callable[[Delivery], Any],
        stopping: Callable[[], bool],
        strict: bool,
    ) -> None:
        if concurrency < 1:
            raise ValueError(f"the concurrency is {concurrency}; pass at least 1")
        self._session, self._path = session, f"groups/{segment(group)}"
        self._start, self._stopping, self._strict = start, stopping, strict
        self._jobs: dict[Position, Any] = {}
        self._max_attempts = 0, float("-inf")  # and when it was read

    def slot(self) -> Operation[None]:
        params = {"wait": f"{_POLL_SECONDS}s"}
        take = Call("POST", f"{self._path}/take", params, wait=_POLL_SECONDS, timeout=3)
        while not self._stopping():
            try:
                taken = yield from self._session.call(take)
                for delivery in taken["deliveries"]:
                    if "last_attempt" not in delivery:
                        delivery["last_attempt"] = yield from self._is_last_attempt(delivery)
            except errors.FirnError as error:
                if error.retry == "no":
                    raise
                log.warning("still trying: %s", error)
                yield Sleep(0.2)
                continue
            for delivery in taken["deliveries"]:
                answer = {"outcome": "release"}
                if not self._stopping():
                    answer = yield from self._handle(delivery, float(taken["lease_seconds"]))
                yield from self._tell("answer", {"answers": [answer | {"token": delivery["token"]}]})

    def _is_last_attempt(self, delivery: Json) -> Operation[bool]:
        """An older node does not say it. If the group cannot be read, the delivery is released."""
        max_attempts, read_at = self._max_attempts
        if monotonic() - read_at > _SETTINGS_SECONDS:
            try:
                max_attempts = (yield from self._session.get(self._path))["group"]["max_attempts"]
            except errors.FirnError:
                release = {"outcome": "release", "token": delivery["token"]}
                yield from self._tell("answer", {"answers": [release]})
                raise
            self._max_attempts = max_attempts, monotonic()
        return bool(delivery["attempt"] >= max_attempts)

    def _handle(self, delivery: Json, lease: float) -> Operation[Json]:
        event = parse_event(delivery["event"])
        if event.fault is not None:
            log.warning("%s", fault_of(event))
            if self._strict:
                return {"outcome": "park", "reason": _reason(event.fault)}
        # A new leader delivers again what is still running here. A second run could end first, and
        # let the stream's next event overtake, so this delivery shares the outcome of the first.
        job: Any = self._jobs.get(event.position)
        if job is None:
            job = self._start(
                Delivery(event, delivery["attempt"], delivery["replay"], delivery["last_attempt"])
            )
            self._jobs[event.position] = job
        held = True
        while not (yield Wait(job, lease / 3)):
            held = held and (yield from self._tell("extend", {"tokens": [delivery["token"]]}, lease / 3))
        if self._jobs.get(event.position) is job:
            self._jobs.pop(event.position, None)
        failure = RuntimeError("the handler was cancelled") if job.cancelled() else job.exception()
        if failure is None:
            return {"outcome": "ack"}
        if isinstance(failure, Park):
            return {"outcome": "park", "reason": _reason(str(failure))}
        log.warning("the handler failed at position %d of %r", event.position, event.stream, exc_info=failure)
        if isinstance(failure, RetryAfter):
            delay = format_duration(failure.delay or None)
            return present(outcome="retry", reason=_reason(str(failure)), delay=delay)
        return {"outcome": "retry", "reason": _reason(repr(failure))}

    def _tell(self, what: str, body: Json, timeout: float | None = None) -> Operation[bool]:
        """Returns whether the token may still be valid. If not, the event is delivered again."""
        try:
            yield from self._session.call(Call("POST", f"{self._path}/{what}", body=body, timeout=timeout))
        except errors.StaleError:
            return False
        except errors.FirnError as error:
            if error.retry == "no":
                raise
            log.warning("could not %s a delivery: %s", what, error)
        return True


def _reason(text: str) -> str:
    return text[:_REASON_CHARACTERS_MAX].encode(errors="replace").decode()


def wait_for_group(
    session: Session, group: str, position: Position | HasPosition | None = None, *, timeout: float = 60
) -> Operation[int]:
    """Waits until a group has passed a position, by default the head. Returns how many events are parked."""
    params = {"position": position_of(position) if position is not None else (yield from head(session))}
    call = Call("GET", f"groups/{segment(group)}/wait", params, timeout=timeout, blocks=True)
    answer = yield from session.call(call)
    return int(answer["parked"])

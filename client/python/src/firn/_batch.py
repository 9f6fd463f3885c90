"""The deliveries that one slot of a worker has taken at once.

Two parties use a batch. The slot talks to the node. A job, which is a thread or a task, runs the handlers
in turn. The slot can so answer and release deliveries while a handler is still running.

A new leader delivers again what this worker still holds. A second run could end first, and let the
stream's next event overtake. So each position has one claim in the worker: a later delivery takes
it from one that has not started, and shares the outcome of one that is running.
"""

import threading
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from time import monotonic
from typing import Any

from ._delivery import answer_to_failure, park
from ._events import Event, fault_of, parse_event
from ._json import Json
from ._session import log

FRESH_SECONDS = 0.025  # after the node last said that they are due, buffered deliveries may start
_TAKE_TRUSTED_SECONDS = 0.5  # with less, a distant worker would have to confirm every batch
_HOLD_SECONDS = 0.1  # after which a batch gives back what has not started

ACK: Json = {"outcome": "ack"}
RELEASE: Json = {"outcome": "release"}


@dataclass(eq=False, slots=True)
class Held:
    """A delivery in a batch."""

    batch: Batch
    delivery: Json
    event: Event
    outcome: Json | BaseException  # RELEASE until its handler has ended

    def answer(self) -> Json:
        """Returns the answer without its token. It logs a failure."""
        outcome = self.outcome
        return answer_to_failure(self.event, outcome) if isinstance(outcome, BaseException) else outcome


@dataclass
class Claims:
    """What the batches of a worker share. The lock also guards each batch's deliveries."""

    stopping: Callable[[], bool]
    strict: bool
    lock: threading.RLock = field(default_factory=threading.RLock)
    by_position: dict[int, Held] = field(default_factory=dict)


class Batch:
    def __init__(self, claims: Claims, deliveries: list[Json], lease: float, asked_at: float) -> None:
        self.lease, self.taken_at = lease, monotonic()
        # The leases began at some time after `asked_at`.
        self.closes_at = min(self.taken_at + min(_HOLD_SECONDS, lease / 3), asked_at + lease)
        self.job: Any = None  # the latest
        self.running: Held | None = None
        self.twin: Held | None = None  # of another batch; `running` shares its outcome
        self.handled, self.handler_seconds = 0, 0.0
        self._claims = claims
        # The response may have waited long, as for a blocked event loop.
        self._fresh_until = min(self.taken_at + FRESH_SECONDS, asked_at + _TAKE_TRUSTED_SECONDS)
        self._started_at = 0.0
        self._is_closed = False
        self._settled: list[Held] = []  # and not yet answered
        self._waiting = deque([Held(self, each, parse_event(each["event"]), RELEASE) for each in deliveries])
        self._unbuffered: Held | None = self._waiting[0]  # it was taken for a free handler
        with claims.lock:
            self._claim_all()

    def _claim_all(self) -> None:
        by_position = self._claims.by_position
        for held in self._waiting:
            other = by_position.get(held.event.position)
            if other is not None and other is other.batch.running:
                self._waiting.remove(held)
                self.running, self.twin = held, other
                other.batch._is_closed = True  # so that its job ends with that handler
                self.close()
                return
            by_position[held.event.position] = held

    # For the job.

    def start_next(self) -> Held | None:
        """Returns the next delivery, if it may start now. `finish` must follow."""
        claims = self._claims
        while True:
            is_stopping = claims.stopping()
            with claims.lock:
                if not self._waiting or self._is_closed or is_stopping:
                    return None
                held, now = self._waiting[0], monotonic()
                if (now > self._fresh_until or now > self.closes_at) and held is not self._unbuffered:
                    return None
                self._waiting.popleft()
                if claims.by_position.get(held.event.position) is not held:
                    self._settled.append(held)
                    continue
                self.running, self._started_at = held, now
            if held.event.fault is None:
                return held
            log.warning("%s", fault_of(held.event))
            is_upcast = "fault" not in held.delivery["event"]  # a node of 0.6 does not park the others
            if is_upcast and not claims.strict:
                return held
            self.finish(held, park(held.event.fault))

    def finish(self, held: Held, outcome: Json | BaseException) -> None:
        self.handler_seconds += monotonic() - self._started_at
        self.handled += 1
        with self._claims.lock:
            held.outcome, self.running = outcome, None
            self._settled.append(held)
            del self._claims.by_position[held.event.position]

    # For the slot.

    def start_job(self, start: Callable[[Batch], Any]) -> None:
        with self._claims.lock:  # another batch may need the job as soon as a handler runs
            self.job = start(self)

    def waiting_tokens(self) -> list[str]:
        """Returns those of the deliveries that may still start, once the node has confirmed them."""
        if self._is_closed or monotonic() >= self.closes_at or self._claims.stopping():
            return []
        with self._claims.lock:
            return [held.delivery["token"] for held in self._waiting]

    def confirm(self, due: set[str], fresh_seconds: float) -> None:
        """Forgets the deliveries that are not due. The node has taken them back."""
        with self._claims.lock:
            for held in self._waiting:
                if held.delivery["token"] not in due:
                    self._unclaim(held)
            self._waiting = deque(held for held in self._waiting if held.delivery["token"] in due)
            self._fresh_until = monotonic() + fresh_seconds

    def close(self) -> None:
        """Nothing more will start. What is waiting is to be released."""
        with self._claims.lock:
            self._is_closed, self._unbuffered = True, None
            for held in self._waiting:
                self._unclaim(held)
            self._settled += self._waiting
            self._waiting.clear()

    def close_buffer(self) -> Held | None:
        """Like close, but a job that is slow to begin still gets one delivery. Returns the one to renew."""
        with self._claims.lock:
            first = self._unbuffered
            if first is None or not self._waiting or self._waiting[0] is not first:
                self.close()
                return self.running
            while len(self._waiting) > 1:
                self._settled.append(self._waiting.pop())
                self._unclaim(self._settled[-1])
            return first

    def adopt_outcome_of_twin(self) -> None:
        assert self.running is not None and self.twin is not None
        self.running.outcome = self.twin.outcome
        self._settled.append(self.running)
        self.running = self.twin = None

    def take_settled(self) -> list[Held]:
        with self._claims.lock:
            settled, self._settled = self._settled, []
        return settled

    def _unclaim(self, held: Held) -> None:
        if self._claims.by_position.get(held.event.position) is held:
            del self._claims.by_position[held.event.position]

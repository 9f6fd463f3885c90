"""A worker of a consumer group."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from time import monotonic
from typing import Any

from . import errors
from ._batch import ACK, FRESH_SECONDS, Batch, Claims, Held
from ._effects import Operation, Sleep, Wait
from ._events import head
from ._json import Encoded, Json, dumps
from ._points import HasPosition, Position, position_of
from ._session import Call, Session, log, segment

BATCH_DEFAULT = 256

_BATCH_MAX = 4096
_BATCH_SECONDS = 0.025  # a slot takes as many events as its handler finishes in this time
_GROWTH_MAX = 4  # of a batch's size, from one to the next
_POLL_SECONDS = 1  # an idle worker notices within this time that it is to stop
_DUE_SECONDS = 1
_ANSWERS_BYTES_MAX = 500_000


class Worker:
    """Runs in several slots at once. Each takes a batch, has it handled, and answers.

    `start` begins a job that runs a batch's handlers, and returns it for Wait.
    """

    def __init__(
        self,
        session: Session,
        group: str,
        concurrency: int,
        batch: int,
        start: Callable[[Batch], Any],
        stopping: Callable[[], bool],
        strict: bool,
    ) -> None:
        if concurrency < 1:
            raise ValueError(f"the concurrency is {concurrency}; pass at least 1")
        if not isinstance(batch, int) or not 1 <= batch <= _BATCH_MAX:
            raise ValueError(f"the batch is {batch!r}; pass a whole number from 1 to {_BATCH_MAX}")
        self._session, self._path = session, f"groups/{segment(group)}"
        self._size_max, self._start, self._stopping = batch, start, stopping
        self._claims = Claims(stopping, strict)

    def slot(self) -> Operation[None]:
        size = 1
        while not self._stopping():
            try:
                batch = yield from self._take(size)
            except errors.FirnError as error:
                if error.retry == "no":
                    raise
                log.warning("still trying: %s", error)
                yield Sleep(0.2)
                continue
            if batch is None:
                continue
            try:
                unsent = yield from self._run(batch)
            except errors.FirnError:
                yield from self._wind_up(batch)
                raise
            finally:
                batch.close()
            yield from self._settle(batch, unsent)
            fitting = _BATCH_SECONDS * batch.handled / max(batch.handler_seconds, 1e-6)
            size = max(min(int(fitting), _GROWTH_MAX * size, self._size_max), 1)

    def _take(self, size: int) -> Operation[Batch | None]:
        asked_at = monotonic()
        params = {"wait": f"{_POLL_SECONDS}s"} | ({"limit": 1, "prefetch": size - 1} if size > 1 else {})
        call = Call("POST", f"{self._path}/take", params, wait=_POLL_SECONDS, timeout=3)
        taken = yield from self._session.call(call)
        if not taken["deliveries"]:
            return None
        return Batch(self._claims, taken["deliveries"], float(taken["lease_seconds"]), asked_at)

    def _run(self, batch: Batch) -> Operation[list[str]]:
        """Returns when no handler runs, and none may start. Its result is answers that could not be sent."""
        if batch.twin is not None:
            unsent = yield from self._outlast(batch, batch.twin.batch.job)
            batch.adopt_outcome_of_twin()
            return unsent
        while True:
            batch.start_job(self._start)
            if not (yield Wait(batch.job, max(batch.closes_at - monotonic(), 0))):
                unsent = yield from self._outlast(batch, batch.job)
                _raise_own_failure(batch.job)
                return unsent
            _raise_own_failure(batch.job)
            if not (yield from self._confirm(batch)):
                return []

    def _wind_up(self, batch: Batch) -> Operation[None]:
        """After an error that ends the worker, lets the running handler finish, and tries to answer."""
        batch.close()
        while batch.job is not None and not (yield Wait(batch.job, batch.lease)):
            pass
        with suppress(errors.FirnError):
            yield from self._settle(batch, [])

    def _confirm(self, batch: Batch) -> Operation[bool]:
        """Asks which buffered deliveries are still due. Returns whether any may start."""
        if not (tokens := batch.waiting_tokens()):
            return False
        asked_at, timeout = monotonic(), min(_DUE_SECONDS, batch.lease / 3)
        try:
            call = Call("POST", f"{self._path}/due", body={"tokens": tokens}, timeout=timeout)
            due = (yield from self._session.call(call)).get("due")
        except errors.FirnError:  # they are released, and the next take reports a lasting failure
            return False
        if not isinstance(due, list):
            return False
        # With the call's duration, a worker that is far from its node still makes progress.
        batch.confirm(set(due), max(FRESH_SECONDS, monotonic() - asked_at))
        return bool(due)

    def _outlast(self, batch: Batch, job: Any) -> Operation[list[str]]:
        """Gives up all but the running delivery, and renews its lease until the job has ended."""
        running, interval = batch.close_buffer(), batch.lease / 3
        unsent = yield from self._settle(batch, [], interval)
        is_held, renewed_at = running is not None, batch.taken_at
        while not (yield Wait(job, max(renewed_at + interval - monotonic(), 0))):
            if is_held and running is not None:
                is_held = yield from self._extend(running, interval)
            renewed_at = monotonic()
        return unsent

    def _extend(self, held: Held, timeout: float) -> Operation[bool]:
        """Returns whether the token may still be valid. If not, the event is delivered again."""
        try:
            yield from self._tell("extend", {"tokens": [held.delivery["token"]]}, timeout)
        except errors.StaleError:
            return False
        return True

    def _settle(self, batch: Batch, unsent: list[str], timeout: float | None = None) -> Operation[list[str]]:
        """Answers what the batch has settled, after the answers that could not be sent before.

        Returns the answers that may not have reached a node.
        """
        answers = unsent + _answers(batch.take_settled())
        unsent = []
        for part in _in_parts(answers):
            with suppress(errors.StaleError):  # those are delivered again, and the others were accepted
                if not (
                    yield from self._tell("answer", {"answers": Encoded(f"[{','.join(part)}]")}, timeout)
                ):
                    unsent += part
        return unsent

    def _tell(self, what: str, body: Json, timeout: float | None) -> Operation[bool]:
        """Returns whether a node has taken the request."""
        try:
            yield from self._session.call(Call("POST", f"{self._path}/{what}", body=body, timeout=timeout))
        except errors.FirnError as error:
            if error.retry == "no":
                raise
            log.warning("could not %s a delivery: %s", what, error)
            return False
        return True


def _raise_own_failure(job: Any) -> None:
    """A job keeps its handlers' exceptions in the batch. Any other one ends the worker."""
    if not job.cancelled():
        job.result()


def _answers(settled: list[Held]) -> list[str]:
    """Returns each answer as JSON. Nearly all are acknowledgements, which take a shortcut."""
    return [
        f'{{"outcome":"ack","token":{dumps(held.delivery["token"])}}}'
        if held.outcome is ACK
        else dumps(held.answer() | {"token": held.delivery["token"]})
        for held in settled
    ]


def _in_parts(answers: list[str]) -> Iterator[list[str]]:
    """Keeps each request under a node's limit."""
    if len(answers) > 1 and len(",".join(answers).encode()) > _ANSWERS_BYTES_MAX:
        yield from _in_parts(answers[: len(answers) // 2])
        yield from _in_parts(answers[len(answers) // 2 :])
    elif answers:
        yield answers


def wait_for_group(
    session: Session, group: str, position: Position | HasPosition | None = None, *, timeout: float = 60
) -> Operation[int]:
    """Waits until a group has passed a position, by default the head. Returns how many events are parked."""
    session.rely_on(position)
    params = {"position": position_of(position) if position is not None else (yield from head(session))}
    call = Call("GET", f"groups/{segment(group)}/wait", params, timeout=timeout, blocks=True)
    answer = yield from session.call(call)
    return int(answer["parked"])

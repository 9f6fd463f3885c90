"""The blocking client."""

import threading
from collections.abc import Callable, Generator
from concurrent import futures
from functools import wraps
from inspect import iscoroutinefunction
from typing import TYPE_CHECKING, Any, Concatenate, TypeForm

from . import (
    _append,
    _decide,
    _declare,
    _erase,
    _events,
    _follow,
    _outstanding,
    _read,
    _redeliver,
    _schedules,
    _sql,
    _streams,
    _work,
)
from ._base_client import BaseClient
from ._delivery import Delivery
from ._driver import Driver, block_on
from ._effects import Iteration, Operation
from ._handling import Handling
from ._reading import Reading, ReadSteps
from ._session import Session
from ._typed import UNTYPED
from .projection import Database, Projection
from .projection._host import Threads
from .projection._runner import Runner

if TYPE_CHECKING:
    import httpx  # noqa: F401 (a string names it, because it is optional)


def _method[**P, T = Any](
    operation: Callable[Concatenate[Session, P], Operation[T]],
) -> Callable[Concatenate[Firn, P], T]:
    @wraps(operation)
    def method(self: Firn, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return Driver(self._connections).run(operation(self._session.for_operation(), *args, **kwargs))

    return method


def _iterator[**P, T = Any](
    iteration: Callable[Concatenate[Session, P], Iteration[T]],
) -> Callable[Concatenate[Firn, P], Generator[T]]:
    @wraps(iteration)
    def method(self: Firn, /, *args: P.args, **kwargs: P.kwargs) -> Generator[T]:
        return Driver(self._connections).drive(iteration(self._session.for_operation(), *args, **kwargs))

    return method


def _reader[**P, T = Any](
    read: Callable[Concatenate[Session, P], ReadSteps[T]],
) -> Callable[Concatenate[Firn, P], Reading[T]]:
    @wraps(read)
    def method(self: Firn, /, *args: P.args, **kwargs: P.kwargs) -> Reading[T]:
        return Reading(read(self._session.for_operation(), *args, **kwargs), Driver(self._connections).drive)

    return method


class Firn(BaseClient[Callable[[], str], "httpx.Client"]):
    """A client of one cluster. Threads can share it, and a forked process opens its own connections.

    Without addresses it uses FIRN_URL, or else those of `firn up`. The TLS options name PEM files.
    Without a token or a certificate it uses FIRN_TOKEN. `token` may be a function, which is
    called in another thread for the first request, and again when a node refuses its token.
    `timeout` limits each request with all its retries, in seconds.
    With `cluster_id`, or else FIRN_CLUSTER_ID, it uses no other cluster. Otherwise it stays with the
    cluster that it finds first.
    With `http_client`, every request goes through that client of httpx, which the caller closes.
    """

    _is_async = False

    append = _method(_append.append)
    decide = _method(_decide.decide)
    head = _method(_events.head)
    read = _reader(_read.read)
    follow = _iterator(_follow.follow)
    state = _method(_streams.state)
    streams = _iterator(_streams.streams)
    delete = _method(_streams.delete)
    tombstone = _method(_streams.tombstone)
    snapshots = _method(_streams.snapshots)
    truncate = _method(_streams.truncate)
    set_limits = _method(_streams.set_limits)
    erase = _method(_erase.erase)
    erasures = _iterator(_erase.erasures)
    schedule = _method(_schedules.schedule)
    schedules = _iterator(_schedules.schedules)
    sql = _method(_sql.sql)
    watch = _iterator(_sql.watch)
    rows = _method(_sql.rows)
    watch_rows = _iterator(_sql.watch_rows)
    declare_group = _method(_declare.declare_group)
    declare_view = _method(_declare.declare_view)
    declare_fold = _method(_declare.declare_fold)
    declare_upcaster = _method(_declare.declare_upcaster)
    declare_schema = _method(_declare.declare_schema)
    wait_for_group = _method(_work.wait_for_group)
    outstanding = _method(_outstanding.outstanding)
    redeliver = _method(_redeliver.redeliver)

    def work[E = Any](
        self,
        group: str,
        handler: Callable[[Delivery[E]], object],
        *,
        events: TypeForm[E] = UNTYPED,
        concurrency: int = 1,
        batch: int = _work.BATCH_DEFAULT,
        stop: threading.Event | None = None,
        strict: bool = False,
    ) -> None:
        """Handles a group's events in threads, until `stop` is set or Ctrl-C is pressed.

        An event is done when the handler returns, parked if it raises Park, and retried after any
        other exception; RetryAfter says when, and NotNow also spends no attempt. Running handlers finish
        before this returns. An event that Python cannot parse is logged; `strict` also parks it.

        Each of `concurrency` handlers takes up to `batch` events at once, if it is fast enough.
        `events` is as in `read`. What the handler appends has the event as its cause, and its trace.
        """
        if iscoroutinefunction(handler):
            raise TypeError("the handler is async, and would never run; use AsyncFirn")
        handling = Handling(group, handler, events)
        ended = threading.Event()
        worker = _work.Worker(
            self._session.for_operation(),
            group,
            concurrency,
            batch,
            start=lambda taken: threads.submit(handling.run, taken),
            stopping=lambda: ended.is_set() or (stop is not None and stop.is_set()),
            strict=strict,
        )
        with futures.ThreadPoolExecutor(2 * concurrency, "firn-work") as threads:
            slots = []
            try:
                for _ in range(concurrency):
                    slots.append(threads.submit(Driver(self._connections).run, worker.slot()))
                futures.wait(slots, return_when=futures.FIRST_EXCEPTION)
            finally:
                ended.set()
                futures.wait(slots)
        for slot in slots:
            slot.result()

    def project[T = Any](
        self, projection: Projection[T], database: Database[T], *, stop: threading.Event | None = None
    ) -> None:
        """Keeps a projection's tables up to date, until `stop` is set or Ctrl-C is pressed.

        Any number of processes may run it: one works, and the others stand by. A higher version is built
        first. It raises HandlerError after an event's last attempt, SupersededError once a higher version
        serves, and OtherHistoryError after a restore of the store.
        """
        block_on(Runner(Threads(self._connections), self._session, projection, database, stop).run())

    def rebuild_projection[T = Any](self, projection: Projection[T], database: Database[T]) -> None:
        """Builds a projection's tables again from the first event, and returns once they serve."""
        block_on(Runner(Threads(self._connections), self._session, projection, database, rebuilds=True).run())

    def close(self) -> None:
        if self._owns_connections:
            self._connections.close()

    def __enter__(self) -> Firn:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

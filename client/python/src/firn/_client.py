"""The blocking client."""

import threading
import time
from collections.abc import Callable, Generator, Sequence
from concurrent import futures
from contextlib import closing
from contextvars import copy_context
from copy import copy
from functools import wraps
from inspect import iscoroutinefunction
from typing import Any, Concatenate, ParamSpec
from uuid import UUID

import httpx
from typing_extensions import TypeForm, TypeVar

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
from ._cluster import expected_id
from ._connections import Connection, Connections
from ._effects import (
    Effect,
    Emit,
    EndTurn,
    Iteration,
    JoinQueue,
    Operation,
    Receive,
    Send,
    Sleep,
    StopOn,
    TakeTurn,
)
from ._queues import Place
from ._reading import Reading, ReadSteps
from ._session import Session, choose_token, tls_context
from ._stop import Stop, checked_stop, is_set, wait_for_job
from ._tokens import in_thread
from ._turns import Ticket
from ._typed import UNTYPED

P = ParamSpec("P")
T = TypeVar("T", default=Any)  # without the default, mypy makes Event[Never] of an untyped read
E = TypeVar("E", default=Any)


class _Thread(threading.local):
    decides = False  # it has a place in a queue of decisions, of any client


_this_thread = _Thread()


class _Driver:
    """Carries out the effects of one operation."""

    def __init__(self, connections: Connections[httpx.Client]) -> None:
        self._connections = connections
        self._connection: Connection[httpx.Client] | None = None
        self._turn: tuple[str, Ticket] | None = None
        self._place: Place | None = None
        self._stop: Stop | None = None
        self._value: Any = None

    def drive(self, steps: Generator[Effect | Emit[Any], Any, object]) -> Generator[Any, None, None]:
        with closing(self), closing(steps):
            try:
                step = next(steps)
                while True:
                    try:
                        result = (yield step.item) if isinstance(step, Emit) else self._do(step)
                    except httpx.RequestError as error:
                        self._give_back()
                        if is_set(self._stop):  # the node is not at fault
                            return
                        step = steps.throw(error)
                    else:
                        if is_set(self._stop):
                            return
                        step = steps.send(result)
            except StopIteration as end:
                self._value = end.value

    def run(self, operation: Operation[T]) -> T:
        for nothing in self.drive(operation):
            raise AssertionError(f"an operation emitted {nothing}")
        value: T = self._value
        return value

    def _do(self, effect: Effect) -> object:
        if isinstance(effect, Send):
            return self._send(effect)
        if isinstance(effect, Receive):
            assert self._connection is not None
            if self._connection.pool.inherited:
                raise httpx.ReadError("the connection belongs to the parent process")
            with self._connection.sockets.interrupted_by(self._stop):
                return next(self._connection.chunks, b"")
        if isinstance(effect, TakeTurn):
            return self._take_turn(effect)
        if isinstance(effect, EndTurn):
            self._end_turn()
            return None
        if isinstance(effect, JoinQueue):
            return self._join_queue(effect)
        if isinstance(effect, StopOn):
            self._stop = checked_stop(effect.stop)
            return None
        if isinstance(effect, Sleep):
            time.sleep(effect.seconds)
            return None
        return wait_for_job(effect.job, effect.seconds, self._stop)

    def _send(self, effect: Send) -> httpx.Response:
        self._give_back()
        connection = self._connection = self._connections.borrow(effect.request.url.host)
        if self._stop is not None:
            effect.request.extensions["trace"] = connection.sockets.trace
        with connection.sockets.interrupted_by(self._stop):
            response = connection.response = connection.http.send(effect.request, stream=True)
            connection.sockets.add(response.extensions.get("network_stream"))
            if effect.stream and response.is_success:
                connection.chunks = response.iter_bytes()
                return response
            response.read()
        self._give_back()
        return response

    def _give_back(self) -> None:
        connection, self._connection = self._connection, None
        if connection is None or connection.pool.inherited:
            return
        try:
            if connection.response is not None:
                connection.response.close()
        finally:
            kept = connection.pool.give_back(connection)
            if not kept:
                connection.http.close()

    def _take_turn(self, effect: TakeTurn) -> bool:
        ticket = futures.Future[None]()
        self._turn = effect.queue, ticket
        self._connections.pool().turns.join(*self._turn)
        return wait_for_job(ticket, effect.seconds, self._stop)

    def _end_turn(self) -> None:
        if self._turn is not None:
            self._connections.pool().turns.leave(*self._turn)
            self._turn = None

    def _join_queue(self, effect: JoinQueue) -> Place:
        queues = self._connections.pool().decisions
        self._place = queues.join(effect.stream, futures.Future[None](), nested=_this_thread.decides)
        _this_thread.decides = True
        return self._place

    def close(self) -> None:
        if self._place is not None:
            _this_thread.decides = self._place.nested
            self._place.leave()
        self._end_turn()
        self._give_back()


def _method(
    operation: Callable[Concatenate[Session, P], Operation[T]],
) -> Callable[Concatenate["Firn", P], T]:
    @wraps(operation)
    def method(self: "Firn", /, *args: P.args, **kwargs: P.kwargs) -> T:
        return _Driver(self._connections).run(operation(self._session.for_operation(), *args, **kwargs))

    return method


def _iterator(
    iteration: Callable[Concatenate[Session, P], Iteration[T]],
) -> Callable[Concatenate["Firn", P], Generator[T, None, None]]:
    @wraps(iteration)
    def method(self: "Firn", /, *args: P.args, **kwargs: P.kwargs) -> Generator[T, None, None]:
        return _Driver(self._connections).drive(iteration(self._session.for_operation(), *args, **kwargs))

    return method


def _reader(
    read: Callable[Concatenate[Session, P], ReadSteps[T]],
) -> Callable[Concatenate["Firn", P], Reading[T]]:
    @wraps(read)
    def method(self: "Firn", /, *args: P.args, **kwargs: P.kwargs) -> Reading[T]:
        return Reading(read(self._session.for_operation(), *args, **kwargs), _Driver(self._connections).drive)

    return method


class Firn:
    """A client of one cluster. Threads can share it, and a forked process opens its own connections.

    Without addresses it uses FIRN_URL, or else those of `firn up`. The TLS options name PEM files.
    Without a token or a certificate it uses FIRN_TOKEN. `token` may be a function, which is
    called in another thread for the first request, and again when a node refuses its token.
    `timeout` limits each request with all its retries, in seconds.
    With `cluster_id`, or else FIRN_CLUSTER_ID, it uses no other cluster. Otherwise it stays with the
    cluster that it finds, unless all its addresses lead to another one.
    """

    def __init__(
        self,
        addresses: str | Sequence[str] | None = None,
        *,
        token: str | Callable[[], str] | None = None,
        tls_ca: str | None = None,
        tls_cert: str | None = None,
        tls_key: str | None = None,
        timeout: float = 30,
        cluster_id: str | UUID | None = None,
    ) -> None:
        self._session = Session(
            addresses, choose_token(token, tls_cert), timeout, in_thread, expected_id(cluster_id)
        )
        verify = tls_context(tls_ca, tls_cert, tls_key)
        limits = httpx.Limits(max_connections=None)
        self._connections = Connections(
            lambda proxied: httpx.Client(verify=verify, limits=limits, trust_env=proxied)
        )
        self._owns_connections = True

    def with_token(self, token: str | Callable[[], str]) -> "Firn":
        """Returns a client for another user. It borrows this one's connections, and needs no closing."""
        other = copy(self)
        other._session = self._session.with_token(token)
        other._owns_connections = False
        return other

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
    declare_group = _method(_declare.declare_group)
    declare_view = _method(_declare.declare_view)
    declare_fold = _method(_declare.declare_fold)
    declare_upcaster = _method(_declare.declare_upcaster)
    declare_schema = _method(_declare.declare_schema)
    wait_for_group = _method(_work.wait_for_group)
    outstanding = _method(_outstanding.outstanding)
    redeliver = _method(_redeliver.redeliver)

    def work(
        self,
        group: str,
        handler: Callable[[_work.Delivery[E]], object],
        *,
        events: TypeForm[E] = UNTYPED,
        concurrency: int = 1,
        stop: threading.Event | None = None,
        strict: bool = False,
    ) -> None:
        """Handles a group's events in threads, until `stop` is set or Ctrl-C is pressed.

        An event is done when the handler returns, parked if it raises Park, and retried after any
        other exception; RetryAfter says when. Running handlers finish before this returns. An event
        with a `fault` is logged; with `strict` it is parked instead of handled.

        `events` is as in `read`. What the handler appends has the event as its cause, and its trace.
        """
        if iscoroutinefunction(handler):
            raise TypeError("the handler is async, and would never run; use AsyncFirn")
        handling, context = _work.Handling(group, handler, events), copy_context()

        def handle(delivery: _work.Delivery) -> None:
            with handling.of(delivery) as decoded:
                handler(decoded)

        ended = threading.Event()
        worker = _work.Worker(
            self._session.for_operation(),
            group,
            concurrency,
            start=lambda delivery: threads.submit(context.copy().run, handle, delivery),
            stopping=lambda: ended.is_set() or (stop is not None and stop.is_set()),
            strict=strict,
        )
        with futures.ThreadPoolExecutor(2 * concurrency, "firn-work") as threads:
            slots = []
            try:
                for _ in range(concurrency):
                    slots.append(threads.submit(_Driver(self._connections).run, worker.slot()))
                futures.wait(slots, return_when=futures.FIRST_EXCEPTION)
            finally:
                ended.set()
                futures.wait(slots)
        for slot in slots:
            slot.result()

    def close(self) -> None:
        if not self._owns_connections:
            return
        for http in self._connections.close():
            http.close()

    def __enter__(self) -> "Firn":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

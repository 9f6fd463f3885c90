"""The client for asyncio."""

import asyncio
from collections.abc import AsyncGenerator, Awaitable, Callable, Coroutine, Generator, Sequence
from copy import copy
from functools import wraps
from typing import Any, Concatenate, ParamSpec
from uuid import UUID

import anyio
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
from ._reading import AsyncReading, ReadSteps
from ._session import Session, choose_token, tls_context
from ._stop import Stop, cancelled_by, checked_stop, is_set
from ._tokens import TokenFunction, in_task
from ._turns import Ticket
from ._typed import UNTYPED

P = ParamSpec("P")
T = TypeVar("T", default=Any)  # without the default, mypy makes Event[Never] of an untyped read
E = TypeVar("E", default=Any)

_STOPPED = object()


class _Driver:
    """Carries out the effects of one operation."""

    def __init__(self, connections: Connections[httpx.AsyncClient]) -> None:
        self._connections = connections
        self._connection: Connection[httpx.AsyncClient] | None = None
        self._turn: tuple[str, Ticket] | None = None
        self._place: Place | None = None
        self._stop: Stop | None = None
        self._value: Any = None  # an async generator cannot return it

    async def drive(self, steps: Generator[Effect | Emit[T], Any, object]) -> AsyncGenerator[T, None]:
        try:
            step = next(steps)
            while True:
                try:
                    result = (yield step.item) if isinstance(step, Emit) else await self._do_until_stop(step)
                except httpx.RequestError as error:
                    await self._give_back()
                    step = steps.throw(error)
                else:
                    if result is _STOPPED or is_set(self._stop):
                        return
                    step = steps.send(result)
        except StopIteration as end:
            self._value = end.value
        finally:
            steps.close()
            await self._close()

    async def run(self, operation: Operation[T]) -> T:
        nothing: object
        async for nothing in self.drive(operation):
            raise AssertionError(f"an operation emitted {nothing}")
        value: T = self._value
        return value

    async def _do_until_stop(self, effect: Effect) -> object:
        if self._stop is None:
            return await self._do(effect)
        with cancelled_by(self._stop):
            return await self._do(effect)
        return _STOPPED

    async def _do(self, effect: Effect) -> object:
        if isinstance(effect, Send):
            return await self._send(effect)
        if isinstance(effect, Receive):
            assert self._connection is not None
            if self._connection.pool.inherited:
                raise httpx.ReadError("the connection belongs to the parent process")
            return await anext(self._connection.chunks, b"")
        if isinstance(effect, TakeTurn):
            return await self._take_turn(effect)
        if isinstance(effect, EndTurn):
            self._end_turn()
            return None
        if isinstance(effect, JoinQueue):  # never nested, because a decision cannot await
            self._place = self._connections.pool().decisions.join(effect.stream, asyncio.Future[None]())
            return self._place
        if isinstance(effect, StopOn):
            self._stop = checked_stop(effect.stop)
            return None
        if isinstance(effect, Sleep):
            await asyncio.sleep(effect.seconds)
            return None
        done, _ = await asyncio.wait([effect.job], timeout=effect.seconds)
        return bool(done)

    async def _send(self, effect: Send) -> httpx.Response:
        await self._give_back()
        connection = self._connection = self._connections.borrow(effect.request.url.host)
        response = connection.response = await connection.http.send(effect.request, stream=True)
        if effect.stream and response.is_success:
            connection.chunks = response.aiter_bytes()
        else:
            await response.aread()
            await self._give_back()
        return response

    async def _give_back(self) -> None:
        connection, self._connection = self._connection, None
        if connection is None or connection.pool.inherited:
            return
        try:
            if connection.response is not None:
                await connection.response.aclose()
        finally:
            kept = connection.pool.give_back(connection)
            if not kept:
                await connection.http.aclose()

    async def _take_turn(self, effect: TakeTurn) -> bool:
        ticket = asyncio.Future[None]()
        self._turn = effect.queue, ticket
        self._connections.pool().turns.join(*self._turn)
        if not ticket.done():
            await asyncio.wait([ticket], timeout=effect.seconds)
        return ticket.done()

    def _end_turn(self) -> None:
        if self._turn is not None:
            self._connections.pool().turns.leave(*self._turn)
            self._turn = None

    async def _close(self) -> None:
        if self._place is not None:
            self._place.leave()
        self._end_turn()
        await self._give_back()


def _method(
    operation: Callable[Concatenate[Session, P], Operation[T]],
) -> Callable[Concatenate["AsyncFirn", P], Coroutine[Any, Any, T]]:
    @wraps(operation)
    async def method(self: "AsyncFirn", /, *args: P.args, **kwargs: P.kwargs) -> T:
        return await _Driver(self._connections).run(operation(self._session.for_operation(), *args, **kwargs))

    return method


def _iterator(
    iteration: Callable[Concatenate[Session, P], Iteration[T]],
) -> Callable[Concatenate["AsyncFirn", P], AsyncGenerator[T, None]]:
    @wraps(iteration)
    def method(self: "AsyncFirn", /, *args: P.args, **kwargs: P.kwargs) -> AsyncGenerator[T, None]:
        return _Driver(self._connections).drive(iteration(self._session.for_operation(), *args, **kwargs))

    return method


def _reader(
    read: Callable[Concatenate[Session, P], ReadSteps[T]],
) -> Callable[Concatenate["AsyncFirn", P], AsyncReading[T]]:
    @wraps(read)
    def method(self: "AsyncFirn", /, *args: P.args, **kwargs: P.kwargs) -> AsyncReading[T]:
        return AsyncReading(
            read(self._session.for_operation(), *args, **kwargs), _Driver(self._connections).drive
        )

    return method


class AsyncFirn:
    """Like Firn, for the tasks of one event loop. Decisions and `evolve` stay plain functions.

    A function for `token` may be async. A plain one runs in a thread.
    """

    def __init__(
        self,
        addresses: str | Sequence[str] | None = None,
        *,
        token: str | TokenFunction | None = None,
        tls_ca: str | None = None,
        tls_cert: str | None = None,
        tls_key: str | None = None,
        timeout: float = 30,
        cluster_id: str | UUID | None = None,
    ) -> None:
        self._session = Session(
            addresses, choose_token(token, tls_cert), timeout, in_task, expected_id(cluster_id)
        )
        verify = tls_context(tls_ca, tls_cert, tls_key)
        limits = httpx.Limits(max_connections=None)
        self._connections = Connections(
            lambda proxied: httpx.AsyncClient(verify=verify, limits=limits, trust_env=proxied)
        )
        self._owns_connections = True

    def with_token(self, token: str | TokenFunction) -> "AsyncFirn":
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

    async def work(
        self,
        group: str,
        handler: Callable[[_work.Delivery[E]], Awaitable[object]],
        *,
        events: TypeForm[E] = UNTYPED,
        concurrency: int = 1,
        stop: asyncio.Event | None = None,
        strict: bool = False,
    ) -> None:
        """Like Firn.work, until `stop` is set or the task is cancelled. Running handlers finish first."""
        handling = _work.Handling(group, handler, events)

        async def handle(delivery: _work.Delivery) -> None:
            with handling.of(delivery) as decoded:
                await handler(decoded)

        ended = asyncio.Event()
        worker = _work.Worker(
            self._session.for_operation(),
            group,
            concurrency,
            start=lambda delivery: asyncio.create_task(handle(delivery)),
            stopping=lambda: ended.is_set() or (stop is not None and stop.is_set()),
            strict=strict,
        )
        slots = [
            asyncio.create_task(_Driver(self._connections).run(worker.slot())) for _ in range(concurrency)
        ]
        try:
            await asyncio.wait(slots, return_when=asyncio.FIRST_EXCEPTION)
        finally:
            ended.set()
            # AnyIO cancels every await in a cancelled scope, and not only the first.
            with anyio.CancelScope(shield=True):
                await asyncio.gather(*slots, return_exceptions=True)
        for slot in slots:
            slot.result()

    async def aclose(self) -> None:
        if not self._owns_connections:
            return
        for http in self._connections.close():
            await http.aclose()

    async def __aenter__(self) -> "AsyncFirn":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

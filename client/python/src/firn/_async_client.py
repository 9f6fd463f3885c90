"""The client for asyncio."""

import asyncio
from collections.abc import AsyncGenerator, Awaitable, Callable, Coroutine
from functools import wraps
from inspect import markcoroutinefunction
from typing import TYPE_CHECKING, Any, Concatenate, TypeForm

import anyio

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
from ._async_driver import Driver
from ._base_client import BaseClient
from ._delivery import Delivery
from ._effects import Iteration, Operation
from ._handling import Handling
from ._reading import AsyncReading, ReadSteps
from ._session import Session
from ._tokens import TokenFunction
from ._typed import UNTYPED
from .projection import AsyncDatabase, Projection
from .projection._host import Tasks
from .projection._runner import Runner

if TYPE_CHECKING:
    import httpx  # noqa: F401 (a string names it, because it is optional)


def _method[**P, T = Any](
    operation: Callable[Concatenate[Session, P], Operation[T]],
) -> Callable[Concatenate[AsyncFirn, P], Coroutine[Any, Any, T]]:
    """An `async def` would read its arguments only once it is awaited, when they may have changed."""

    @markcoroutinefunction
    @wraps(operation)
    def method(self: AsyncFirn, /, *args: P.args, **kwargs: P.kwargs) -> Coroutine[Any, Any, T]:
        try:
            steps = operation(self._session.for_operation(), *args, **kwargs)
            rest = Driver(self._connections).run(steps, next(steps))
        except Exception as error:  # `gather` and `create_task` expect it from the coroutine
            rest = _raise(error)
        # Python shows this name if the call is never awaited.
        rest.__qualname__ = operation.__name__  # type: ignore[attr-defined]
        return rest

    return method


async def _raise(error: Exception) -> Any:
    raise error


def _iterator[**P, T = Any](
    iteration: Callable[Concatenate[Session, P], Iteration[T]],
) -> Callable[Concatenate[AsyncFirn, P], AsyncGenerator[T]]:
    @wraps(iteration)
    def method(self: AsyncFirn, /, *args: P.args, **kwargs: P.kwargs) -> AsyncGenerator[T]:
        return Driver(self._connections).drive(iteration(self._session.for_operation(), *args, **kwargs))

    return method


def _reader[**P, T = Any](
    read: Callable[Concatenate[Session, P], ReadSteps[T]],
) -> Callable[Concatenate[AsyncFirn, P], AsyncReading[T]]:
    @wraps(read)
    def method(self: AsyncFirn, /, *args: P.args, **kwargs: P.kwargs) -> AsyncReading[T]:
        return AsyncReading(
            read(self._session.for_operation(), *args, **kwargs), Driver(self._connections).drive
        )

    return method


class AsyncFirn(BaseClient[TokenFunction, "httpx.AsyncClient"]):
    """Like Firn, for the tasks of one event loop. Decisions and `evolve` stay plain functions.

    A call reads its arguments before it returns, and sends nothing until it is awaited.
    A function for `token` may be async. A plain one runs in a thread.
    """

    _is_async = True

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

    async def work[E = Any](
        self,
        group: str,
        handler: Callable[[Delivery[E]], Awaitable[object]],
        *,
        events: TypeForm[E] = UNTYPED,
        concurrency: int = 1,
        batch: int = _work.BATCH_DEFAULT,
        stop: asyncio.Event | None = None,
        strict: bool = False,
    ) -> None:
        """Like Firn.work, until `stop` is set or the task is cancelled. Running handlers finish first."""
        handling = Handling(group, handler, events)
        ended = asyncio.Event()
        worker = _work.Worker(
            self._session.for_operation(),
            group,
            concurrency,
            batch,
            start=lambda taken: asyncio.create_task(handling.run_async(taken)),
            stopping=lambda: ended.is_set() or (stop is not None and stop.is_set()),
            strict=strict,
        )
        slots = [
            asyncio.create_task(Driver(self._connections).run(worker.slot())) for _ in range(concurrency)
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

    async def project[T = Any](
        self, projection: Projection[T], database: AsyncDatabase[T], *, stop: asyncio.Event | None = None
    ) -> None:
        """Like Firn.project, until `stop` is set or the task is cancelled. Handlers and setup are async."""
        await Runner(Tasks(self._connections), self._session, projection, database, stop).run()

    async def rebuild_projection[T = Any](
        self, projection: Projection[T], database: AsyncDatabase[T]
    ) -> None:
        """Like Firn.rebuild_projection."""
        await Runner(Tasks(self._connections), self._session, projection, database, rebuilds=True).run()

    async def aclose(self) -> None:
        if not self._owns_connections:
            return
        self._connections.close()
        await asyncio.sleep(0)  # the event loop closes the sockets in its next round

    async def __aenter__(self) -> AsyncFirn:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

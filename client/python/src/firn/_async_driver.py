"""Carries out effects for the client for asyncio."""

import asyncio
import ssl
from collections.abc import AsyncGenerator, Generator
from contextvars import Context
from typing import Any

import httpx

from ._async_direct import AsyncDirectConnection
from ._connections import Connections, Pool
from ._effects import (
    Captured,
    Effect,
    Emit,
    EndTurn,
    JoinAppends,
    JoinQueue,
    Launch,
    Operation,
    Receive,
    Send,
    Sleep,
    StopOn,
    TakeTurn,
    Wait,
    WaitForSignal,
)
from ._http import Request, Response
from ._httpx import AsyncHttpxConnection
from ._queues import Place
from ._signals import TaskSignal
from ._stop import Stop, cancelled_by, checked_stop, is_set

Connection = AsyncDirectConnection | AsyncHttpxConnection

_STOPPED = object()


def new_connections(tls: ssl.SSLContext) -> Connections[Connection]:
    tasks: set[asyncio.Task[None]] = set()  # the event loop would not keep them alive

    def through_httpx(proxied: bool) -> Connection:
        return AsyncHttpxConnection(httpx.AsyncClient(verify=tls, trust_env=proxied))

    def spawn(operation: Operation[None]) -> None:
        # The request belongs to no single caller, so it gets no caller's context.
        task = Context().run(asyncio.get_running_loop().create_task, Driver(connections).run(operation))
        tasks.add(task)
        task.add_done_callback(tasks.discard)

    connections = Connections[Connection](
        lambda address: AsyncDirectConnection(address, tls), through_httpx, TaskSignal, spawn
    )
    return connections


async def close_dropped(pool: Pool[Connection]) -> None:
    while connection := pool.next_dropped():
        await connection.close()


class Driver:
    """Serves one operation."""

    _borrowed: tuple[Pool[Connection], Connection] | None = None
    _turn: tuple[Pool[Connection], str, object] | None = None
    _place: Place | None = None
    _stop: Stop | None = None

    def __init__(self, connections: Connections[Connection]) -> None:
        self._connections = connections

    async def run[T](self, operation: Operation[T], first: Effect | None = None) -> T:
        """`first` is the effect that the operation has already yielded."""
        try:
            step = first or next(operation)
            while True:
                try:
                    result = await self._do(step)
                except Exception as error:
                    await self._give_back(failed=isinstance(error, httpx.RequestError))
                    step = operation.throw(error)
                else:
                    step = operation.send(result)
        except StopIteration as end:
            value: T = end.value
            return value
        finally:
            await self._close(operation)

    async def drive[T](self, steps: Generator[Effect | Emit[T], Any, object]) -> AsyncGenerator[T]:
        try:
            step = next(steps)
            while True:
                if isinstance(step, Emit):
                    stop = self._stop
                    for item in step.items:
                        yield item
                        if stop is not None and stop.is_set():
                            return
                    step = next(steps)
                    continue
                try:
                    result = await self._do_until_stop(step)
                except httpx.RequestError as error:
                    await self._give_back(failed=True)
                    step = steps.throw(error)
                else:
                    if result is _STOPPED or is_set(self._stop):
                        return
                    step = steps.send(result)
        except StopIteration:
            return
        finally:
            await self._close(steps)

    async def _do_until_stop(self, effect: Effect) -> object:
        if self._stop is None:
            return await self._do(effect)
        with cancelled_by(self._stop):
            return await self._do(effect)
        return _STOPPED

    async def _do(self, effect: Effect) -> object:
        if type(effect) is Send:
            return await self._send(effect.request)
        if type(effect) is Captured:
            return None
        if type(effect) is TakeTurn:
            return self._enter(effect.queue) or await self._wait_for_turn(effect)
        if type(effect) is EndTurn:
            self._end_turn()
            return None
        if type(effect) is JoinAppends:
            return self._connections.pool().appends.join(effect.request)
        if isinstance(effect, WaitForSignal):
            assert isinstance(effect.signal, TaskSignal)
            return await effect.signal.wait(effect.seconds)
        if isinstance(effect, Launch):
            return self._connections.start(effect.operation)
        if isinstance(effect, Receive):
            return await self._receive(effect.seconds)
        if isinstance(effect, JoinQueue):  # never nested, because a decision cannot await
            self._place = self._connections.pool().decisions.join(effect.stream, asyncio.Future())
            return self._place
        if isinstance(effect, StopOn):
            self._stop = checked_stop(effect.stop)
            return None
        if isinstance(effect, Sleep):
            await asyncio.sleep(effect.seconds)
            return None
        assert isinstance(effect, Wait)
        done, _ = await asyncio.wait([effect.job], timeout=effect.seconds)
        return bool(done)

    async def _send(self, request: Request) -> Response:
        if self._borrowed is not None:
            await self._give_back()
        pool = self._connections.pool()
        connection = self._connections.borrow(pool, request.address)
        self._borrowed = pool, connection
        response = await connection.send(request)
        if not (request.stream and response.is_success):
            await self._give_back()
        return response

    async def _receive(self, seconds: float | None) -> bytes:
        assert self._borrowed is not None
        pool, connection = self._borrowed
        if pool.inherited:
            raise httpx.ReadError("the connection belongs to the parent process")
        if not (piece := await connection.receive(seconds)):
            await self._give_back()
        return piece

    async def _give_back(self, failed: bool = False) -> None:
        if self._borrowed is None:
            return
        (pool, connection), self._borrowed = self._borrowed, None
        if not pool.inherited:
            pool.give_back(connection, failed)
            if pool.dropped:
                await close_dropped(pool)

    def _enter(self, queue: str) -> bool:
        pool = self._connections.pool()
        self._turn = pool, queue, self
        return pool.turns.enter(queue, self)

    async def _wait_for_turn(self, effect: TakeTurn) -> bool:
        pool, ticket = self._connections.pool(), asyncio.Future[None]()
        self._turn = pool, effect.queue, ticket
        pool.turns.join(effect.queue, ticket)
        if not ticket.done():
            await asyncio.wait([ticket], timeout=effect.seconds)
        return ticket.done()

    def _end_turn(self) -> None:
        if self._turn is not None:
            (pool, queue, holder), self._turn = self._turn, None
            pool.turns.leave(queue, holder)

    async def _close(self, steps: Generator[Any, Any, Any]) -> None:
        try:
            steps.close()
        finally:
            if self._place is not None:
                self._place.leave()
            self._end_turn()
            if self._borrowed is not None:
                await self._give_back()

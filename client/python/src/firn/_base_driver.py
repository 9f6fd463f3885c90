"""Carries out effects. For the blocking client, no coroutine here ever suspends."""

from abc import ABC, abstractmethod
from collections.abc import Generator
from typing import Any, NoReturn

from . import _effects as effects
from ._connections import Connection, Connections, Pool
from ._effects import Effect, Emit, Operation, Sleep, Wait, WaitForSignal
from ._http import Request, Response, TransportError
from ._queues import Place
from ._stop import Stop, checked_stop, is_set
from ._turns import Ticket

type Steps[T] = Generator[Effect | Emit[T], Any, object]

STOPPED = object()  # the result of a cancelled effect


class BaseDriver(ABC):
    """Serves one operation."""

    _borrowed: tuple[Pool, Connection] | None = None
    _turn: tuple[Pool, str, object] | None = None
    _place: Place | None = None
    _stop: Stop | None = None

    def __init__(self, connections: Connections) -> None:
        self._connections = connections

    @abstractmethod
    def _new_ticket(self) -> Ticket: ...

    @abstractmethod
    async def _wait(self, effect: Sleep | Wait | WaitForSignal) -> bool: ...

    async def _run[T](self, operation: Operation[T], first: Effect | None = None) -> T:
        try:
            step = first or next(operation)
            while True:
                try:
                    result = await self._do(step)
                except Exception as error:
                    step = operation.throw(error)
                else:
                    step = operation.send(result)
        except StopIteration as end:
            value: T = end.value
            return value
        finally:
            self._close(operation)

    async def _next_items[T](self, steps: Steps[T]) -> Emit[T] | None:
        """Returns None at the end of the iteration, or once it is stopped."""
        try:
            step = next(steps)
            while not isinstance(step, Emit):
                try:
                    result = await self._do_until_stop(step)
                except TransportError as error:
                    if is_set(self._stop):  # the node is not at fault
                        return None
                    step = steps.throw(error)
                else:
                    if result is STOPPED or is_set(self._stop):
                        return None
                    step = steps.send(result)
        except StopIteration:
            return None
        return step

    async def _do_until_stop(self, effect: Effect) -> object:
        return await self._do(effect)

    async def _do(self, effect: Effect) -> object:
        if type(effect) is effects.Send:
            return await self._send(effect.request)
        if type(effect) is effects.Captured:
            return None
        if type(effect) is effects.TakeTurn:
            return self._enter(effect.queue) or await self._wait_for_turn(effect)
        if type(effect) is effects.EndTurn:
            self._end_turn()
            return None
        if type(effect) is effects.JoinAppends:
            return self._connections.pool().appends.join(effect.request)
        if isinstance(effect, effects.Receive):
            return await self._receive(effect.seconds)
        if isinstance(effect, effects.Launch):
            return self._connections.start(effect.operation)
        if isinstance(effect, effects.JoinQueue):
            return self._join_queue(effect.stream)
        if isinstance(effect, effects.StopOn):
            self._stop = checked_stop(effect.stop)
            return None
        assert isinstance(effect, (Sleep, Wait, WaitForSignal))
        return await self._wait(effect)

    async def _send(self, request: Request) -> Response:
        self._give_back()
        pool = self._connections.pool()
        connection = self._connections.borrow(pool, request.address)
        self._borrowed = pool, connection
        try:
            response = await connection.send(request, self._stop)
        except Exception as error:
            self._fail(error)
        if not (request.stream and response.is_success):
            self._give_back()
        return response

    async def _receive(self, seconds: float | None) -> bytes:
        assert self._borrowed is not None
        pool, connection = self._borrowed
        try:
            if pool.inherited:
                raise TransportError("the connection belongs to the parent process")
            piece = await connection.receive(seconds, self._stop)
        except Exception as error:
            self._fail(error)
        if not piece:
            self._give_back()
        return piece

    def _fail(self, error: Exception) -> NoReturn:
        """Whatever a connection raises, the request may have left, unless it is NotSent."""
        self._give_back(failed=not is_set(self._stop))
        if isinstance(error, TransportError):
            raise error
        raise TransportError.of(error) from error

    def _give_back(self, failed: bool = False) -> None:
        if self._borrowed is not None:
            (pool, connection), self._borrowed = self._borrowed, None
            if not pool.inherited:
                pool.give_back(connection, failed)

    def _enter(self, queue: str) -> bool:
        pool = self._connections.pool()
        self._turn = pool, queue, self
        return pool.turns.enter(queue, self)

    async def _wait_for_turn(self, effect: effects.TakeTurn) -> bool:
        pool, ticket = self._connections.pool(), self._new_ticket()
        self._turn = pool, effect.queue, ticket
        pool.turns.join(effect.queue, ticket)
        return ticket.done() or await self._wait(Wait(ticket, effect.seconds))

    def _end_turn(self) -> None:
        if self._turn is not None:
            (pool, queue, holder), self._turn = self._turn, None
            pool.turns.leave(queue, holder)

    def _join_queue(self, stream: str, nested: bool = False) -> Place:
        self._place = self._connections.pool().decisions.join(stream, self._new_ticket(), nested=nested)
        return self._place

    def _close(self, steps: Generator[Any, Any, Any]) -> None:
        try:
            steps.close()
        finally:
            if self._place is not None:
                self._place.leave()
            self._end_turn()
            self._give_back()

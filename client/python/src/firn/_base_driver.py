"""Carries out effects. For the blocking client, no coroutine here ever suspends."""

from abc import ABC, abstractmethod
from collections.abc import Generator
from typing import Any, NoReturn

from . import _effects as effects
from ._connections import Connection, Connections, Pool
from ._effects import Effect, Emit, Sleep, Wait
from ._http import Request, Response, TransportError
from ._queues import Place
from ._stop import Stop, checked_stop, is_set

type Steps[T] = Generator[Effect | Emit[T], Any, object]

STOPPED = object()  # the result of a cancelled effect


class BaseDriver(ABC):
    """Serves one operation."""

    _borrowed: tuple[Pool, Connection] | None = None
    _place: Place | None = None
    _stop: Stop | None = None

    def __init__(self, connections: Connections) -> None:
        self._connections = connections

    @abstractmethod
    async def _wait(self, effect: Sleep | Wait) -> bool: ...

    async def _advance(self, steps: Steps[Any], first: Effect | None = None) -> Any:
        """Returns the next Emit, or else the operation's result. Returns None once it is stopped."""
        try:
            step = first or next(steps)
            while not isinstance(step, Emit):
                stop = self._stop
                try:
                    result = await (self._do(step) if stop is None else self._do_until(stop, step))
                except Exception as error:
                    if is_set(stop):  # the node is not at fault
                        return None
                    step = steps.throw(error)
                else:
                    if self._stop is not None and (result is STOPPED or self._stop.is_set()):
                        return None
                    step = steps.send(result)
        except StopIteration as end:
            return end.value
        return step

    async def _do_until(self, stop: Stop, effect: Effect) -> object:
        return await self._do(effect)

    async def _do(self, effect: Effect) -> object:
        if type(effect) is effects.Send:
            return await self._send(effect.request)
        if type(effect) is effects.Captured:
            return None
        if type(effect) is effects.WaitForSignal:
            return await effect.signal.wait(effect.seconds)
        if isinstance(effect, effects.Receive):
            return await self._receive(effect.seconds)
        if isinstance(effect, effects.JoinQueue):
            return self._join_queue(effect.stream)
        if isinstance(effect, effects.StopOn):
            self._stop = checked_stop(effect.stop)
            return None
        assert isinstance(effect, (Sleep, Wait))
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

    def _join_queue(self, stream: str, nested: bool = False) -> Place:
        pool = self._connections.pool()
        self._place = pool.decisions.join(stream, pool.new_ticket(), nested=nested)
        return self._place

    def _close(self, steps: Generator[Any, Any, Any]) -> None:
        try:
            steps.close()
        finally:
            if self._place is not None:
                self._place.leave()
            self._give_back()

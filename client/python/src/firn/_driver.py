"""Carries out effects for the blocking client."""

import ssl
import threading
import time
from collections.abc import Generator
from concurrent import futures
from typing import Any

import httpx

from ._connections import Connections, Pool
from ._direct import DirectConnection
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
from ._httpx import HttpxConnection
from ._queues import Place
from ._signals import ThreadSignal
from ._stop import Stop, checked_stop, is_set, wait_for_job

Connection = DirectConnection | HttpxConnection


class _Thread(threading.local):
    decides = False  # it has a place in a queue of decisions, of any client


_this_thread = _Thread()


def new_connections(tls: ssl.SSLContext) -> Connections[Connection]:
    def through_httpx(proxied: bool) -> Connection:
        return HttpxConnection(httpx.Client(verify=tls, trust_env=proxied))

    def spawn(operation: Operation[None]) -> None:
        run = Driver(connections).run
        try:
            threading.Thread(target=run, args=(operation,), name="firn-appends", daemon=True).start()
        except RuntimeError:  # the process has too many threads, or is ending
            run(operation)

    connections = Connections[Connection](
        lambda address: DirectConnection(address, tls), through_httpx, ThreadSignal, spawn
    )
    return connections


def close_dropped(pool: Pool[Connection]) -> None:
    while connection := pool.next_dropped():
        connection.close()


class Driver:
    """Serves one operation."""

    _borrowed: tuple[Pool[Connection], Connection] | None = None
    _turn: tuple[Pool[Connection], str, object] | None = None
    _place: Place | None = None
    _stop: Stop | None = None

    def __init__(self, connections: Connections[Connection]) -> None:
        self._connections = connections

    def run[T](self, operation: Operation[T]) -> T:
        try:
            step = next(operation)
            while True:
                try:
                    result = self._do(step)
                except Exception as error:
                    self._give_back(failed=isinstance(error, httpx.RequestError))
                    step = operation.throw(error)
                else:
                    step = operation.send(result)
        except StopIteration as end:
            value: T = end.value
            return value
        finally:
            self._close(operation)

    def drive[T](self, steps: Generator[Effect | Emit[T], Any, object]) -> Generator[T]:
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
                    result = self._do(step)
                except httpx.RequestError as error:
                    if is_set(self._stop):  # the node is not at fault
                        return
                    self._give_back(failed=True)
                    step = steps.throw(error)
                else:
                    if is_set(self._stop):
                        return
                    step = steps.send(result)
        except StopIteration:
            return
        finally:
            self._close(steps)

    def _do(self, effect: Effect) -> object:
        if type(effect) is Send:
            return self._send(effect.request)
        if type(effect) is Captured:
            return None
        if type(effect) is TakeTurn:
            return self._take_turn(effect)
        if type(effect) is EndTurn:
            self._end_turn()
            return None
        if type(effect) is JoinAppends:
            return self._connections.pool().appends.join(effect.request)
        if isinstance(effect, WaitForSignal):
            return effect.signal.wait(effect.seconds)
        if isinstance(effect, Launch):
            return self._connections.start(effect.operation)
        if isinstance(effect, Receive):
            return self._receive(effect.seconds)
        if isinstance(effect, JoinQueue):
            return self._join_queue(effect)
        if isinstance(effect, StopOn):
            self._stop = checked_stop(effect.stop)
            return None
        if isinstance(effect, Sleep):
            time.sleep(effect.seconds)
            return None
        assert isinstance(effect, Wait)
        return wait_for_job(effect.job, effect.seconds, self._stop)

    def _send(self, request: Request) -> Response:
        self._give_back()
        pool = self._connections.pool()
        connection = self._connections.borrow(pool, request.address)
        self._borrowed = pool, connection
        if self._stop is None:
            response = connection.send(request, False)
        else:
            with connection.sockets.interrupted_by(self._stop):
                response = connection.send(request, True)
        if not (request.stream and response.is_success):
            self._give_back()
        return response

    def _receive(self, seconds: float | None) -> bytes:
        assert self._borrowed is not None
        pool, connection = self._borrowed
        if pool.inherited:
            raise httpx.ReadError("the connection belongs to the parent process")
        with connection.sockets.interrupted_by(self._stop):
            piece = connection.receive(seconds)
        if not piece:
            self._give_back()
        return piece

    def _give_back(self, failed: bool = False) -> None:
        if self._borrowed is None:
            return
        (pool, connection), self._borrowed = self._borrowed, None
        if not pool.inherited:
            pool.give_back(connection, failed)
            if pool.dropped:
                close_dropped(pool)

    def _take_turn(self, effect: TakeTurn) -> bool:
        pool = self._connections.pool()
        self._turn = pool, effect.queue, self
        if pool.turns.enter(effect.queue, self):
            return True
        ticket = futures.Future[None]()
        self._turn = pool, effect.queue, ticket
        pool.turns.join(effect.queue, ticket)
        return wait_for_job(ticket, effect.seconds, self._stop)

    def _end_turn(self) -> None:
        if self._turn is not None:
            (pool, queue, holder), self._turn = self._turn, None
            pool.turns.leave(queue, holder)

    def _join_queue(self, effect: JoinQueue) -> Place:
        queues = self._connections.pool().decisions
        self._place = queues.join(effect.stream, futures.Future[None](), nested=_this_thread.decides)
        _this_thread.decides = True
        return self._place

    def _close(self, steps: Generator[Any, Any, Any]) -> None:
        try:
            steps.close()
        finally:
            if self._place is not None:
                _this_thread.decides = self._place.nested
                self._place.leave()
            self._end_turn()
            self._give_back()

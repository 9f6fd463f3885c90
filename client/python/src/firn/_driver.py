"""Carries out effects for the blocking client."""

import threading
import time
from collections.abc import Coroutine, Generator
from concurrent import futures
from typing import Any

from ._base_driver import BaseDriver, Steps
from ._connections import Connect, Connections, Pool
from ._effects import Emit, Operation, Sleep, Wait
from ._queues import Place
from ._signals import ThreadSignal
from ._stop import wait_for_job


class _Thread(threading.local):
    decides = False  # it has a place in a queue of decisions, of any client


_this_thread = _Thread()


def block_on[T](coroutine: Coroutine[Any, Any, T]) -> T:
    try:
        coroutine.send(None)
    except StopIteration as end:
        value: T = end.value
        return value
    raise AssertionError("a coroutine of the blocking client has suspended")


def new_connections(connect: Connect) -> Connections:
    def spawn(operation: Operation[None]) -> None:
        run = Driver(connections).run
        try:
            threading.Thread(target=run, args=(operation,), name="firn-appends", daemon=True).start()
        except RuntimeError:  # the process has too many threads, or is ending
            run(operation)

    connections = Connections(connect, lambda: Pool(ThreadSignal, futures.Future, spawn))
    return connections


class Driver(BaseDriver):
    def run[T](self, operation: Operation[T]) -> T:
        try:
            result: T = block_on(self._advance(operation))
            return result
        finally:
            self._close(operation)

    def drive[T](self, steps: Steps[T]) -> Generator[T]:
        try:
            while isinstance(emitted := block_on(self._advance(steps)), Emit):
                for item in emitted.items:
                    yield item
                    if self._stop is not None and self._stop.is_set():
                        return
        finally:
            self._close(steps)

    async def _wait(self, effect: Sleep | Wait) -> bool:
        if isinstance(effect, Wait):
            return wait_for_job(effect.job, effect.seconds, self._stop)
        time.sleep(effect.seconds)
        return True

    def _join_queue(self, stream: str, nested: bool = False) -> Place:
        place = super()._join_queue(stream, nested=_this_thread.decides)
        _this_thread.decides = True
        return place

    def _close(self, steps: Generator[Any, Any, Any]) -> None:
        if self._place is not None:
            _this_thread.decides = self._place.nested
        super()._close(steps)

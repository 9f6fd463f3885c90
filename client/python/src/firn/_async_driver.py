"""Carries out effects for the client for asyncio."""

import asyncio
from collections.abc import AsyncGenerator, Coroutine
from contextvars import Context
from typing import Any

from ._base_driver import STOPPED, BaseDriver, Steps
from ._connections import Connect, Connections
from ._effects import Effect, Operation, Sleep, Wait, WaitForSignal
from ._signals import TaskSignal
from ._stop import cancelled_by


def new_connections(connect: Connect) -> Connections:
    tasks: set[asyncio.Task[None]] = set()  # the event loop would not keep them alive

    def spawn(operation: Operation[None]) -> None:
        # The request belongs to no single caller, so it gets no caller's context.
        task = Context().run(asyncio.get_running_loop().create_task, Driver(connections).run(operation))
        tasks.add(task)
        task.add_done_callback(tasks.discard)

    connections = Connections(connect, TaskSignal, spawn)
    return connections


class Driver(BaseDriver):
    def run[T](self, operation: Operation[T], first: Effect | None = None) -> Coroutine[Any, Any, T]:
        """`first` is the effect that the operation has already yielded."""
        return self._run(operation, first)

    async def drive[T](self, steps: Steps[T]) -> AsyncGenerator[T]:
        try:
            while emitted := await self._next_items(steps):
                stop = self._stop
                for item in emitted.items:
                    yield item
                    if stop is not None and stop.is_set():
                        return
        finally:
            self._close(steps)

    async def _do_until_stop(self, effect: Effect) -> object:
        if self._stop is None:
            return await self._do(effect)
        with cancelled_by(self._stop):
            return await self._do(effect)
        return STOPPED

    def _new_ticket(self) -> asyncio.Future[None]:
        return asyncio.Future()

    async def _wait(self, effect: Sleep | Wait | WaitForSignal) -> bool:
        if isinstance(effect, WaitForSignal):
            assert isinstance(effect.signal, TaskSignal)
            return await effect.signal.wait(effect.seconds)
        if isinstance(effect, Wait):
            done, _ = await asyncio.wait([effect.job], timeout=effect.seconds)
            return bool(done)
        await asyncio.sleep(effect.seconds)
        return True

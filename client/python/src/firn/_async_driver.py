"""Carries out effects for the client for asyncio."""

import asyncio
from collections.abc import AsyncGenerator
from contextvars import Context

from ._base_driver import STOPPED, BaseDriver, Steps
from ._connections import Connect, Connections, Pool
from ._effects import Effect, Emit, Operation, Sleep, Wait
from ._signals import TaskSignal
from ._stop import Stop, cancelled_by


def new_connections(connect: Connect) -> Connections:
    tasks: set[asyncio.Task[None]] = set()  # the event loop would not keep them alive

    def spawn(operation: Operation[None]) -> None:
        # The request belongs to no single caller, so it gets no caller's context.
        task = Context().run(asyncio.get_running_loop().create_task, Driver(connections).run(operation))
        tasks.add(task)
        task.add_done_callback(tasks.discard)

    connections = Connections(connect, lambda: Pool(TaskSignal, asyncio.Future, spawn))
    return connections


class Driver(BaseDriver):
    async def run[T](self, operation: Operation[T], first: Effect | None = None) -> T:
        """`first` is the effect that the operation has already yielded."""
        try:
            result: T = await self._advance(operation, first)
            return result
        finally:
            self._close(operation)

    async def drive[T](self, steps: Steps[T]) -> AsyncGenerator[T]:
        try:
            while isinstance(emitted := await self._advance(steps), Emit):
                for item in emitted.items:
                    yield item
                    if self._stop is not None and self._stop.is_set():
                        return
        finally:
            self._close(steps)

    async def _do_until(self, stop: Stop, effect: Effect) -> object:
        with cancelled_by(stop):
            return await self._do(effect)
        return STOPPED

    async def _wait(self, effect: Sleep | Wait) -> bool:
        if isinstance(effect, Wait):
            done, _ = await asyncio.wait([effect.job], timeout=effect.seconds)
            return bool(done)
        await asyncio.sleep(effect.seconds)
        return True

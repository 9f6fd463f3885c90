"""Lets one runner, written as coroutines, serve both clients.

For the blocking client nothing that a coroutine awaits ever suspends, so it needs no event loop.
A request to Firn runs beside the runner, which meanwhile shows that it is alive.
"""

import asyncio
import threading
import time
from collections.abc import Awaitable, Iterator
from concurrent import futures
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass
from inspect import isawaitable
from types import CoroutineType
from typing import Any

import anyio

from .. import _async_driver, _driver
from .._connections import Connections
from .._effects import Emit, Iteration, Operation, StopOn
from ._errors import ProjectionError


async def blocking_sleep(seconds: float) -> None:
    time.sleep(seconds)


@dataclass(frozen=True)
class Threads:
    connections: Connections
    is_async = False

    @contextmanager
    def start[T](self, operation: Operation[T]) -> Iterator[futures.Future[T]]:
        job, abandoned = futures.Future[T](), threading.Event()

        def steps() -> Iteration[T]:
            yield StopOn(abandoned)
            yield Emit([(yield from operation)])

        def work() -> None:
            try:
                for result in list(_driver.Driver(self.connections).drive(steps())):
                    job.set_result(result)
            except Exception as error:
                job.set_exception(error)

        threading.Thread(target=work, name="firn-projection", daemon=True).start()
        try:
            yield job
        finally:
            abandoned.set()

    async def wait(self, seconds: float, job: Any = None) -> None:
        futures.wait([job or futures.Future()], seconds)

    def pending(self, function: object, result: object) -> Awaitable[object] | None:
        """Returns what is left to await of a call of the application's function."""
        if type(result) is CoroutineType:
            result.close()
            raise ProjectionError(f"{function!r} is async, and would never run; use AsyncFirn")
        return None

    def shield(self) -> AbstractContextManager[object]:
        return nullcontext()


@dataclass(frozen=True)
class Tasks:
    connections: Connections
    is_async = True

    @contextmanager
    def start[T](self, operation: Operation[T]) -> Iterator[asyncio.Task[T]]:
        job = asyncio.create_task(_async_driver.Driver(self.connections).run(operation))
        try:
            yield job
        finally:
            if not job.cancel() and not job.cancelled():
                job.exception()  # otherwise asyncio logs an error that nobody has asked for

    async def wait(self, seconds: float, job: Any = None) -> None:
        await (asyncio.wait([job], timeout=seconds) if job else asyncio.sleep(seconds))

    def pending(self, function: object, result: object) -> Awaitable[object] | None:
        if not isawaitable(result):
            raise ProjectionError(f"{function!r} is not async, so it cannot run statements; use `async def`")
        return result

    def shield(self) -> AbstractContextManager[object]:
        """AnyIO cancels every await in a cancelled scope, and not only the first."""
        return anyio.move_on_after(2, shield=True)

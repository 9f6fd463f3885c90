"""Wakes one waiting thread or task, once. A concurrent.futures.Future takes ten times as long."""

import asyncio
import threading


class ThreadSignal:
    __slots__ = ("_lock",)

    is_abandoned = False

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._lock.acquire()

    def set(self) -> None:
        self._lock.release()

    async def wait(self, seconds: float) -> bool:
        return self._lock.acquire(timeout=max(seconds, 0))


class TaskSignal:
    __slots__ = ("_is_set", "_waiter")

    def __init__(self) -> None:
        self._is_set = False
        self._waiter: asyncio.Future[None] | None = None

    @property
    def is_abandoned(self) -> bool:
        """The task is cancelled, and may not have noticed yet."""
        return self._waiter is not None and self._waiter.cancelled()

    def set(self) -> None:
        self._is_set = True
        self._wake()

    async def wait(self, seconds: float) -> bool:
        if not self._is_set:
            loop = asyncio.get_running_loop()
            self._waiter = loop.create_future()
            timer = loop.call_later(seconds, self._wake)
            try:
                await self._waiter
            finally:
                timer.cancel()
        return self._is_set

    def _wake(self) -> None:
        if self._waiter is not None and not self._waiter.done():
            self._waiter.set_result(None)


Signal = ThreadSignal | TaskSignal

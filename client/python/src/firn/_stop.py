"""Interrupts what an iterator is waiting for, once its `stop` event is set."""

import asyncio
import socket
import threading
from collections.abc import Iterator
from concurrent import futures
from contextlib import contextmanager, suppress
from time import monotonic
from typing import Any

import anyio

Stop = threading.Event | asyncio.Event

_POLL_SECONDS = 0.1  # a thread cannot wait for an event and for something else at once


def is_set(stop: Stop | None) -> bool:
    return stop is not None and stop.is_set()


def checked_stop(stop: Stop | None) -> Stop | None:
    if stop is not None and not hasattr(stop, "is_set"):
        raise TypeError(f"stop is {stop!r}; pass a threading.Event or an asyncio.Event")
    return stop


def wait_for_job(job: futures.Future[Any], seconds: float, stop: Stop | None) -> bool:
    """Returns whether the job has ended within the time, and before `stop` was set."""
    end = monotonic() + seconds
    while not job.done() and not is_set(stop) and (left := end - monotonic()) > 0:
        futures.wait([job], left if stop is None else min(left, _POLL_SECONDS))
    return job.done()


class Sockets:
    """The sockets of a blocking connection, which has no way to cancel a request."""

    def __init__(self) -> None:
        self._open: tuple[socket.socket, ...] = ()  # replaced whole, because another thread reads it

    def add(self, new: socket.socket) -> None:
        if new not in self._open:
            self._open = (new, *(old for old in self._open if old.fileno() >= 0))

    @contextmanager
    def interrupted_by(self, stop: Stop | None) -> Iterator[None]:
        if stop is None:
            yield
            return
        ended = threading.Event()
        watcher = threading.Thread(target=self._watch, args=(stop, ended), name="firn-stop", daemon=True)
        watcher.start()
        try:
            yield
        finally:
            ended.set()
            watcher.join()  # before another request can borrow the sockets

    def _watch(self, stop: Stop, ended: threading.Event) -> None:
        while not ended.wait(_POLL_SECONDS):
            if stop.is_set():
                for sock in self._open:
                    with suppress(OSError):  # already closed
                        # SSLSocket.shutdown would drop the TLS state that the other thread is using.
                        socket.socket.shutdown(sock, socket.SHUT_RDWR)


@contextmanager
def cancelled_by(stop: Stop) -> Iterator[None]:
    """Leaves a block of a coroutine early, without an exception."""
    with anyio.CancelScope() as scope:
        watcher = asyncio.create_task(_cancel_when_set(stop, scope))
        try:
            yield
        finally:
            watcher.cancel()


async def _cancel_when_set(stop: Stop, scope: anyio.CancelScope) -> None:
    while not stop.is_set():
        await (stop.wait() if isinstance(stop, asyncio.Event) else asyncio.sleep(_POLL_SECONDS))
    scope.cancel()

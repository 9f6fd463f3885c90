"""Interrupts what an iterator is waiting for, once its `stop` event is set."""

import asyncio
import threading
from collections.abc import Iterator
from concurrent import futures
from contextlib import contextmanager
from time import monotonic
from typing import Any

import anyio

Stop = threading.Event | asyncio.Event

POLL_SECONDS = 0.1  # a thread cannot wait for an event and for something else at once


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
        futures.wait([job], left if stop is None else min(left, POLL_SECONDS))
    return job.done()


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
        await (stop.wait() if isinstance(stop, asyncio.Event) else asyncio.sleep(POLL_SECONDS))
    scope.cancel()

"""The user's token: a fixed one, or those that a function gives."""

import asyncio
import re
import threading
from collections.abc import Awaitable, Callable
from concurrent import futures
from contextvars import copy_context
from dataclasses import dataclass, field
from inspect import isawaitable, iscoroutine, iscoroutinefunction
from time import monotonic
from typing import Any

from ._connections import process
from ._effects import Operation, Sleep, Wait
from .errors import FirnError, UnauthenticatedError, UnavailableError

TokenFunction = Callable[[], str | Awaitable[str]]

# Calls the function in the background, and then the callback with its result or its exception.
# Returns a job for Wait, which ends after the callback.
Start = Callable[[TokenFunction, Callable[[object], None]], Any]

_PAUSE_SECONDS = 1.0  # between two calls of the function
_TRIAL_SECONDS = 1.0


@dataclass(eq=False)
class Token:
    text: str = field(repr=False)
    accepted: bool = False
    refused: bool = False
    trial_end: float = 0

    @property
    def on_trial(self) -> bool:
        """It has just replaced a token, and no node has accepted it. If it is refused, more will not help."""
        return not self.accepted and monotonic() < self.trial_end


def fixed_token(text: str) -> Token:
    if not (text and text.strip() and text.isascii() and text.isprintable()):
        raise ValueError("the token is empty or has a line break or another invalid character; check it")
    return Token(text.strip())


@dataclass
class _State:
    """Each process has its own, because a fork copies a held lock but not the thread of a job."""

    lock: threading.Lock = field(default_factory=threading.Lock)
    kept: Token | None = None
    failure: FirnError | None = None  # of the function's last call
    job: Any = None
    next_call: float = 0  # no call begins earlier


class TokenSource:
    """Keeps a function's token until a node refuses it. All requests share one call of the function."""

    def __init__(self, function: TokenFunction, start: Start, timeout: float) -> None:
        self._function, self._start, self._timeout = function, start, timeout
        self._states: dict[tuple[int, int], _State] = {}

    @property
    def _state(self) -> _State:
        owner = process()
        return self._states.get(owner) or self._states.setdefault(owner, _State())

    @property
    def kept(self) -> Token | None:
        return self._state.kept

    def wait(self, end: float) -> Operation[FirnError | None]:
        """Waits until there is a token to send, or until `end`. Returns why there is none."""
        state = self._state
        old = state.kept
        if old is not None and not old.refused:
            return None
        while state.kept is old:
            if monotonic() >= end:
                return state.failure or UnavailableError("it returned no new token in time")
            job = self.renew(old)
            seconds = max(min(end, state.next_call) - monotonic(), 0)
            if job is None:
                yield Sleep(seconds if state.kept is old else 0)
            elif (yield Wait(job, seconds)) and (failure := state.failure) and failure.retry == "no":
                return failure
        return None

    def renew(self, old: Token | None) -> Any:
        """Starts a call of the function if `old` is still kept and one is due. Returns the running job."""
        state = self._state
        with state.lock:
            if state.kept is not old:
                return None
            cancelled = state.job is not None and state.job.cancelled()  # with its event loop
            if monotonic() < state.next_call and not cancelled:
                return state.job
            # A call that hangs must not block the client for good.
            state.next_call = monotonic() + max(self._timeout, _PAUSE_SECONDS)
            state.job = self._start(self._function, lambda result: self._finish(old, result))
            return state.job

    def _finish(self, old: Token | None, result: object) -> None:
        state = self._state
        with state.lock:
            if state.kept is not old:  # a later call was faster
                return
            state.job, state.failure, state.next_call = None, None, monotonic() + _PAUSE_SECONDS
            if isinstance(result, BaseException):
                state.failure = UnavailableError(f"it raised {type(result).__name__}: {result}")
                state.failure.__cause__ = result
            elif not (isinstance(result, str) and re.fullmatch(r"\s*[!-~]+\s*", result)):
                state.failure = _unusable(result)
            elif old is None:  # the first token may come from a cache, and be replaced at once
                state.kept, state.next_call = Token(result.strip()), 0
            else:
                state.kept = Token(result.strip(), trial_end=monotonic() + _TRIAL_SECONDS)


def _unusable(result: object) -> FirnError:
    """Describes the result without showing it, since it may contain a token."""
    what = f"a value of type {type(result).__name__}"
    if isinstance(result, str):
        what = "text that is empty, or has spaces or invalid characters"
    advice = "return only the token, as a str without 'Bearer'"
    if iscoroutine(result):
        result.close()
        advice = "an async function needs AsyncFirn"
    return UnauthenticatedError(f"the token function returned {what}; {advice}")


def in_thread(function: Callable[[], object], finish: Callable[[object], object]) -> futures.Future[object]:
    """The thread is a daemon, so that a function that hangs lets the program end."""
    job = futures.Future[object]()
    job.set_running_or_notify_cancel()

    def run() -> None:
        try:
            result: object = function()
        except BaseException as error:
            result = error
        job.set_result(finish(result))

    threading.Thread(target=copy_context().run, args=(run,), name="firn-call", daemon=True).start()
    return job


def in_task(function: TokenFunction, finish: Callable[[object], None]) -> asyncio.Task[None]:
    """A plain function runs in a thread, because it may block. It may still return an awaitable."""

    async def call() -> object:
        if iscoroutinefunction(function):
            return await function()
        result = await asyncio.wrap_future(in_thread(function, lambda result: result))
        return await result if isawaitable(result) else result

    async def run() -> None:
        try:
            await asyncio.sleep(0)  # an eager task would call `finish` while its starter holds the lock
            finish(await call())
        except (Exception, asyncio.CancelledError) as error:
            finish(error)

    return asyncio.create_task(run())

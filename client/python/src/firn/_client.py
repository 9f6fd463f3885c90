"""The blocking client."""

import threading
import time
from collections.abc import Callable, Generator, Iterator, Sequence
from concurrent import futures
from contextlib import closing
from functools import wraps
from inspect import iscoroutinefunction
from typing import Any, Concatenate, ParamSpec, TypeVar

import httpx

from . import _append, _decide, _declare, _erase, _events, _follow, _schedules, _sql, _streams, _work
from ._effects import Effect, Emit, Iteration, Operation, Receive, Send, Sleep
from ._session import Session, tls_context

P = ParamSpec("P")
T = TypeVar("T")


class _Driver:
    """Carries out the effects of one operation."""

    def __init__(self, http: httpx.Client) -> None:
        self._http = http
        self._response: httpx.Response | None = None
        self._chunks: Iterator[bytes] = iter(())

    def drive(self, steps: Generator[Effect | Emit[Any], Any, T]) -> Generator[Any, None, T]:
        with closing(self), closing(steps):
            try:
                step = next(steps)
                while True:
                    try:
                        result = (yield step.item) if isinstance(step, Emit) else self._do(step)
                    except httpx.RequestError as error:
                        step = steps.throw(error)
                    else:
                        step = steps.send(result)
            except StopIteration as end:
                value: T = end.value
                return value

    def run(self, operation: Operation[T]) -> T:
        try:
            next(self.drive(operation))
        except StopIteration as end:
            value: T = end.value
            return value
        raise AssertionError("an operation emits nothing")

    def _do(self, effect: Effect) -> object:
        if isinstance(effect, Send):
            self.close()
            self._response = self._http.send(effect.request, stream=True)
            if effect.stream and self._response.is_success:
                self._chunks = self._response.iter_bytes()
            else:
                self._response.read()
            return self._response
        if isinstance(effect, Receive):
            return next(self._chunks, b"")
        if isinstance(effect, Sleep):
            time.sleep(effect.seconds)
            return None
        return bool(futures.wait([effect.job], effect.seconds).done)

    def close(self) -> None:
        if self._response is not None:
            self._response.close()


def _method(
    operation: Callable[Concatenate[Session, P], Operation[T]],
) -> Callable[Concatenate["Firn", P], T]:
    @wraps(operation)
    def method(self: "Firn", /, *args: P.args, **kwargs: P.kwargs) -> T:
        return _Driver(self._http).run(operation(self._session, *args, **kwargs))

    return method


def _iterator(
    iteration: Callable[Concatenate[Session, P], Iteration[T]],
) -> Callable[Concatenate["Firn", P], Generator[T, None, None]]:
    @wraps(iteration)
    def method(self: "Firn", /, *args: P.args, **kwargs: P.kwargs) -> Generator[T, None, None]:
        return _Driver(self._http).drive(iteration(self._session, *args, **kwargs))

    return method


class Firn:
    """A client of one cluster. Threads can share it.

    Without addresses it uses FIRN_URL, or else those of `firn up`. The TLS options name PEM files.
    `timeout` limits each request with all its retries, in seconds.
    """

    def __init__(
        self,
        addresses: str | Sequence[str] | None = None,
        *,
        token: str | None = None,
        tls_ca: str | None = None,
        tls_cert: str | None = None,
        tls_key: str | None = None,
        timeout: float = 30,
    ) -> None:
        self._session = Session(addresses, token, timeout)
        verify = tls_context(tls_ca, tls_cert, tls_key)
        self._http = httpx.Client(verify=verify, limits=httpx.Limits(max_connections=None))

    append = _method(_append.append)
    decide = _method(_decide.decide)
    head = _method(_events.head)
    read = _iterator(_events.read)
    follow = _iterator(_follow.follow)
    state = _method(_streams.state)
    streams = _iterator(_streams.streams)
    delete = _method(_streams.delete)
    tombstone = _method(_streams.tombstone)
    truncate = _method(_streams.truncate)
    set_limits = _method(_streams.set_limits)
    erase = _method(_erase.erase)
    erasures = _iterator(_erase.erasures)
    schedule = _method(_schedules.schedule)
    schedules = _iterator(_schedules.schedules)
    sql = _method(_sql.sql)
    watch = _iterator(_sql.watch)
    declare_group = _method(_declare.declare_group)
    declare_view = _method(_declare.declare_view)
    declare_fold = _method(_declare.declare_fold)
    declare_upcaster = _method(_declare.declare_upcaster)
    declare_schema = _method(_declare.declare_schema)
    wait_for_group = _method(_work.wait_for_group)

    def work(
        self,
        group: str,
        handler: Callable[[_work.Delivery], object],
        *,
        concurrency: int = 1,
        stop: threading.Event | None = None,
    ) -> None:
        """Handles a group's events in threads, until `stop` is set or Ctrl-C is pressed.

        An event is done when the handler returns, parked if it raises Park, and retried after any
        other exception. Running handlers finish before this returns.
        """
        if iscoroutinefunction(handler):
            raise TypeError("the handler is async, and would never run; use AsyncFirn")
        ended = threading.Event()
        worker = _work.Worker(
            self._session,
            group,
            concurrency,
            start=lambda delivery: threads.submit(handler, delivery),
            stopping=lambda: ended.is_set() or (stop is not None and stop.is_set()),
        )
        with futures.ThreadPoolExecutor(2 * concurrency, "firn-work") as threads:
            slots = []
            try:
                for _ in range(concurrency):
                    slots.append(threads.submit(_Driver(self._http).run, worker.slot()))
                futures.wait(slots, return_when=futures.FIRST_EXCEPTION)
            finally:
                ended.set()
                futures.wait(slots)
        for slot in slots:
            slot.result()

    def close(self) -> None:
        self._http.close()

    def __enter__(self) -> "Firn":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

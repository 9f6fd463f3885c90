"""Sends requests through the caller's `http_client`, which manages its connections itself."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterator
from concurrent.futures import Future
from contextlib import suppress
from math import inf
from typing import Any, cast

import httpx

from ._connections import Connection, process
from ._http import CLUSTER_HEADER, NotSent, Request, Response
from ._stop import Stop, wait_for_job
from ._tokens import in_thread

_NOT_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout, httpx.ProxyError)

_closing: set[asyncio.Future[Any]] = set()  # the event loop would not keep them alive


def connector(http: object, is_async: bool) -> Callable[[str], HttpxConnection]:
    kind = httpx.AsyncClient if is_async else httpx.Client
    if not isinstance(http, kind):
        raise TypeError(f"http_client is {http!r}; pass an httpx.{kind.__name__}")
    users: list[tuple[int, int]] = []

    def connect(_: str) -> HttpxConnection:
        if not users:
            users.append(process())
        if users[0] != process():  # each process could read the other's responses
            raise RuntimeError("http_client was used before a fork; create both clients after the fork")
        return HttpxConnection(http)

    return connect


class HttpxConnection(Connection):
    """Serves one request."""

    _response: httpx.Response | None = None
    _pieces: Iterator[bytes] | AsyncIterator[bytes]

    def __init__(self, http: httpx.Client | httpx.AsyncClient) -> None:
        self._http = http

    async def send(self, request: Request, stop: Stop | None) -> Response:
        http, url = self._http, request.address + request.target()
        timeout = httpx.Timeout(request.silence_seconds, connect=request.connect_seconds)
        params = httpx.URL(url).params  # otherwise the client's own would replace them
        self._request = sent = http.build_request(
            request.method,
            url,
            params=params,
            headers=request.headers(),
            content=request.body,
            timeout=timeout,
        )
        try:
            if isinstance(http, httpx.AsyncClient):
                got = self._response = await http.send(sent, stream=True, follow_redirects=False)
                self._pieces = got.aiter_bytes()
            else:
                got = self._response = self._call(
                    lambda: http.send(sent, stream=True, follow_redirects=False), stop
                )
                self._pieces = got.iter_bytes()
        except _NOT_SENT as error:
            raise NotSent.of(error) from error
        response, pieces = Response(got.status_code, got.headers.get(CLUSTER_HEADER)), []
        if not (request.stream and response.is_success):
            while piece := await self.receive(request.silence_seconds, stop):
                pieces.append(piece)
            response.content = b"".join(pieces)
        return response

    async def receive(self, seconds: float | None, stop: Stop | None) -> bytes:
        self._request.extensions["timeout"]["read"] = seconds  # httpx looks again when it starts on the body
        if isinstance(pieces := self._pieces, AsyncIterator):
            return await anext(pieces, b"")
        return self._call(lambda: next(pieces, b""), stop)

    def close(self, failed: bool = False) -> None:
        if self._response is None or self._response.is_closed:
            return
        if isinstance(self._http, httpx.Client):
            with suppress(Exception):  # it must not hide the request's outcome
                self._response.close()
        else:
            _closing.add(task := asyncio.gather(self._response.aclose(), return_exceptions=True))
            task.add_done_callback(_closing.discard)

    def _call[T](self, function: Callable[[], T], stop: Stop | None) -> T:
        """httpx cannot cancel a blocking call. So it runs in a thread, which is abandoned at `stop`."""
        if stop is None:
            return function()
        job = in_thread(function, lambda outcome: outcome)
        if not wait_for_job(job, inf, stop):
            job.add_done_callback(_close_late_response)
        if isinstance(outcome := job.result(timeout=0), BaseException):
            raise outcome
        return cast(T, outcome)


def _close_late_response(job: Future[object]) -> None:
    if isinstance(response := job.result(), httpx.Response):
        response.close()

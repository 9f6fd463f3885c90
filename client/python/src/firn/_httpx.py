"""Connections through httpx: for proxies, for a password in the URL, and for tools that hook httpx.

httpcore's pool does work that is quadratic in its size for every request (httpx issue 3215). So
each connection is a whole httpx client.
"""

from collections.abc import AsyncIterator, Iterator
from types import FunctionType
from typing import Any

import httpcore
import httpx

from ._http import CLUSTER_HEADER, Request, Response
from ._stop import Sockets

_PACKAGES = frozenset(("httpx", "httpx._transports", "httpcore._sync", "httpcore._async"))


def is_hooked() -> bool:
    """Reports whether a tool for tracing or mocking has replaced a part of httpx, to see its requests."""
    for function in (
        httpx.Client.send,
        httpx.AsyncClient.send,
        httpx.HTTPTransport.handle_request,
        httpx.AsyncHTTPTransport.handle_async_request,
        httpcore.ConnectionPool.handle_request,
        httpcore.AsyncConnectionPool.handle_async_request,
    ):
        # A wrapper may copy a function's name and module, but not its type and its globals.
        if type(function) is not FunctionType or function.__globals__.get("__package__") not in _PACKAGES:
            return True
    return False


def _request(request: Request) -> httpx.Request:
    timeout = httpx.Timeout(request.silence_seconds, connect=request.connect_seconds)
    return httpx.Request(
        request.method,
        request.address + request.target(),
        headers=request.headers(),
        content=request.body,
        extensions={"timeout": timeout.as_dict()},
    )


class _Connection:
    def __init__(self) -> None:
        self._timeouts: dict[str, Any] = {}  # httpcore looks at them again when it starts on the body
        self._finished = False

    def is_finished(self) -> bool:
        return self._finished

    def is_fresh(self) -> bool:
        """httpx checks that itself."""
        return True

    def record_failure(self) -> None:
        """httpx chooses among the IP addresses itself."""


class HttpxConnection(_Connection):
    def __init__(self, http: httpx.Client) -> None:
        super().__init__()
        self.sockets = Sockets()
        self._http = http
        self._response: httpx.Response | None = None
        self._pieces: Iterator[bytes] = iter(())

    def send(self, request: Request, interruptible: bool) -> Response:
        sent = _request(request)
        self._timeouts, self._finished = sent.extensions["timeout"], False
        if interruptible:
            sent.extensions["trace"] = self._trace
        got = self._response = self._http.send(sent, stream=True)
        self._add_socket(got.extensions.get("network_stream"))
        response = Response(got.status_code, got.headers.get(CLUSTER_HEADER))
        if request.stream and response.is_success:
            self._pieces = got.iter_bytes()
        else:
            response.content, self._finished, self._response = got.read(), True, None
        return response

    def receive(self, seconds: float | None) -> bytes:
        self._timeouts["read"] = seconds
        piece = next(self._pieces, b"")
        self._finished = not piece
        return piece

    def close(self) -> None:
        try:
            if self._response is not None:
                self._response.close()
        finally:
            self._http.close()

    def _trace(self, step: str, info: dict[str, Any]) -> None:
        """Learns of a socket before its first response."""
        if step.endswith((".connect_tcp.complete", ".start_tls.complete")):
            self._add_socket(info["return_value"])

    def _add_socket(self, network_stream: Any) -> None:
        if sock := network_stream and network_stream.get_extra_info("socket"):
            self.sockets.add(sock)


class AsyncHttpxConnection(_Connection):
    def __init__(self, http: httpx.AsyncClient) -> None:
        super().__init__()
        self._http = http
        self._response: httpx.Response | None = None
        self._pieces: AsyncIterator[bytes] | None = None

    async def send(self, request: Request) -> Response:
        sent = _request(request)
        self._timeouts, self._finished = sent.extensions["timeout"], False
        got = self._response = await self._http.send(sent, stream=True)
        response = Response(got.status_code, got.headers.get(CLUSTER_HEADER))
        if request.stream and response.is_success:
            self._pieces = got.aiter_bytes()
        else:
            response.content, self._finished, self._response = await got.aread(), True, None
        return response

    async def receive(self, seconds: float | None) -> bytes:
        assert self._pieces is not None
        self._timeouts["read"] = seconds
        piece = await anext(self._pieces, b"")
        self._finished = not piece
        return piece

    async def close(self) -> None:
        try:
            if self._response is not None:
                await self._response.aclose()
        finally:
            await self._http.aclose()

"""HTTP/1.1 over a socket, for both clients. The coroutines of a blocking socket never suspend.

No library is fast enough. In processor time, a lone append takes 2.0 times as long with urllib3,
1.6 times with aiohttp, and 3 to 4 times with httpx.
"""

import socket
import ssl
from contextlib import ExitStack
from math import inf
from time import monotonic

from ._address import Address
from ._async_socket import AsyncSocket
from ._http import NotSent, Request, Response, TransportError
from ._socket import IDLE_SECONDS_MAX, BlockingSocket
from ._stop import Stop
from ._wire import ResponseReader, encode_request, encode_tunnel_request


class SocketConnection:
    """Connects for its first request. It sends each request once, and follows no redirect."""

    def __init__(
        self, address: Address, tls: ssl.SSLContext, unconnected: BlockingSocket | AsyncSocket
    ) -> None:
        self._address, self._tls, self._socket = address, tls, unconnected
        self._reader = ResponseReader()
        self._ip: str | None = None  # once it is connected

    async def send(self, request: Request, stop: Stop | None) -> Response:
        data = encode_request(request, self._address)
        if self._ip is None:
            try:
                await self._connect(request.connect_seconds, stop)
            except Exception as error:
                raise NotSent.of(error) from error
        return await self._exchange(data, request.stream, request.silence_seconds, stop)

    async def receive(self, seconds: float | None, stop: Stop | None) -> bytes:
        while not self._reader.pieces and not self._reader.complete:
            self._reader.feed(await self._socket.read(seconds, stop))
        return self._reader.take()

    def finish(self) -> bool:
        self._socket.idle_until = monotonic() + IDLE_SECONDS_MAX
        return self._reader.reusable and not self._reader.pieces

    def is_fresh(self) -> bool:
        return monotonic() < self._socket.idle_until and self._socket.is_quiet()

    def close(self, failed: bool = False) -> None:
        if self._ip is not None:
            if failed:
                self._address.record_failure(self._ip)
            self._socket.close()

    async def _exchange(
        self, data: bytes, stream: bool, seconds: float | None, stop: Stop | None
    ) -> Response:
        self._socket.idle_until = inf
        self._reader.begin()
        self._socket.write(data, seconds)
        while (response := self._reader.result(stream)) is None:
            try:
                self._reader.feed(await self._socket.read(seconds, stop))
            except ConnectionError:  # a proxy's refusal may end with a reset, if it leaves the request unread
                self._reader.feed(b"")
        return response

    async def _connect(self, seconds: float, stop: Stop | None) -> None:
        address = self._address
        self._ip = await self._open(seconds)
        if address.has_tls and address.proxy:
            response = await self._exchange(encode_tunnel_request(address), True, seconds, stop)
            self._reader = ResponseReader()  # that response must not make the connection reusable
            if not response.is_success:
                raise TransportError(
                    f"the proxy has refused a tunnel with status {response.status};"
                    " check https_proxy and no_proxy"
                )
        if address.has_tls:
            await self._socket.start_tls(self._tls, address.host, seconds)

    async def _open(self, seconds: float) -> str:
        """Connects to the first IP address of the host or proxy that accepts, and returns it."""
        host, port = self._address.peer
        failure = OSError(f"{host} has no IP address")
        resolved = await self._socket.resolve(host, port, seconds)
        for family, peer, limit in self._address.candidates(resolved, seconds):
            try:
                with ExitStack() as on_failure:
                    sock = on_failure.enter_context(socket.socket(family))
                    sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    await self._socket.connect(sock, peer, limit)
                    on_failure.pop_all()
                return str(peer[0])
            except OSError as error:
                self._address.record_failure(peer[0])
                failure = error
        raise failure

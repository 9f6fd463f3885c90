"""A direct connection of the client for asyncio."""

import asyncio
import socket
import ssl
from contextlib import suppress
from typing import cast

import anyio
import httpx

from ._address import Address
from ._direct import readiness_test
from ._http import Request, Response
from ._wire import IDLE_SECONDS_MAX, READ_BYTES, ResponseReader, encode_request, transport_error

_PIECES_MAX = 16  # that are read ahead of a slow caller


class AsyncDirectConnection(asyncio.BufferedProtocol):
    """Connects for its first request."""

    def __init__(self, address: Address, tls: ssl.SSLContext) -> None:
        self._address, self._tls = address, tls
        self._loop = asyncio.get_running_loop()
        self._reader = ResponseReader()
        self._buffer = memoryview(bytearray(READ_BYTES))
        self._transport: asyncio.Transport | None = None
        self._ip: str | None = None
        self._failure: httpx.TransportError | None = None
        self._used_at = 0.0
        self._paused = False
        self._waiter: asyncio.Future[None] | None = None
        self._deadline: float | None = None  # of the waiter
        self._timer: asyncio.TimerHandle | None = None  # outlasts a request, because setting one is slow
        self._timer_due = 0.0

    async def send(self, request: Request) -> Response:
        data, reader = encode_request(request, self._address), self._reader
        reader.begin()
        transport = self._transport or await self._connect(request.connect_seconds)
        if not transport.is_closing():
            transport.write(data)
        while (response := reader.result(request.stream)) is None:
            unsent = transport.get_write_buffer_size() if len(data) > READ_BYTES else 0
            try:
                await self._progress(request.silence_seconds)
            except httpx.ReadTimeout:
                if not unsent or transport.get_write_buffer_size() >= unsent:  # else it is still writing
                    raise
        if len(data) > READ_BYTES and reader.reusable and transport.get_write_buffer_size():
            reader.reusable = False  # the peer has refused the request before its end
        self._used_at = self._loop.time()
        return response

    async def receive(self, seconds: float | None) -> bytes:
        while not self._reader.pieces and not self._reader.complete:
            await self._progress(seconds)
        return self._reader.take()

    def is_finished(self) -> bool:
        return self._reader.reusable and not self._reader.pieces and not self._paused

    def is_fresh(self) -> bool:
        """The event loop may not have run since the peer closed the socket."""
        is_recent = self._loop.time() - self._used_at < IDLE_SECONDS_MAX
        is_usable = is_recent and self._reader.reusable and self._loop is asyncio.get_running_loop()
        return is_usable and not self._is_readable()

    def record_failure(self) -> None:
        if self._ip is not None:
            self._address.record_failure(self._ip)

    async def close(self) -> None:
        if self._transport is not None:
            with suppress(RuntimeError):  # its event loop is closed
                self._transport.abort()

    async def _connect(self, seconds: float) -> asyncio.Transport:
        address = self._address
        try:
            sock, self._ip = await _open(address, seconds)
            self._is_readable = readiness_test(sock.fileno())
            await self._loop.create_connection(
                lambda: self,
                sock=sock,
                ssl=self._tls if address.has_tls else None,
                server_hostname=address.host if address.has_tls else None,
                ssl_handshake_timeout=seconds if address.has_tls else None,
            )
        except OSError as error:
            raise transport_error(error, connected=False) from error
        assert self._transport is not None
        return self._transport

    def _progress(self, seconds: float | None) -> asyncio.Future[None]:
        """Returns a future that ends when something has arrived."""
        if self._failure is not None:
            raise self._failure
        if self._paused and self._transport is not None:
            self._paused = False
            self._transport.resume_reading()
        self._waiter = self._loop.create_future()
        self._deadline = deadline = None if seconds is None else self._loop.time() + seconds
        if deadline is not None and (self._timer is None or deadline < self._timer_due):
            self._set_timer(deadline)
        return self._waiter

    def _set_timer(self, due: float) -> None:
        if self._timer is not None:
            self._timer.cancel()
        self._timer, self._timer_due = self._loop.call_at(due, self._check_deadline), due

    def _check_deadline(self) -> None:
        self._timer = None
        if self._reader.complete:
            self._expire_if_idle()
            return
        if self._waiter is None or self._waiter.done() or self._deadline is None:
            return
        if self._deadline > self._timer_due:
            self._set_timer(self._deadline)
        else:
            self._waiter.set_exception(httpx.ReadTimeout("timed out"))

    def _expire_if_idle(self) -> None:
        """The event loop holds an open connection, even if its client was abandoned without closing."""
        if (due := self._used_at + IDLE_SECONDS_MAX) > self._timer_due:
            self._set_timer(due)
        elif self._transport is not None:
            self._reader.reusable = False
            self._transport.abort()

    def _feed(self, data: bytes | memoryview) -> None:
        try:
            self._reader.feed(data)
        except httpx.TransportError as error:
            self._failure = self._failure or error
        self._wake()

    def _wake(self) -> None:
        if self._waiter is not None and not self._waiter.done():
            self._waiter.set_result(None)

    # The event loop calls these.

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)

    def get_buffer(self, sizehint: int) -> memoryview:
        return self._buffer

    def buffer_updated(self, nbytes: int) -> None:
        is_ahead = self._waiter is None or self._waiter.done()
        self._feed(self._buffer[:nbytes])
        is_full = is_ahead and len(self._reader.pieces) > _PIECES_MAX and not self._reader.complete
        if is_full and self._transport is not None and not self._paused:
            self._paused = True
            self._transport.pause_reading()

    def eof_received(self) -> None:
        self._feed(b"")

    def connection_lost(self, exc: Exception | None) -> None:
        if self._timer is not None:
            self._timer.cancel()
        self._reader.reusable = False
        self._failure = self._failure or httpx.ReadError(str(exc or "the connection was closed"))
        self._wake()


async def _open(address: Address, seconds: float) -> tuple[socket.socket, str]:
    """Connects to the first IP address of the host that accepts."""
    loop, host, port = asyncio.get_running_loop(), address.host, address.port
    try:
        resolved = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST)
    except socket.gaierror:  # it is a name, whose look-up may block
        with anyio.fail_after(seconds):
            resolved = await loop.getaddrinfo(host, port, type=socket.SOCK_STREAM)
    failure = OSError(f"{host} has no IP address")
    for family, peer, limit in address.candidates(resolved, seconds):
        sock = None
        try:
            sock = socket.socket(family, socket.SOCK_STREAM)
            sock.setblocking(False)
            with anyio.fail_after(limit):
                await loop.sock_connect(sock, peer)
            sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            return sock, peer[0]
        except BaseException as error:
            if sock is not None:
                sock.close()
            if not isinstance(error, OSError):
                raise
            address.record_failure(peer[0])
            failure = error
    raise failure

"""A socket of the client for asyncio.

asyncio's streams would not tell whether something has arrived while the connection was idle.
"""

import asyncio
import socket
import ssl
from collections import deque
from contextlib import suppress
from math import inf
from time import monotonic
from typing import cast

from ._address import Resolved
from ._signals import TaskSignal
from ._socket import IDLE_SECONDS_MAX, is_readable
from ._stop import Stop

_PIECES_MAX = 4  # that are read ahead of a slow caller


class AsyncSocket(asyncio.Protocol):
    _transport: asyncio.Transport
    _descriptor: int
    idle_until = inf

    def __init__(self) -> None:
        self._loop = asyncio.get_running_loop()
        self._arrived = deque[bytes | Exception]()
        self._arrival = TaskSignal()

    async def resolve(self, host: str, port: int, seconds: float) -> Resolved:
        with suppress(socket.gaierror):  # it is a name, whose look-up may block
            return socket.getaddrinfo(host, port, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST)
        async with asyncio.timeout(seconds):
            return await self._loop.getaddrinfo(host, port, type=socket.SOCK_STREAM)

    async def connect(self, sock: socket.socket, peer: tuple[str, int], seconds: float) -> None:
        self._descriptor = sock.fileno()
        sock.setblocking(False)
        async with asyncio.timeout(seconds):
            await self._loop.sock_connect(sock, peer)
        self._transport, _ = await self._loop.create_connection(lambda: self, sock=sock)
        self._close_once_idle()

    async def start_tls(self, tls: ssl.SSLContext, host: str, seconds: float) -> None:
        if self._arrived:  # it would pass for a response that TLS has protected
            raise ConnectionError("the peer has sent data or closed before TLS began; check the address")
        secured = await self._loop.start_tls(
            self._transport, self, tls, server_hostname=host, ssl_handshake_timeout=seconds
        )
        self._transport = cast(asyncio.Transport, secured)

    def write(self, data: bytes, seconds: float | None) -> None:
        """`read` watches the progress, because a peer may respond before it has read all."""
        self._transport.write(data)

    async def read(self, seconds: float | None, stop: Stop | None) -> bytes:
        """The driver cancels it at `stop`."""
        while not self._arrived:
            self._transport.resume_reading()
            unsent, self._arrival = self._transport.get_write_buffer_size(), TaskSignal()
            await self._arrival.wait(inf if seconds is None else seconds)
            # After a stall of the event loop, the response and the time limit come together.
            if not self._arrived and self._transport.get_write_buffer_size() >= unsent:
                raise TimeoutError
        if isinstance(first := self._arrived.popleft(), Exception):
            raise first
        return first

    def is_quiet(self) -> bool:
        """The event loop may not have run since the peer closed the socket."""
        transport = self._transport
        if self._loop is not asyncio.get_running_loop() or transport.is_closing():
            return False
        is_busy = self._arrived or transport.get_write_buffer_size() > 0
        return not (is_busy or is_readable(self._descriptor))

    def close(self) -> None:
        with suppress(RuntimeError):  # its event loop is closed
            self._transport.abort()

    def _close_once_idle(self) -> None:
        """The event loop holds an open connection, even if its client was abandoned without closing."""
        if monotonic() >= self.idle_until:
            self.close()
        elif not self._transport.is_closing():
            self._loop.call_later(IDLE_SECONDS_MAX, self._close_once_idle)

    def _add(self, arrived: bytes | Exception) -> None:
        self._arrived.append(arrived)
        self._arrival.set()

    # The event loop calls these.

    def data_received(self, data: bytes) -> None:
        self._add(data)
        if len(self._arrived) == _PIECES_MAX:
            self._transport.pause_reading()

    def eof_received(self) -> None:
        self._add(b"")

    def connection_lost(self, exc: Exception | None) -> None:
        self._add(exc or ConnectionError("the connection was closed"))

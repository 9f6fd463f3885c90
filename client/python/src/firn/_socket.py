"""A socket of the blocking client."""

import select
import socket
import ssl
from contextlib import suppress
from math import inf
from time import monotonic

from ._address import Resolved
from ._stop import POLL_SECONDS, Stop

IDLE_SECONDS_MAX = 5.0  # balancers forget idle connections
_PIECE_BYTES = 1 << 16


class BlockingSocket:
    _socket: socket.socket
    idle_until = inf

    async def resolve(self, host: str, port: int, seconds: float) -> Resolved:
        return socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)

    async def connect(self, sock: socket.socket, peer: tuple[str, int], seconds: float) -> None:
        self._socket = sock
        self._set_timeout(seconds)
        sock.connect(peer)

    async def start_tls(self, tls: ssl.SSLContext, host: str, seconds: float) -> None:
        self._set_timeout(seconds)
        self._socket = tls.wrap_socket(self._socket, server_hostname=host)

    def write(self, data: bytes, seconds: float | None) -> None:
        self._set_timeout(seconds)
        # A peer may refuse a request and close before it has read all. Its response then says why.
        with suppress(ConnectionError, ssl.SSLError):
            for start in range(0, len(data), _PIECE_BYTES):  # the time limit is for each piece
                self._socket.sendall(data[start : start + _PIECE_BYTES])

    async def read(self, seconds: float | None, stop: Stop | None) -> bytes:
        """Returns no bytes once the peer has closed the connection."""
        end = inf if seconds is None else monotonic() + seconds
        self._set_timeout(seconds if stop is None else POLL_SECONDS)
        while True:
            try:
                return self._socket.recv(_PIECE_BYTES)
            except TimeoutError:
                if stop is None or stop.is_set() or monotonic() >= end:
                    raise

    def is_quiet(self) -> bool:
        """An idle socket is readable only if the peer has closed it."""
        return not is_readable(self._socket.fileno())

    def close(self) -> None:
        self._socket.close()

    def _set_timeout(self, seconds: float | None) -> None:
        if seconds != self._socket.gettimeout():  # setting it is a system call
            self._socket.settimeout(seconds)


def is_readable(descriptor: int) -> bool:
    if not hasattr(select, "poll"):  # on Windows; elsewhere select refuses high descriptors
        return bool(select.select([descriptor], [], [], 0)[0])
    poller = select.poll()
    poller.register(descriptor, select.POLLIN)
    return bool(poller.poll(0))

"""A direct connection of the blocking client."""

import select
import socket
import ssl
from collections.abc import Callable
from time import monotonic

from ._address import Address
from ._http import Request, Response
from ._stop import Sockets
from ._wire import IDLE_SECONDS_MAX, READ_BYTES, ResponseReader, encode_request, transport_error


class DirectConnection:
    """Connects for its first request."""

    _socket: socket.socket
    _is_readable: Callable[[], object]

    def __init__(self, address: Address, tls: ssl.SSLContext) -> None:
        self.sockets = Sockets()
        self._address, self._tls = address, tls
        self._reader = ResponseReader()
        self._ip: str | None = None  # once it is connected
        self._seconds: float | None = None
        self._used_at = 0.0

    def send(self, request: Request, interruptible: bool) -> Response:
        data, reader = encode_request(request, self._address), self._reader
        reader.begin()
        if self._ip is None:
            self._connect(request.connect_seconds)
        try:
            self._set_timeout(request.silence_seconds)
            sent_all = self._write(data)
            while (response := reader.result(request.stream)) is None:
                reader.feed(self._socket.recv(READ_BYTES))
        except OSError as error:
            raise transport_error(error, connected=True) from error
        reader.reusable &= sent_all
        self._used_at = monotonic()
        return response

    def receive(self, seconds: float | None) -> bytes:
        try:
            self._set_timeout(seconds)
            while not self._reader.pieces and not self._reader.complete:
                self._reader.feed(self._socket.recv(READ_BYTES))
        except OSError as error:
            raise transport_error(error, connected=True) from error
        return self._reader.take()

    def is_finished(self) -> bool:
        return self._reader.reusable and not self._reader.pieces

    def is_fresh(self) -> bool:
        """An idle socket is readable only if the peer has closed it."""
        return monotonic() - self._used_at < IDLE_SECONDS_MAX and not self._is_readable()

    def record_failure(self) -> None:
        if self._ip is not None:
            self._address.record_failure(self._ip)

    def close(self) -> None:
        if self._ip is not None:
            self._socket.close()

    def _connect(self, seconds: float) -> None:
        address = self._address
        try:
            self._socket, self._ip = _open(address, seconds)
            self._seconds = seconds
            self._socket.settimeout(seconds)
            if address.has_tls:
                self._socket = self._tls.wrap_socket(self._socket, server_hostname=address.host)
        except OSError as error:
            raise transport_error(error, connected=False) from error
        self.sockets.add(self._socket)
        self._is_readable = readiness_test(self._socket.fileno())

    def _set_timeout(self, seconds: float | None) -> None:
        if seconds != self._seconds:  # it is a system call
            self._socket.settimeout(seconds)
            self._seconds = seconds

    def _write(self, data: bytes) -> bool:
        """A peer may refuse a request and close before it has read all. Its response then says why."""
        try:
            if len(data) <= READ_BYTES:
                self._socket.sendall(data)
            else:  # the time limit is for each piece
                for start in range(0, len(data), READ_BYTES):
                    self._socket.sendall(data[start : start + READ_BYTES])
        except ConnectionError, ssl.SSLError:
            return False
        return True


def _open(address: Address, seconds: float) -> tuple[socket.socket, str]:
    """Connects to the first IP address of the host that accepts."""
    failure = OSError(f"{address.host} has no IP address")
    resolved = socket.getaddrinfo(address.host, address.port, type=socket.SOCK_STREAM)
    for family, peer, limit in address.candidates(resolved, seconds):
        sock = None
        try:
            sock = socket.socket(family)
            sock.settimeout(limit)
            sock.connect(peer)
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


def readiness_test(descriptor: int) -> Callable[[], object]:
    if not hasattr(select, "poll"):  # on Windows; elsewhere select refuses high descriptors
        return lambda: select.select([descriptor], [], [], 0)[0]
    poller = select.poll()
    poller.register(descriptor, select.POLLIN)
    return lambda: poller.poll(0)

"""HTTP/1.1 as bytes. httptools parses the responses."""

import httptools

from ._address import Address
from ._http import CLUSTER_HEADER, USER_AGENT, Request, Response, TransportError

_CLUSTER_HEADER = CLUSTER_HEADER.lower().encode()
_HEAD_BYTES_MAX = 1 << 17


def encode_request(request: Request, address: Address) -> bytes:
    body, target = request.body or b"", address.prefix + request.target()
    head = f"{request.method} {target} HTTP/1.1\r\n{address.headers}"
    for name, value in request.headers():
        if not value.isprintable():
            raise ValueError(f"the header {name} has a line break or another invalid character; check it")
        head += f"{name}: {value}\r\n"
    if request.method != "GET":
        head += f"Content-Length: {len(body)}\r\n"
    return head.encode() + b"\r\n" + body


def encode_tunnel_request(address: Address) -> bytes:
    line = f"CONNECT {address.host_and_port} HTTP/1.1\r\nHost: {address.host_and_port}\r\n"
    return f"{line}User-Agent: {USER_AGENT}\r\n{address.proxy_headers}\r\n".encode()


class ResponseReader:
    """Reads the responses of one connection. The parser calls the methods that begin with `on`."""

    def __init__(self) -> None:
        self._parser = httptools.HttpResponseParser(self)
        self.response: Response | None = None  # once its head has arrived
        self.complete = True
        self.reusable = False
        self.pieces: list[bytes] = []  # of the body, not yet taken
        self._cluster: str | None = None
        self._has_framing = False  # otherwise the body ends with the connection
        self._head_bytes = 0

    def begin(self) -> None:
        self.response = self._cluster = None
        self.complete = self.reusable = self._has_framing = False
        self._head_bytes = 0

    def feed(self, data: bytes) -> None:
        """No data means that the peer has closed the connection."""
        if not data:
            self.reusable = False
            if not self.complete and (self.response is None or self._has_framing):
                raise TransportError("the connection was closed before the end of the response")
            self.complete = True
            return
        try:
            self._parser.feed_data(data)
        except (httptools.HttpParserError, httptools.HttpParserUpgrade) as error:
            self.reusable = False
            if not self.complete:
                raise TransportError(f"the response is not valid HTTP: {error}") from error
        if self.response is None:
            self._head_bytes += len(data)
            if self._head_bytes > _HEAD_BYTES_MAX:
                raise TransportError("the head of the response is too long")

    def take(self) -> bytes:
        body = b"".join(self.pieces)
        self.pieces.clear()
        return body

    def result(self, stream: bool) -> Response | None:
        """Returns the response, once as much of it has arrived as the request asks for."""
        response = self.response
        if response is None or (stream and response.is_success):
            return response
        if not self.complete:
            return None
        self.response, response.content = None, self.take()
        return response

    def on_message_begin(self) -> None:
        if self.complete:  # it must not pass for the response to the next request
            raise httptools.HttpParserError("a response has no request")

    def on_header(self, name: bytes, value: bytes) -> None:
        name = name.lower()
        if name == _CLUSTER_HEADER:
            self._cluster = value.decode("latin-1").strip()
        elif name in (b"content-length", b"transfer-encoding"):
            self._has_framing = True

    def on_headers_complete(self) -> None:
        if (status := self._parser.get_status_code()) >= 200:  # otherwise the real response follows
            self.response = Response(status, self._cluster)

    def on_body(self, piece: bytes) -> None:
        self.pieces.append(piece)

    def on_message_complete(self) -> None:
        if self.response is not None:
            self.complete, self.reusable = True, self._parser.should_keep_alive()

"""An HTTP proxy on loopback, whose behaviour a test supplies."""

import json
import socket
import ssl
import threading
from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass
from email.message import Message
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from select import select
from typing import Any
from urllib.parse import parse_qsl, urlsplit


@dataclass
class Exchange:
    """One request. Unless the test replies, the connection is closed."""

    handler: BaseHTTPRequestHandler
    target: str
    url: str
    headers: Message
    body: bytes

    @property
    def path(self) -> str:
        return urlsplit(self.url).path

    @property
    def params(self) -> dict[str, str]:
        return dict(parse_qsl(urlsplit(self.url).query))

    def fetch(self) -> tuple[int, bytes, dict[str, str]]:
        """Returns the node's response. It hides the members, so that the client knows no other way."""
        url = urlsplit(self.url)
        with closing(HTTPConnection(urlsplit(self.target).netloc, timeout=60)) as node:
            headers = {name: value for name, value in self.headers.items() if name != "Host"}
            node.request(self.handler.command, f"{url.path}?{url.query}", self.body or None, headers)
            response = node.getresponse()
            body = response.read()
        if self.path == "/v1/cluster" and response.status == 200:
            body = json.dumps(json.loads(body) | {"nodes": []}).encode()
        return response.status, body, {k: v for k, v in response.getheaders() if k.startswith("Firn-")}

    def forward(self) -> None:
        self.reply(*self.fetch())

    def tunnel(self) -> None:
        """Answers CONNECT with a tunnel to the node, whichever host was asked for."""
        node, near = urlsplit(self.target), self.handler.connection
        with socket.create_connection((node.hostname, node.port or 0)) as far:
            self.write(b"HTTP/1.1 200 Connection established\r\n\r\n")
            while data := (source := select([near, far], [], [])[0][0]).recv(1 << 16):
                (far if source is near else near).sendall(data)

    def reply(self, status: int, body: bytes, headers: dict[str, str] | None = None) -> None:
        fields = "".join(f"{name}: {value}\r\n" for name, value in (headers or {}).items())
        self.write(f"HTTP/1.1 {status} X\r\n{fields}Content-Length: {len(body)}\r\n\r\n".encode() + body)
        self.handler.close_connection = False

    def write(self, data: bytes) -> None:
        self.handler.wfile.write(data)


class Proxy(ThreadingHTTPServer):
    request_queue_size = 256

    def __init__(
        self,
        target: str,
        serve: Callable[[Exchange], object] = Exchange.forward,
        tls: ssl.SSLContext | None = None,
    ) -> None:
        self.exchanges: list[Exchange] = []
        self.sockets: list[socket.socket] = []
        exchanges, sockets = self.exchanges, self.sockets

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def handle(self) -> None:
                sockets.append(self.connection)
                with suppress(OSError):
                    super().handle()

            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                exchange = Exchange(self, target, self.path, self.headers, body)
                exchanges.append(exchange)
                self.close_connection = True
                serve(exchange)

            do_GET = do_CONNECT = do_POST

        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def to(self, suffix: str) -> list[Exchange]:
        return [exchange for exchange in self.exchanges if exchange.path.endswith(suffix)]

    def close_connections(self) -> None:
        for sock in self.sockets:
            with suppress(OSError):
                sock.shutdown(socket.SHUT_RDWR)

    def __exit__(self, *_: Any) -> None:
        self.shutdown()
        self.server_close()
        self.close_connections()

"""HTTP as proxies may speak it, dead connections, and names with several addresses."""

import asyncio
import socket
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from functools import wraps
from typing import Any
from urllib.parse import urlsplit

import httpx
import pytest
from clients import MODES, client
from cluster import until
from proxy import Exchange, Proxy

import firn
from firn import NewEvent
from firn._address import Address
from firn._http import Request
from firn._wire import ResponseReader, encode_request

BODY = b'{"position":7}'
CHUNKED = (
    b'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n{"p\r\nb\r\nosition":7}\r\n0\r\nA: b\r\n\r\n'
)
WHOLE = b"HTTP/1.1 200 OK\r\ncontent-length: 14\r\n\r\n" + BODY
RESPONSES = {
    "chunked": CHUNKED,
    "until the end": b"HTTP/1.0 200 OK\r\n\r\n" + BODY,
    "after early hints": b"HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + WHOLE,
    "before a surplus one": WHOLE + WHOLE.replace(b"7", b"8"),
}

each_mode = pytest.mark.parametrize("mode", MODES)
each_direct_mode = pytest.mark.parametrize("mode", ["sync", "asyncio"])


@each_direct_mode
@pytest.mark.parametrize("form", RESPONSES)
def test_forms_of_responses(url: str, mode: str, form: str) -> None:
    def serve(exchange: Exchange) -> None:
        if exchange.path != "/v1/head":
            return exchange.forward()
        exchange.write(RESPONSES[form])
        exchange.handler.close_connection = form == "until the end"

    with Proxy(url, serve) as proxy, closing(client(mode, [proxy.url])) as db:
        assert [db.head(), db.head()] == [7, 7]
        assert len(proxy.to("/head")) == 2


@pytest.mark.parametrize("data", [WHOLE, CHUNKED])
def test_a_response_may_be_split_or_cut_anywhere(data: bytes) -> None:
    for cut in range(1, len(data)):
        split, broken = ResponseReader(), ResponseReader()
        for reader in (split, broken):
            reader.begin()
            reader.feed(data[:cut])
            assert reader.result(stream=False) is None
        split.feed(data[cut:])
        assert (response := split.result(stream=False)) and response.content == BODY and split.reusable
        with pytest.raises(httpx.RemoteProtocolError):
            broken.feed(b"")


def test_a_line_break_reaches_no_header() -> None:
    request = Request("http://a", "GET", "head", "", 1, "c\r\nA: b", None, None, None, 1, 1)
    assert b"\r\nA:" not in encode_request(request, Address("http://a", {}))
    request.key = "k\r\nA: b"
    with pytest.raises(ValueError, match="line break"):
        encode_request(request, Address("http://a", {}))


@each_direct_mode
def test_large_bodies_and_odd_names(url: str, name: str, mode: str) -> None:
    stream, data = f"{name}-ü &+%/?#=", {"text": "é" * 200_000}
    with closing(client(mode, [url])) as db:
        db.append(*[NewEvent(stream, "A", data)] * 2)
        assert [event.data for event in db.read(stream)] == [data, data]


@each_mode
def test_dead_connections_cost_one_attempt(url: str, name: str, mode: str) -> None:
    together, dead, wasted = threading.Event(), list[socket.socket](), list[str]()

    def serve(exchange: Exchange) -> None:
        if exchange.handler.connection in dead:  # as a balancer does that has forgotten it
            return wasted.append(exchange.path)
        if len(proxy.to("/head")) >= 8:
            together.set()
        if exchange.path == "/v1/head":  # so that each needs its own connection
            together.wait(60)
        exchange.forward()

    with Proxy(url, serve) as proxy, closing(client(mode, [proxy.url])) as db:
        with ThreadPoolExecutor(8) as threads:
            list(threads.map(lambda _: db.head(), range(8)))
        dead += proxy.sockets
        assert not db.append(NewEvent(name, "A")).repeated
    assert len(dead) >= 8 and len(wasted) <= 1


@each_mode
def test_an_idle_connection_that_the_peer_closed_is_not_used(url: str, name: str, mode: str) -> None:
    with Proxy(url) as proxy, closing(client(mode, [proxy.url])) as db:
        db.declare_group(name, category=name)
        proxy.close_connections()
        assert db.redeliver(name, types="A").count == 0  # it is never repeated after a lost response


@contextmanager
def dropping_packets(host: str, port: int) -> Iterator[None]:
    """Linux drops the packets of new connections while a listener's backlog is full."""
    with ExitStack() as stack:
        stack.enter_context(socket.create_server((host, port), backlog=0))
        for _ in range(3):
            filler = stack.enter_context(socket.socket())
            filler.setblocking(False)
            filler.connect_ex((host, port))
        yield


@each_mode
@pytest.mark.parametrize("first", ["refuses", "drops"])
def test_each_address_of_a_name_is_tried(
    url: str, mode: str, first: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    port, resolve = urlsplit(url).port or 0, socket.getaddrinfo

    def two_addresses(host: Any, *args: Any, **options: Any) -> Any:
        hosts = ["127.0.0.2", "127.0.0.1"] if host in ("localhost", b"localhost") else [host]
        return [found for each in hosts for found in resolve(each, *args, **options)]

    monkeypatch.setattr(socket, "getaddrinfo", two_addresses)
    with ExitStack() as stack:
        if first == "drops":
            stack.enter_context(dropping_packets("127.0.0.2", port))
        else:
            stack.enter_context(socket.socket()).bind(("127.0.0.2", port))
        assert stack.enter_context(closing(client(mode, [f"http://localhost:{port}"]))).head() >= 0


def test_an_ip_address_that_failed_comes_last() -> None:
    address = Address("http://firn.test", {})
    resolved = [(socket.AF_INET, 0, 0, "", (ip, 80)) for ip in ("a", "b", "c")]
    address.record_failure("a")
    assert [peer[0] for _, peer, _ in address.candidates(resolved, 2)] == ["b", "c", "a"]


@each_direct_mode
def test_a_silent_node_times_out(url: str, mode: str) -> None:
    def serve(exchange: Exchange) -> None:
        exchange.handler.close_connection = False

    with Proxy(url, serve) as proxy, closing(client(mode, [proxy.url], timeout=0.05)) as db:  # noqa: SIM117
        with pytest.raises(firn.UnavailableError, match="timed out"):
            db.head()


@each_direct_mode
def test_the_environments_proxy_is_used(url: str, mode: str, monkeypatch: pytest.MonkeyPatch) -> None:
    with Proxy(url) as proxy:
        monkeypatch.setenv("no_proxy", "")
        monkeypatch.setenv("http_proxy", proxy.url)
        with closing(client(mode, ["http://firn.test"])) as db:
            db.head()
    assert proxy.exchanges[-1].url.startswith("http://firn.test/v1/head")


@each_direct_mode
@pytest.mark.parametrize("user", ["", "ann:secret@"])
def test_a_url_may_have_a_path_and_a_password(url: str, mode: str, user: str) -> None:
    with Proxy(url, lambda exchange: exchange.reply(200, BODY)) as proxy:
        address = proxy.url.replace("//", f"//{user}") + "/firn/"
        with closing(client(mode, [address])) as db:
            assert db.head() == 7
    (exchange,) = proxy.to("/firn/v1/head")
    assert exchange.headers["Authorization"] == ("Basic YW5uOnNlY3JldA==" if user else None)


def test_only_a_hook_brings_httpx_in(db: firn.Firn, monkeypatch: pytest.MonkeyPatch) -> None:
    handle, paths = httpx.HTTPTransport.handle_request, []

    @wraps(handle)
    def traced(transport: httpx.HTTPTransport, request: httpx.Request) -> httpx.Response:
        paths.append(request.url.path)
        return handle(transport, request)

    db.head()
    assert [uses_httpx for _, uses_httpx in db._connections.pool()._all.values()] == [False]
    monkeypatch.setattr(httpx.HTTPTransport, "handle_request", traced)
    db.head()
    assert paths[-1] == "/v1/head"


def test_an_abandoned_async_client_closes_its_sockets(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("firn._async_direct.IDLE_SECONDS_MAX", 0.01)
    with Proxy(url) as proxy, closing(client("asyncio", [proxy.url])) as db:
        db.head()
        until(lambda: all(sock.fileno() < 0 for sock in proxy.sockets))
        db.head()


def test_a_cancelled_call_leaves_its_response_to_nobody(url: str) -> None:
    async def main() -> None:
        async with firn.AsyncFirn(url) as db:
            for steps in range(1, 12):
                call = asyncio.create_task(db.sql("SELECT -1 AS n"))
                for _ in range(steps):
                    await asyncio.sleep(0)
                call.cancel()
                assert await db.sql("SELECT ? AS n", [steps]) == [{"n": steps}]

    asyncio.run(main())

"""HTTP as proxies may speak it, dead connections, and names with several addresses."""

import asyncio
import gzip
import socket
import ssl
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from typing import Any
from urllib.parse import urlsplit

import pytest
from clients import ALL_MODES, MODES, client
from cluster import until
from proxy import Exchange, Proxy

import firn
from firn import NewEvent
from firn._address import Address
from firn._async_socket import AsyncSocket
from firn._http import Request, TransportError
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
with_httpx_too = pytest.mark.parametrize("mode", ALL_MODES)


@each_mode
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
        with pytest.raises(TransportError):
            broken.feed(b"")


def test_a_line_break_reaches_no_header() -> None:
    request = Request("http://a", "GET", "head", "", 1, "c\r\nA: b", None, None, None, 1, 1)
    assert b"\r\nA:" not in encode_request(request, Address("http://a", {}))
    request.key = "k\r\nA: b"
    with pytest.raises(ValueError, match="line break"):
        encode_request(request, Address("http://a", {}))


@with_httpx_too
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


@each_mode
def test_a_silent_node_times_out(url: str, mode: str) -> None:
    def serve(exchange: Exchange) -> None:
        exchange.handler.close_connection = False

    with Proxy(url, serve) as proxy, closing(client(mode, [proxy.url], timeout=0.05)) as db:  # noqa: SIM117
        with pytest.raises(firn.UnavailableError, match="timed out"):
            db.head()


@with_httpx_too
@pytest.mark.parametrize("user", ["", "ann:secret@"])
def test_a_url_may_have_a_path_and_a_password(url: str, mode: str, user: str) -> None:
    with Proxy(url, lambda exchange: exchange.reply(200, BODY)) as proxy:
        address = proxy.url.replace("//", f"//{user}") + "/firn/"
        with closing(client(mode, [address])) as db:
            assert db.head() == 7
    (exchange,) = proxy.to("/firn/v1/head")
    assert exchange.headers["Authorization"] == ("Basic YW5uOnNlY3JldA==" if user else None)
    assert exchange.headers["User-Agent"] == "firn-python"
    assert mode.endswith("httpx") or exchange.headers["Accept-Encoding"] == "identity"


@with_httpx_too
def test_a_redirect_is_not_followed(url: str, mode: str) -> None:
    with Proxy(url, lambda exchange: exchange.reply(307, b"", {"Location": "/moved"})) as proxy:
        with closing(client(mode, [proxy.url])) as db, pytest.raises(firn.UnsupportedError, match="307"):
            db.head()
        assert not proxy.to("/moved")


@with_httpx_too
def test_a_request_whose_response_is_lost_is_not_sent_again(url: str, mode: str) -> None:
    def serve(exchange: Exchange) -> None:
        if not exchange.path.endswith("/redeliver"):
            exchange.forward()

    with Proxy(url, serve) as proxy, closing(client(mode, [proxy.url])) as db:
        with pytest.raises(firn.UnknownError):
            db.redeliver("any", types="A")
        assert len(proxy.to("/redeliver")) == 1


@each_mode
@pytest.mark.parametrize(
    ("status", "answer"),
    [
        (200, b"{}"),
        (200, b"<html>"),
        (200, b'{"position":1,"repeated":false,"writes":7}'),
        (409, b'{"kind":"a","ids":[1]}'),
    ],
)
def test_a_garbled_answer_leaves_an_append_unknown(url: str, mode: str, status: int, answer: bytes) -> None:
    answers = [(400, b'{"kind":"invalid"}'), (status, answer)]  # the refusal ends any retries

    def serve(exchange: Exchange) -> None:
        exchange.reply(*answers.pop()) if exchange.path == "/v1/append" else exchange.forward()

    with Proxy(url, serve) as proxy, closing(client(mode, [proxy.url])) as db:
        db.head()
        with pytest.raises(firn.UnknownError) as raised:
            db.append(NewEvent("a-1", "A"))
    assert raised.value.command_id and str(raised.value.ids[0]).encode() in proxy.to("/append")[0].body


def test_a_compressed_result_leaves_an_append_unknown(url: str, name: str) -> None:
    def serve(exchange: Exchange) -> None:
        if len(proxy.to("/append")) > 1:  # the refusal ends the retries
            return exchange.reply(400, b'{"kind":"invalid"}')
        status, body, headers = exchange.fetch()
        if exchange.path == "/v1/append":
            body, headers["Content-Encoding"] = gzip.compress(body), "gzip"
        exchange.reply(status, body, headers)

    with Proxy(url, serve) as proxy, firn.Firn(proxy.url) as db, pytest.raises(firn.UnknownError) as raised:
        db.append(NewEvent(name, "A"))
    with firn.Firn(url) as db:
        assert [event.id for event in db.read(name)] == raised.value.ids


def test_closing_the_client_leaves_an_append_in_flight_unknown(url: str) -> None:
    def serve(exchange: Exchange) -> None:
        db.close() if exchange.path == "/v1/append" else exchange.forward()

    with Proxy(url, serve) as proxy, firn.Firn(proxy.url) as db:
        with pytest.raises(firn.UnknownError, match="closed") as raised:
            db.append(NewEvent("a-1", "A"))
        assert raised.value.ids
        with pytest.raises(RuntimeError, match="closed"):
            db.append(NewEvent("a-1", "A"))


@each_mode
def test_a_late_surplus_response_answers_no_request(url: str, mode: str) -> None:
    with Proxy(url) as proxy, closing(client(mode, [proxy.url])) as db:
        head = db.head()
        proxy.exchanges[-1].write(WHOLE.replace(b"7", b"-"))
        time.sleep(0.05)  # for the event loop to read it
        assert db.head() == head


def test_what_arrives_before_tls_does_not_pass_for_a_response() -> None:
    async def main() -> None:
        with socket.create_server(("127.0.0.1", 0)) as server, closing(AsyncSocket()) as near:
            await near.connect(socket.socket(), server.getsockname(), 60)
            with server.accept()[0] as far:
                far.sendall(WHOLE)
                await asyncio.sleep(0.05)
                with pytest.raises(ConnectionError, match="before TLS"):
                    await near.start_tls(ssl.create_default_context(), "firn.test", 1)

    asyncio.run(main())


@each_mode
def test_a_refusal_before_the_end_of_the_request_is_read(mode: str) -> None:
    def refuse(server: socket.socket) -> None:
        for status in (404, 413):  # the first is for /v1/cluster
            with server.accept()[0] as peer:
                peer.recv(1 << 16)
                peer.sendall(b"HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: 0\r\n\r\n" % status)
                peer.shutdown(socket.SHUT_WR)
                time.sleep(0.2)

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=refuse, args=(server,), daemon=True).start()
        url = f"http://127.0.0.1:{server.getsockname()[1]}"
        with closing(client(mode, [url])) as db, pytest.raises(firn.TooLargeError):
            db.append(NewEvent("a-1", "A", "x" * 20_000_000))


def test_a_stalled_event_loop_does_not_lose_a_response(url: str) -> None:
    async def main() -> None:
        loop, stalled = asyncio.get_running_loop(), threading.Event()

        def stall() -> None:
            stalled.set()
            time.sleep(1)

        def serve(exchange: Exchange) -> None:
            if len(proxy.to("/head")) == 2:
                loop.call_soon_threadsafe(stall)
                stalled.wait(60)
            exchange.reply(200, BODY)

        with Proxy(url, serve) as proxy:
            async with firn.AsyncFirn(proxy.url) as db:
                await db.head()
                db._session.timeout = 0.3  # only for the request that meets the stall
                assert await db.head() == 7

    asyncio.run(main())


def test_an_abandoned_async_client_closes_its_sockets(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("firn._async_socket.IDLE_SECONDS_MAX", 0.01)
    monkeypatch.setattr("firn._transport.IDLE_SECONDS_MAX", 0.01)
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

"""Appends that share a request. Two held appends fill the lane, so that the others have to gather."""

import asyncio
import json
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import closing, contextmanager
from dataclasses import dataclass
from typing import Any

import pytest
from clients import ALL_MODES, MODES, client, connections_of
from cluster import until
from proxy import Exchange, Proxy

import firn
from firn import NewEvent, _session, _shared_appends

COUNT = 4


@pytest.fixture(autouse=True)
def only_a_full_request_leaves(monkeypatch: pytest.MonkeyPatch) -> None:
    """No time limit ends a wait, so a stalled machine changes nothing."""
    request = _session._request
    monkeypatch.setattr(_shared_appends, "_GATHER_SECONDS", 60)
    monkeypatch.setattr(
        _session,
        "_request",
        lambda url, call, token, body, _, cluster: request(url, call, token, body, 60, cluster),
    )


@dataclass
class Crowd:
    db: Any
    proxy: Proxy
    threads: ThreadPoolExecutor
    release: threading.Semaphore

    def waiting(self) -> int:
        return sum(len(lane.waiting) for lane in list(connections_of(self.db).pool().appends._lanes.values()))

    def gather(self, name: str, count: int = COUNT) -> list[Future[firn.Appended]]:
        """Starts appends to name-0, name-1 and so on, which wait in this order."""
        calls, before = [], self.waiting()
        for i in range(count):
            calls.append(self.threads.submit(self.db.append, NewEvent(f"{name}-{i}", "A")))
            until(lambda: self.waiting() == before + len(calls))
        return calls

    def send(self, name: str) -> list[Future[firn.Appended]]:
        calls = self.gather(name)
        self.release.release(2)
        return calls


@contextmanager
def crowded(
    url: str, mode: str, shared: Callable[[Exchange], object] = Exchange.forward, **options: Any
) -> Iterator[Crowd]:
    release = threading.Semaphore(0)

    def serve(exchange: Exchange) -> None:
        if b'"Held"' in exchange.body:
            release.acquire(timeout=60)
        (shared if exchange.path == "/v1/appends" else Exchange.forward)(exchange)

    with (
        Proxy(url, serve) as proxy,
        closing(client(mode, [proxy.url], **options)) as db,
        ThreadPoolExecutor(16) as threads,
    ):
        held = [threads.submit(db.append, NewEvent("held-1", "Held")) for _ in range(2)]
        until(lambda: len(proxy.to("/append")) == 2)
        try:
            yield Crowd(db, proxy, threads, release)
        finally:
            release.release(2)
        assert not any(call.result().repeated for call in held)


def chunk(data: bytes) -> bytes:
    return b"%x\r\n%s\r\n" % (len(data), data)


def lines_by_index(exchange: Exchange) -> list[bytes]:
    return sorted(exchange.fetch()[1].splitlines(keepends=True), key=lambda line: json.loads(line)["index"])


@pytest.mark.parametrize("mode", ALL_MODES)
def test_a_slow_line_holds_up_nobody(url: str, mode: str, name: str) -> None:
    others_returned = threading.Event()

    def shared(exchange: Exchange) -> None:
        first, *others = lines_by_index(exchange)
        exchange.write(b"HTTP/1.1 200 OK\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n")
        exchange.write(chunk(b"".join(reversed(others)) + first[:9]))
        others_returned.wait(60)
        exchange.write(chunk(first[9:]) + chunk(b""))

    with crowded(url, mode, shared) as crowd:
        calls = crowd.send(name)
        assert not wait(calls[1:], 60).not_done and not calls[0].done()
        others_returned.set()
        assert [list(call.result().streams) for call in calls] == [[f"{name}-{i}"] for i in range(COUNT)]
        until(lambda: not connections_of(crowd.db).pool().appends._lanes)
    assert len(crowd.proxy.to("/appends")) == 1 and len(crowd.proxy.to("/append")) == 2


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize(
    "rest", [b"", b'{"index":2,"res', b'{"index":-1,"result":{}}\n[]\n{"index":2,"problem":{}}\n']
)
def test_only_lost_lines_are_repeated(url: str, mode: str, name: str, rest: bytes) -> None:
    def shared(exchange: Exchange) -> None:
        exchange.reply(200, b"".join(lines_by_index(exchange)[:2]) + rest)

    with crowded(url, mode, shared) as crowd:
        assert [call.result().repeated for call in crowd.send(name)] == [False, False, True, True]
        assert len(list(crowd.db.read(category=name))) == COUNT


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("status", [404, 413, 501])
def test_without_the_route_each_goes_alone(
    url: str, mode: str, name: str, status: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_session, "Sleep", None)  # a retry is an error
    with crowded(url, mode, lambda exchange: exchange.reply(status, b"no")) as crowd:
        assert not any(call.result().repeated for call in crowd.send(name))
        list(crowd.threads.map(lambda _: crowd.db.append(NewEvent(name, "A")), range(32)))
    assert len(crowd.proxy.to("/appends")) == 1


def test_one_refusal_renews_the_token_once(url: str, name: str) -> None:
    tokens: list[str] = []

    def token() -> str:
        tokens.append(f"t{len(tokens)}")
        return tokens[-1]

    def shared(exchange: Exchange) -> None:
        if exchange.headers["Authorization"] == "Bearer t0":
            return exchange.reply(401, b'{"kind":"unauthenticated"}')
        exchange.forward()

    with crowded(url, "sync", shared, token=token) as crowd:
        assert not any(call.result().repeated for call in crowd.send(name))
    assert tokens == ["t0", "t1"]


def test_what_cannot_share_does_not_wait(url: str, name: str) -> None:
    with crowded(url, "sync") as crowd:
        calls = crowd.gather(name, 1)
        crowd.db.with_token("another").append(NewEvent(name, "A"))
        crowd.db.append(NewEvent(name, "A", "x" * 70_000))
        assert crowd.waiting() == 1
    assert calls[0].result() and not crowd.proxy.to("/appends")  # one alone needs no shared request


def test_slow_requests_block_nobody(url: str, name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_shared_appends, "_GATHER_SECONDS", 0.01)
    with crowded(url, "sync") as crowd:
        assert not crowd.db.append(NewEvent(name, "A")).repeated


@pytest.mark.parametrize(("limit", "value"), [("_LINES_MAX", 2), ("_REQUEST_BYTES_MAX", 300)])
def test_a_full_request_leaves(
    url: str, name: str, monkeypatch: pytest.MonkeyPatch, limit: str, value: int
) -> None:
    monkeypatch.setattr(_shared_appends, limit, value)
    with crowded(url, "sync") as crowd:
        calls = crowd.gather(name, 2)
        crowd.threads.submit(crowd.db.append, NewEvent(name, "A"))
        assert all(call.result(60) for call in calls)
    assert [exchange.body.count(b"\n") for exchange in crowd.proxy.to("/appends")] == [2]


@pytest.mark.parametrize("when", ["waiting", "sent"])
def test_a_cancelled_caller_takes_no_other_along(url: str, name: str, when: str) -> None:
    cancelled = threading.Event()

    def shared(exchange: Exchange) -> None:
        cancelled.wait(60)
        exchange.forward()

    with crowded(url, "asyncio", shared) as crowd:
        first = asyncio.run_coroutine_threadsafe(
            crowd.db.db.append(NewEvent(f"{name}-x", "A")), crowd.db.loop
        )
        until(crowd.waiting)
        calls = crowd.gather(name)
        if when == "sent":
            crowd.release.release(2)
            until(lambda: crowd.proxy.to("/appends"))
        first.cancel()
        cancelled.set()
        assert not any(call.result(60).repeated for call in calls)
        assert (f"{name}-x".encode() in crowd.proxy.to("/appends")[0].body) == (when == "sent")


@pytest.mark.parametrize("mode", MODES)
def test_each_caller_keeps_its_time_limit(
    url: str, mode: str, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    request, gave_up = _session._request, threading.Event()

    def hasty(*args: Any) -> Any:
        made = request(*args)
        if b"Hasty" in (made.body or b""):
            made.node_seconds = made.silence_seconds = 0.01
        return made

    def shared(exchange: Exchange) -> None:
        gave_up.wait(60)
        exchange.forward()

    with crowded(url, mode, shared) as crowd:
        calls = crowd.gather(name)
        monkeypatch.setattr(_session, "_request", hasty)
        session = (crowd.db if mode == "sync" else crowd.db.db)._session
        session.timeout = 0.001
        with pytest.raises(firn.UnavailableError, match="before it was sent"):
            crowd.db.append(NewEvent(name, "Hasty"))
        gave_up.set()
    assert all(call.result() for call in calls) and b"Hasty" not in crowd.proxy.to("/appends")[0].body

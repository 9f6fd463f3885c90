"""Workers that take several events at once."""

import asyncio
import json
import threading
import time
from collections.abc import Callable
from contextlib import closing
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any
from uuid import uuid4

import httpx
import pytest
from clients import client
from cluster import until
from mocks import mocked
from proxy import Exchange, Proxy
from workers import work

import firn
from firn import Delivery, Firn, NewEvent, _batch, _work

each_client = pytest.mark.parametrize("mode", ["sync", "asyncio"])


@firn.event("A")
@dataclass
class A:
    n: int


@pytest.fixture(autouse=True)
def unhurried(monkeypatch: pytest.MonkeyPatch) -> None:
    """However slow the machine is, batches have 1, 4 and 16 events, and keep them."""
    monkeypatch.setattr(_work, "_BATCH_SECONDS", 1000)
    monkeypatch.setattr(_work, "_DUE_SECONDS", 60)
    monkeypatch.setattr(_batch, "_HOLD_SECONDS", 60)
    monkeypatch.setattr(_batch, "FRESH_SECONDS", 60)
    monkeypatch.setattr(_batch, "_TAKE_TRUSTED_SECONDS", 60)


@pytest.fixture
def group(db: Firn, name: str) -> str:
    """Has 21 events, each in its own stream."""
    db.declare_group(name, category=name)
    db.append(*(NewEvent(f"{name}-{n}", A(n)) for n in range(21)))
    return name


def outcomes(proxy: Proxy) -> list[list[str]]:
    return [[each["outcome"] for each in json.loads(sent.body)["answers"]] for sent in proxy.to("/answer")]


def prefetches(proxy: Proxy) -> list[str | None]:
    return [take.params.get("prefetch") for take in proxy.to("/take")]


@each_client
@pytest.mark.parametrize(("batch", "sizes"), [(256, [1, 4, 16]), (10, [1, 4, 10, 6]), (1, [1] * 21)])
def test_batches_grow(url: str, group: str, mode: str, batch: int, sizes: list[int]) -> None:
    with Proxy(url) as proxy, closing(client(mode, [proxy.url])) as db:
        work(db, group, lambda _: None, 21, batch=batch)
    assert outcomes(proxy) == [["ack"] * size for size in sizes]
    assert any(prefetches(proxy)) == (batch > 1)


def test_a_slow_handler_gets_one_at_a_time(url: str, group: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_work, "_BATCH_SECONDS", 0.001)
    with Proxy(url) as proxy, Firn(proxy.url) as db:
        work(db, group, lambda _: time.sleep(0.002), 5)
    assert not any(prefetches(proxy))


@pytest.mark.parametrize("batch", [0, 4097, 1.5])
def test_the_batch_is_checked(db: Firn, batch: Any) -> None:
    with pytest.raises(ValueError, match="from 1 to 4096"):
        db.work("g", print, batch=batch)


@each_client
def test_a_stopped_worker_gives_back(db: Firn, url: str, group: str, mode: str) -> None:
    with Proxy(url) as proxy, closing(client(mode, [proxy.url])) as worker:
        work(worker, group, lambda _: None, 7)
    assert outcomes(proxy)[-1] == ["ack"] * 2 + ["release"] * 14
    rest: list[Delivery] = []
    work(db, group, rest.append, 14)
    assert sorted((each.event.data["n"], each.attempt) for each in rest) == [(n, 1) for n in range(7, 21)]


@each_client
def test_a_slow_handler_hoards_nothing(
    db: Firn, url: str, group: str, mode: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_batch, "_HOLD_SECONDS", 0.1)
    seen: list[int] = []

    def handle(delivery: Delivery) -> None:
        seen.append(delivery.event.data["n"])
        if len(seen) == 7:  # another worker can finish all the rest meanwhile
            work(db, group, lambda other: seen.append(other.event.data["n"]), 14)
            until(lambda: sum(sent.count("ack") for sent in outcomes(proxy)) == 6)

    with Proxy(url) as proxy, closing(client(mode, [proxy.url])) as worker:
        work(worker, group, handle, 7)
    assert sorted(seen) == list(range(21)) and db.wait_for_group(group) == 0


def test_a_very_slow_take_is_confirmed_before_its_second_event(
    db: Firn, url: str, group: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_batch, "_TAKE_TRUSTED_SECONDS", 0)
    stop, seen = threading.Event(), list[int]()

    def handle(delivery: Delivery) -> None:
        seen.append(delivery.event.position)
        if len(seen) == 21:
            stop.set()

    with Proxy(url, lambda each: each.forward()) as proxy, closing(client("sync", [proxy.url])) as worker:
        worker.work(group, handle, stop=stop)
    assert len(set(seen)) == 21 and proxy.to("/due")


@each_client
@pytest.mark.parametrize("due", ["answers", "fails"])
def test_an_event_is_erased_while_buffered(
    db: Firn, url: str, group: str, mode: str, due: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_batch, "FRESH_SECONDS", 0.001)
    stop, seen = threading.Event(), list[int]()

    def serve(exchange: Exchange) -> None:
        exchange.reply(404, b"") if due == "fails" and exchange.path.endswith("/due") else exchange.forward()

    def handle(delivery: Delivery) -> None:
        seen.append((delivery.event.data or {}).get("n", -1))
        if seen[-1] == 5:
            db.erase(stream=f"{group}-10")
            time.sleep(0.001)
        if set(seen) >= set(range(21)) - {10}:
            stop.set()

    with Proxy(url, serve) as proxy, closing(client(mode, [proxy.url])) as worker:
        worker.work(group, handle, stop=stop)
    assert 10 not in seen[seen.index(5) :] and proxy.to("/due")


@each_client
def test_a_failure_affects_only_its_event(db: Firn, url: str, name: str, mode: str) -> None:
    db.declare_group(name, category=name)
    db.append(*(NewEvent(f"{name}-{n}", "A", {"n": "?" if n == 1 else n}) for n in range(5)))
    stop = threading.Event()

    def handle(delivery: Delivery[A]) -> None:
        if delivery.event.data.n == 2:
            raise firn.Park("no")
        if delivery.event.data.n == 4:
            stop.set()

    with Proxy(url) as proxy, closing(client(mode, [proxy.url])) as worker:
        worker.work(name, handle, events=A, stop=stop)
    assert outcomes(proxy) == [["ack"], ["retry", "park", "ack", "ack"]]


def test_async_handlers_share_no_context_and_no_cancellation(url: str, group: str) -> None:
    mark = ContextVar("mark", default="unset")
    marks: list[str] = []
    tasks: list[object] = []

    async def main(proxy: Proxy) -> None:
        stop = asyncio.Event()

        async def handle(delivery: Delivery) -> None:
            n, task = delivery.event.data["n"], asyncio.current_task()
            marks.append(mark.get())
            mark.set(str(n))
            if n == 3 and task:
                task.cancel()
            if n % 2:
                tasks.append(task)
                await asyncio.sleep(0)
            assert mark.get() == str(n)
            if n == 20:
                stop.set()

        mark.set("worker")
        async with firn.AsyncFirn(proxy.url) as db:
            await db.work(group, handle, stop=stop)

    with Proxy(url) as proxy:
        asyncio.run(main(proxy))
    assert set(marks) == {"worker"} and len(set(tasks)) == len(tasks)
    assert outcomes(proxy)[1] == ["ack", "ack", "retry", "ack"]


def test_a_cancelled_worker_finishes_one_and_gives_back(url: str, group: str) -> None:
    async def main(proxy: Proxy) -> None:
        async def handle(delivery: Delivery) -> None:
            if delivery.event.data["n"] == 2:
                worker.cancel()
                await asyncio.sleep(0.01)

        async with firn.AsyncFirn(proxy.url) as db:
            worker = asyncio.create_task(db.work(group, handle))
            await asyncio.wait([worker])

    with Proxy(url) as proxy:
        asyncio.run(main(proxy))
    assert outcomes(proxy) == [["ack"], ["ack", "ack", "release", "release"]]


class Leaders:
    """A node whose takes a test supplies. A token is a letter and the event's position."""

    def __init__(self, takes: Callable[[], list[str]], lease: float = 300) -> None:
        self.takes, self.lease = takes, lease
        self.answers: dict[str, str] = {}
        self.sizes: list[int] = []

    def __call__(self, request: httpx.Request) -> httpx.Response:
        if request.url.path.endswith("/answer"):
            self.sizes.append(len(request.content))
            self.answers |= {
                each["token"]: each["outcome"] for each in json.loads(request.content)["answers"]
            }
        tokens = self.takes() if request.url.path.endswith("/take") else []
        event = {
            "stream": "a-1",
            "type": "A",
            "revision": 0,
            "id": str(uuid4()),
            "time": "2026-03-01T12:00:00Z",
        }
        first = {"attempt": 1, "replay": False, "last_attempt": False}
        deliveries = [first | {"token": t, "event": event | {"position": int(t[1:])}} for t in tokens]
        return httpx.Response(200, json={"deliveries": deliveries, "lease_seconds": self.lease})


@pytest.mark.parametrize("again", ["b1", "b2"], ids=["running", "buffered"])
def test_what_a_new_leader_delivers_again_runs_once(again: str) -> None:
    script, started, stop, runs = (
        [["a1", "a2"], [again, "b3"]],
        threading.Event(),
        threading.Event(),
        list[int](),
    )

    def takes() -> list[str]:
        try:
            taken = script.pop(0)
        except IndexError:
            time.sleep(0.01)
            if len(node.answers) == 4:
                stop.set()
            return []
        assert taken[0] == "a1" or started.wait(60)
        return taken

    def handle(delivery: Delivery) -> None:
        runs.append(delivery.event.position)
        if delivery.event.position == 1:
            started.set()
            until(lambda: "b3" in node.answers)

    node = Leaders(takes)
    mocked(node, timeout=60).work("g", handle, concurrency=2, stop=stop)
    assert runs == ([1] if again == "b1" else [1, 2, 3])
    assert [node.answers[token] for token in ("a1", "a2", again)] == ["ack", "release", "ack"]


def test_a_fatal_error_lets_the_running_handler_finish() -> None:
    started, refused, node = threading.Event(), threading.Event(), Leaders(lambda: ["a1", "a2"], lease=0.03)

    def forbidding(request: httpx.Request) -> httpx.Response:
        if not request.url.path.endswith("/extend") or not started.is_set():
            return node(request)
        refused.set()
        return httpx.Response(403, json={"kind": "forbidden"})

    def handle(_: Delivery) -> None:
        started.set()
        refused.wait(60)

    with pytest.raises(firn.ForbiddenError):
        mocked(forbidding, timeout=60).work("g", handle)
    assert node.answers == {"a1": "ack", "a2": "release"}


def test_long_reasons_are_sent_in_parts() -> None:
    stop, node = threading.Event(), Leaders(lambda: [f"a{n}" for n in range(1, 501)])

    def handle(delivery: Delivery) -> None:
        if delivery.event.position == 500:
            stop.set()
        raise firn.Park("\x01" * 1000)

    mocked(node, timeout=60).work("g", handle, stop=stop)
    assert list(node.answers.values()) == ["park"] * 500 and max(node.sizes) < 512 << 10

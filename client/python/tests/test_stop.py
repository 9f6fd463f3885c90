"""Stopping follow and watch while they wait."""

import asyncio
import socket
import threading
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from typing import Any

import pytest
from clients import ALL_MODES, client

import firn
from firn._http import Request


@pytest.fixture
def only_stop_ends_a_wait(monkeypatch: pytest.MonkeyPatch) -> None:
    """A wait that is not interrupted hangs, so that no test has to measure time."""
    monkeypatch.setattr("firn._follow._WAIT_SECONDS", 280)
    monkeypatch.setattr("firn._sql._SILENCE_SECONDS", 3600)
    monkeypatch.setattr(
        "firn._session.Request", lambda *fields: replace(Request(*fields), silence_seconds=None)
    )


pytestmark = pytest.mark.usefixtures("only_stop_ends_a_wait")


@pytest.fixture(params=ALL_MODES)
def either(request: pytest.FixtureRequest, url: str) -> Iterator[Any]:
    with closing(client(request.param, [url])) as db:
        yield db


def rest_after_stop(items: Iterator[Any], stop: threading.Event) -> list[Any]:
    threading.Timer(0.05, stop.set).start()
    return list(items)


def test_idle_follow_and_watch(either: Any, name: str, caplog: pytest.LogCaptureFixture) -> None:
    either.head()  # its connection is reused
    stop = threading.Event()
    for items in (either.follow(name, stop=stop), either.watch("SELECT 1", stop=stop)):
        stop.clear()
        next(items)
        assert rest_after_stop(items, stop) == []
        assert not either.append(firn.NewEvent(name, "Noted")).repeated
    assert not caplog.records


def test_no_checkpoint_covers_what_was_not_yielded(either: Any, name: str) -> None:
    either.append(*[firn.NewEvent(name, "Noted")] * 2)
    stop = threading.Event()
    items = either.follow(name, stop=stop)
    next(items)
    stop.set()
    assert list(items) == []
    assert list(either.follow(name, stop=stop)) == []


@pytest.mark.parametrize("mode", ALL_MODES)
def test_silent_node(mode: str) -> None:
    stop = threading.Event()
    with (
        socket.create_server(("127.0.0.1", 0)) as silent,
        closing(client(mode, [f"http://127.0.0.1:{silent.getsockname()[1]}"])) as db,
    ):
        assert rest_after_stop(db.follow(stop=stop), stop) == []


def test_hanging_token_function(url: str) -> None:
    stop, release = threading.Event(), threading.Event()
    with firn.Firn(url, token=lambda: str(release.wait()), timeout=280) as db:
        assert rest_after_stop(db.follow(stop=stop), stop) == []
    release.set()


def test_asyncio_event_and_cancellation(url: str, name: str) -> None:
    async def main() -> None:
        stop = asyncio.Event()
        async with firn.AsyncFirn(url) as db:
            stopped, cancelled = db.follow(name, stop=stop), db.follow(name, stop=stop)
            assert await anext(stopped) == await anext(cancelled)
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(anext(cancelled), 0.05)
            asyncio.get_running_loop().call_later(0.05, stop.set)
            assert [item async for item in stopped] == []
            await db.append(firn.NewEvent(name, "Noted"))

    asyncio.run(main())


def test_stop_must_be_an_event(either: Any) -> None:
    with pytest.raises(TypeError, match="stop is True"):
        next(either.follow(stop=True))

"""Many calls at once on one client."""

import asyncio
import cProfile
import threading
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest
from mocks import mocked

import firn
from firn import AsyncFirn, Firn, NewEvent
from firn._turns import IN_FLIGHT_MAX

EVENT = NewEvent("many-1", "A")


def test_the_work_of_gathered_appends_grows_linearly(url: str) -> None:
    async def function_calls(count: int) -> int:
        async with AsyncFirn(url, timeout=100) as db:
            await db.head()
            with cProfile.Profile() as profile:
                done = await asyncio.gather(*(db.append(EVENT) for _ in range(count)))
            assert len({result.position for result in done}) == count
            assert len(db._connections.pool()._all) <= IN_FLIGHT_MAX
        return sum(entry.callcount for entry in profile.getstats())

    assert asyncio.run(function_calls(300)) < 15 * asyncio.run(function_calls(30))


def test_threads_share_few_connections(db: Firn) -> None:
    with ThreadPoolExecutor(100) as threads:
        assert len(set(threads.map(lambda _: db.append(EVENT).position, range(300)))) == 300
    assert len(db._connections.pool()._all) <= IN_FLIGHT_MAX


def test_open_watches_and_cancelled_calls_keep_no_turn(url: str) -> None:
    async def main() -> None:
        async with AsyncFirn(url) as db:
            watches = [db.watch("SELECT 1") for _ in range(IN_FLIGHT_MAX + 1)]
            await asyncio.gather(*map(anext, watches))
            for steps in range(1, 10):
                calls = [asyncio.create_task(db.head()) for _ in range(2 * IN_FLIGHT_MAX)]
                for _ in range(steps):
                    await asyncio.sleep(0)
                for call in calls:
                    call.cancel()
                await asyncio.wait(calls)
            assert await db.sql("SELECT 1 AS n") == [{"n": 1}]
            assert (await db.append(EVENT)).position == await db.head()

    asyncio.run(main())


def test_slow_calls_hold_up_only_their_route_and_only_until_the_timeout() -> None:
    arrived, release = threading.Semaphore(0), threading.Event()

    def node(request: httpx.Request) -> httpx.Response:
        if request.url.path == "/v1/sql":
            arrived.release()
            release.wait(60)
            return httpx.Response(400, json={"kind": "invalid"})
        return httpx.Response(200, json={"position": 7})

    db = mocked(node)
    with ThreadPoolExecutor(IN_FLIGHT_MAX) as threads:
        for _ in range(IN_FLIGHT_MAX):
            threads.submit(db.sql, "SELECT 1")
            assert arrived.acquire(timeout=60)
        assert db.head() == 7
        with pytest.raises(firn.UnavailableError, match="too many calls"):
            db.sql("SELECT 1")
        release.set()

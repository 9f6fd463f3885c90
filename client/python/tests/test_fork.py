"""A client that was used before a fork, as under a preloading web server."""

import asyncio
import gc
import multiprocessing
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from firn import AsyncFirn, Firn, NewEvent

COUNT = "SELECT count(*) AS n FROM events WHERE stream = ?"


def in_children(count: int, work: Callable[[int], object]) -> None:
    children = [multiprocessing.get_context("fork").Process(target=work, args=(i,)) for i in range(count)]
    for child in children:
        child.start()
    for child in children:
        child.join(60)
        child.kill()
    assert [child.exitcode for child in children] == [0] * count


def test_children_get_their_own_answers_and_ids(db: Firn) -> None:
    def work(i: int) -> None:
        for _ in range(10):
            done = db.append(NewEvent(f"child-{i}", "A", {"me": i}))
            assert list(done.streams) == [f"child-{i}"] and not done.repeated
            assert db.state(f"child-{i}").state == {"me": i}
        db.close()

    for _ in range(5):
        db.head()
        in_children(4, work)
    assert len({event.id for event in db.read(category="child")}) == 200


def test_open_iterators_continue_in_both_processes(db: Firn) -> None:
    db.append(*[NewEvent("open-1", "A")] * 3)
    events, answers = db.read("open-1", page_size=1), db.watch(COUNT, ["open-1"])
    next(events), next(answers)
    db.append(NewEvent("open-1", "A"))

    def finish(_: int) -> None:
        assert [event.revision for event in events] == [1, 2]
        assert next(answers) == [{"n": 4}]
        answers.close()

    in_children(2, finish)
    finish(0)


def test_a_child_inherits_no_lock_and_no_queue(db: Firn) -> None:
    pool = db._connections.pool()
    for holder in range(100):
        next(pool.turns.take("head", holder, 0), None)
    with pool._lock, pool.turns._lock:
        in_children(1, lambda _: ThreadPoolExecutor().submit(db.head).result())


def test_an_async_child_leaves_the_parents_connections_open(url: str) -> None:
    db = AsyncFirn(url)
    answers = db.watch(COUNT, ["loop-parent"])

    async def child(i: int) -> None:
        assert list((await db.append(NewEvent(f"loop-{i}", "A"))).streams) == [f"loop-{i}"]
        await answers.aclose()
        await db.aclose()
        gc.collect()

    async def parent() -> None:
        assert await anext(answers) == [{"n": 0}]
        await db.head()
        in_children(2, lambda i: asyncio.run(child(i)))
        connections = set(db._connections.pool()._all)
        await db.append(NewEvent("loop-parent", "A"))
        assert await anext(answers) == [{"n": 1}]
        assert set(db._connections.pool()._all) == connections  # it did not have to connect again
        await answers.aclose()
        await db.aclose()

    asyncio.run(parent())

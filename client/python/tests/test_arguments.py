"""A call does what was passed: it reads its arguments before it returns, and refuses contradictions."""

import asyncio
import inspect
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from datetime import timedelta
from typing import Any
from unittest.mock import create_autospec

import pytest

import firn
from firn import AsyncFirn, Decider, Firn, NewEvent, Query, SetSchedule


@firn.event("Packed")
@dataclass
class Packed:
    items: list[int]


def run(url: str, test: Callable[[AsyncFirn], Awaitable[None]], timeout: float = 30) -> None:
    async def main() -> None:
        async with AsyncFirn(url, timeout=timeout) as db:
            await test(db)

    asyncio.run(main())


@pytest.mark.parametrize("start", [lambda call: call, asyncio.create_task], ids=["coroutines", "tasks"])
def test_appends_may_reuse_their_objects(url: str, db: Firn, name: str, start: Any) -> None:
    async def test(db: AsyncFirn) -> None:
        items, tags, calls = [0], [""], []
        data, typed = {"items": items}, Packed(items)
        for n in range(200):
            items[0], tags[0] = n, f"n:{n}"
            event = NewEvent(f"{name}-{n}", "Packed", typed if n % 2 else data, metadata=data, tags=tags)
            calls.append(start(db.append(event)))
        await asyncio.gather(*calls)

    run(url, test)
    stored = {e.stream: (e.data, e.metadata, e.tags) for e in db.read(category=name)}
    assert stored == {f"{name}-{n}": ({"items": [n]}, {"items": [n]}, (f"n:{n}",)) for n in range(200)}


def test_conditions_and_schedules_are_captured(url: str, name: str) -> None:
    async def test(db: AsyncFirn) -> None:
        await db.append(NewEvent(f"{name}-a", "Closed"))
        types = ["Closed"]
        guarded = db.append(NewEvent(f"{name}-a", "Paid", unless_has=types))
        data = {"n": 1}
        parts = [NewEvent(f"{name}-b", "Due", data)]
        scheduled = db.append(SetSchedule(name, timedelta(0), parts))
        types.clear()
        parts.clear()
        data["n"] = 2
        with pytest.raises(firn.ConflictError):
            await guarded
        await scheduled
        async for item in db.follow(f"{name}-b"):
            if isinstance(item, firn.Event):
                assert item.data == {"n": 1}
                break

    run(url, test)


def test_a_retry_is_compared_by_what_was_passed(url: str, name: str) -> None:
    """Under another correlation id the append is sent a second time, in the form that was stored."""

    async def test(db: AsyncFirn) -> None:
        def append(items: list[int]) -> Awaitable[firn.Appended]:
            event = NewEvent(f"{name}-a", Packed(items), metadata={"items": items})
            return db.append(event, command_id=name)

        with firn.correlated("first"):
            await append([1])
        same, other = [1], [2]
        retry, reuse = append(same), append(other)
        same[0], other[0] = 2, 1
        assert (await retry).repeated
        with pytest.raises(firn.IdReusedError):
            await reuse

    run(url, test)


def test_a_decision_captures_its_input_and_its_types(url: str, name: str) -> None:
    async def test(db: AsyncFirn) -> None:
        given, types = {"amount": 10}, ["Paid"]

        def pay() -> Awaitable[firn.Appended]:
            stream = f"{name}-a"
            return db.decide(
                stream,
                Decider(0, lambda n, _: n),
                lambda _: [NewEvent(stream, "Paid")],
                command_id=name,
                command_input=given,
                conflicts_with=types,
            )

        first = pay()
        given["amount"] = 99
        second = pay()
        types.clear()
        await first
        with pytest.raises(firn.IdReusedError):
            await second

    run(url, test)


def test_queries_capture_their_arguments(url: str, db: Firn) -> None:
    args = [1]
    watch = db.watch("SELECT ? AS n", args)
    args[0] = 2
    assert next(watch)[0]["n"] == 1
    watch.close()

    async def test(db: AsyncFirn) -> None:
        named = {"n": 1}
        statement = firn.Statement("SELECT :n AS n", named)
        watch = db.watch_rows(statement)
        calls = db.sql(statement.sql, named), db.rows(statement), anext(watch)
        named["n"] = 2
        assert [(await call)[0]["n"] for call in calls] == [1, 1, 1]
        await watch.aclose()

    run(url, test)


def test_declarations_and_selections_are_captured(url: str, name: str) -> None:
    async def test(db: AsyncFirn) -> None:
        await db.append(NewEvent(f"{name}-a", "A"))
        await db.declare_group(name, category=name)
        source: dict[str, Any] = {"type": "B", "version": 1, "category": name, "schema": False}
        streams, prefixes = [f"{name}-a"], [f"{name}-"]
        declared = db.declare_schema(name, source)
        redelivered = db.redeliver(name, streams=streams, dry_run=True)
        erased = db.erase(stream_prefixes=prefixes, dry_run=True, force=True)
        source["schema"], streams[0], prefixes[0] = True, "other-a", "other-"
        await declared
        with pytest.raises(firn.InvalidError):
            await db.append(NewEvent(f"{name}-a", "B", {}))
        assert (await redelivered).count == 1
        assert (await erased).stream_prefixes == (f"{name}-",)

    run(url, test)


def test_a_call_does_nothing_until_it_is_awaited(url: str, db: Firn, name: str) -> None:
    async def test(db: AsyncFirn) -> None:
        db.append(NewEvent(f"{name}-a", "Dropped")).close()
        invalid = db.append(NewEvent(f"{name}-a", "Invalid", {1: 2}))
        late = db.append(NewEvent(f"{name}-a", "Late"))
        await asyncio.sleep(2)  # its timeout has not begun
        await late
        with pytest.raises(TypeError, match="the key 1"):
            await invalid

    run(url, test, timeout=2)
    assert [event.type for event in db.read(f"{name}-a")] == ["Late"]


def test_the_methods_are_coroutine_functions() -> None:
    assert inspect.iscoroutinefunction(AsyncFirn.append)
    mock = create_autospec(AsyncFirn, instance=True)
    asyncio.run(mock.append(NewEvent("a-1", "A")))
    mock.append.assert_awaited_once()


@pytest.mark.parametrize("client", [Firn, AsyncFirn])
@pytest.mark.parametrize(
    ("address", "options", "cause"),
    [
        ("http://127.0.0.1:1?timeout=3", {}, "query or a fragment"),
        ("http://127.0.0.1:1#token", {}, "query or a fragment"),
        ("http://me:secret@127.0.0.1:1", {"token": "t"}, "would replace the token"),
        ("https://127.0.0.1:1,http://127.0.0.1:2", {"tls_ca": "ca.pem"}, "would not use it"),
        ("http://127.0.0.1:1", {"tls_cert": "cert.pem"}, "would not use it"),
    ],
)
def test_options_that_would_be_ignored_are_refused(
    client: Any, address: str, options: dict[str, str], cause: str
) -> None:
    with pytest.raises(ValueError, match=cause):
        client(address, **options)


def test_contradictions_and_strings_for_lists_are_refused(db: Firn, name: str) -> None:
    stream, query, text = f"{name}-a", Query(types="A"), "ab"
    db.append(NewEvent(stream, "A"))
    calls: list[Callable[[], object]] = [
        lambda: list(db.read(stream, category=name)),
        lambda: list(db.read(stream, prefix="other-")),
        lambda: list(db.read(category=name, correlation_id="c")),
        lambda: next(db.follow(stream, category=name)),
        lambda: db.set_limits(stream, category=name, max_count=1),
        lambda: db.erase(stream=stream, subject="customer:1"),
        lambda: db.erase(stream=stream, prefix="other-"),
        lambda: db.erase(stream=stream, stream_prefixes=["other-"]),
        lambda: db.declare_group(name, stream=stream, category=name),
        lambda: db.declare_schema(name, {"type": "A", "version": 1, "schema": {}, "categroy": name}),
        lambda: db.append(firn.Unless(query, stream=stream, category=name), NewEvent(stream, "B")),
        lambda: db.sql("SELECT ?, ?", text),  # type: ignore[arg-type]
    ]
    for call in calls:
        with pytest.raises(firn.InvalidError):
            call()
            pytest.fail(f"line {call.__code__.co_firstlineno} was carried out")

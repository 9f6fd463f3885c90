"""The query for all events, and the position that a read returns for a condition."""

import asyncio
from contextlib import aclosing
from typing import Any
from uuid import uuid4, uuid5

import httpx
import pytest
from mocks import mocked

import firn
from firn import Firn, NewEvent, Position, Query, Revision, Unless
from firn._fingerprint import target_fingerprint

ALL = Query.all()


@pytest.fixture
def before(db: Firn, name: str) -> int:
    """The position before five events in the stream `name` and one in another."""
    return db.append(*[NewEvent(name, "Booked")] * 5, NewEvent("other-1", "Noted")).position - 6


def test_all_events(either: Any, name: str, before: int) -> None:
    start = Position(before + 5)
    for query in (ALL, ALL | Query(tags="none")):
        assert [event.type for event in either.read(query=query, start=start)] == ["Booked", "Noted"]
    assert next(either.follow(query=ALL, start=start)).position == start
    count = firn.Decider(0, lambda n, _: n + 1)
    for _ in range(2):
        either.declare_group(name, query=ALL)
        either.decide(ALL, count, lambda n: [NewEvent(name, "Counted", n)], prefix=name, command_id=name)
    assert [event.data for event in either.read(name, start=Revision(5))] == [5]


def test_an_empty_list_is_not_all_events() -> None:
    with pytest.raises(ValueError, match=r"Query\.all\(\)"):
        Query(types=[], tags=[])


def test_all_events_have_the_fingerprint_of_the_other_clients() -> None:
    command = uuid4()
    assert target_fingerprint(command, Query(tags="a") | ALL, None, None) == uuid5(
        command, 'target["","","",[]]'
    )


def test_position_covers_what_was_read(db: Firn, name: str, before: int) -> None:
    cases: list[tuple[dict[str, Any], int]] = [
        ({}, 6),
        ({"limit": 3}, 3),
        ({"limit": 4}, 4),
        ({"limit": 5}, 6),
        ({"backwards": True}, 6),
        ({"backwards": True, "limit": 3}, 6),
        ({"backwards": True, "at": Position(before + 3)}, 3),
        ({"backwards": True, "at": Revision(2)}, 3),
        ({"at": Revision(2)}, 3),
        ({"query": Query(tags="none")}, 6),
    ]
    for options, offset in cases:
        for page_size in (1, 2, 1000):
            options = {"query": ALL} | options | {"page_size": page_size}
            reading = db.read(name, **options)
            list(reading)
            assert reading.after() == before + offset, options


@pytest.mark.parametrize("backwards", [False, True])
def test_append_during_a_retried_read_conflicts(
    db: Firn, url: str, name: str, before: int, backwards: bool
) -> None:
    outages: list[firn.Appended] = []

    def forward(request: httpx.Request) -> httpx.Response:
        if "history" in request.url.params and not outages:
            outages.append(db.append(NewEvent(name, "Late")))
            raise httpx.ReadError("lost")
        return transport.handle_request(request)

    with httpx.HTTPTransport() as transport, mocked(forward, url, timeout=30) as reader:
        reading = reader.read(name, query=ALL, page_size=2, backwards=backwards)
        assert len(list(reading)) == 5
    with pytest.raises(firn.ConflictError):
        db.append(NewEvent(name, "Booked"), Unless(ALL, after=reading.after(), history=reading.history()))


def test_backward_read_that_moves_to_a_lagging_node(url: str, name: str, before: int) -> None:
    def forward(request: httpx.Request) -> httpx.Response:
        if "history" in request.url.params:
            request.url = request.url.copy_set_param("at", f"@{before + 1}")
        return transport.handle_request(request)

    with httpx.HTTPTransport() as transport, mocked(forward, url, timeout=30) as reader:
        reading = reader.read(name, query=ALL, page_size=2, backwards=True, local=True)
        assert [event.revision for event in reading] == [4, 3, 0]
    assert reading.after() == before + 1


def test_no_position_if_a_match_may_be_skipped(db: Firn, name: str, before: int) -> None:
    closed, failed = db.read(name, query=ALL), db.read(name, query=ALL)
    assert next(closed) == failed.send(None)
    closed.close()
    with pytest.raises(KeyError):
        failed.throw(KeyError())
    for reading, message in [
        (closed, "not finished"),
        (failed, "not finished"),
        (db.read(name), "no query"),
        (db.read(name, query=ALL, raw=True), "raw"),
        (db.read(name, query=ALL, backwards=True, start=Revision(2)), "pass at instead"),
    ]:
        list(reading)
        with pytest.raises(ValueError, match=message):
            reading.after()


def test_asyncio(url: str, name: str, before: int) -> None:
    async def main() -> None:
        async with firn.AsyncFirn(url) as db, aclosing(db.read(name, query=ALL)) as reading:
            await reading.asend(None)
            with pytest.raises(ValueError, match="not finished"):
                reading.after()
            assert len([event async for event in reading]) == 4
            unchanged = Unless(ALL, after=reading.after(), history=reading.history())
            await db.append(NewEvent("other-1", "Noted"), unchanged)
            with pytest.raises(firn.ConflictError):
                await db.append(NewEvent(name, "Booked"), unchanged)
            with pytest.raises(KeyError):
                await db.read(name).athrow(KeyError())

    asyncio.run(main())

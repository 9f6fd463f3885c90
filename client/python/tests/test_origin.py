"""Correlation and causation ids, and appends that are repeated with other ones."""

import asyncio
import threading
from contextlib import AbstractContextManager, nullcontext
from dataclasses import replace
from typing import Any

import pytest
from commands import command
from workers import work

import firn
from firn import Delivery, Event, Firn, NewEvent, SetSchedule

COUNT = firn.Decider(0, lambda n, _: n + 1)


def ids(event: Event) -> tuple[str | None, str | None]:
    return event.correlation_id, event.causation_id


def causes(db: Any, name: str) -> list[Event]:
    """Appends an event without a correlation id, and one with."""
    db.append(NewEvent(f"{name}-1", "Cause"), NewEvent(f"{name}-2", "Cause", correlation_id="talk"))
    return list(db.read(category=name))


def test_the_context_fills_in_what_an_event_leaves_out(db: Firn, name: str) -> None:
    first, second = causes(db, name)
    event = NewEvent(f"{name}-3", "Effect")
    with firn.caused_by(first):
        db.append(event, replace(event, correlation_id="own"), replace(event, causation_id="own"))
        with firn.correlated("inner"):
            db.append(event)
        with firn.caused_by(second):
            db.append(event)
    db.append(event)
    cause = str(first.id)
    assert [ids(event) for event in db.read(f"{name}-3")] == [
        (cause, cause),
        ("own", cause),
        (cause, "own"),
        ("inner", cause),
        ("talk", str(second.id)),
        (None, None),
    ]


def test_each_thread_of_a_worker_has_its_own_cause(db: Firn, name: str) -> None:
    both = threading.Barrier(2, timeout=60)

    def handler(delivery: Delivery) -> None:
        both.wait()
        stream = f"effect-{delivery.event.stream}"
        db.append(NewEvent(stream, "Appended"))
        db.decide(stream, COUNT, lambda _: [NewEvent(stream, "Decided")])
        db.append(SetSchedule(stream, "now", [NewEvent(stream, "Fired")]), firn.CancelSchedule(name))

    events = causes(db, name)
    db.declare_group(name, category=name)
    work(db, name, handler, 2, concurrency=2)
    for cause in events:
        stream, correlation = f"effect-{cause.stream}", cause.correlation_id or str(cause.id)
        effects = (item for item in db.follow(stream) if isinstance(item, Event))
        assert ids(next(effects)) == ids(next(effects)) == (correlation, str(cause.id))
        fired = next(effects)
        (setting,) = (e for e in db.read("$schedules") if str(e.id) == fired.causation_id)
        assert (fired.correlation_id, ids(setting)) == (correlation, (correlation, str(cause.id)))


def test_each_task_of_a_worker_has_its_own_cause(db: Firn, url: str, name: str) -> None:
    events = causes(db, name)
    db.declare_group(name, category=name)

    async def main() -> None:
        started, both = list[Delivery](), asyncio.Event()

        async def handler(delivery: Delivery) -> None:
            started.append(delivery)
            if len(started) == 2:
                both.set()
            await both.wait()
            await client.append(NewEvent(f"effect-{delivery.event.stream}", "Appended"))

        async with firn.AsyncFirn(url) as client:
            await client.work(name, handler, concurrency=2, stop=both)

    asyncio.run(main())
    assert [next(db.read(f"effect-{e.stream}")).causation_id for e in events] == [str(e.id) for e in events]


@pytest.mark.parametrize("shape", ["events", "schedule", "both", "replaced schedule"])
@pytest.mark.parametrize(("first", "second"), [(None, 0), (0, 1), (1, None)])
def test_a_repetition_from_another_context(
    either: Any, name: str, shape: str, first: int | None, second: int | None
) -> None:
    """Without a context, the client sends what its earlier releases have sent."""
    events, stream = causes(either, name), f"{name}-3"

    def append(cause: int | None, n: int, correlation: str = "own") -> Any:
        own = NewEvent(stream, "Own", correlation_id=correlation)
        content = [own, NewEvent(stream, "Open", {"n": n})]
        parts: list[firn.Part] = [] if shape == "schedule" else [*content]
        if shape != "events":
            parts.append(SetSchedule(name, "1d", content))
        context: AbstractContextManager[None] = (
            nullcontext() if cause is None else firn.caused_by(events[cause])
        )
        with context:
            return either.append(*parts, command_id=name)

    stored = append(first, 1)
    if shape == "replaced schedule":
        either.append(SetSchedule(name, "2d", [NewEvent(stream, "Other")]))
    head = either.head()
    again = append(second, 1)
    assert (again.repeated, again.position, again.streams) == (True, stored.position, stored.streams)
    with pytest.raises(firn.IdReusedError):
        append(second, 2)
    with pytest.raises(firn.IdReusedError):
        append(second, 1, "another")
    assert either.head() == head


def test_a_repetition_by_a_user_who_may_not_read(firn_db: Firn, firn_url: str) -> None:
    first = causes(firn_db, "cause")[0]
    boss = firn.loads(command(firn_url, "user", "create", "boss", "--role=admin"))["token"]
    token = firn.loads(command(firn_url, "user", "create", "blind", "--allow=append", token=boss))["token"]
    with firn_db.with_token(token) as blind:
        parts: list[firn.Part] = [NewEvent("a-1", "A"), SetSchedule("a", "1d", [NewEvent("a-1", "B")])]
        blind.append(*parts, command_id="older client")
        with firn.caused_by(first):
            assert blind.append(*parts, command_id="older client").repeated
            blind.append(NewEvent("a-2", "A"), command_id="newer client")
            assert blind.append(NewEvent("a-2", "A"), command_id="newer client").repeated
            with pytest.raises(firn.IdReusedError):
                blind.append(NewEvent("a-1", "Other"), parts[1], command_id="older client")
        with firn.correlated("another delivery"):
            assert blind.append(NewEvent("a-2", "A"), command_id="newer client").repeated
    assert len(list(firn_db.with_token(boss).read(category="a"))) == 2
    with pytest.raises(firn.UnauthenticatedError):
        firn_db.head()


def test_a_decision_whose_events_are_hidden_is_recognised(db: Firn, name: str) -> None:
    cause, stream = causes(db, name)[0], f"{name}-3"
    first = db.decide(stream, COUNT, lambda _: [NewEvent(stream, "A")], command_id=name)
    db.append(NewEvent(stream, "B"))
    db.truncate(stream, before=firn.Revision(1))
    with firn.caused_by(cause):
        again = db.decide(stream, COUNT, lambda _: [NewEvent(stream, "A")], command_id=name, last=True)
    assert again == replace(first, repeated=True)

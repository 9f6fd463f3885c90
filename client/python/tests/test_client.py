"""What the shared scenarios leave out."""

import asyncio
from datetime import UTC, date, datetime, timedelta, timezone
from decimal import Decimal
from typing import Any
from uuid import uuid4

import anyio
import pytest

import firn
from firn import Firn, NewEvent, Query, Revision
from firn.testing import given, temporary_firn

COUNT = firn.Decider(0, lambda n, _: n + 1)


def test_pages_are_of_one_position(db: Firn) -> None:
    db.append(NewEvent("page-1", "A"), NewEvent("page-2", "A"))
    events, streams = db.read(category="page", page_size=1), db.streams(category="page", page_size=1)
    next(events), next(streams)
    db.append(NewEvent("page-3", "A"))
    assert [event.stream for event in events] == [stream.name for stream in streams] == ["page-2"]


def test_ambiguous_values_are_refused(db: Firn) -> None:
    points: list[Any] = [5, Revision(5)]
    for point in points:
        with pytest.raises(TypeError, match="not a position"):
            db.head(at=point)
    with pytest.raises(TypeError, match="last revision"):
        db.append(NewEvent("a-1", "A", expect=firn.Position(1)))  # type: ignore[arg-type]
    with pytest.raises(ValueError, match="no time zone"):
        db.head(at=datetime.fromisoformat("2026-03-01T12:00"))
    with pytest.raises(ValueError, match="empty"):
        next(db.read(""))
    with pytest.raises(ValueError, match="repeat a name"):
        db.sql("SELECT 1 AS a, 2 AS a")


def test_common_slips_say_what_to_do(db: Firn) -> None:
    points: list[Any] = [timedelta(hours=2), date(2026, 3, 1)]
    for point in points:
        with pytest.raises(TypeError, match="pass a datetime"):
            db.sql("SELECT 1", at=point)
        with pytest.raises(TypeError, match="pass an event"):
            db.sql("SELECT 1", wait_for=point)
    with pytest.raises(TypeError, match="unpack it"):
        db.append([NewEvent("slip-1", "A")])  # type: ignore[arg-type]
    with pytest.raises(TypeError, match="return a list"):
        db.decide("slip-1", COUNT, lambda _: NewEvent("slip-1", "A"))  # type: ignore[arg-type, return-value]
    with pytest.raises(TypeError, match="return a list"):
        db.decide("slip-1", COUNT, lambda _: None)  # type: ignore[arg-type, return-value]


def test_values_come_back(db: Firn) -> None:
    time = datetime(2026, 3, 1, 12, 0, 0, 500, timezone(timedelta(hours=2)))
    db.append(NewEvent("blob-1", "A", b"\xff\0", occurred=time, metadata={"rate": Decimal("0.00000010")}))
    (event,) = db.read("blob-1")
    assert (event.data, event.occurred) == (b"\xff\0", time)
    assert firn.dumps(event.metadata) == '{"rate":0.00000010}'
    rows = db.sql("SELECT time, data_bytes, 0.5 AS r FROM events WHERE stream = :s", {"s": "blob-1"})
    assert rows == [{"time": event.time, "data_bytes": b"\xff\0", "r": 0.5}]


def test_decide_on_long_and_on_emptied_streams(db: Firn) -> None:
    db.append(*[NewEvent("long-1", "A", tags=["long"])] * 1500)
    for target in ("long-1", Query(tags="long")):
        db.decide(target, COUNT, lambda n: [NewEvent("count-1", "Counted", n)])
    db.truncate("long-1", before=Revision(1500))
    db.decide("long-1", COUNT, lambda n: [NewEvent("count-1", "Counted", n)])
    assert [event.data for event in db.read("count-1")] == [1500, 1500, 0]


def test_decide_gives_up(db: Firn) -> None:
    calls = []

    def overtaken(n: int) -> list[NewEvent]:
        calls.append(n)
        db.append(NewEvent("busy-1", "Other"))
        return [NewEvent("busy-1", "Mine")]

    def hopeless(n: int) -> list[firn.Part]:
        calls.append(n)
        return [NewEvent("busy-1", "Mine"), firn.Check("absent-1", "exists")]

    for decision in (overtaken, hopeless):
        with pytest.raises(firn.ConflictError):
            db.decide("busy-1", COUNT, decision, tries=3)
    assert calls == [0, 1, 2, 3]


def test_a_command_is_not_carried_out_after_its_stream_was_deleted(db: Firn) -> None:
    db.decide("gone-1", COUNT, lambda _: [NewEvent("gone-1", "A")], command_id="gone")
    db.delete("gone-1")
    with pytest.raises(firn.DeletedSinceError):
        db.decide("gone-1", COUNT, lambda _: [NewEvent("gone-1", "A")], command_id="gone")


def test_a_checkpoint_of_another_history_is_refused(db: Firn) -> None:
    db.append(NewEvent("past-1", "A"))
    with pytest.raises(firn.OtherHistoryError):
        next(db.follow(checkpoint=f"1-{uuid4()}"))


def test_declarations_change_only_what_differs(db: Firn) -> None:
    step = {"type": "A", "from": 1, "to": 1, "renameType": "B"}
    for _ in range(2):
        head = db.head()
        db.declare_group("..", category="dot", query=Query(types="A"), lease=timedelta(seconds=90))
        db.declare_upcaster("up", {"upcaster": "up", "category": "up", "steps": [step]})
        db.declare_schema("Typed.1", {"type": "Typed", "version": 1, "schema": {"type": "object"}})
    assert db.head() == head
    db.declare_group("..", category="dot", query=Query(types="A"), lease=timedelta(seconds=5))
    assert db.head() > head
    with pytest.raises(firn.AlreadyExistsError, match="follows"):
        db.declare_group("..", category="other")
    assert [db.declare_fold("f", {"fold": "f", "category": "x", "on": {t: "."}}) for t in "AB"] == [1, 2]


def test_schedules_and_limits(db: Firn) -> None:
    due = datetime(2100, 1, 1, tzinfo=UTC)
    db.append(firn.SetSchedule("later/1", timedelta(days=14), [NewEvent("later-1", "A")]))
    db.append(firn.MoveSchedule("later/1", due))
    assert [(s.key, s.due) for s in db.schedules(prefix="later/")] == [("later/1", due)]
    db.set_limits(category="few", max_count=1, max_age=timedelta(days=1))
    db.append(NewEvent("few-1", "A"), NewEvent("few-1", "B"))
    assert [event.type for event in db.read("few-1")] == ["B"]


def test_watch(db: Firn, url: str) -> None:
    statement = "SELECT type FROM events WHERE stream = 'seen-1'"
    answers = db.watch(statement)
    assert next(answers) == []
    db.append(NewEvent("seen-1", "A"))
    assert next(answers) == [{"type": "A"}]
    answers.close()
    with pytest.raises(firn.NotFoundError):
        next(db.watch("SELECT * FROM absent"))

    async def first() -> firn.Rows:
        async with firn.AsyncFirn(url) as client:
            return await anext(client.watch(statement))

    assert asyncio.run(first()) == [{"type": "A"}]


def test_a_cancelled_worker_finishes_and_keeps_its_lease(db: Firn, url: str) -> None:
    db.declare_group("slow", category="slow", lease=timedelta(seconds=1), max_attempts=1)
    done = db.append(NewEvent("slow-1", "A"))

    async def main() -> None:
        async def handler(_: firn.Delivery) -> None:
            task.cancel()
            await asyncio.sleep(1.5)

        async with firn.AsyncFirn(url) as client:
            task = asyncio.create_task(client.work("slow", handler))
            with pytest.raises(asyncio.CancelledError):
                await task

    asyncio.run(main())
    assert db.wait_for_group("slow", done) == 0  # an expired lease would have parked it
    with pytest.raises(firn.NotFoundError):
        db.work("absent", print, concurrency=2)


def test_a_worker_in_a_cancelled_anyio_task_group_finishes_first(db: Firn, url: str, name: str) -> None:
    db.declare_group(name, category=name, max_attempts=1)
    done = db.append(NewEvent(f"{name}-1", "A"))
    finished: list[bool] = []

    async def main() -> None:
        async def handler(_: firn.Delivery) -> None:
            tasks.cancel_scope.cancel()
            await anyio.sleep(0.3)
            finished.append(True)

        async with firn.AsyncFirn(url) as client, anyio.create_task_group() as tasks:
            tasks.start_soon(client.work, name, handler)

    anyio.run(main)
    assert finished
    assert db.wait_for_group(name, done) == 0


def test_given_when_then_can_fail() -> None:
    outcome = given(COUNT, NewEvent("a-1", "A")).when(lambda n: [NewEvent("a-1", "B", n)])
    outcome.then(NewEvent("a-1", "B", 1))
    with pytest.raises(AssertionError):
        outcome.then(NewEvent("a-1", "B", 2))
    with pytest.raises(AssertionError):
        outcome.then_raises(ValueError)


def test_a_missing_binary_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("FIRN_BIN", "no-such-firn")
    with pytest.raises(FileNotFoundError, match="FIRN_BIN"), temporary_firn():
        pass


def test_rows_have_the_elapsed_time(db: Firn) -> None:
    rows = db.sql("SELECT 1 AS n")
    assert rows == [{"n": 1}] and isinstance(rows.elapsed, timedelta)
    assert next(db.watch("SELECT 1 AS n")).elapsed is None
    answer = '{"columns": [], "types": [], "rows": [], "views": {}, "position": 1, "elapsed_ms": 1.234}'
    assert firn.Rows(firn.loads(answer)).elapsed == timedelta(microseconds=1234)


def test_a_state_of_the_events_that_had_occurred(db: Firn, name: str) -> None:
    march = datetime(2020, 3, 1, tzinfo=UTC)
    db.append(NewEvent(name, "Set", {"a": 1}), NewEvent(name, "Set", {"b": 2}, occurred=march))
    assert db.state(name, at=march, occurred=True).state == {"b": 2}

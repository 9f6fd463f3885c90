"""What client/scenarios/recurring.json leaves open."""

import threading
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime, timedelta
from typing import Any

import pytest

import firn
from firn import Cron, Every, Firn, NewEvent, SetSchedule

START = datetime(2020, 1, 1, microsecond=7, tzinfo=UTC)


@firn.event("Ticked", schema=2)
@dataclass
class Ticked:
    n: int


def test_a_handler_reads_the_occurrence_and_does_not_pass_it_on(db: Firn, name: str) -> None:
    stream, end, stop = f"{name}-1", START + timedelta(days=2), threading.Event()
    tick = NewEvent(stream, Ticked(1), metadata={"own": 1})
    daily = Every(timedelta(days=1), start=START, until=end, catch_up="once")
    db.append(SetSchedule(name, daily, [tick]))

    def handler(delivery: firn.Delivery[Ticked]) -> None:
        stop.set()
        db.append(NewEvent(stream, delivery.event.data))

    db.declare_group(name, category=name)
    db.work(name, handler, events=Ticked, stop=stop)
    fired, effect = db.read(stream, events=Ticked)
    assert (fired.occurrence, fired.metadata["own"]) == (firn.Occurrence(end, 2, START), 1)
    assert (effect.occurrence, effect.causation_id) == (None, str(fired.id))
    for metadata in (b"x", {"$occurrence": 1}, {"$occurrence": {"due": "", "missed": 0, "first_due": ""}}):
        assert replace(fired, metadata=metadata).occurrence is None


@pytest.mark.parametrize(
    "rule", [Every(timedelta(days=14)), Every(timedelta(days=1, minutes=30, microseconds=1))]
)
def test_a_rule_is_read_back_and_repeated_in_another_context(db: Firn, name: str, rule: Every) -> None:
    setting = SetSchedule(name, rule, [NewEvent(f"{name}-1", Ticked(1))])
    with firn.correlated("first"):
        db.append(setting, command_id=name)
    assert db.append(setting, command_id=name).repeated
    assert [schedule.recurrence for schedule in db.schedules(prefix=name)] == [replace(rule, catch_up="all")]


def test_a_wrong_rule_is_refused(db: Firn, name: str) -> None:
    events = [NewEvent(f"{name}-1", "A")]
    missing: Any = None
    with pytest.raises(TypeError, match="pass a timedelta"):
        Every(missing, start="1h")
    with pytest.raises(TypeError, match="pass text"):
        Cron(missing, "UTC")
    with pytest.raises(firn.InvalidError):
        db.append(SetSchedule(name, Every(timedelta(0), start="1h"), events))
    with pytest.raises(ValueError, match="has no time zone"):
        db.append(SetSchedule(name, Every("1h", until=START.replace(tzinfo=None)), events))
    with pytest.raises(TypeError, match="use SetSchedule"):
        db.append(firn.MoveSchedule(name, Every("1h")))  # type: ignore[arg-type]


def test_a_doomed_schedule_warns(db: Firn, name: str) -> None:
    stream = f"{name}-1"
    parts: list[firn.Part] = [
        NewEvent(stream, "Paid"),
        SetSchedule(name, "1h", [NewEvent(stream, "Late", unless_has="Paid")]),
    ]
    with pytest.warns(firn.FirnWarning, match=name) as caught:
        done = db.decide(stream, firn.Decider(0, lambda n, _: n), lambda _: parts)
    assert done.doomed[name] in str(caught[0].message)


def test_dates_and_short_months(db: Firn, name: str) -> None:
    events = [NewEvent(f"{name}-1", "Due")]
    day = date(2999, 2, 28)
    db.append(SetSchedule(name, Cron("0 6 30L * *", "Asia/Tokyo", start=day, until=day), events))
    assert db.schedule(name).due.isoformat() == "2999-02-27T21:00:00+00:00"
    db.append(firn.CancelSchedule(name))
    with pytest.warns(firn.FirnWarning, match="is set, but its cron expression leaves out"):
        db.append(SetSchedule(name, Cron("0 6 30 * *", "UTC", start="now"), events))

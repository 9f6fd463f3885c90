"""What the scenarios cannot show of groups: lost answers and Python's own values."""

from dataclasses import dataclass
from datetime import timedelta
from typing import Any
from uuid import uuid4

import httpx
import pytest
from mocks import mocked

import firn


@firn.event("TimedOut")
@dataclass
class TimedOut:
    pass


def test_bypass_types_change_only_if_they_differ(db: firn.Firn, name: str) -> None:
    def changes(types: Any) -> bool:
        head = db.head()
        db.declare_group(name, category=name, bypass_types=types)
        return db.head() != head

    assert changes([TimedOut, "Cancelled"])
    assert not changes(["Cancelled", "TimedOut"])
    assert not changes(None)
    assert changes([])
    assert not changes([])


def test_pace_and_hold_change_only_if_they_differ(db: firn.Firn, name: str) -> None:
    def changes(**settings: Any) -> bool:
        head = db.head()
        db.declare_group(name, category=name, **settings)
        return db.head() != head

    assert changes(rate="100/60s", concurrency=3)
    assert not changes(rate="100/m", hidden="deliver", hold=timedelta(days=7))
    assert changes(hold=timedelta(days=1))
    assert not changes(rate="100/60s", concurrency=3, hold=timedelta(days=1))
    assert changes(rate="none")
    assert changes(concurrency=0, hidden="skip")
    assert not changes(rate="none", concurrency=0, hidden="skip")
    with pytest.raises(firn.InvalidError, match="not a valid rate"):
        changes(rate="5/sec")


def test_delays_are_ones_that_a_node_accepts() -> None:
    given: list[float | timedelta] = [1.5, -1, float("nan"), float("inf"), timedelta.max]
    assert [firn.RetryAfter(delay).delay.total_seconds() for delay in given] == [1.5, 0, 0, 86400, 86400]
    with pytest.raises(TypeError, match="number of seconds"):
        firn.RetryAfter("120")  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("dry_run", "failure", "raised"),
    [
        (False, httpx.ReadError, firn.UnknownError),
        (False, httpx.ConnectError, firn.NotFoundError),
        (True, httpx.ReadError, firn.NotFoundError),
    ],
)
def test_a_redelivery_is_repeated_only_if_nothing_was_done(dry_run: bool, failure: Any, raised: Any) -> None:
    failures = [failure("lost")]

    def node(request: httpx.Request) -> httpx.Response:
        if request.method == "POST" and failures:
            raise failures.pop()
        return httpx.Response(404, json={"kind": "not-found", "detail": "the second attempt"})

    with mocked(node, timeout=30) as db, pytest.raises(raised):
        db.redeliver("g", ids=uuid4(), types=TimedOut, dry_run=dry_run)


def test_an_empty_condition_is_refused(db: firn.Firn) -> None:
    with pytest.raises(ValueError, match="empty"):
        db.redeliver("g", types="A", where="")

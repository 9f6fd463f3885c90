"""The time of a checkpoint, by which a node notices a rollback of all disks."""

from datetime import timedelta
from itertools import takewhile
from typing import Any

import httpx
import pytest
from mocks import mocked

import firn
from firn import Firn, NewEvent

TIME = "2026-03-01T12:00:00.000001Z"


def test_a_checkpoint_resumes_only_with_its_own_time(db: Firn) -> None:
    db.append(NewEvent("timed-1", "A"))
    saved = next(item for item in db.follow("timed-1") if isinstance(item, firn.CaughtUp))
    assert saved.time is not None
    assert saved == firn.CaughtUp(saved.token)
    db.append(NewEvent("timed-1", "B"))
    event = next(db.follow("timed-1", checkpoint=saved.token, checkpoint_time=saved.time))
    assert isinstance(event, firn.Event)
    assert event.type == "B"
    with pytest.raises(firn.OtherHistoryError):
        next(db.follow("timed-1", checkpoint=saved.token, checkpoint_time=saved.time - timedelta(seconds=1)))
    with pytest.raises(ValueError, match="needs a checkpoint"):
        next(db.follow("timed-1", checkpoint_time=saved.time))


@pytest.mark.parametrize("route", ["follow", "events"])
def test_later_pages_send_the_time(route: str) -> None:
    sent: list[str | None] = []

    def node(request: httpx.Request) -> httpx.Response:
        if not request.url.path.endswith(route):
            return httpx.Response(404)
        sent.append(request.url.params.get("checkpoint-time"))
        page = {"events": [], "changes": [], "next": f"@{len(sent) + 1}", "history": "h", "head": 9}
        return httpx.Response(
            200, json=page | {"caught_up": True, "more": len(sent) == 1, "checkpoint_time": TIME}
        )

    with mocked(node, timeout=30) as db:
        if route == "follow":
            items = db.follow()
            next(items)
            next(items)
        else:
            list(db.read())
    assert sent == [None, TIME]


def test_a_checkpoint_remembers_what_was_hidden_at_the_start(db: firn.Firn, name: str) -> None:
    def types(**options: Any) -> list[str]:
        items = takewhile(lambda item: type(item) is not firn.CaughtUp, db.follow(category=name, **options))
        return [item.type for item in items if isinstance(item, firn.Event)]

    db.append(firn.NewEvent(f"{name}-1", "First"), firn.NewEvent(f"{name}-0", "Old"))
    db.delete(f"{name}-0")  # it ends a page
    db.append(firn.NewEvent(f"{name}-2", "Gone"), firn.NewEvent(f"{name}-3", "Kept"))
    db.delete(f"{name}-2")
    token = next(item.token for item in db.follow(category=name) if isinstance(item, firn.Checkpoint))
    db.delete(f"{name}-3")
    assert types(checkpoint=token)[-1:] == ["Kept"] and "Gone" not in types(checkpoint=token)

    db.append(firn.NewEvent(f"{name}-4", "Cut"), firn.NewEvent(f"{name}-4", "Last"))
    db.truncate(f"{name}-4", before=firn.Revision(1))
    with pytest.raises(firn.MissedError) as missed:
        types(checkpoint=token)
    assert missed.value.stream == f"{name}-4"
    assert types(checkpoint=token, accept_missed=True)[-2:] == ["Kept", "Last"]

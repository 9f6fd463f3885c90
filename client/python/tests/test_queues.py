"""Decisions for one stream take turns. client/scenarios/busy.json has what all clients share."""

import asyncio
import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from itertools import count
from typing import Any
from uuid import uuid4

import pytest
from cluster import until

import firn
from firn import AsyncFirn, Firn, NewEvent, _queues
from firn._effects import Operation
from firn._session import Session

COUNTER = firn.Decider(0, lambda n, _: n + 1)


class Refused(Exception):
    pass


def one_event(stream: str, during: Callable[[], object] = lambda: None) -> Callable[[int], list[NewEvent]]:
    def decision(_: int) -> list[NewEvent]:
        during()
        return [NewEvent(stream, "Counted")]

    return decision


def waiting(db: Firn | AsyncFirn) -> dict[str, int]:
    queues = db._connections.pool().decisions._by_stream
    return {stream: len(queue.tickets) for stream, queue in queues.copy().items()}


def refuse() -> None:
    raise Refused


def test_tasks_decide_in_order_and_failures_end_their_turn(url: str, name: str) -> None:
    async def main() -> None:
        async with AsyncFirn(url) as db:
            decisions = [one_event(name, refuse) if i == 3 else one_event(name) for i in range(10)]
            calls = [asyncio.create_task(db.decide(name, COUNTER, each, tries=1)) for each in decisions]
            await asyncio.sleep(0)
            calls[0].cancel()  # it has the turn
            calls[5].cancel()  # it waits
            results = await asyncio.gather(*calls, return_exceptions=True)
            failures = [type(result) for result in results if isinstance(result, BaseException)]
            assert failures == [asyncio.CancelledError, Refused, asyncio.CancelledError]
            stored = [result for result in results if isinstance(result, firn.Appended)]
            assert [result.streams[name].revision for result in stored] == list(range(7))
            assert waiting(db) == {}

    asyncio.run(main())


def test_clients_for_other_users_share_the_queue(db: Firn, name: str) -> None:
    release = threading.Event()
    with ThreadPoolExecutor(2) as threads:
        calls = [
            threads.submit(client.decide, name, COUNTER, one_event(name, release.wait), tries=1)
            for client in (db, db.with_token("another"))
        ]
        try:
            until(lambda: waiting(db) == {name: 2})
        finally:
            release.set()
        assert {call.result().streams[name].revision for call in calls} == {0, 1}
    assert waiting(db) == {}


def test_nested_decisions_do_not_wait(url: str, name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_queues, "Wait", None)  # waiting is an error
    with Firn(url) as db, pytest.raises(firn.ConflictError):
        db.decide(name, COUNTER, one_event(name, lambda: db.decide(name, COUNTER, one_event(name))), tries=1)


def test_a_stalled_queue_is_passed(db: Firn, name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_queues, "STALL_SECONDS", 0.05)
    with ThreadPoolExecutor(1) as threads, pytest.raises(firn.ConflictError):

        def in_another_thread() -> None:
            threads.submit(db.decide, name, COUNTER, one_event(name)).result(60)

        db.decide(name, COUNTER, one_event(name, in_another_thread), tries=1)


def test_waiting_in_a_moving_queue_ends_with_the_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_queues, "monotonic", count().__next__)
    queues = _queues.Queues()
    first, second = (queues.join("busy-1", Future[None]()) for _ in range(2))
    with pytest.raises(firn.TimedOutError, match="too many decisions"):
        for _ in second.wait_for_turn(30):
            assert list(first.wait_for_turn(30)) == []  # another try


@firn.event("Debited")
@dataclass(frozen=True)
class Debited:
    pass


def test_conflicts_with_is_checked(db: Firn, name: str) -> None:
    typed = firn.Decider(0, lambda n, _: n + 1, events=Debited)
    db.decide(name, typed, lambda _: [NewEvent(name, Debited())], conflicts_with=Debited)
    with pytest.raises(ValueError, match="'Debitted', but the decider has no such type"):
        db.decide(name, typed, one_event(name), conflicts_with=[Debited, "Debitted"])
    with pytest.raises(ValueError, match="names no type"):
        db.decide(name, COUNTER, one_event(name), conflicts_with=[])
    with pytest.raises(ValueError, match="with a query or last"):
        db.decide(name, COUNTER, one_event(name), conflicts_with="Debited", last=True)
    with pytest.raises(ValueError, match="with a query or last"):
        db.decide(firn.Query(tags="a"), COUNTER, one_event(name), conflicts_with="Debited")


def test_conflicts_with_notices_a_restore(db: Firn, name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    db.append(NewEvent(name, "Counted"))
    get, tries = Session.get, list[None]()

    def from_before_the_restore(session: Session, path: str, **params: object) -> Operation[Any]:
        answer = yield from get(session, path, **params)
        return answer | {"history": str(uuid4())} if path == "head" and not tries else answer

    monkeypatch.setattr(Session, "get", from_before_the_restore)
    db.decide(name, COUNTER, one_event(name, lambda: tries.append(None)), conflicts_with="Debited")
    assert len(tries) == 2


def test_conflicts_with_notices_an_event_that_has_expired(db: Firn, name: str) -> None:
    db.append(NewEvent(name, "Counted"))
    db.set_limits(name, max_count=1)
    tries = list[None]()

    def debit_and_hide() -> None:
        if not tries:
            db.append(NewEvent(name, "Debited"), NewEvent(name, "Counted"))
        tries.append(None)

    db.decide(name, COUNTER, one_event(name, debit_and_hide), conflicts_with="Debited")
    assert len(tries) == 2


def test_conflicts_with_notices_a_new_policy_of_the_category(db: Firn, name: str) -> None:
    stream = f"{name}-1"
    db.append(NewEvent(stream, "Counted"))
    tries = list[None]()

    def debit_and_hide() -> None:
        if not tries:
            db.append(NewEvent(stream, "Debited"), NewEvent(stream, "Counted"))
            db.set_limits(category=name, max_count=1)
        tries.append(None)

    db.decide(stream, COUNTER, one_event(stream, debit_and_hide), conflicts_with="Debited")
    assert len(tries) == 2

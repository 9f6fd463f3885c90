"""Decisions that start from a declared fold or from the last event."""

from dataclasses import dataclass
from typing import Any

import httpx
import pytest
from cluster import until
from commands import command
from mocks import mocked

import firn
from firn import Decider, Firn, NewEvent, Query, Revision


@dataclass(frozen=True)
class Count:
    n: int = 0


LAST = Decider(0, lambda _, event: event.data["n"])


@pytest.fixture
def stream(db: Firn, name: str) -> str:
    """A stream that does not exist yet, with a fold that counts its events."""
    rules = {"Bad": "fail", "*": ".n += 1"}
    db.declare_fold(name, {"fold": name, "category": name, "initial": {"n": 0}, "on": rules})
    return f"{name}-1"


def fill(db: Any, stream: str, count: int) -> None:
    db.append(*(NewEvent(stream, "A", {"n": n + 1}, tags=[stream]) for n in range(count)))


def states(
    db: Any, stream: str, decider: Decider[Any], url: str, target: Any = None, **options: Any
) -> tuple[list[Any], bool]:
    """Decides while a rival appends once. Returns the state of each try, and whether it was partial."""
    seen: list[Any] = []

    def decision(state: Any) -> list[NewEvent]:
        if not seen:
            with Firn(url) as rival:
                rival.append(NewEvent(stream, "Rival", {"n": -1}, tags=[stream]))
        seen.append(state)
        return [NewEvent(stream, "Decided", {"n": -2}, tags=[stream])]

    return seen, db.decide(target or stream, decider, decision, **options).partial


def test_a_fold_guards_new_live_and_deleted_streams(either: Any, url: str, name: str, stream: str) -> None:
    decider = Decider(Count())
    assert states(either, stream, decider, url=url, fold=name) == ([Count(0), Count(1)], False)
    assert states(either, stream, decider, url=url, fold=name) == ([Count(2), Count(3)], False)
    either.delete(stream)
    assert states(either, stream, decider, url=url, fold=name) == ([Count(0), Count(1)], False)
    assert states(either, stream, Decider(None), url=url, fold=name)[0] == [{"n": 2}, {"n": 3}]
    assert states(either, stream, Decider(None), url=url, fold=name, into=Count)[0] == [Count(4), Count(5)]


@pytest.mark.parametrize(
    ("count", "before", "n", "partial"),
    [(3, 2, 1, True), (3, 3, 0, True), (100, 100, 100, False), (150, 100, 150, False), (150, 150, 0, True)],
)
def test_a_fold_guards_a_truncated_stream(
    db: Firn, url: str, name: str, stream: str, count: int, before: int, n: int, partial: bool
) -> None:
    fill(db, stream, count)
    if count >= 100:
        until(lambda: command(url, "snapshot", "list", stream).strip())
    db.truncate(stream, before=Revision(before))
    decider = Decider(Count(), on_partial=lambda state: state)
    assert states(db, stream, decider, url=url, fold=name) == ([Count(n), Count(n + 1)], partial)
    if partial:
        with pytest.warns(firn.FirnWarning, match="truncated"):
            db.decide(stream, Decider(Count()), lambda _: [], fold=name)


def test_a_missing_or_failing_fold_decides_nothing(db: Firn, name: str, stream: str) -> None:
    def decide(decider: Decider[Any], **options: Any) -> firn.Appended:
        return db.decide(stream, decider, lambda _: [NewEvent(stream, "Bad")], **options)

    with pytest.raises(firn.NotFoundError, match="no fold"):
        decide(Decider(Count()), fold="misspelt")
    fill(db, stream, 1)
    with pytest.raises(firn.DecodeError, match=f"'{stream}' at revision 0, by the fold {name}.*/n"):
        decide(Decider(None), fold=name, into=dict[str, str])
    decide(Decider(Count()), fold=name, command_id=name)
    assert decide(Decider(Count()), fold=name, command_id=name).repeated
    with pytest.raises(firn.ProgramError):
        decide(Decider(Count()), fold=name)
    assert len(list(db.read(stream))) == 2


@pytest.mark.parametrize("by", ["stream", "query"])
def test_the_last_event_is_guarded(either: Any, url: str, stream: str, by: str) -> None:
    options: dict[str, Any] = {
        "url": url,
        "last": True,
        "target": stream if by == "stream" else Query(tags=stream),
    }
    assert states(either, stream, LAST, **options) == ([0, -1], False)
    fill(either, stream, 3)
    either.truncate(stream, before=Revision(4))
    assert states(either, stream, LAST, **options) == ([3, -1], False)
    either.delete(stream)
    assert states(either, stream, LAST, **options) == ([0, -1], False)


def test_a_sequence_does_not_restart_when_its_events_are_hidden(db: Firn, url: str, stream: str) -> None:
    def issue(n: int) -> list[NewEvent]:
        return [NewEvent(stream, "A", {"n": n + 1}), NewEvent(f"{stream}.other", "A")]

    db.decide(stream, LAST, issue, last=True)
    db.truncate(stream, before=Revision(1))
    with pytest.raises(firn.ProgramError, match=r"last event .* is truncated or has expired"):
        db.decide(stream, LAST, issue, last=True)
    resumed = Decider(0, LAST.evolve, on_partial=lambda _: 500)
    assert states(db, stream, resumed, url=url, last=True) == ([500, -1], False)


def test_a_repeated_command_takes_no_second_number(db: Firn, name: str, stream: str) -> None:
    for id in ("a", "b", "a"):
        db.decide(
            stream, LAST, lambda n: [NewEvent(stream, "A", {"n": n + 1})], last=True, command_id=name + id
        )
    assert [event.data["n"] for event in db.read(stream)] == [1, 2]


@pytest.mark.parametrize("by", ["fold", "stream", "query"])
def test_the_work_does_not_grow_with_the_stream(db: Firn, url: str, name: str, stream: str, by: str) -> None:
    fill(db, stream, 2500)
    answers: list[tuple[str, int]] = []

    def record(response: httpx.Response) -> None:
        answers.append((response.url.path, len(firn.loads(response.read()).get("events", ()))))

    with httpx.Client(trust_env=False, event_hooks={"response": [record]}) as network:
        mocked(network.send, url, 30).decide(
            Query(tags=stream) if by == "query" else stream,
            LAST,
            lambda _: [NewEvent(stream, "A")],
            fold=name if by == "fold" else None,
            last=by != "fold",
        )
    load = ("/v1/state", 0) if by == "fold" else ("/v1/events", 1)
    assert [answer for answer in answers if answer[0] != "/v1/cluster"] == [load, ("/v1/append", 0)]


def test_options_that_do_not_go_together(db: Firn) -> None:
    slips: list[tuple[Any, Any, Any]] = [
        (Query(tags="a"), LAST, {"fold": "f"}),
        ("a-1", LAST, {"fold": "f", "last": True}),
        ("a-1", LAST, {"fold": ""}),
        ("a-1", LAST, {"into": Count}),
        ("a-1", Decider(0), {}),
    ]
    for target, decider, options in slips:
        with pytest.raises((TypeError, ValueError), match="fold"):
            db.decide(target, decider, lambda _: [], **options)

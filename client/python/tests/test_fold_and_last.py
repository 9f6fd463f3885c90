"""Decisions that start from a declared fold or from the last event."""

from dataclasses import dataclass
from typing import Any, assert_type

import httpx
import pydantic
import pytest
from cluster import until
from commands import command
from mocks import mocked

import firn
from firn import Decider, Firn, Fold, NewEvent, Query, Revision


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
    db: Any, stream: str, decider: Any, url: str, target: Any = None, **options: Any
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
    fold = assert_type(Fold(name, into=Count), Fold[Count])
    assert states(either, stream, fold, url) == ([Count(0), Count(1)], False)
    assert states(either, stream, fold, url) == ([Count(2), Count(3)], False)
    either.delete(stream)
    assert states(either, stream, fold, url) == ([Count(0), Count(1)], False)
    assert states(either, stream, assert_type(Fold(name), Fold[Any]), url)[0] == [{"n": 2}, {"n": 3}]


def test_a_new_or_deleted_stream_has_the_initial_state_of_the_fold(db: Firn, url: str, name: str) -> None:
    db.declare_fold(name, {"fold": name, "category": name, "initial": {"n": 100}, "on": {"*": ".n += 1"}})
    for _ in range(2):
        assert states(db, f"{name}-1", Fold(name, into=Count), url) == ([Count(100), Count(101)], False)
        db.delete(f"{name}-1")


class CountModel(pydantic.BaseModel):
    count: int = pydantic.Field(0, alias="n")


class Counts(pydantic.BaseModel):
    models: list[CountModel]
    plain: dict[str, Count]


@pytest.mark.parametrize(
    ("into", "initial", "pointer"),
    [
        (Count, {}, "/n"),
        (CountModel, {}, "/n"),
        (dict[str, Count | None], {"a": {}}, "/a/n"),
        (Counts, {"models": [{"n": 1}, {}], "plain": {}}, "/models/1/n"),
        (Counts, {"models": [], "plain": {"a": {}}}, "/plain/a/n"),
    ],
)
def test_a_state_never_gets_a_default(db: Firn, name: str, into: Any, initial: Any, pointer: str) -> None:
    db.declare_fold(name, {"fold": name, "category": name, "initial": initial, "on": {"Misspelt": ".n = 1"}})
    fill(db, f"{name}-1", 1)
    calls: list[Any] = [
        lambda: db.state(f"{name}-1", into=into),
        lambda: db.decide(f"{name}-1", Fold(name, into=into), lambda _: []),
        lambda: db.decide(f"{name}-new", Fold(name, into=into), lambda _: []),
    ]
    for call in calls:
        with pytest.raises(firn.DecodeError, match=r"missing; .*initial.*optional") as raised:
            call()
        assert raised.value.field == pointer


@pytest.mark.parametrize("record", [dataclass, pydantic.dataclasses.dataclass])
def test_an_optional_field_of_a_state_may_be_absent(db: Firn, stream: str, record: Any) -> None:
    class Noted:
        n: int
        note: str | None
        limit: int | None = 5

    fill(db, stream, 1)
    assert vars(db.state(stream, into=record(Noted)).state) == {"n": 1, "note": None, "limit": None}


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
        assert [(s.revision, s.whole, s.partial) for s in db.snapshots(stream)] == [(99, True, False)]
    db.truncate(stream, before=Revision(before))
    fold = Fold(name, into=Count, on_partial=lambda state: state)
    assert states(db, stream, fold, url) == ([Count(n), Count(n + 1)], partial)
    if partial:
        with pytest.warns(firn.FirnWarning, match="truncated"):
            db.decide(stream, Fold(name), lambda _: [])


def test_a_missing_or_failing_fold_decides_nothing(db: Firn, name: str, stream: str) -> None:
    def decide(fold: Fold, **options: Any) -> firn.Appended:
        return db.decide(stream, fold, lambda _: [NewEvent(stream, "Bad")], **options)

    with pytest.raises(firn.NotFoundError, match="no fold"):
        decide(Fold("misspelt"))
    fill(db, stream, 1)
    with pytest.raises(firn.DecodeError, match=f"'{stream}' at revision 0, by the fold {name}.*/n"):
        decide(Fold(name, into=dict[str, str]))
    decide(Fold(name), command_id=name)
    assert decide(Fold(name), command_id=name).repeated
    with pytest.raises(firn.ProgramError):
        decide(Fold(name))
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
    fill(db, stream, 20)
    answers: list[tuple[str, int]] = []

    def record(response: httpx.Response) -> None:
        answers.append((response.url.path, len(firn.loads(response.read()).get("events", ()))))

    with httpx.Client(trust_env=False, event_hooks={"response": [record]}) as network:
        mocked(network.send, url, 30).decide(
            Query(tags=stream) if by == "query" else stream,
            Fold(name) if by == "fold" else LAST,
            lambda _: [NewEvent(stream, "A")],
            last=by != "fold",
        )
    load = ("/v1/state", 0) if by == "fold" else ("/v1/events", 1)
    assert [answer for answer in answers if answer[0] != "/v1/cluster"] == [load, ("/v1/append", 0)]


def test_options_that_do_not_go_together(db: Firn) -> None:
    with pytest.raises(ValueError, match="with a query or last"):
        db.decide(Query(tags="a"), Fold("f"), lambda _: [])
    with pytest.raises(ValueError, match="with a query or last"):
        db.decide("a-1", Fold("f"), lambda _: [], last=True)
    with pytest.raises(ValueError, match="name of a declared fold"):
        Fold("")


def test_a_retry_is_warned_of_unchecked_events_again(db: Firn, name: str) -> None:
    def draw(_: int) -> list[NewEvent]:
        return [NewEvent(f"ticket-{name}", "Drawn", tags=[f"{name}:1"])]

    db.append(NewEvent(f"{name}-1", "Drawn", tags=[f"{name}:1"]))
    db.erase(stream=f"{name}-1")
    decider, query = Decider(0, lambda n, _: n + 1), Query(tags=f"{name}:1")
    for repeated in (False, True):
        with pytest.warns(firn.FirnWarning, match="could not check"):
            assert db.decide(query, decider, draw, command_id=name, last=True).repeated == repeated


def test_a_match_that_reappears_during_the_decision(db: Firn, name: str) -> None:
    seen: list[int] = []

    def draw(last: int) -> list[NewEvent]:
        seen.append(last)
        db.set_limits(name)
        return [NewEvent(name, "Drawn", last + 1, tags=[name])]

    db.append(NewEvent(name, "Drawn", 7, tags=[name]), NewEvent(name, "Called"))
    db.set_limits(name, max_count=1)
    db.decide(Query(tags=name), Decider(0, lambda _, event: event.data), draw, last=True)
    assert seen == [0, 7]

"""Typed events in each call. mypy checks the static types here."""

from dataclasses import dataclass, replace
from datetime import timedelta
from decimal import Decimal
from typing import Any, assert_never, assert_type

import httpx
import pydantic
import pytest
from workers import work

import firn
from firn import Decider, Delivery, ErasedData, Event, Firn, NewEvent, Query, UnknownType
from firn.testing import given


@firn.event("Issued", schema=2)
@dataclass(frozen=True)
class Issued:
    cents: int


@firn.event("Issued")
@dataclass(frozen=True)
class IssuedV1:
    euros: int


@firn.event("Paid")
class Paid(pydantic.BaseModel):
    amount: Decimal


@firn.event("Late")
@dataclass(frozen=True)
class Late:
    pass


@firn.event("Joined")
@dataclass(frozen=True)
class Joined:
    name: str = "nobody"


Invoice = Issued | Paid | Late
PAID = Paid(amount=Decimal("0.10"))
TO_CENTS = {"type": "Issued", "from": 1, "to": 2, "jq": "{cents: (.euros * 100)}"}


def evolve(owed: Decimal, event: Event[Invoice]) -> Decimal:
    match event.data:
        case Issued(cents):
            return Decimal(cents) / 100
        case Paid(amount=amount):
            return owed - amount
        case Late():
            return owed
        case other:
            assert_never(other)


OWED = Decider(Decimal(0), evolve, events=Invoice)


def pay(owed: Decimal) -> list[NewEvent]:
    return [NewEvent("paid-1", Paid(amount=owed))]


def test_static_types(db: Firn, url: str, name: str) -> None:
    stream = db.append(NewEvent(f"{name}-1", Issued(1))).streams.popitem()[0]
    assert_type(OWED, Decider[Decimal, Invoice])
    assert_type(next(db.read(stream)), Event[Any])
    assert_type(next(db.read(stream, events=Issued | Paid)).data, Issued | Paid)
    assert_type(db.state(stream).state, Any)
    assert assert_type(db.state(stream, into=Issued).state, Issued) == Issued(1)
    item = next(db.follow(stream, events=Invoice))
    assert isinstance(item, Event) and assert_type(item.data, Invoice) == Issued(1)
    Decider(Decimal(0), evolve, events=Invoice | Joined)  # type: ignore[arg-type]  # evolve lacks a class

    async def unused(db: firn.AsyncFirn) -> None:
        assert_type((await anext(db.read(events=Invoice))).data, Invoice)
        assert_type((await anext(db.read())).data, Any)


def test_each_call_takes_and_gives_instances(either: Any, name: str) -> None:
    stream = f"{name}-1"
    late = firn.SetSchedule(name, "now", [NewEvent(stream, Late(), unless_has=Paid)])
    either.append(NewEvent(stream, Issued(30)), late)
    followed = (item.data for item in either.follow(stream, events=Invoice) if isinstance(item, Event))
    assert [next(followed), next(followed)] == [Issued(30), Late()]
    followed.close()

    either.append(NewEvent(stream, PAID))
    either.decide(stream, OWED, lambda owed: [NewEvent(stream, Paid(amount=owed))])
    payments = either.read(stream, query=Query(types=Paid), events=Paid)
    assert [str(event.data.amount) for event in payments] == ["0.10", "0.20"]

    handled: list[Invoice] = []
    either.declare_group(name, stream=stream, query=Query(types=[Issued, "Late"]))
    work(either, name, lambda delivery: handled.append(delivery.event.data), 2, events=Invoice)
    assert handled == [Issued(30), Late()]


def test_given() -> None:
    history = NewEvent("a-1", Issued(30)), NewEvent("a-1", "Paid", {"amount": "0.20"})
    given(OWED, *history).when(pay).then(NewEvent("paid-1", PAID))


def test_a_new_event_is_not_upcast_again(db: Firn, name: str) -> None:
    db.declare_upcaster(name, {"upcaster": name, "category": name, "steps": [TO_CENTS]})
    new = NewEvent(f"{name}-1", Issued(1990))
    db.append(NewEvent(f"{name}-1", IssuedV1(20)), new, replace(new, tags=["copy"]))
    db.append(*(NewEvent(f"{name}-2", e.type, e.data) for e in db.read(f"{name}-1", events=Issued)))
    for stream in (f"{name}-1", f"{name}-2"):
        assert [e.data.cents for e in db.read(stream, events=Issued)] == [2000, 1990, 1990]
    stored = db.read(f"{name}-1", raw=True, limit=2, events=IssuedV1 | Issued)
    assert [(e.schema, e.data) for e in stored] == [(0, IssuedV1(20)), (2, Issued(1990))]


@pytest.mark.parametrize(("nothing", "paid", "late"), [(None, None, None), ({}, 1, None), (None, None, 1)])
def test_an_untyped_append_is_recognised_after_the_switch(
    db: Firn, name: str, nothing: Any, paid: int | None, late: int | None
) -> None:
    stream, later = f"{name}-1", timedelta(days=1)
    first = db.append(
        NewEvent(stream, "Issued", {"cents": 1}, schema=2),
        NewEvent(stream, "Paid", {"amount": PAID.amount}, schema=paid),
        firn.SetSchedule(name, later, [NewEvent(stream, "Late", nothing, schema=late)]),
        command_id=name,
    )
    schedule = firn.SetSchedule(name, later, [NewEvent(stream, Late())])
    again = db.append(NewEvent(stream, Issued(1)), NewEvent(stream, PAID), schedule, command_id=name)
    assert again == replace(first, repeated=True)


def test_a_hidden_untyped_append_is_recognised(db: Firn, name: str) -> None:
    stream = f"{name}-1"
    db.append(NewEvent(stream, "Late", schema=1), command_id=name)
    db.truncate(stream, before=firn.Revision(1))
    assert db.append(NewEvent(stream, Late()), command_id=name).repeated
    with pytest.raises(firn.IdReusedError):
        db.append(NewEvent(stream, "Late", {}, schema=1), command_id=name)


def test_other_content_is_id_reused_also_under_a_schema(db: Firn, name: str) -> None:
    db.declare_schema(name, {"type": "Late", "version": 1, "category": name, "schema": {"type": "object"}})
    late = NewEvent(f"{name}-1", Late())
    db.append(late, NewEvent(f"{name}-1", Issued(1)), command_id=name)
    with pytest.raises(firn.IdReusedError):
        db.append(late, NewEvent(f"{name}-1", Issued(2)), command_id=name)


def test_types_are_names_classes_or_unions() -> None:
    assert Query(types=Issued | Paid) == Query(types=[Issued, "Paid"]) == Query(types=["Issued", "Paid"])
    assert Query(types=IssuedV1 | Issued) == Query(types="Issued")


def test_annotations_that_cannot_be_resolved_are_no_error() -> None:
    def count(n: int, event: Event) -> int:
        return n + 1

    count.__annotations__["event"] = "firn.Gone"
    assert given(Decider(0, count), NewEvent("a-1", "A")).state == 1


def test_a_class_without_fields_can_be_upcast_later(db: Firn, name: str) -> None:
    db.append(NewEvent(f"{name}-1", Late()))
    step = {"type": "Late", "from": 1, "to": 2, "default": {"/level": 1}}
    db.declare_upcaster(name, {"upcaster": name, "category": name, "steps": [step]})
    assert next(db.read(f"{name}-1")).data == {"level": 1}


def test_another_version_or_type_is_an_error(db: Firn, name: str) -> None:
    old, new, other = (f"{name}-{i}" for i in range(3))
    db.append(NewEvent(old, "Issued", {"cents": 1}), NewEvent(new, "Issued", {"cents": 1}, schema=3))
    db.append(NewEvent(other, "Voided", {"a": 1}))
    for stream, text in ((old, "version 1, but Issued is version 2; add an upcaster"), (new, "update this")):
        with pytest.raises(firn.DecodeError, match=f"Issued at revision 0 of '{stream}'.*{text}"):
            next(db.read(stream, events=Invoice | UnknownType))
    with pytest.raises(firn.DecodeError, match=r"Voided .* has no class"):
        db.decide(other, OWED, pay)
    assert next(db.read(other, events=Invoice | UnknownType)).data == UnknownType({"a": 1})


def test_an_event_with_a_fault_never_becomes_an_instance(db: Firn, name: str) -> None:
    db.append(NewEvent(f"{name}-1", "Issued", {"euros": 1}))
    failing = {"upcaster": name, "category": name, "steps": [TO_CENTS | {"jq": "error"}]}
    db.declare_upcaster(name, failing, accept=f"events:category/{name}")
    for call in (db.read, db.follow):
        with pytest.raises(firn.ProgramError, match=f"{name}-1.*not be upcast"):
            next(call(f"{name}-1", events=IssuedV1 | UnknownType))


def test_a_worker_does_not_pass_what_it_cannot_read(either: Any, url: str, name: str) -> None:
    either.append(NewEvent(f"{name}-1", "Paid", {"amount": "much"}), NewEvent(f"{name}-2", PAID))
    either.declare_group(name, category=name, max_attempts=1)
    handled: list[Paid] = []
    work(either, name, lambda delivery: handled.append(delivery.event.data), events=Paid)
    assert handled == [PAID] and either.wait_for_group(name) == 1
    assert "does not match Paid: /amount" in httpx.get(f"{url}/v1/groups/{name}/parked").text


@pytest.mark.parametrize(
    ("rule", "data"),
    [
        ({"replace": {"/name": ""}}, Joined("")),
        ({"replace": {"/name": None}}, ErasedData({"name": None})),
        ({"data": "all"}, ErasedData({})),
    ],
)
def test_erased_events(db: Firn, name: str, rule: dict[str, Any], data: object) -> None:
    personal = [{"type": "Joined", "subject": name} | rule]
    db.declare_upcaster(name, {"upcaster": name, "category": name, "personal": personal})
    db.append(NewEvent(f"{name}-1", Joined("Ann"), tags=[f"{name}:1"]))
    db.erase(subject=f"{name}:1")
    (event,) = db.read(f"{name}-1", events=Joined | ErasedData)
    assert (event.data, event.erased) == (data, True)
    if isinstance(data, ErasedData):
        with pytest.raises(firn.DecodeError, match="it was erased"):
            next(db.read(f"{name}-1", events=Joined))


def test_two_contexts_may_use_one_name_but_one_reader_may_not(db: Firn, name: str) -> None:
    @firn.event("Paid")
    @dataclass
    class Salary:
        month: int

    db.append(NewEvent(f"{name}-1", Salary(3)), NewEvent(f"{name}-2", PAID))
    assert next(db.read(f"{name}-1", events=Salary)).data == Salary(3)
    assert next(db.read(f"{name}-2", events=Paid)).data == PAID
    with pytest.raises(TypeError, match="are both Paid in version 1"):
        next(db.read(events=Salary | Paid))


def test_slips_say_what_to_do(db: Firn) -> None:
    class Undeclared(Paid):
        pass

    def handler(delivery: Delivery[Paid]) -> None: ...

    event: Any = firn.event
    slips: list[tuple[Any, str]] = [
        (lambda: NewEvent("a-1", Undeclared(amount=Decimal(1))), "declare it with @firn.event"),
        (lambda: NewEvent("a-1", Late), "pass an instance"),  # type: ignore[arg-type]
        (lambda: NewEvent("a-1", Late(), {}), "omit the third"),
        (lambda: NewEvent("a-1", Issued(1), schema=1), "declared as Issued in version 2"),
        (lambda: NewEvent("a-1", "Other", PAID), "declared as Paid"),
        (lambda: db.append(PAID), "needs a stream"),  # type: ignore[arg-type]
        (lambda: next(db.read(events=[Late])), "pass a union"),  # type: ignore[arg-type]
        (lambda: event(Late), "has no name"),
        (lambda: event("A", schema=0), "use 1 or higher"),
        (lambda: event("A")(Late), "declared twice"),
        (lambda: event("A")(type("Plain", (), {})), "above @dataclass"),
        (lambda: Decider(Decimal(0), evolve), "pass their classes as events="),
        (lambda: db.work("none", handler), "pass their classes as events="),
    ]
    for slip, advice in slips:
        with pytest.raises((TypeError, ValueError), match=advice):
            slip()


def test_a_second_version_changes_no_selection(db: Firn, name: str) -> None:
    db.declare_group(name, query=firn.Query(types=[IssuedV1, Paid]))
    db.declare_group(name, query=firn.Query(types=[IssuedV1, Issued, Paid]))
    db.declare_group(name, query=firn.Query(types=[IssuedV1 | Issued, Paid]))
    # An earlier release named the type once for each class.
    db.declare_group(f"{name}2", query=firn.Query(types=["Issued", "Issued"]))
    db.declare_group(f"{name}2", query=firn.Query(types=[IssuedV1, Issued]))

"""What client/scenarios/commands.json cannot say: fingerprints, users and erasures."""

import json
import subprocess
from collections.abc import Callable
from copy import copy
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from functools import reduce
from operator import or_
from pathlib import Path
from typing import Any
from uuid import UUID

import httpx
import pydantic
import pytest
from mocks import mocked

import firn
from firn import Firn, NewEvent, Query
from firn._fingerprint import input_fingerprint, target_fingerprint
from firn.testing import binary

VECTORS = json.loads((Path(__file__).parents[2] / "scenarios/vectors/fingerprints.json").read_bytes())
COMMAND = UUID(VECTORS["command"])
COUNT = firn.Decider(0, lambda n, _: n + 1)


def withdraw(db: Firn, stream: str, command_id: str, **options: Any) -> firn.Appended:
    return db.decide(
        stream, COUNT, lambda _: [NewEvent(stream, "Withdrawn")], command_id=command_id, **options
    )


def test_fingerprint_vectors() -> None:
    for vector in VECTORS["targets"]:
        target = vector.get("stream") or reduce(or_, (Query(**item) for item in vector["query"]))
        got = target_fingerprint(COMMAND, target, vector.get("category"), vector.get("prefix"))
        assert str(got) == vector["fingerprint"], vector
    for vector in VECTORS["inputs"]:
        for text in vector["json"]:
            assert str(input_fingerprint(COMMAND, firn.loads(text))) == vector["fingerprint"], text


def test_an_input_is_its_json_value() -> None:
    @dataclass
    class Record:
        amount: Decimal
        at: datetime

    class Model(pydantic.BaseModel):
        at: datetime
        amount: float

    class Aliased(pydantic.BaseModel):
        at: datetime
        total: float = pydantic.Field(serialization_alias="amount")

    at = datetime(2026, 3, 1, 14, tzinfo=timezone(timedelta(hours=2)))
    inputs = [
        Record(Decimal("0.10"), at),
        Model(at=at, amount=0.1),
        Aliased(at=at, total=0.1),
        {"at": "2026-03-01T12:00:00Z", "amount": 0.1},
    ]
    assert len({input_fingerprint(COMMAND, value) for value in inputs}) == 1


def test_an_input_that_cannot_be_compared_is_refused(db: Firn, name: str) -> None:
    class Login(pydantic.BaseModel):
        password: pydantic.SecretStr

    class Payment(pydantic.BaseModel):
        amount: int

    class Transfer(Payment):
        iban: str

    class Order(pydantic.BaseModel):
        payment: Payment

    class Money(pydantic.BaseModel):
        currency: str = "EUR"
        _cents: int = 10

    without_iban = Order(payment=Transfer(amount=1, iban="DE1"))
    for value in (Login(password=pydantic.SecretStr("s")), without_iban, Money(), object(), float("nan")):
        with pytest.raises(ValueError, match="input cannot be compared"):
            withdraw(db, f"{name}-1", name, command_input=value)
    with pytest.raises(ValueError, match="without a command_id"):
        db.decide(f"{name}-1", COUNT, lambda _: [], command_input=1)


def test_readers_see_no_mark_and_an_erasure_removes_it(db: Firn, name: str) -> None:
    rule = {"type": "Came", "subject": name, "replace": {"/name": ""}}
    db.declare_upcaster(name, {"upcaster": name, "category": name, "personal": [rule]})

    def come(guest: str) -> firn.Appended:
        event = NewEvent(f"{name}-1", "Came", {"name": guest}, tags=[f"{name}:1"])
        return db.decide(f"{name}-1", COUNT, lambda _: [event], command_id=name, command_input=guest)

    first = come("Ann")
    assert [(event.metadata, event.tags) for event in db.read(f"{name}-1")] == [(None, (f"{name}:1",))]
    with pytest.raises(firn.IdReusedError, match="with other input"):
        come("Bob")
    db.erase(subject=f"{name}:1")
    for guess in ("Ann", "Bob"):
        with pytest.warns(firn.FirnWarning, match="without comparing its input"):
            assert come(guess).position == first.position


def test_last_refuses_after_expiry_unless_the_decider_chooses(db: Firn, name: str) -> None:
    def draw(on_partial: Callable[[int], int] | None = None) -> firn.Appended:
        last = firn.Decider[int](0, lambda _, event: int(event.data), on_partial)
        return db.decide(
            Query(tags=name),
            last,
            lambda n: [NewEvent(f"{name}-{n + 1}", "N", n + 1, tags=[name])],
            last=True,
        )

    db.set_limits(category=name, max_count=1)
    draw()
    draw()
    db.append(NewEvent(f"{name}-2", "Other"))
    with pytest.raises(firn.ProgramError, match="has expired"):
        draw()
    done = draw(lambda _: 10)
    assert done.partial and list(done.streams) == [f"{name}-11"]


def test_a_command_may_move_from_append_to_decide(db: Firn, name: str) -> None:
    first = db.append(NewEvent(f"{name}-1", "Withdrawn"), command_id=name)
    assert withdraw(db, f"{name}-1", name).position == first.position
    with pytest.raises(firn.IdReusedError, match="by a plain append"):
        withdraw(db, f"{name}-2", name)


def test_last_refuses_after_the_scavenge_of_expired_events(db: Firn, url: str, name: str) -> None:
    db.set_limits(category=name, max_count=1)
    db.append(NewEvent(f"{name}-1", "N", 1, tags=[name]), NewEvent(f"{name}-1", "Other"))
    port = int(url.rpartition(":")[2]) - 20  # see firn up --help
    subprocess.run([binary(), "scavenge", f"--addr=127.0.0.1:{port}"], check=True)
    with pytest.raises(firn.ProgramError, match="scavenged or erased from stream"):
        db.decide(Query(tags=name), COUNT, lambda _: [NewEvent(f"{name}-2", "N", 1, tags=[name])], last=True)


def test_last_warns_of_events_that_it_could_not_check(db: Firn, url: str, name: str) -> None:
    def issue(stream: str) -> None:
        db.decide(Query(tags=name), COUNT, lambda _: [NewEvent(stream, "N", tags=[name])], last=True)

    issue(f"{name}-1")
    db.append(NewEvent(f"{name}-2", "N", tags=[name]))
    db.delete(f"{name}-2")
    port = int(url.rpartition(":")[2]) - 20
    subprocess.run([binary(), "scavenge", f"--addr=127.0.0.1:{port}"], check=True)
    with pytest.warns(firn.FirnWarning, match=f'streams such as "{name}-2"'):
        issue(f"{name}-3")


def test_the_input_of_a_schedule_change_without_a_mark_is_unchecked(db: Firn, name: str) -> None:
    change = firn.CancelSchedule(name)
    db.append(change, command_id=name)
    with pytest.warns(firn.FirnWarning, match="without comparing its input"):
        assert db.decide(f"{name}-1", COUNT, lambda _: [change], command_id=name, command_input=1).repeated


def test_a_constraints_refusal_is_typed_and_sent_once(db: Firn, url: str, name: str) -> None:
    rules = {"initial": {"n": 0}, "on": {"A": ".n -= 1"}, "constraints": {"positive": ".n >= 0"}}
    db.declare_fold(name, {"fold": name, "category": name, **rules})
    stream, paths = f"{name}-1", list[str]()

    def node(request: httpx.Request) -> httpx.Response:
        paths.append(request.url.path)
        with httpx.Client(trust_env=False) as http:
            return http.send(request)

    with pytest.raises(firn.InvalidError) as raised:
        mocked(node, url, 30).decide(stream, COUNT, lambda _: [NewEvent(stream, "A")], command_id=name)
    refusal = copy(raised.value)
    assert isinstance(refusal, firn.ConstraintError)
    assert refusal.constraint == firn.FailedConstraint("positive", name, stream, 0)
    assert paths.count("/v1/append") == 1

"""Slips are named, and correct programs are met with silence."""

import json
import logging
import threading
from dataclasses import dataclass, make_dataclass
from pathlib import Path
from typing import Any, NamedTuple
from uuid import UUID

import pydantic
import pytest

import firn
from firn import Firn, NewEvent
from firn._fingerprint import input_forms
from firn._spelling import are_alike

VECTORS = Path(__file__).parents[2] / "scenarios/vectors"
INPUT_VECTORS = json.loads((VECTORS / "inputs.json").read_bytes())
COUNT = firn.Decider(0, lambda n, _: n + 1)

pytestmark = pytest.mark.filterwarnings("error::firn.FirnWarning")


@firn.event("Deposit")
@dataclass
class Deposit:
    amount: int


@firn.event("Withdraw")
class Withdraw(pydantic.BaseModel):
    amount: int


@firn.event("Transfer")
@dataclass
class Transfer:
    first: Deposit


@firn.event("Batch")
@dataclass
class Batch:
    steps: list[Deposit | Withdraw]


class Subclass(Deposit):
    pass


BOTH: list[Deposit | Withdraw] = [Deposit(10), Withdraw(amount=10)]
INPUTS = {
    "plain": {"amount": 10},
    "spelt": {"Deposit": {"amount": 10}},
    "deposit": Deposit(10),
    "withdraw": Withdraw(amount=10),
    "undeclared deposit": make_dataclass("Deposit", ["amount"])(10),
    "undeclared withdraw": make_dataclass("Withdraw", ["amount"])(10),
    "list": BOTH,
    "map": {"step": Withdraw(amount=10)},
    "transfer": Transfer(Deposit(10)),
    "batch": Batch(BOTH),
}


def test_input_vectors() -> None:
    command = UUID(INPUT_VECTORS["command"])
    for vector in INPUT_VECTORS["inputs"]:
        forms = input_forms(command, INPUTS[vector["input"]])
        for form in ("fingerprint", "named", "unnamed"):
            assert str(getattr(forms, form)) == vector[form], vector


def test_each_class_is_another_input() -> None:
    class Hold(NamedTuple):
        amount: int

    class Model(pydantic.BaseModel):
        step: Deposit | Withdraw

    inputs = [Deposit(10), Subclass(10), Transfer(Deposit(10)), Transfer(Subclass(10)), Hold(10), [10]]
    inputs += [Model(step=step) for step in BOTH]
    assert len({input_forms(UUID(int=1), value).fingerprint for value in inputs}) == len(inputs)


@pytest.mark.parametrize("vector", INPUT_VECTORS["retries"], ids=str)
def test_retry_vectors(db: Firn, name: str, vector: dict[str, str]) -> None:
    def decide(which: str) -> firn.Appended:
        event = NewEvent(name, "Withdrawn" if which.endswith("withdraw") else "Deposited")
        return db.decide(name, COUNT, lambda _: [event], command_id=name, command_input=INPUTS[which])

    decide(vector["first"])
    if vector["want"] == "retry":
        assert decide(vector["then"]).repeated
    elif vector["want"] == "assumed":
        with pytest.warns(firn.FirnWarning, match="without the class"):
            assert decide(vector["then"]).repeated
    else:
        with pytest.raises(firn.IdReusedError, match="other input"):
            decide(vector["then"])


def test_the_error_says_if_only_the_class_differs(db: Firn, name: str) -> None:
    def decide(value: object) -> None:
        db.decide(name, COUNT, lambda _: [NewEvent(name, "Posted")], command_id=name, command_input=value)

    decide(Deposit(10))
    with pytest.raises(firn.IdReusedError, match="Only the input's class differs"):
        decide(Subclass(10))
    with pytest.raises(firn.IdReusedError, match=r"for a new command$"):
        decide(Deposit(11))


def test_field_vectors() -> None:
    for kind, pairs in json.loads((VECTORS / "fields.json").read_bytes()).items():
        for a, b in pairs:
            assert are_alike(a, b) == are_alike(b, a) == (kind == "alike"), (a, b)


@dataclass
class Line:
    cents: int
    limit: int | None = None


@dataclass
class TaxedLine:
    cents: int
    tax: int


@dataclass
class Order:
    lines: list[Line | TaxedLine]


class OrderModel(pydantic.BaseModel):
    lines: list[Line]


@pytest.mark.parametrize("into", [Order, OrderModel])
def test_a_state_may_have_new_fields(db: Firn, name: str, into: Any) -> None:
    def line(**fields: int) -> Any:
        db.append(NewEvent(name, "Set", {"why": "late", "lines": [fields]}))
        return db.state(name, into=into).state.lines[0]

    assert line(cents=5, note=1) == Line(5, None)
    assert line(cents=5, tax=1, note=1) == (TaxedLine(5, 1) if into is Order else Line(5, None))
    with pytest.raises(firn.DecodeError, match="limt: Line has no such field, but has limit"):
        line(cents=5, limt=1)
    with pytest.raises(firn.DecodeError, match="/lines/0/cents"):
        line(amount=5)


def test_state_or_initial(db: Firn, name: str) -> None:
    db.declare_fold(name, f"{{fold: {name}, category: {name}, initial: {{n: 10}}, on: {{Sold: .n -= 1}}}}")
    before = db.head()
    db.append(*(NewEvent(f"{name}-{i}", "Sold") for i in (1, 2, 3)))
    db.delete(f"{name}-2")
    db.tombstone(f"{name}-3")
    assert [db.state(f"{name}-{i}", or_initial=True).state["n"] for i in (1, 2, 9)] == [9, 10, 10]
    assert db.state(f"{name}-1", at=before, or_initial=True).revision is None
    with pytest.raises(firn.TombstonedError):
        db.state(f"{name}-3", or_initial=True)
    with pytest.raises(firn.NotFoundError, match="saets"):
        db.state(f"{name}-9", fold="saets", or_initial=True)
    with pytest.raises(firn.NotFoundError):
        db.state(f"{name}-9")


def test_not_now_spends_no_attempt(db: Firn, name: str, caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.INFO, "firn")
    db.declare_group(name, category=name, max_attempts=1)
    db.append(NewEvent(f"{name}-1", "Fax"))
    attempts, stop = [], threading.Event()

    def handle(delivery: firn.Delivery) -> None:
        attempts.append(delivery.attempt)
        if len(attempts) < 3:
            raise firn.NotNow(0.001, "busy")
        stop.set()

    db.work(name, handle, stop=stop)
    assert attempts == [1, 1, 1]
    assert [(record.levelname, record.exc_info) for record in caplog.records] == [("INFO", None)] * 2

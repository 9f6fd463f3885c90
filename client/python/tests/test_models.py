"""The models of `firn types --pydantic`, as requests of FastAPI and as events.

models.py is what it makes of client/scenarios/types.
"""

import pickle
import subprocess
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import models
import pytest
from fastapi import FastAPI
from fastapi.routing import APIRoute
from fastapi.testclient import TestClient
from pydantic import ValidationError

import firn
from firn import Firn, NewEvent
from firn.fastapi import ExactRoute
from firn.testing import binary, start_firn

DEFINITIONS = Path(__file__).parents[2] / "scenarios" / "types"
FIELDS = {
    "id": '"0A000000-0000-0000-0000-000000000001"',
    "from": '"ann"',
    "date": '"2026-03-01"',
    "at": '"2026-03-01T12:00:00.123456789+01:00"',
    "total": '{"amount":19.90,"currency":"EUR"}',
    "lines": "[]",
    "payment": '{"kind":"card","number":9007199254740993}',
    "note": "null",
}


def placed(**changes: str) -> str:
    return "{" + ",".join(f'"{name}":{text}' for name, text in (FIELDS | changes).items()) + "}"


def total(amount: str) -> str:
    return placed(total=f'{{"amount":{amount},"currency":"EUR"}}')


@pytest.fixture(scope="module")
def shop() -> Iterator[Firn]:
    with start_firn(DEFINITIONS) as server:
        yield server.db


def service(db: Firn, route: type[APIRoute] = ExactRoute) -> TestClient:
    app = FastAPI()
    app.router.route_class = route

    @app.post("/orders/{id}")
    def place(id: str, event: models.Placed) -> None:
        db.append(NewEvent(f"order-{id}", event))

    @app.post("/contacts/{id}")
    def change(id: str, event: models.Changed) -> models.Changed:
        db.append(NewEvent(f"contact-{id}", event))
        return event

    return TestClient(app, headers={"Content-Type": "application/json"})


def test_the_module_is_up_to_date() -> None:
    command = ["types", str(DEFINITIONS), "--out", models.__file__, "--pydantic", "--check"]
    subprocess.run([binary(), *command], check=True)


def test_a_request_is_stored_as_it_was_sent(shop: Firn) -> None:
    body = total("1.000000000000000001")
    service(shop).post("/orders/exact", content=body).raise_for_status()
    assert firn.dumps(next(shop.read("order-exact")).data) == body
    [event] = shop.read("order-exact", events=models.OrderEvent)
    assert event.data == models.Placed.model_validate_json(body)
    assert shop.state("order-exact", fold=models.Folds.order_total).state.from_ == "ann"
    [row] = shop.rows(models.orders_from(from_=["ann"], since=None, least=Decimal(1)))
    assert row.total == Decimal("1.000000000000000001")


def test_without_the_route_no_long_number_is_rounded(shop: Firn) -> None:
    plain = service(shop, APIRoute)
    for amount in "12345678901234.567", "100000000000000000.01":
        refusal = plain.post("/orders/long", content=total(amount))
        assert refusal.status_code == 422 and "ExactRoute" in refusal.text
    for amount in "0.1", '"0.12345678901234567890"':
        plain.post("/orders/long", content=total(amount).replace('"ann"', '"bob"')).raise_for_status()
    amounts = [event.data["total"]["amount"] for event in shop.read("order-long")]
    assert amounts == [Decimal("0.1"), Decimal("0.12345678901234567890")]


@pytest.mark.parametrize(
    "body",
    [
        placed(**{"from": '""'}),
        placed(**{"from": '"a b"'}),
        placed(at="20300101"),
        placed(at='"2026-03-01T12:00:00"'),
        placed(payment='{"kind":"card","number":true}'),
        placed(lines='[{"unit-price":{"amount":1,"currency":"EUR"},"weight":-0.5}]'),
        placed(discount="5"),
        placed(proto="5"),
        total("NaN"),
        total("1e9999999999"),
        total('"1e9999999999"'),
    ],
)
def test_a_request_outside_the_schema_is_refused(shop: Firn, body: str) -> None:
    assert service(shop).post("/orders/refused", content=body).status_code in (400, 422)
    with pytest.raises(ValidationError):
        models.Placed.model_validate_json(body)


@pytest.mark.parametrize("body", [{}, {"phone": None}, {"phone": "absent"}, {"anything": [0.5]}])
def test_null_and_no_field_stay_apart(shop: Firn, body: dict[str, Any]) -> None:
    answer = service(shop, APIRoute).post("/contacts/1", json=body).raise_for_status().json()
    assert list(shop.read("contact-1"))[-1].data == body
    assert answer == body


def test_the_openapi_document_has_the_bounds(shop: Firn) -> None:
    document = service(shop).get("/openapi.json")
    sender = document.json()["components"]["schemas"]["Placed"]["properties"]["from"]
    assert sender["minLength"] == 1 and sender["description"].startswith("Ends no comment")
    phone = document.json()["components"]["schemas"]["Changed"]["properties"]["phone"]
    assert phone == {"anyOf": [{"type": "string"}, {"type": "null"}], "title": "Phone"}


def test_the_constructor_takes_the_names_of_attributes() -> None:
    money = models.Money(amount=Decimal("0.10"), currency="EUR")
    line = models.PlacedLinesItem(unit_price=money)
    assert line.model_dump(mode="json") == {"unit-price": {"amount": "0.10", "currency": "EUR"}}


def test_an_event_from_before_a_bound_is_read(db: Firn) -> None:
    db.append(NewEvent("before-1", "Placed", firn.loads(placed(**{"from": '""'}))))
    assert next(db.read("before-1", events=models.Placed)).data.from_ == ""


def test_only_an_unchanged_time_keeps_its_spelling() -> None:
    event = models.Placed.model_validate_json(placed())
    assert type(event.at) is datetime and event.at == datetime(2026, 3, 1, 11, 0, 0, 123456, UTC)
    assert event.at.strftime("%Z") == "UTC+01:00"
    assert FIELDS["at"] in firn.dumps(pickle.loads(pickle.dumps(event)))
    later = event.model_copy(update={"at": event.at + timedelta(hours=1)})
    assert '"2026-03-01T12:00:00.123456Z"' in firn.dumps(later)

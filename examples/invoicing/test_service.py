"""The whole service as the README starts it: a store with users, the API and the worker."""

import json
import os
import socket
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from uuid import uuid4

import httpx
import pytest
from events import InvoiceEvent, ReminderIssued
from rules import numbers_stream

import firn
from firn.testing import binary, temporary_firn

HERE = Path(__file__).parent


@dataclass
class Service:
    firn_url: str
    url: str = ""
    admin: str = ""  # a token

    def create_user(self, name: str, *options: str) -> str:
        port = (httpx.URL(self.firn_url).port or 0) - 20  # as firn up chooses its ports
        env = {"FIRN_ADDR": f"127.0.0.1:{port}", "FIRN_TOKEN": self.admin}
        user = subprocess.check_output([binary(), "user", "create", name, *options], env=env)
        return str(json.loads(user)["token"])

    def tenant(self) -> httpx.Client:
        name = uuid4().hex
        token = self.create_user(
            name, f"--allow=read,append:invoice-{name}-", f"--allow=read,append:numbers-{name}-"
        )
        headers = {"Content-Type": "application/json"}
        return httpx.Client(
            base_url=self.url, auth=(name, token), headers=headers, timeout=60, trust_env=False
        )


@pytest.fixture(scope="module")
def service() -> Iterator[Service]:
    with ExitStack() as stack:
        service = Service(stack.enter_context(temporary_firn(HERE / "definitions")))
        service.admin = service.create_user("boss", "--role=admin")
        listener = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        service.url, fd = f"http://127.0.0.1:{listener.getsockname()[1]}", listener.fileno()

        def start(*args: str, token: str = "") -> None:
            env = os.environ | {"FIRN_URL": service.firn_url, "FIRN_TOKEN": token}
            process = subprocess.Popen([sys.executable, *args], cwd=HERE, env=env, pass_fds=[fd])
            stack.callback(stack.enter_context(process).kill)

        start("-m", "uvicorn", "api:app", f"--fd={fd}")
        start("dunning.py", token=service.create_user("dunning", "--allow=read,append,consume:invoice-"))
        yield service


@pytest.fixture
def acme(service: Service) -> Iterator[httpx.Client]:
    with service.tenant() as client:
        yield client


def order(customer: str = "Café Möwe", due: str = "2099-01-01T00:00:00Z") -> Any:
    seeds, oil = (
        {"article": "seeds", "quantity": 3, "price": "0.10"},
        {"article": "oil", "quantity": 1, "price": "19.99"},
    )
    return {"customer": customer, "due": due, "lines": [seeds, oil]}


def issue(tenant: httpx.Client, **changes: str) -> Any:
    return tenant.put(f"/invoices/{uuid4()}", json=order(**changes)).raise_for_status().json()


def payment(amount: object) -> Any:
    return {"reference": "bank-1", "amount": amount}


def test_the_definitions() -> None:
    subprocess.run([binary(), "test", HERE / "definitions"], check=True)
    types = ["types", HERE / "definitions", "--out", HERE / "events.py", "--pydantic", "--check"]
    subprocess.run([binary(), *map(str, types)], check=True)


def test_numbers_have_no_gaps_in_a_race(acme: httpx.Client) -> None:
    with ThreadPoolExecutor(8) as clerks:
        invoices = clerks.map(issue, [acme] * 8)
    assert sorted(invoice["number"] for invoice in invoices) == list(range(1, 9))


def test_a_repeated_request_takes_no_number(acme: httpx.Client) -> None:
    first = issue(acme)
    assert acme.put(f"/invoices/{first['id']}", json=order()).json() == first
    assert acme.put(f"/invoices/{first['id']}", json=order("Somebody else")).status_code == 409
    assert issue(acme)["number"] == 2


def test_a_payment_counts_once(acme: httpx.Client) -> None:
    path = f"/invoices/{issue(acme)['id']}/payments"
    with ThreadPoolExecutor(4) as banks:
        answers = banks.map(lambda _: acme.post(path, json=payment("0.20")), range(4))
    assert [answer.json()["owed"] for answer in answers] == ["20.09"] * 4
    assert acme.post(path, json=payment("0.30")).status_code == 409
    assert acme.post(f"/invoices/{uuid4()}/payments", json=payment("1")).status_code == 404


@pytest.mark.parametrize(
    "change",
    [
        {"discount": "50%"},
        {"lines": [{"article": "oil", "quantity": 1, "price": "1", "vat": 19}]},
        {"due": 20300101},
        {"due": "2030010100"},
        {"due": "0001-01-01T00:00:00+02:00"},
        {"due": "9999-12-31T23:59:59-05:00"},
        {"customer": "\ud83d"},
        {"\ud83d": 1},
    ],
    ids=ascii,
)
def test_a_careless_order_is_refused(acme: httpx.Client, change: Any) -> None:
    assert acme.put(f"/invoices/{uuid4()}", content=json.dumps(order() | change)).status_code == 422
    assert issue(acme)["number"] == 1


def test_what_a_bank_may_send(acme: httpx.Client) -> None:
    path = f"/invoices/{issue(acme)['id']}/payments"
    for amount in ('5, "currency": "JPY"', "0.001", "1.000000000000000001"):
        assert acme.post(path, content=f'{{"reference": "2027/1", "amount": {amount}}}').status_code == 422
    assert acme.post(path, content='{"reference": "2027/1", "amount": NaN}').status_code == 400
    assert acme.post(path, content='{"reference": "2027/1", "amount": 1.00}').json()["owed"] == "19.29"


def test_requests_after_events_were_removed(service: Service, acme: httpx.Client) -> None:
    kept, deleted, erased = (f"/invoices/{issue(acme)['id']}" for _ in range(3))
    with firn.Firn(service.firn_url, token=service.admin) as db:
        stream = {f"/invoices/{row['id']}": row["_key"] for row in db.sql("SELECT id, _key FROM invoices")}
        db.set_limits(numbers_stream(stream[kept].split("-")[1]), max_count=1)
        db.delete(stream[deleted])
        db.erase(stream=stream[erased])
    assert acme.put(kept, json=order()).json()["number"] == 1
    assert acme.put(deleted, json=order()).status_code == 409
    assert acme.put(erased, json=order()).status_code == 409
    assert acme.post(f"{erased}/payments", json=payment(1)).status_code == 410
    assert issue(acme)["number"] == 4


def test_search_and_pages(acme: httpx.Client) -> None:
    for customer in ("Ölmühle Süd", "École du Nord", "ÖLMÜHLE West", "Olmuhle Ost"):
        issue(acme, customer=customer)
    first = acme.get("/invoices", params={"search": "ölmü", "limit": 2}).json()
    second = acme.get("/invoices", params={"search": "ölmü", "limit": 2, "after": first["next"]}).json()
    assert [invoice["number"] for invoice in first["invoices"] + second["invoices"]] == [1, 3, 4]
    assert second["next"] is None


def test_tenants_see_only_their_own(service: Service, acme: httpx.Client) -> None:
    invoice, _ = issue(acme), issue(acme)
    with service.tenant() as bolt:
        own = issue(bolt)
        assert own["number"] == 1 and bolt.get("/invoices").json()["invoices"] == [own]
        assert bolt.get(f"/invoices/{invoice['id']}").status_code == 404
    assert acme.get("/sales").json() == [
        {"article": "oil", "quantity": 2, "amount": "39.98"},
        {"article": "seeds", "quantity": 6, "amount": "0.60"},
    ]
    assert acme.get("/invoices", auth=("acme", "wrong")).status_code == 401
    other = "acme", service.create_user("other", "--allow=read,append:invoice-other-")
    assert acme.put(f"/invoices/{uuid4()}", json=order(), auth=other).status_code == 403


def test_an_overdue_invoice_gets_a_reminder(service: Service, acme: httpx.Client) -> None:
    path = f"/invoices/{issue(acme, due='2020-01-01T00:00:00Z')['id']}"
    with firn.Firn(service.firn_url, token=service.admin) as db:
        events = (
            item
            for item in db.follow(category="invoice", events=InvoiceEvent)
            if isinstance(item, firn.Event)
        )
        reminder = next(event for event in events if isinstance(event.data, ReminderIssued))
        _, overdue, _ = db.read(reminder.stream)
        assert reminder.causation_id == str(overdue.id)
        assert acme.get(path).json()["reminders"] == 1

        assert db.schedule(f"{reminder.stream}/dunning").state == "pending"
        acme.post(f"{path}/payments", json=payment("20.29")).raise_for_status()
        assert db.schedule(f"{reminder.stream}/dunning").state == "cancelled"

"""The projection, in the PostgreSQL at PGHOST."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from decimal import Decimal
from pathlib import Path
from threading import Event
from uuid import uuid4

import psycopg
import pytest
from events import InvoiceIssued, Line, Order, PaymentReceived
from ledger import LEDGER
from psycopg_pool import ConnectionPool

from firn import Firn, NewEvent
from firn.projection.psycopg import Psycopg
from firn.testing import temporary_firn


@pytest.fixture
def pool() -> Iterator[ConnectionPool]:
    schema = f"test_{uuid4().hex}"
    with psycopg.connect(autocommit=True) as admin:
        admin.execute(f"CREATE SCHEMA {schema}")
        with ConnectionPool(f"options=-csearch_path={schema}", open=True) as pool:
            yield pool
        admin.execute(f"DROP SCHEMA {schema} CASCADE")


def test_amounts_arrive_with_their_digits(pool: ConnectionPool) -> None:
    lines = [Line(article="oil", quantity=3, price=Decimal("19.90"))]
    order = Order(customer="Café Möwe", due=datetime(2099, 1, 1, tzinfo=UTC), lines=lines)
    database, stop = Psycopg(pool), Event()
    with temporary_firn(Path(__file__).parent / "definitions") as url, Firn(url) as db:
        appended = db.append(
            NewEvent("invoice-acme-1", InvoiceIssued(id=uuid4(), number=1, order=order)),
            NewEvent("invoice-acme-1", PaymentReceived(reference="bank-1", amount=Decimal("0.10"))),
        )
        with ThreadPoolExecutor() as threads:
            runner = threads.submit(db.project, LEDGER, database, stop=stop)
            try:
                database.wait_for(LEDGER, appended)
            finally:
                stop.set()
                runner.result()
        issued, paid = db.read("invoice-acme-1")
    with pool.connection() as connection:
        number = "coalesce(data -> 'amount', data #> '{order,lines,0,price}')"
        rows = connection.execute(f"SELECT at, amount::text, {number}::text FROM ledger ORDER BY revision")
        assert rows.fetchall() == [(issued.time, "59.70", "19.90"), (paid.time, "-0.10", "0.10")]

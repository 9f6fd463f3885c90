"""Keeps a table in PostgreSQL of what each invoice is charged and paid, until Ctrl-C."""

from contextlib import suppress
from decimal import Decimal

from events import InvoiceIssued, PaymentReceived
from psycopg import Connection
from psycopg.types.json import Jsonb
from psycopg_pool import ConnectionPool
from rules import total

import firn
from firn.projection import Tables
from firn.projection.psycopg import Psycopg


def create_table(tx: Connection, tables: Tables) -> None:
    columns = "invoice text, revision bigint, at timestamptz, amount numeric, data jsonb"
    tx.execute(f"CREATE TABLE {tables['ledger']} ({columns}, PRIMARY KEY (invoice, revision))")


# The books keep the amounts of a deleted invoice.
LEDGER = firn.Projection[Connection](
    "ledger", category="invoice", tables=["ledger"], setup=create_table, ignore=["deletes"]
)


def book[E](tx: Connection, event: firn.Event[E], tables: Tables, amount: Decimal) -> None:
    row = [event.stream, event.revision, event.time, amount, Jsonb(event.data)]
    tx.execute(f"INSERT INTO {tables['ledger']} VALUES (%s, %s, %s, %s, %s)", row)


@LEDGER.on(InvoiceIssued)
def issued(tx: Connection, event: firn.Event[InvoiceIssued], tables: Tables) -> None:
    book(tx, event, tables, total(event.data.order))


@LEDGER.on(PaymentReceived)
def paid(tx: Connection, event: firn.Event[PaymentReceived], tables: Tables) -> None:
    book(tx, event, tables, -event.data.amount)


@LEDGER.on_erasure
def forget(tx: Connection, erased: firn.Erased, tables: Tables) -> None:
    tx.execute(f"UPDATE {tables['ledger']} SET data = NULL WHERE invoice = %s", [erased.stream])


if __name__ == "__main__":
    with suppress(KeyboardInterrupt), firn.Firn() as db, ConnectionPool("") as pool:  # "" uses PGHOST
        db.project(LEDGER, Psycopg(pool))

"""Projects pgbench's history: balances.py DRIVER VERSION run|rebuild.

The first process to handle an event with a trap links its id there, and stops in mid-transaction.
"""

import asyncio
import os
import signal
import sys
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from psycopg_pool import AsyncConnectionPool, ConnectionPool
from sqlalchemy import create_engine, text

import firn
from firn.projection.psycopg import AsyncPsycopg, Psycopg
from firn.projection.sqlalchemy import SQLAlchemy
from firn.projection.sqlite import SQLite

driver, version, action = sys.argv[1:]


def creations(tables: firn.Tables) -> Iterator[str]:
    for table in tables.values():
        yield f"CREATE TABLE {table} (id INTEGER PRIMARY KEY, balance BIGINT NOT NULL)"


def postings(event: firn.Event, tables: firn.Tables) -> Iterator[str]:
    for table, id in zip(("accounts", "tellers", "branches"), event.data["ids"], strict=True):
        yield (
            f"INSERT INTO {tables[table]} AS t VALUES ({id:d}, {event.data['delta']:d})"
            " ON CONFLICT (id) DO UPDATE SET balance = t.balance + excluded.balance"
        )
    if "trap" in event.data:
        with suppress(FileExistsError):
            os.symlink(str(os.getpid()), event.data["trap"])
            signal.raise_signal(signal.SIGSTOP)


def execute(tx: Any, statements: Iterator[str]) -> None:
    for statement in statements:
        tx.execute(text(statement) if driver == "sqlalchemy" else statement)


async def execute_async(tx: Any, statements: Iterator[str]) -> None:
    for statement in statements:
        await tx.execute(statement)


run = execute_async if driver == "asyncio" else execute
balances = firn.Projection(
    "balances",
    version=int(version),
    category=os.environ["CATEGORY"],
    tables=["accounts", "tellers", "branches"],
    setup=lambda tx, tables: run(tx, creations(tables)),
    takeover=1,
)
balances.on("Posted")(lambda tx, event, tables: run(tx, postings(event, tables)))


async def main_async() -> None:
    async with AsyncConnectionPool() as pool, firn.AsyncFirn() as db:
        await db.project(balances, AsyncPsycopg(pool))


def main(database: firn.projection.Database[Any]) -> None:
    db = firn.Firn()
    (db.rebuild_projection if action == "rebuild" else db.project)(balances, database)


if driver == "asyncio":
    asyncio.run(main_async())
elif driver == "psycopg":
    with ConnectionPool() as pool:
        main(Psycopg(pool))
elif driver == "sqlalchemy":
    main(SQLAlchemy(create_engine("postgresql+psycopg://")))
else:
    main(SQLite(os.environ["SQLITE"]))

"""One run of bench/compare: catch_up.py DRIVER loop|runner. Prints seconds, the sum of the table, and kB."""

import asyncio
import sqlite3
import sys
from dataclasses import dataclass
from pathlib import Path
from time import monotonic
from typing import Any

import psycopg
from psycopg_pool import AsyncConnectionPool, ConnectionPool
from sqlalchemy import create_engine, text
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

import firn
from firn.projection.psycopg import AsyncPsycopg, Psycopg
from firn.projection.sqlalchemy import SQLAlchemy
from firn.projection.sqlite import SQLite

driver, way = sys.argv[1:]
has_session = driver in ("sqlalchemy", "orm")
CREATE = "CREATE TABLE {} (id TEXT PRIMARY KEY, balance BIGINT NOT NULL)"
PLACES = ":id, :delta" if driver in ("sqlalchemy", "sqlite3") else "%(id)s, %(delta)s"
UPSERT = (
    f"INSERT INTO {{}} AS t VALUES ({PLACES})"
    " ON CONFLICT (id) DO UPDATE SET balance = t.balance + excluded.balance"
)
OWN_NAME: firn.Tables = {"balances": "balances"}


@firn.event("Posted")
@dataclass
class Posted:
    delta: int


class Base(DeclarativeBase):
    pass


class Row(Base):
    __tablename__ = "balances"
    id: Mapped[str] = mapped_column(primary_key=True)
    balance: Mapped[int]


def execute(tx: Any, statement: str, *values: object) -> Any:
    return tx.execute(text(statement) if has_session else statement, *values)


def setup(tx: Any, tables: firn.Tables) -> Any:
    return execute(tx, CREATE.format(tables["balances"]))


balances = firn.Projection(
    "balances", category="account", tables="balances", setup=setup, in_place=driver == "orm"
)


@balances.on(Posted)
def posted(tx: Any, event: firn.Event[Posted], tables: firn.Tables) -> Any:
    if driver == "orm":
        return tx.add(Row(id=str(event.position), balance=event.data.delta))
    return execute(tx, UPSERT.format(tables["balances"]), {"id": event.stream, "delta": event.data.delta})


def loop(connection: Any) -> None:
    setup(connection, OWN_NAME)
    for item in firn.Firn().follow(category="account", events=Posted):
        if isinstance(item, firn.Event):
            posted(connection, item, OWN_NAME)
        else:
            connection.commit()
            if isinstance(item, firn.CaughtUp):
                return


async def with_asyncio() -> None:
    async with AsyncConnectionPool(min_size=1) as pool, firn.AsyncFirn() as db:
        if way == "runner":
            return await db.rebuild_projection(balances, AsyncPsycopg(pool))
        async with pool.connection() as connection:
            await setup(connection, OWN_NAME)
            async for item in db.follow(category="account", events=Posted):
                if isinstance(item, firn.Event):
                    await posted(connection, item, OWN_NAME)
                else:
                    await connection.commit()
                    if isinstance(item, firn.CaughtUp):
                        return


def connect() -> Any:
    if driver != "sqlite3":
        return psycopg.connect()
    connection = sqlite3.connect("balances.db")
    connection.execute("PRAGMA journal_mode = WAL")
    return connection


engine = create_engine("postgresql+psycopg://")
began = monotonic()
if driver == "asyncio":
    asyncio.run(with_asyncio())
elif way == "loop":
    loop(Session(engine) if has_session else connect())
elif driver == "psycopg":
    with ConnectionPool(min_size=1) as pool:
        firn.Firn().rebuild_projection(balances, Psycopg(pool))
elif has_session:
    firn.Firn().rebuild_projection(balances, SQLAlchemy(engine))
else:
    firn.Firn().rebuild_projection(balances, SQLite("balances.db"))
seconds = monotonic() - began
(total,) = connect().execute("SELECT SUM(balance) FROM balances").fetchone()
print(seconds, total, Path("/proc/self/status").read_text().partition("VmHWM:")[2].split()[0])

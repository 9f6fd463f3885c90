"""Projections in PostgreSQL or SQLite with SQLAlchemy. Install `firndb[sqlalchemy]`, and a driver."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from sqlalchemy import Engine, event, text
from sqlalchemy.orm import Session

from ._database import Database
from ._errors import ProjectionError
from ._transaction import ENDED, Result, Transaction
from .sqlite import SQLiteTransaction

__all__ = ["SQLAlchemy"]

# These replace AUTOCOMMIT, with which there would be no transaction.
_ISOLATION = {"postgresql": "READ COMMITTED", "sqlite": "SERIALIZABLE"}


class SQLAlchemy(Database[Session]):
    """Handlers get a Session in a transaction. Its commit() only flushes; begin_nested() is a savepoint."""

    def __init__(self, engine: Engine) -> None:
        if not isinstance(engine, Engine) or engine.dialect.is_async:
            raise TypeError(f"the engine is {engine!r}; pass one from create_engine, with a blocking driver")
        if engine.dialect.name not in _ISOLATION:
            raise ValueError(f"projections do not support {engine.dialect.name}; use PostgreSQL or SQLite")
        self._engine = engine.execution_options(isolation_level=_ISOLATION[engine.dialect.name])

    @asynccontextmanager
    async def _begin(self) -> AsyncIterator[Transaction[Session]]:
        with self._engine.connect() as connection, connection.begin():
            event.listen(connection, "begin", _refuse_another)
            with Session(connection, join_transaction_mode="rollback_only") as session:
                if self._engine.dialect.name == "postgresql":
                    yield _InPostgres(session)
                    return
                driver: Any = connection.connection.driver_connection
                if getattr(driver, "autocommit", None) is True:
                    raise ProjectionError("the engine's connections never commit; remove autocommit=True")
                if not driver.in_transaction:  # sqlite3 itself begins only before INSERT, UPDATE and DELETE
                    driver.execute("BEGIN")
                yield _InSQLite(session, driver)


def _refuse_another(_: object) -> None:
    raise RuntimeError(ENDED)


class _InPostgres(Transaction[Session]):
    async def execute(self, statement: str, *args: object) -> Result:
        named = text(re.sub(r"\$(\d)", r":p\1", statement) if args else statement.replace(":", r"\:"))
        result = self.own.connection().execute(named, {f"p{i}": arg for i, arg in enumerate(args, 1)})
        return Result(result.all() if result.returns_rows else [], result.rowcount)

    def flush(self) -> None:
        self.own.flush()


class _InSQLite(SQLiteTransaction[Session]):
    def flush(self) -> None:
        self.own.flush()

"""Projections in PostgreSQL or SQLite with SQLAlchemy. Install `firndb[sqlalchemy]`, and a driver."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from sqlalchemy import Engine, event, text
from sqlalchemy.orm import Session

from ._database import Database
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
        self._engine = engine

    @asynccontextmanager
    async def _begin(self, seconds: float | None = None) -> AsyncIterator[Transaction[Session]]:
        dialect = self._engine.dialect.name
        with (
            self._engine.connect() as connection,
            connection.execution_options(isolation_level=_ISOLATION[dialect]).begin(),
            Session(connection, join_transaction_mode="rollback_only") as session,
        ):
            event.listen(connection, "begin", _refuse_another)
            driver: Any = session.connection().connection.driver_connection  # the session joins here
            yield _InPostgres(session) if dialect == "postgresql" else _InSQLite(session, driver)


def _refuse_another(_: object) -> None:
    raise RuntimeError(ENDED)


def _flush(session: Session) -> None:
    if not session.get_bind().in_transaction():  # type: ignore[union-attr]  # it is bound to a connection
        raise RuntimeError(ENDED)
    session.flush()
    session.expire_all()


class _InPostgres(Transaction[Session]):
    async def execute(self, statement: str, *args: object) -> Result:
        named = text(re.sub(r"\$(\d)", r":p\1", statement) if args else statement.replace(":", r"\:"))
        result = self.own.connection().execute(named, {f"p{i}": arg for i, arg in enumerate(args, 1)})
        return Result(result.all() if result.returns_rows else [], result.rowcount)

    def flush(self) -> None:
        _flush(self.own)


class _InSQLite(SQLiteTransaction[Session]):
    def flush(self) -> None:
        _flush(self.own)

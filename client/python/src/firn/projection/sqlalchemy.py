"""Projections in PostgreSQL or SQLite with SQLAlchemy. Install `firndb[sqlalchemy]`, and a driver."""

import json
import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, nullcontext
from copy import copy
from datetime import UTC
from decimal import Decimal
from functools import cached_property
from typing import Any
from weakref import WeakKeyDictionary

from sqlalchemy import TIMESTAMP, DateTime, Dialect, Engine, Float, Numeric, event, text
from sqlalchemy.dialects.sqlite import DATETIME
from sqlalchemy.orm import Session

from ._database import Database
from ._json_values import extended, extended_psycopg
from ._sqlite_values import bound, check_number
from ._transaction import ENDED, Result, Transaction
from .sqlite import SQLiteTransaction

__all__ = ["SQLAlchemy"]

# These replace AUTOCOMMIT, with which there would be no transaction.
_ISOLATION = {"postgresql": "READ COMMITTED", "sqlite": "SERIALIZABLE"}
_BEGUN, _IDLE = 2, 0  # as psycopg2 believes, and as PostgreSQL says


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
            connection.dialect = self._dialect
            if dialect == "sqlite":
                event.listen(connection, "before_cursor_execute", _bind, retval=True)
            elif self._dialect.driver == "psycopg2":
                event.listen(connection, "before_cursor_execute", lambda *_: _refuse_autocommit(driver))
            with extended_psycopg(driver) if self._dialect.driver == "psycopg" else nullcontext():
                yield _InPostgres(session) if dialect == "postgresql" else _InSQLite(session, driver)

    @cached_property
    def _dialect(self) -> Dialect:
        """A copy, because only a dialect says how types are bound, and the application shares the engine's.

        It is made after the first connection, from which a dialect learns about its server.
        """
        dialect: Any = copy(self._engine.dialect)
        dialect._type_memos = WeakKeyDictionary()
        dialect._json_serializer = extended(dialect._json_serializer or json.dumps)
        if dialect.name == "sqlite":
            dialect.colspecs = dialect.colspecs | _SQLITE_TYPES
        return dialect  # type: ignore[no-any-return]


class _Numeric(Numeric[Any]):
    """SQLAlchemy's own rounds each value to a float."""

    def bind_processor(self, dialect: Dialect) -> Any:
        def process(value: Any) -> float | None:
            if isinstance(value, Decimal | int) and self.asdecimal:
                check_number(value if self.scale is None else Decimal(f"{Decimal(value):.{self.scale}f}"))
            return None if value is None else float(value)

        return process


class _DateTime(DATETIME):
    """SQLAlchemy's own drops the offset."""

    def bind_processor(self, dialect: Dialect) -> Any:
        process: Any = super().bind_processor(dialect)
        return lambda value: process(value.astimezone(UTC) if getattr(value, "tzinfo", None) else value)


_SQLITE_TYPES = {Numeric: _Numeric, Float: Float, DateTime: _DateTime, TIMESTAMP: _DateTime}


def _bind(_: object, __: object, statement: str, values: Any, ___: object, is_many: bool) -> Any:
    has_rows = is_many and isinstance(values, list)  # an INSERT of several rows comes as one tuple
    return statement, [bound(row) for row in values] if has_rows else bound(values)


def _refuse_another(_: object) -> None:
    raise RuntimeError(ENDED)


def _refuse_autocommit(driver: Any) -> None:
    """psycopg2 does not notice a handler's ROLLBACK, and would commit each further statement."""
    if driver.status == _BEGUN and driver.get_transaction_status() == _IDLE:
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

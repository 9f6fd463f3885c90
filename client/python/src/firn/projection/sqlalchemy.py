"""Projections in PostgreSQL or SQLite with SQLAlchemy. Install `firndb[sqlalchemy]`, and a driver."""

import json
import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, nullcontext
from copy import copy
from datetime import UTC
from decimal import Decimal
from functools import cached_property, partial
from typing import Any

from sqlalchemy import TIMESTAMP, Connection, DateTime, Engine, Float, Numeric, event, text
from sqlalchemy.dialects.sqlite import DATETIME
from sqlalchemy.orm import Session

from .._dump import dumps_after, exact_json_in_psycopg
from ._database import Database
from ._transaction import ENDED, IN_SQLITE, Result, Transaction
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
            _isolated(connection, _ISOLATION[dialect]).begin(),
            Session(connection, join_transaction_mode="rollback_only") as session,
        ):
            event.listen(connection, "begin", _refuse_another)
            driver: Any = session.connection().connection.driver_connection  # the session joins here
            connection.dialect, name = self._dialect, self._engine.driver
            if name == "psycopg2":
                event.listen(connection, "before_cursor_execute", partial(_refuse_autocommit, driver))
            with exact_json_in_psycopg(driver.adapters) if name == "psycopg" else nullcontext():
                yield _InPostgres(session) if dialect == "postgresql" else _InSQLite(session, driver)

    @cached_property
    def _dialect(self) -> Any:
        """A copy of the connected dialect, which says how types are bound. The application keeps its own."""
        dialect: Any = copy(self._engine.dialect)
        vars(dialect).pop("_type_memos", None)
        dialect._json_serializer = partial(dumps_after, dialect._json_serializer or json.dumps)
        if dialect.name == "sqlite":
            exact = {Numeric: _Numeric, Float: Float, DateTime: _DateTime, TIMESTAMP: _DateTime}
            dialect.colspecs = dialect.colspecs | exact
        return dialect


class _Numeric(Numeric[Any]):
    def bind_processor(self, dialect: Any) -> Any:
        def to_real(value: Any) -> float | None:
            if self.asdecimal and isinstance(value, Decimal | int):
                kept = Decimal(value if self.scale is None else f"{Decimal(value):.{self.scale}f}")
                if Decimal(repr(float(kept))) != kept:
                    raise ValueError(f"SQLite would round this number{IN_SQLITE}")
            return None if value is None else float(value)

        return to_real


class _DateTime(DATETIME):
    def bind_processor(self, dialect: Any) -> Any:
        drop_offset: Any = super().bind_processor(dialect)
        return lambda time: drop_offset(time.astimezone(UTC) if getattr(time, "tzinfo", None) else time)


def _isolated(connection: Connection, level: str) -> Connection:
    try:
        return connection.execution_options(isolation_level=level)
    except Exception:  # pg8000 sends it, and SQLAlchemy would keep the lost connection in its pool
        connection.exec_driver_sql("SELECT 1")
        raise


def _refuse_autocommit(driver: Any, *_: object) -> None:
    """psycopg2 does not notice a handler's ROLLBACK, and would commit each further statement."""
    if (driver.status, driver.get_transaction_status()) == (2, 0):  # STATUS_BEGIN, but idle
        raise RuntimeError(ENDED)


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

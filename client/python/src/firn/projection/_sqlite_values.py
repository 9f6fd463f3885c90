"""Binds what the client decodes and sqlite3 lacks. Its own adapters are global, so none is registered."""

import sqlite3
from datetime import date
from decimal import Decimal
from typing import Any
from uuid import UUID

from .._classes import is_record
from .._dump import dumps


def check_number(number: Decimal | int) -> None:
    """Unless a column is TEXT, SQLite converts the text of a number to a REAL."""
    if Decimal(repr(float(Decimal(number)))) != number:
        raise ValueError(
            "SQLite could round a number with so many digits;"
            " round it yourself, or pass str(value), and make the column TEXT"
        )


def bound(values: Any) -> Any:
    is_named = isinstance(values, dict)
    for value in values.values() if is_named else values:
        if not (type(value) is str or (type(value) is int and -(2**63) <= value < 2**63)):
            return _Named(values) if is_named else list(map(_bound, values))
    return values


class _Named(dict[str, Any]):
    """Converts only the values that the statement names."""

    def __init__(self, values: dict[str, Any]) -> None:
        self._values = values

    def __missing__(self, name: str) -> object:
        return _bound(self._values[name])


def _bound(value: Any) -> object:
    if value is None or (type(value) is int and -(2**63) <= value < 2**63):
        return value
    adapter = sqlite3.adapters.get((type(value), sqlite3.PrepareProtocol))
    is_adapted = adapter and getattr(adapter, "__module__", "") != "sqlite3.dbapi2"  # those are deprecated
    if is_adapted or hasattr(value, "__conform__"):
        return value
    if isinstance(value, Decimal) or type(value) is int:
        check_number(value)
        return dumps(value)
    if isinstance(value, date | UUID):
        return str(value)
    return dumps(value) if isinstance(value, dict | list) or is_record(type(value)) else value


class Cursor(sqlite3.Cursor):
    def execute(self, sql: str, values: Any = (), /) -> Any:
        return super().execute(sql, bound(values))

    def executemany(self, sql: str, rows: Any, /) -> Any:
        return super().executemany(sql, map(bound, rows))


class Connection(sqlite3.Connection):
    def cursor(self, factory: Any = Cursor) -> Any:
        return super().cursor(factory)

    def execute(self, sql: str, values: Any = (), /) -> Any:
        return super().execute(sql, bound(values))

    def executemany(self, sql: str, rows: Any, /) -> Any:
        return self.cursor().executemany(sql, rows)

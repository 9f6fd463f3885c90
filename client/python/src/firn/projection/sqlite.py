"""Projections in SQLite with the module sqlite3."""

import os
import sqlite3
import threading
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager

from ._database import Database
from ._errors import ProjectionError
from ._transaction import ENDED, Result, Transaction, used_view

__all__ = ["SQLite"]


class SQLite(Database[sqlite3.Connection]):
    """Handlers get a connection to the file, in a transaction. The file gets a write-ahead log.

    `configure` is called with each new connection, for pragmas, functions and adapters.
    """

    def __init__(
        self, path: str | os.PathLike[str], *, configure: Callable[[sqlite3.Connection], object] | None = None
    ) -> None:
        if not isinstance(path, str | os.PathLike) or path in ("", ":memory:"):
            raise ValueError(f"the path is {path!r}; pass the name of a file, which readers can open too")
        self._path, self._configure, self._thread = os.path.abspath(path), configure, threading.local()

    @asynccontextmanager
    async def _begin(self, seconds: float | None = None) -> AsyncIterator[Transaction[sqlite3.Connection]]:
        try:
            connection = getattr(self._thread, "connection", None) or self._connect()
            yield SQLiteTransaction(connection, connection)
            connection.commit()
        except BaseException:
            self._close()  # which rolls back
            raise

    def _connect(self) -> sqlite3.Connection:
        connection = self._thread.connection = sqlite3.connect(self._path)
        connection.execute("PRAGMA journal_mode = WAL")
        if self._configure:
            self._configure(connection)
            connection.commit()
        return connection

    def _close(self) -> None:
        if connection := vars(self._thread).pop("connection", None):
            connection.rollback()  # a cursor that a traceback holds would keep the transaction open
            connection.close()


class SQLiteTransaction[T](Transaction[T]):
    """Begins a transaction of sqlite3, which handlers may get through another library."""

    postgres = False

    def __init__(self, own: T, connection: sqlite3.Connection) -> None:
        super().__init__(own)
        self._connection = connection
        self._refusal: Exception | None = None
        if getattr(connection, "autocommit", None) is True:
            raise ProjectionError("the connections of sqlite3 would never commit; remove autocommit=True")
        if not connection.in_transaction:  # sqlite3 itself begins only before INSERT, UPDATE and DELETE
            connection.execute("BEGIN")

    async def execute(self, statement: str, *args: object) -> Result:
        cursor = self._connection.cursor()
        cursor.row_factory = None
        return Result(cursor.execute(statement.replace("$", "?"), args).fetchall(), cursor.rowcount)

    @asynccontextmanager
    async def lend(self, views: Sequence[str] = ()) -> AsyncIterator[None]:
        def authorize(action: int, name: str | None, *_: object) -> int:
            if action == sqlite3.SQLITE_TRANSACTION and name != "ROLLBACK":
                self._refusal = RuntimeError(
                    "only the runner may begin or commit the transaction of a projection;"
                    " do not use commit(), executescript() or `with`, and do not continue after a rollback"
                )
            elif action == sqlite3.SQLITE_READ and name is not None and name.lower() in views:
                self._refusal = used_view(name)
            else:
                return sqlite3.SQLITE_OK
            return sqlite3.SQLITE_DENY

        self._connection.set_authorizer(authorize)
        try:
            yield
            self.flush()
            await self.check()
        except Exception as error:
            if self._refusal and self._refusal is not error:  # SQLite says only "not authorized"
                raise self._refusal from error
            raise
        finally:
            self._connection.set_authorizer(None)

    async def check(self, statement: str = "") -> None:
        if self._refusal or not self._connection.in_transaction:
            raise self._refusal or RuntimeError(ENDED)

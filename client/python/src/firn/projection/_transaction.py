"""What the runner needs of a transaction, whatever the driver."""

import re
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from typing import Any, NamedTuple

from . import _statements as sql
from ._errors import ProjectionError

_ABORTED, _IDLE, _NO_CURSOR, _LOCKED = "25P02", "25P03", "34000", "55P03"  # SQLSTATEs

ENDED = (
    "the transaction was rolled back, but the handler continued;"
    " raise the error, or put a statement that may fail into a savepoint"
)
IN_SQLITE = "; use a TEXT column, and pass str(value), or firn.dumps(value) for JSON"


class Result(NamedTuple):
    rows: Sequence[Sequence[Any]]
    changed: int


class Transaction[T](ABC):
    """A transaction of PostgreSQL, unless a subclass says otherwise."""

    postgres = True

    def __init__(self, own: T) -> None:
        self.own = own  # what handlers get

    @abstractmethod
    async def execute(self, statement: str, *args: object) -> Result:
        """Placeholders are $1, $2 and so on."""

    def flush(self) -> None:  # noqa: B027
        """Sends the changes that an ORM has held back, and makes it read again what it has loaded."""

    async def exists(self, table: str) -> bool:
        found = await self.execute(sql.EXISTS_IN_POSTGRES if self.postgres else sql.EXISTS_IN_SQLITE, table)
        return bool(found.rows)

    async def check_error_codes(self) -> None:
        """Without codes, a wait for a lock would count against an event, and a switch might never end."""
        await self.execute("SAVEPOINT firn_codes")
        try:
            await self.execute("SELECT firn_expects_this_error")
        except Exception as error:
            await self.execute("ROLLBACK TO firn_codes")  # it fails if the cause was a lost connection
            if not (sqlstate(error) or hasattr(error, "sqlite_errorname")):
                raise ProjectionError("this driver's errors have no code; use psycopg or sqlite3") from error

    @asynccontextmanager
    async def lend(self, views: Sequence[str] = ()) -> AsyncIterator[None]:
        """Surrounds the application's code, which must neither commit nor use one of the views."""
        await self.execute(sql.FORBID_COMMIT)
        yield
        self.flush()
        await self.check(sql.ALLOW_COMMIT)
        if views and (used := (await self.execute(sql.SELECT_USED, " ".join(views))).rows):
            raise used_view(used[0][0])

    async def check(self, statement: str = sql.CHECK_OPEN) -> None:
        """Raises unless all that the handlers have done so far can be committed."""
        try:
            await self.execute(statement)
        except Exception as error:
            if sqlstate(error) in (_ABORTED, _NO_CURSOR):
                raise RuntimeError(ENDED) from None
            raise


type Begin[T] = Callable[[], AbstractAsyncContextManager[Transaction[T]]]
"""Commits at the end of the block, and rolls back after an exception."""


def used_view(view: str) -> Exception:
    return RuntimeError(f"{view} is the view of the tables that serve; write tables[{view!r}] instead")


def pg8000_field(error: BaseException, letter: str) -> str | None:
    args = getattr(getattr(error, "orig", error), "args", ())
    return next((arg.get(letter) for arg in args if isinstance(arg, dict)), None)


def sqlstate(error: BaseException) -> str | None:
    cause = getattr(error, "orig", error)  # SQLAlchemy wraps the driver's error
    return getattr(cause, "sqlstate", None) or getattr(cause, "pgcode", None) or pg8000_field(error, "C")


def describe(error: BaseException) -> str:
    may_be_idle = sqlstate(error) == _IDLE or getattr(error, "connection_invalidated", False)
    hint = "; if a handler has computed for long, raise `takeover`" if may_be_idle else ""
    if re.search("binding parameter|convert to SQLite", str(error)):  # these errors have no codes
        hint = IN_SQLITE
    elif re.search("adapt type|not JSON serializable|syntax for type json", str(error)):
        hint = "; to store a value as JSON, pass firn.dumps(value)"
    return f"{type(error).__name__}: {error}{hint}"


def is_locked(error: BaseException) -> bool:
    code = getattr(getattr(error, "orig", error), "sqlite_errorname", "")
    return sqlstate(error) == _LOCKED or code.startswith("SQLITE_BUSY")

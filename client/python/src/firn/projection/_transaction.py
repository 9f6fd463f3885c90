"""What the runner needs of a transaction, whatever the driver."""

from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from typing import Any, NamedTuple

from . import _statements as sql

_ABORTED, _IDLE, _NO_CURSOR, _LOCKED = "25P02", "25P03", "34000", "55P03"  # SQLSTATEs

ENDED = (
    "the transaction was rolled back, but the handler continued;"
    " raise the error, or put a statement that may fail into a savepoint"
)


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


def sqlstate(error: BaseException) -> str | None:
    cause = getattr(error, "orig", error)  # SQLAlchemy wraps the driver's error
    return getattr(cause, "sqlstate", None) or getattr(cause, "pgcode", None)


def describe(error: BaseException) -> str:
    hint = "; if a handler computes for so long, raise `takeover`" if sqlstate(error) == _IDLE else ""
    return f"{type(error).__name__}: {error}{hint}"


def is_locked(error: BaseException) -> bool:
    code = getattr(getattr(error, "orig", error), "sqlite_errorname", "")
    return sqlstate(error) == _LOCKED or code.startswith("SQLITE_BUSY")

"""Projections in PostgreSQL with psycopg. Install `firndb[psycopg]`."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from psycopg import AsyncConnection, AsyncRawCursor, Connection, RawCursor
from psycopg.pq import TransactionStatus
from psycopg.rows import tuple_row
from psycopg_pool import AsyncConnectionPool, ConnectionPool

from .._dump import exact_json_in_psycopg
from ._database import AsyncDatabase, Database
from ._transaction import Result, Transaction

__all__ = ["AsyncPsycopg", "Psycopg"]


class Psycopg(Database[Connection[Any]]):
    """Handlers get a connection of the pool, in a transaction. `tx.transaction()` makes a savepoint."""

    def __init__(self, pool: ConnectionPool[Any]) -> None:
        if not isinstance(pool, ConnectionPool):
            raise TypeError(f"the pool is a {type(pool).__name__}; pass a psycopg_pool.ConnectionPool")
        self._pool = pool

    @asynccontextmanager
    async def _begin(self, seconds: float | None = None) -> AsyncIterator[Transaction[Connection[Any]]]:
        with self._pool.connection(seconds) as connection:
            autocommit = connection.autocommit  # after a handler's ROLLBACK, it would commit each statement
            try:
                connection.set_autocommit(False)
                with connection.transaction(), exact_json_in_psycopg(connection.adapters):
                    yield _Transaction(connection)
            finally:
                if connection.closed:  # after a restart all are, and each would use up an attempt
                    self._pool.check()
                elif connection.info.transaction_status == TransactionStatus.IDLE:
                    connection.set_autocommit(autocommit)
                else:  # it was interrupted as it began or ended
                    connection.close()


class AsyncPsycopg(AsyncDatabase[AsyncConnection[Any]]):
    """Like Psycopg, for AsyncFirn and async handlers."""

    def __init__(self, pool: AsyncConnectionPool[Any]) -> None:
        if not isinstance(pool, AsyncConnectionPool):
            raise TypeError(f"the pool is a {type(pool).__name__}; pass a psycopg_pool.AsyncConnectionPool")
        self._pool = pool

    @asynccontextmanager
    async def _begin(self, seconds: float | None = None) -> AsyncIterator[Transaction[AsyncConnection[Any]]]:
        async with self._pool.connection(seconds) as connection:
            autocommit = connection.autocommit
            try:
                await connection.set_autocommit(False)
                async with connection.transaction():
                    with exact_json_in_psycopg(connection.adapters):
                        yield _AsyncTransaction(connection)
            finally:
                if connection.closed:
                    await self._pool.check()
                elif connection.info.transaction_status == TransactionStatus.IDLE:
                    await connection.set_autocommit(autocommit)
                else:
                    await connection.close()


class _Transaction(Transaction[Connection[Any]]):
    async def execute(self, statement: str, *args: object) -> Result:
        cursor = RawCursor(self.own, row_factory=tuple_row).execute(statement, args)
        return Result(cursor.fetchall() if cursor.description else [], cursor.rowcount)


class _AsyncTransaction(Transaction[AsyncConnection[Any]]):
    async def execute(self, statement: str, *args: object) -> Result:
        cursor = await AsyncRawCursor(self.own, row_factory=tuple_row).execute(statement, args)
        return Result(await cursor.fetchall() if cursor.description else [], cursor.rowcount)

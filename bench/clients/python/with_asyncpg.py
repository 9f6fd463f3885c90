"""The workloads with asyncpg, which prepares each statement once."""

import json
from typing import Any
from uuid import uuid4

import asyncpg  # type: ignore[import-untyped]
import statements
from orders import Placed, Tally, placed, tally


async def _insert(connection: Any, stream: str, version: int) -> None:
    await connection.execute(statements.INSERT, stream, version, uuid4(), json.dumps(vars(placed(stream))))


async def _keep_session(_connection: object) -> None:
    """By default, the pool spends a round trip on resetting each connection that it gets back."""


class Store:
    def __init__(self, url: str, connections: int) -> None:
        self.url, self.size = url, connections

    async def open(self) -> None:
        self.connection = await asyncpg.connect(self.url)
        self.pool = await asyncpg.create_pool(
            self.url, min_size=self.size, max_size=self.size, reset=_keep_session
        )

    async def append(self, stream: str, count: int, concurrent: bool) -> Tally:
        for version in range(count):
            await _insert(self.pool if concurrent else self.connection, stream, version)
        return count, count

    async def load(self, stream: str) -> Tally:
        rows = await self.connection.fetch(statements.LOAD, stream)
        return tally([Placed(**json.loads(row[6])).quantity for row in rows])

    async def decide(self, stream: str) -> Tally:
        events, total = await self.load(stream)
        await _insert(self.connection, stream, events)
        return 1, total

    async def catchup(self, _name: str, count: int) -> Tally:
        return await self._consume(statements.CATCH_UP, count, None)

    async def group(self, name: str, count: int) -> Tally:
        return await self._consume(statements.CONSUME, count, name)

    async def _consume(self, statement: str, count: int, checkpoint: str | None) -> Tally:
        items = total = position = 0
        while items < count:
            rows = (await self.connection.fetch(statement, position))[: count - items]
            for row in rows:
                items += 1
                total += Placed(**json.loads(row[6])).quantity
            position = rows[-1][0]
            if checkpoint:
                await self.connection.execute(statements.SAVE, checkpoint, position)
        return items, total

    async def query(self, key: str) -> Tally:
        return tally([row[0] for row in await self.connection.fetch(statements.QUERY, key)])

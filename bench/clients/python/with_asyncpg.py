"""The workloads with asyncpg, which prepares each statement once."""

import asyncio
import json
from typing import Any
from uuid import uuid4

import asyncpg  # type: ignore[import-untyped]
import statements
from orders import STREAMS, Placed, Tally, placed


async def _insert(connection: Any, stream: str, version: int) -> None:
    await connection.execute(statements.INSERT, stream, version, uuid4(), json.dumps(vars(placed(stream))))


async def _keep_session(_connection: object) -> None:
    """By default, the pool spends a round trip on resetting each connection that it gets back."""


class Workloads:
    def __init__(self, url: str, connections: int) -> None:
        self.url, self.size = url, connections

    async def open(self) -> None:
        self.connection = await asyncpg.connect(self.url)
        self.pool = await asyncpg.create_pool(
            self.url, min_size=self.size, max_size=self.size, reset=_keep_session
        )

    async def close(self) -> None:
        await self.pool.close()
        await self.connection.close()

    async def append(self, name: str, count: int, callers: int) -> Tally:
        async def write(stream: str) -> int:
            for version in range(count // callers):
                await _insert(self.connection if callers == 1 else self.pool, stream, version)
            return count // callers

        appended = sum(await asyncio.gather(*(write(f"{name}-{c}") for c in range(callers))))
        return appended, appended

    async def load(self, name: str, count: int) -> Tally:
        items = total = 0
        for i in range(count):
            for row in await self.connection.fetch(statements.LOAD, f"{name}-{i % STREAMS}"):
                items += 1
                total += Placed(**json.loads(row[6])).quantity
        return items, total

    async def decide(self, name: str, count: int) -> Tally:
        total = 0
        for i in range(count):
            stream = f"{name}-{i}"
            rows = await self.connection.fetch(statements.LOAD, stream)
            for row in rows:
                total += Placed(**json.loads(row[6])).quantity
            await _insert(self.connection, stream, rows[-1][2] + 1)
        return count, total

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

    async def query(self, _name: str, count: int) -> Tally:
        items = total = 0
        for i in range(count):
            for row in await self.connection.fetch(statements.QUERY, f"loaded-{i % STREAMS}"):
                items += 1
                total += row[0]
        return items, total

"""The workloads with the client for asyncio."""

import asyncio
from contextlib import aclosing

from orders import Placed, Tally, placed, tally
from with_firn import QUANTITY, QUERY

import firn


class Store:
    def __init__(self, url: str, _connections: int) -> None:
        self.db = firn.AsyncFirn(url)

    async def open(self) -> None:
        await self.db.head()

    async def append(self, stream: str, count: int, _concurrent: bool) -> Tally:
        expect: firn.Expect = "none"
        for _ in range(count):
            done = await self.db.append(firn.NewEvent(stream, placed(stream), expect=expect))
            expect = done.streams[stream].revision
        return count, count

    async def load(self, stream: str) -> Tally:
        return tally([event.data.quantity async for event in self.db.read(stream, events=Placed)])

    async def decide(self, stream: str) -> Tally:
        totals = []

        def decision(total: int) -> list[firn.NewEvent]:
            totals.append(total)
            return [firn.NewEvent(stream, placed(stream))]

        await self.db.decide(stream, QUANTITY, decision)
        return tally(totals)

    async def catchup(self, name: str, count: int) -> Tally:
        items = total = 0
        async with aclosing(self.db.follow(category=name, events=Placed)) as followed:
            async for item in followed:
                if isinstance(item, firn.Event):
                    items += 1
                    total += item.data.quantity
                    if items == count:
                        break
        return items, total

    async def group(self, name: str, count: int) -> Tally:
        items, total, stop = 0, 0, asyncio.Event()

        async def handle(delivery: firn.Delivery[Placed]) -> None:
            nonlocal items, total
            items += 1
            total += delivery.event.data.quantity
            if items == count:
                stop.set()

        await self.db.work(name, handle, events=Placed, stop=stop)
        return items, total

    async def query(self, key: str) -> Tally:
        return tally([row["quantity"] for row in await self.db.sql(QUERY, [key])])

"""The workloads with the client for asyncio."""

import asyncio
from contextlib import aclosing

from orders import STREAMS, Placed, Tally, placed
from with_firn import QUANTITY, QUERY

import firn


class Workloads:
    def __init__(self, url: str, _connections: int) -> None:
        self.db = firn.AsyncFirn(url)

    async def open(self) -> None:
        await self.db.head()

    async def close(self) -> None:
        await self.db.aclose()

    async def append(self, name: str, count: int, callers: int) -> Tally:
        async def write(stream: str) -> int:
            expect: firn.Expect = "none"
            for _ in range(count // callers):
                done = await self.db.append(firn.NewEvent(stream, placed(stream), expect=expect))
                expect = done.streams[stream].revision
            return count // callers

        appended = sum(await asyncio.gather(*(write(f"{name}-{c}") for c in range(callers))))
        return appended, appended

    async def load(self, name: str, count: int) -> Tally:
        items = total = 0
        for i in range(count):
            async for event in self.db.read(f"{name}-{i % STREAMS}", events=Placed):
                items += 1
                total += event.data.quantity
        return items, total

    async def decide(self, name: str, count: int) -> Tally:
        total = 0

        def decision(quantity: int) -> list[firn.NewEvent]:
            nonlocal total
            total += quantity
            return [firn.NewEvent(stream, placed(stream))]

        for i in range(count):
            stream = f"{name}-{i}"
            await self.db.decide(stream, QUANTITY, decision)
        return count, total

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

    async def query(self, _name: str, count: int) -> Tally:
        items = total = 0
        for i in range(count):
            for row in await self.db.sql(QUERY, [f"loaded-{i % STREAMS}"]):
                items += 1
                total += row["quantity"]
        return items, total

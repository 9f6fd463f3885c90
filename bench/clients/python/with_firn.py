"""The workloads with the blocking client."""

import threading
from contextlib import closing

from orders import Placed, Tally, placed, tally

import firn

QUANTITY = firn.Decider(0, lambda total, event: total + event.data.quantity, events=Placed)
QUERY = "SELECT quantity, status FROM orders WHERE _key = ?"


class Store:
    def __init__(self, url: str, _connections: int) -> None:
        self.db = firn.Firn(url)

    def append(self, stream: str, count: int, _concurrent: bool) -> Tally:
        expect: firn.Expect = "none"
        for _ in range(count):
            done = self.db.append(firn.NewEvent(stream, placed(stream), expect=expect))
            expect = done.streams[stream].revision
        return count, count

    def load(self, stream: str) -> Tally:
        return tally([event.data.quantity for event in self.db.read(stream, events=Placed)])

    def decide(self, stream: str) -> Tally:
        totals = []

        def decision(total: int) -> list[firn.NewEvent]:
            totals.append(total)
            return [firn.NewEvent(stream, placed(stream))]

        self.db.decide(stream, QUANTITY, decision)
        return tally(totals)

    def catchup(self, name: str, count: int) -> Tally:
        items = total = 0
        with closing(self.db.follow(category=name, events=Placed)) as followed:
            for item in followed:
                if isinstance(item, firn.Event):
                    items += 1
                    total += item.data.quantity
                    if items == count:
                        break
        return items, total

    def group(self, name: str, count: int) -> Tally:
        items, total, stop = 0, 0, threading.Event()

        def handle(delivery: firn.Delivery[Placed]) -> None:
            nonlocal items, total
            items += 1
            total += delivery.event.data.quantity
            if items == count:
                stop.set()

        self.db.work(name, handle, events=Placed, stop=stop)
        return items, total

    def query(self, key: str) -> Tally:
        return tally([row["quantity"] for row in self.db.sql(QUERY, [key])])

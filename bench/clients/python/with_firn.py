"""The workloads with the blocking client."""

import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from orders import STREAMS, Placed, Tally, placed

import firn

QUANTITY = firn.Decider(0, lambda total, event: total + event.data.quantity, events=Placed)
QUERY = "SELECT quantity, status FROM orders WHERE _key = ?"


class Workloads:
    def __init__(self, url: str, _connections: int) -> None:
        self.db = firn.Firn(url)

    def open(self) -> None:
        self.db.head()

    def close(self) -> None:
        self.db.close()

    def append(self, name: str, count: int, callers: int) -> Tally:
        def write(stream: str) -> int:
            expect: firn.Expect = "none"
            for _ in range(count // callers):
                done = self.db.append(firn.NewEvent(stream, placed(stream), expect=expect))
                expect = done.streams[stream].revision
            return count // callers

        with ThreadPoolExecutor(callers) as threads:
            appended = sum(threads.map(write, [f"{name}-{c}" for c in range(callers)]))
        return appended, appended

    def load(self, name: str, count: int) -> Tally:
        items = total = 0
        for i in range(count):
            for event in self.db.read(f"{name}-{i % STREAMS}", events=Placed):
                items += 1
                total += event.data.quantity
        return items, total

    def decide(self, name: str, count: int) -> Tally:
        total = 0

        def decision(quantity: int) -> list[firn.NewEvent]:
            nonlocal total
            total += quantity
            return [firn.NewEvent(stream, placed(stream))]

        for i in range(count):
            stream = f"{name}-{i}"
            self.db.decide(stream, QUANTITY, decision)
        return count, total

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

    def query(self, _name: str, count: int) -> Tally:
        items = total = 0
        for i in range(count):
            for row in self.db.sql(QUERY, [f"loaded-{i % STREAMS}"]):
                items += 1
                total += row["quantity"]
        return items, total

"""The step `typed` of client/scenarios."""

import threading
from contextlib import closing
from dataclasses import dataclass
from functools import reduce
from operator import or_
from typing import Any

import firn


@firn.event("Credited")
@dataclass
class CreditedV1:
    amount: int


@firn.event("Credited", schema=2)
@dataclass
class CreditedV2:
    cents: int


Credited = CreditedV1 | CreditedV2
CLASSES: dict[int, Any] = {1: CreditedV1, 2: CreditedV2}


class TypedCalls:
    def __init__(self, db: Any, versions: list[int]) -> None:
        self.db, self.events = db, reduce(or_, (CLASSES[version] for version in versions))
        self.seen: list[str] = []

    def see(self, event: firn.Event[Credited]) -> None:
        match event.data:
            case CreditedV1(amount):
                self.seen.append(f"amount {amount}")
            case CreditedV2(cents):
                self.seen.append(f"cents {cents}")

    def play(self, call: str, **step: Any) -> Any:
        if "write" in step:
            step["new"] = firn.NewEvent(step.pop("stream"), CLASSES[step.pop("write")](step.pop("value")))
        try:
            done = getattr(self, call)(**step)
        except firn.DecodeError as error:
            return {"undecoded": error.revision}
        return {"seen": self.seen, "repeated": done and done.repeated}

    def append(self, new: firn.NewEvent, command_id: str) -> Any:
        return self.db.append(new, command_id=command_id)

    def schedule(self, new: firn.NewEvent, key: str) -> Any:
        return self.db.append(firn.SetSchedule(key, "1h", [new]))

    def decide(self, new: firn.NewEvent, command_id: str) -> Any:
        decider = firn.Decider(None, lambda _, event: self.see(event), events=self.events)
        return self.db.decide(new.stream, decider, lambda _: [new], command_id=command_id)

    def read(self, stream: str, raw: bool = False) -> None:
        for event in self.db.read(stream, raw=raw, events=self.events):
            self.see(event)

    def follow(self, stream: str) -> None:
        with closing(self.db.follow(stream=stream, events=self.events)) as items:
            for item in items:
                if isinstance(item, firn.CaughtUp):
                    return
                if isinstance(item, firn.Event):
                    self.see(item)

    def work(self, group: str, count: int) -> None:
        stop = threading.Event()

        def handler(delivery: firn.Delivery[Credited]) -> None:
            self.see(delivery.event)
            if len(self.seen) == count or delivery.attempt > 1:
                stop.set()

        self.db.work(group, handler, events=self.events, stop=stop)

"""The event that every system stores and reads."""

from dataclasses import dataclass

import firn

Tally = tuple[int, int]  # the number of items, and the sum of their quantities


@firn.event("Placed")
@dataclass(frozen=True)
class Placed:
    order: str
    customer: str
    quantity: int
    price: float
    note: str


def placed(stream: str) -> Placed:
    return Placed(stream, "customer-1", 1, 19.9, "x" * 170)


def tally(quantities: list[int]) -> Tally:
    return len(quantities), sum(quantities)

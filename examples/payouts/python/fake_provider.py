"""A provider for tests, which fails as it is told to."""

from typing import Literal

from payouts import Status

# down: the call does not arrive. lost: it pays, and the answer is lost.
# stuck: it stays pending. late: it answers "pending", and then pays.
Fault = Literal["down", "lost", "stuck", "late"]


class FakeProvider:
    def __init__(self) -> None:
        self.faults: dict[str, list[Fault]] = {}  # for the next calls with a key
        self.paid: dict[str, int] = {}
        self.cancelled: set[str] = set()

    def pay(self, key: str, account: str, cents: int) -> Status:
        fault = self._connect(key)
        if key in self.cancelled:
            return "cancelled"
        if fault != "stuck":
            self.paid.setdefault(key, cents)
        if fault == "lost":
            raise TimeoutError("the provider did not answer")
        return "pending" if fault else "paid"

    def cancel(self, key: str) -> Literal["paid", "cancelled"]:
        self._connect(key)
        if key in self.paid:
            return "paid"
        self.cancelled.add(key)
        return "cancelled"

    def _connect(self, key: str) -> Fault | None:
        fault = self.faults[key].pop(0) if self.faults.get(key) else None
        if fault == "down":
            raise ConnectionError("the provider is down")
        return fault

"""A saga that pays money out through a provider, or refunds it. docs/guides/sagas.md explains it."""

from datetime import timedelta
from typing import Literal, Protocol

from firn_types import Credited, Debited, PayoutEvent
from payout_events import cents_of, new_events

from firn import CancelSchedule, Event, Firn, NewEvent, SetSchedule
from firn.errors import ConflictError

Status = Literal["pending", "paid", "cancelled"]


class Provider(Protocol):
    """Once a key is paid or cancelled, every call with that key returns this status."""

    def pay(self, key: str, account: str, cents: int) -> Status: ...

    def cancel(self, key: str) -> Literal["paid", "cancelled"]: ...


def request(db: Firn, payout: str, account: str, cents: int, version: int = 1) -> None:
    requested, timed_out = new_events(version, account, cents)
    timeout = NewEvent(payout, timed_out, unless_has=["PayoutPaid", "PayoutRefunded"])
    db.append(
        NewEvent(payout, requested, expect="none"),
        NewEvent(account, Debited(cents=cents)),
        SetSchedule(f"{payout}/timeout", timedelta(days=14), [timeout]),
    )


def handle(db: Firn, provider: Provider, event: Event[PayoutEvent]) -> None:
    payout, account, cents = event.stream, event.data.account, cents_of(event.data)
    timed_out = event.type == "PayoutTimedOut"
    status = provider.cancel(payout) if timed_out else provider.pay(payout, account, cents)
    if status == "pending":
        return

    outcome = "PayoutPaid" if status == "paid" else "PayoutRefunded"
    refund = [] if status == "paid" else [NewEvent(account, Credited(cents=cents))]
    once = NewEvent(payout, outcome, unless_has=["PayoutPaid", "PayoutRefunded"])
    try:
        db.append(*refund, once, CancelSchedule(f"{payout}/timeout"))
    except ConflictError as conflict:
        if not conflict.condition or conflict.condition.type != outcome:
            raise

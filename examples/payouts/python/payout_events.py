"""The events that the worker reads. Version 2 renames amount to cents."""

from dataclasses import dataclass

import firn


@firn.event("PayoutRequested")
@dataclass(frozen=True)
class RequestedV1:
    account: str
    amount: int


@firn.event("PayoutRequested", schema=2)
@dataclass(frozen=True)
class RequestedV2:
    account: str
    cents: int


@firn.event("PayoutTimedOut")
@dataclass(frozen=True)
class TimedOutV1:
    account: str
    amount: int


@firn.event("PayoutTimedOut", schema=2)
@dataclass(frozen=True)
class TimedOutV2:
    account: str
    cents: int


PayoutEvent = RequestedV1 | RequestedV2 | TimedOutV1 | TimedOutV2


def new_events(version: int, account: str, cents: int) -> tuple[PayoutEvent, PayoutEvent]:
    """Returns a request and its timeout."""
    if version == 2:
        return RequestedV2(account, cents), TimedOutV2(account, cents)
    return RequestedV1(account, cents), TimedOutV1(account, cents)


def cents_of(data: PayoutEvent) -> int:
    return data.amount if isinstance(data, RequestedV1 | TimedOutV1) else data.cents

"""Both versions of a request and its timeout. Version 2 renames amount to cents."""

from firn_types import PayoutEvent, PayoutRequestedV1, PayoutRequestedV2, PayoutTimedOutV1, PayoutTimedOutV2


def new_events(version: int, account: str, cents: int) -> tuple[PayoutEvent, PayoutEvent]:
    """Returns a request and its timeout."""
    if version == 2:
        return PayoutRequestedV2(account=account, cents=cents), PayoutTimedOutV2(account=account, cents=cents)
    return PayoutRequestedV1(account=account, amount=cents), PayoutTimedOutV1(account=account, amount=cents)


def cents_of(data: PayoutEvent) -> int:
    return data.amount if isinstance(data, PayoutRequestedV1 | PayoutTimedOutV1) else data.cents

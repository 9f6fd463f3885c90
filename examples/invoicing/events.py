"""What happens to invoices. definitions/schemas.yaml has the store's rules for the same events."""

from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal
from typing import Annotated
from uuid import UUID

from pydantic import AwareDatetime, BaseModel, BeforeValidator, Field

import firn

Money = Annotated[Decimal, Field(gt=0, max_digits=10, decimal_places=2)]
Text = Annotated[str, Field(min_length=1, max_length=200)]
Due = Annotated[
    AwareDatetime,
    Field(ge=datetime(2000, 1, 1, tzinfo=UTC), lt=datetime(2200, 1, 1, tzinfo=UTC)),
    BeforeValidator(lambda due: datetime.fromisoformat(str(due))),  # pydantic takes 20300101 for seconds
]


class Line(BaseModel, extra="forbid"):
    article: Text
    quantity: int = Field(ge=1, le=1000)
    price: Money


class Order(BaseModel, extra="forbid"):
    """What a tenant asks to have invoiced."""

    customer: Text
    due: Due
    lines: list[Line] = Field(min_length=1, max_length=100)

    @property
    def total(self) -> Decimal:
        return sum((line.quantity * line.price for line in self.lines), Decimal(0))


@firn.event("NumberTaken")
@dataclass(frozen=True)
class NumberTaken:
    number: int


@firn.event("InvoiceIssued")
@dataclass(frozen=True)
class InvoiceIssued:
    id: UUID
    number: int
    order: Order


@firn.event("PaymentReceived")
@dataclass(frozen=True)
class PaymentReceived:
    reference: str
    amount: Decimal


@firn.event("PaymentOverdue")
@dataclass(frozen=True)
class PaymentOverdue:
    level: int


@firn.event("ReminderIssued")
@dataclass(frozen=True)
class ReminderIssued:
    level: int
    owed: Decimal


InvoiceEvent = InvoiceIssued | PaymentReceived | PaymentOverdue | ReminderIssued

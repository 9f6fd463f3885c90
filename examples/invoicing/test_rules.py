"""The decisions, without a server."""

from datetime import UTC, datetime
from decimal import Decimal
from uuid import uuid4

from events import InvoiceIssued, Line, Order, PaymentReceived, ReminderIssued
from rules import BETWEEN_REMINDERS, INVOICE, Refused, deadline, pay, remind

from firn import CancelSchedule, NewEvent
from firn.testing import given

STREAM = "invoice-acme-1"
LINES = [Line(article="seeds", quantity=3, price=Decimal("0.10"))]
ORDER = Order(customer="Café Möwe", due=datetime(2027, 3, 1, tzinfo=UTC), lines=LINES)
ISSUED = NewEvent(STREAM, InvoiceIssued(id=uuid4(), number=1, order=ORDER))
DEPOSIT = PaymentReceived(reference="a", amount=Decimal("0.10"))
REST = PaymentReceived(reference="b", amount=Decimal("0.20"))


def test_the_last_payment_ends_the_dunning() -> None:
    given(INVOICE, ISSUED).when(lambda invoice: pay(invoice, STREAM, DEPOSIT)).then(NewEvent(STREAM, DEPOSIT))
    given(INVOICE, ISSUED, NewEvent(STREAM, DEPOSIT)).when(lambda invoice: pay(invoice, STREAM, REST)).then(
        NewEvent(STREAM, REST), CancelSchedule(f"{STREAM}/dunning")
    )


def test_nobody_pays_too_much() -> None:
    payment = PaymentReceived(reference="a", amount=Decimal("0.31"))
    given(INVOICE, ISSUED).when(lambda invoice: pay(invoice, STREAM, payment)).then_raises(Refused, "0.30")


def test_reminders_end_with_the_third_or_with_the_payment() -> None:
    unpaid, owed = given(INVOICE, ISSUED), Decimal("0.30")
    unpaid.when(lambda invoice: remind(invoice, STREAM, 2)).then(
        NewEvent(STREAM, ReminderIssued(level=2, owed=owed)), deadline(STREAM, BETWEEN_REMINDERS, 3)
    )
    unpaid.when(lambda invoice: remind(invoice, STREAM, 3)).then(
        NewEvent(STREAM, ReminderIssued(level=3, owed=owed))
    )
    paid = given(INVOICE, ISSUED, NewEvent(STREAM, DEPOSIT), NewEvent(STREAM, REST))
    paid.when(lambda invoice: remind(invoice, STREAM, 1)).then()

"""The decisions. Each takes a state and returns what to append, so none needs a server."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from decimal import Decimal
from uuid import UUID

from events import (
    InvoiceEvent,
    InvoiceIssued,
    NumberTaken,
    Order,
    PaymentOverdue,
    PaymentReceived,
    ReminderIssued,
)

from firn import CancelSchedule, Decider, Event, NewEvent, Part, SetSchedule

REMINDERS_MAX = 3
BETWEEN_REMINDERS = timedelta(days=14)


class Refused(Exception):
    """A rule of the business forbids it."""


class NoSuchInvoice(Exception):
    pass


@dataclass
class Invoice:
    issued: bool = False
    owed: Decimal = Decimal(0)
    payments: dict[str, Decimal] = field(default_factory=dict)  # by reference


def total(order: Order) -> Decimal:
    return sum((line.quantity * line.price for line in order.lines), Decimal(0))


def evolve(invoice: Invoice, event: Event[InvoiceEvent]) -> Invoice:
    match event.data:
        case InvoiceIssued(order=order):
            invoice.issued, invoice.owed = True, total(order)
        case PaymentReceived(reference=reference, amount=amount):
            invoice.payments[reference] = amount
            invoice.owed -= amount
    return invoice


INVOICE = Decider(Invoice(), evolve, events=InvoiceEvent)
LAST_NUMBER = Decider(0, lambda _, event: event.data.number, events=NumberTaken)


def invoice_stream(tenant: str, id: UUID) -> str:
    return f"invoice-{tenant}-{id}"


def numbers_stream(tenant: str) -> str:
    return f"numbers-{tenant}-invoices"


def issue(last_number: int, tenant: str, id: UUID, order: Order) -> Iterator[Part]:
    """The number and the invoice are stored together or not at all, so no number is skipped.

    The invoice comes first: a repeated command is found by its first event, and old numbers may be trimmed.
    """
    stream, number = invoice_stream(tenant, id), last_number + 1
    yield NewEvent(stream, InvoiceIssued(id=id, number=number, order=order), expect="none")
    yield NewEvent(numbers_stream(tenant), NumberTaken(number=number))
    yield deadline(stream, order.due, level=1)


def pay(invoice: Invoice, stream: str, payment: PaymentReceived) -> Iterator[Part]:
    """A payment counts once, however often its reference is reported."""
    if not invoice.issued:
        raise NoSuchInvoice("there is no such invoice")
    if payment.reference in invoice.payments:
        if invoice.payments[payment.reference] != payment.amount:
            raise Refused(f"the payment {payment.reference} was reported with another amount")
        return
    if payment.amount > invoice.owed:
        raise Refused(f"only {invoice.owed} is owed")
    yield NewEvent(stream, payment)
    if payment.amount == invoice.owed:
        yield CancelSchedule(f"{stream}/dunning")


def remind(invoice: Invoice, stream: str, level: int) -> Iterator[Part]:
    if invoice.owed == 0:  # it was paid after the deadline had fired
        return
    yield NewEvent(stream, ReminderIssued(level=level, owed=invoice.owed))
    if level < REMINDERS_MAX:
        yield deadline(stream, BETWEEN_REMINDERS, level + 1)


def deadline(stream: str, due: datetime | timedelta, level: int) -> SetSchedule:
    return SetSchedule(f"{stream}/dunning", due, [NewEvent(stream, PaymentOverdue(level=level))])

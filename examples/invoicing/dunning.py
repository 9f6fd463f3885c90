"""Issues a reminder for each deadline that has passed, until Ctrl-C. Any number of these share the work."""

import rules
from events import PaymentOverdue

import firn

db = firn.Firn()


def remind(delivery: firn.Delivery[PaymentOverdue]) -> None:
    overdue = delivery.event
    db.decide(
        overdue.stream,
        rules.INVOICE,
        lambda invoice: rules.remind(invoice, overdue.stream, overdue.data.level),
        command_id=overdue.id,  # the event may be delivered twice
    )


db.work("dunning", remind, events=PaymentOverdue)

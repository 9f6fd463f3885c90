"""The steps of docs/learn/tutorial.md that loans.py lacks: members, reminders and the past."""

from datetime import datetime
from threading import Event as Signal
from typing import Any

from firn import Appended, Delivery, Firn, NewEvent


def join(db: Firn, member: str, name: str) -> Appended:
    return db.append(NewEvent(f"member-{member}", "Joined", {"name": name}, expect="none"))


def profile(db: Firn, member: str) -> Any:
    return next(iter(db.read(f"member-{member}"))).data


def remind(db: Firn, stop: Signal) -> None:
    def handle(delivery: Delivery) -> None:
        event = delivery.event
        db.append(NewEvent(event.stream, "Reminded"), command_id=f"remind {event.id}")

    db.work("reminders", handle, stop=stop)


def story(db: Firn, loan_id: str, at: datetime | None = None) -> list[str]:
    return [event.type for event in db.read(f"loan-{loan_id}", at=at)]

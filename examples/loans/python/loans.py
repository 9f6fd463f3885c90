"""A loan desk. A book is lent once, a member has at most three, and loans become overdue."""

from collections.abc import Iterator
from datetime import datetime
from html import escape

from firn import Appended, CancelSchedule, Decider, Event, Firn, NewEvent, Part, Query, SetSchedule

Loans = dict[str, Event]  # the Lent event of each open loan, by stream


class Refused(Exception):
    """A rule of the library forbids it."""


def evolve(loans: Loans, event: Event) -> Loans:
    if event.type == "Lent":
        loans[event.stream] = event
    elif event.type == "Returned":
        loans.pop(event.stream, None)
    return loans


OPEN_LOANS = Decider[Loans]({}, evolve)


def lend(db: Firn, loan_id: str, book: str, member: str, due: datetime) -> Appended:
    """Lends a book. Called again with the same loan id, it returns the first result."""
    stream, tags = f"loan-{loan_id}", [f"book:{book}", f"member:{member}"]

    def decision(loans: Loans) -> Iterator[Part]:
        if any(lent.data["book"] == book for lent in loans.values()):
            raise Refused(f"{book} is out")
        if sum(lent.data["member"] == member for lent in loans.values()) >= 3:
            raise Refused(f"{member} has three books")
        yield NewEvent(stream, "Lent", {"book": book, "member": member, "due": due}, tags=tags)
        yield SetSchedule(f"{stream}/due", due, [NewEvent(stream, "Overdue", unless_has=["Returned"])])

    of_book_or_member = Query(tags=f"book:{book}") | Query(tags=f"member:{member}")
    return db.decide(of_book_or_member, OPEN_LOANS, decision, command_id=f"{stream}/lend")


def give_back(db: Firn, loan_id: str) -> Appended:
    stream = f"loan-{loan_id}"

    def decision(loans: Loans) -> Iterator[Part]:
        if stream not in loans:
            raise Refused(f"there is no loan {loan_id}")
        yield NewEvent(stream, "Returned", tags=loans[stream].tags)
        yield CancelSchedule(f"{stream}/due")

    return db.decide(stream, OPEN_LOANS, decision, command_id=f"{stream}/return")


def overdue(db: Firn, at: datetime | None = None) -> str:
    """Returns the page that lists overdue loans, now or as it was at a moment."""
    rows = db.sql("SELECT book, member, due FROM loans WHERE overdue ORDER BY due", at=at)
    lines = (escape(f"{row['member']} has {row['book']}, due {row['due']:%Y-%m-%d}") for row in rows)
    return "<h1>Overdue</h1><ul>" + "".join(f"<li>{line}</li>" for line in lines) + "</ul>"

from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone

import pytest
from loans import Refused, give_back, lend, overdue

from firn import Event, Firn

LATER = datetime.now(timezone.utc) + timedelta(days=14)


def winners(db: Firn, wishes: list[tuple[str, str]]) -> int:
    with ThreadPoolExecutor(len(wishes)) as desks:
        loans = [desks.submit(lend, db, f"{book}-{member}", book, member, LATER) for book, member in wishes]
    assert all(isinstance(loan.exception(), Refused | None) for loan in loans)
    return sum(loan.exception() is None for loan in loans)


def test_rules_hold_in_a_race(firn_db: Firn) -> None:
    assert winners(firn_db, [("emma", f"member{i}") for i in range(6)]) == 1
    assert winners(firn_db, [(f"book{i}", "ann") for i in range(6)]) == 3


def test_a_repeated_command_returns_its_first_result(firn_db: Firn) -> None:
    first = lend(firn_db, "1", "emma", "ann", LATER)
    with pytest.raises(Refused, match="emma is out"):
        lend(firn_db, "2", "emma", "bob", LATER)
    give_back(firn_db, "1")
    lend(firn_db, "2", "emma", "bob", LATER)

    again = lend(firn_db, "1", "emma", "ann", LATER)
    assert (again.repeated, again.position, again.streams) == (True, first.position, first.streams)
    assert give_back(firn_db, "1").repeated
    assert firn_db.schedule("loan-1/due").state == "cancelled"


def test_a_loan_becomes_overdue_by_itself(firn_db: Firn) -> None:
    lend(firn_db, "1", "emma", "ann", LATER)
    lend(firn_db, "2", "<ulysses>", "bob", datetime.now(timezone.utc) + timedelta(milliseconds=200))
    fired = next(e for e in firn_db.follow("loan-2") if isinstance(e, Event) and e.type == "Overdue")

    page = overdue(firn_db)
    assert "bob has &lt;ulysses&gt;" in page and "emma" not in page
    give_back(firn_db, "2")
    assert "bob" not in overdue(firn_db)
    assert overdue(firn_db, at=fired.time) == page

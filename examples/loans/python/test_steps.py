import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone

import pytest
from loans import give_back, lend
from steps import join, profile, remind, story

from firn import ConflictError, Event, Firn


def test_a_member_joins_once_and_is_read_in_the_new_shape(firn_db: Firn) -> None:
    join(firn_db, "ann", "Ann Lee")
    with pytest.raises(ConflictError):
        join(firn_db, "ann", "Ann Other")
    assert profile(firn_db, "ann") == {"fullName": "Ann Lee", "language": "en"}


def test_an_overdue_loan_gets_a_reminder(firn_db: Firn) -> None:
    lend(firn_db, "1", "emma", "ann", datetime.now(timezone.utc) + timedelta(milliseconds=200))
    stop = threading.Event()
    with ThreadPoolExecutor() as pool:
        worker = pool.submit(remind, firn_db, stop)
        reminded = next(e for e in firn_db.follow("loan-1") if isinstance(e, Event) and e.type == "Reminded")
        stop.set()
    worker.result()

    give_back(firn_db, "1")
    assert story(firn_db, "1") == ["Lent", "Overdue", "Reminded", "Returned"]
    assert story(firn_db, "1", at=reminded.time) == ["Lent", "Overdue", "Reminded"]

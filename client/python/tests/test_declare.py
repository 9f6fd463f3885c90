"""A restart does not undo a deployment."""

from datetime import timedelta
from pathlib import Path
from subprocess import run
from urllib.parse import urlsplit

import pytest

from firn import Firn, FirnWarning, NewEvent, NotFoundError, Query
from firn.testing import binary, temporary_firn

OLD = "{view: pay, category: pay, columns: {amount: integer}}"
NEW = "{view: pay, category: pay, columns: {amount: integer, note: text}}"


def test_what_apply_has_set_is_left_alone(tmp_path: Path) -> None:
    file = tmp_path / "all.yaml"
    file.write_text(f"{NEW}\n---\n{{group: mail, category: pay, types: [Paid, Refunded]}}\n")
    with temporary_firn(tmp_path) as url, Firn(url) as db:

        def restart() -> int:
            head = db.head()
            with pytest.warns(FirnWarning, match="firn apply manages it") as caught:
                version = db.declare_view("pay", OLD)
                db.declare_group("mail", category="pay", query=Query(types="Paid"), lease=timedelta(hours=1))
            # The garbage collector may add a ResourceWarning about an earlier test's socket.
            assert len([w for w in caught if w.category is FirnWarning]) == 2
            assert db.head() == head
            return version

        db.append(NewEvent("pay-1", "Paid", {"amount": 1, "note": "kept"}))
        assert restart() == 1
        assert db.sql("SELECT note FROM pay") == [{"note": "kept"}]

        file.write_text("{view: pay, absent: true}\n---\n{group: mail, absent: true}\n")
        address = f"--addr=127.0.0.1:{(urlsplit(url).port or 0) - 20}"
        accept = "--accept=progress:group/mail:progress-permanently-deleted"
        run([binary(), "apply", str(tmp_path), accept, address], check=True, capture_output=True)
        assert restart() == 2
        with pytest.raises(NotFoundError):
            db.sql("SELECT * FROM pay")


def test_a_superseded_text_warns(db: Firn) -> None:
    assert [db.declare_view("pay", text) for text in (OLD, NEW)] == [1, 2]
    with pytest.warns(FirnWarning, match="reverted to the source of version 1"):
        assert db.declare_view("pay", OLD) == 3

"""A restart does not undo a deployment."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from pathlib import Path
from subprocess import run
from urllib.parse import urlsplit

import pytest

from firn import AlreadyExistsError, Firn, InvalidError, NewEvent, NotFoundError, Query
from firn.testing import binary, temporary_firn

OLD = "{view: pay, category: pay, columns: {amount: integer}}"
NEW = "{view: pay, category: pay, columns: {amount: integer, note: text}}"


def test_what_apply_has_set_is_left_alone(tmp_path: Path) -> None:
    file = tmp_path / "all.yaml"
    file.write_text(
        f"{NEW}\n---\n{{group: mail, category: pay, query: {{items: [{{types: [Paid, Refunded]}}]}}}}\n"
    )
    with temporary_firn(tmp_path) as url, Firn(url) as db:

        def restart() -> int:
            head = db.head()
            version = db.declare_view("pay", NEW + "\n")
            db.declare_group("mail", category="pay", query=Query(types=["Paid", "Refunded"]))
            with pytest.raises(AlreadyExistsError, match="firn apply manages the view"):
                db.declare_view("pay", OLD)
            with pytest.raises(AlreadyExistsError, match="firn apply manages the group"):
                db.declare_group("mail", category="pay", lease=timedelta(hours=1))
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


def test_a_superseded_source_changes_nothing(db: Firn) -> None:
    assert [db.declare_view("pay", text) for text in (OLD, NEW, OLD, NEW)] == [1, 2, 2, 2]
    assert db.sql("SELECT note FROM pay") == []


def test_a_new_source_stops_until_it_is_accepted(db: Firn) -> None:
    db.append(NewEvent("till-1", "Paid", {"cents": 5}))
    view = "{view: till, category: till, on: {Paid: .n += $event.data.cents * %d}, columns: {n: integer}}"
    with ThreadPoolExecutor() as instances:
        assert set(instances.map(lambda _: db.declare_view("till", view % 1), range(4))) == {1}
    with pytest.raises(InvalidError) as refusal:
        db.declare_view("till", view % 2, accept="rows:view/other")
    assert [finding["name"] for finding in refusal.value.unaccepted] == ["rows:view/till"]
    with pytest.raises(InvalidError, match="names must match"):
        db.declare_view("other", view % 2, accept="rows:view/till")
    assert db.declare_view("till", view % 2, accept=["rows:view/till"]) == 2
    assert db.declare_view("till", view % 1) == 2
    assert db.sql("SELECT n FROM till") == [{"n": 10}]

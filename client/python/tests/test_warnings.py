"""Incomplete results look incomplete."""

import asyncio
import warnings
from decimal import Decimal

import httpx
import pytest
from mocks import mocked

import firn
from firn import Firn, FirnWarning, NewEvent, Revision


def test_an_incomplete_answer_warns(db: Firn, url: str) -> None:
    db.declare_view("gaps", "{view: gaps, category: gap, key: $event.data.k, columns: {n: integer}}")
    db.append(NewEvent("gap-1", "A", {"k": "a", "n": 1}))
    statement = "SELECT n FROM gaps"
    answers = db.watch(statement, allow_incomplete=True)
    assert next(answers).warnings == []

    db.append(NewEvent("gap-1", "B", {"n": 2}))
    with pytest.warns(FirnWarning, match="gaps"):
        assert next(answers) == [{"n": 1}]
    answers.close()

    async def ask() -> firn.Rows:
        async with firn.AsyncFirn(url) as client:
            return await client.sql(statement, allow_incomplete=True)

    with pytest.warns(FirnWarning) as caught:
        both = db.sql(statement, allow_incomplete=True), asyncio.run(ask())
    assert [(rows.keyless, rows.warnings[0].kind) for rows in both] == [(1, "incomplete")] * 2
    assert [w.filename for w in caught if w.category is FirnWarning] == [__file__] * 2
    with pytest.raises(firn.ProgramError, match="gaps"):
        db.sql(statement)
    with pytest.raises(firn.ProgramError, match="fail on a warning"):
        db.sql(statement, allow_incomplete=True, fail_on_warning=True)
    with pytest.raises(firn.ProgramError, match="fail on a warning"):
        next(db.watch(statement, allow_incomplete=True, fail_on_warning=True))


def test_a_query_asks_for_time_only_with_its_own_timeout() -> None:
    asked = []

    def answer(request: httpx.Request) -> httpx.Response:
        if request.url.path == "/v1/sql":
            asked.append(round(float(request.url.params["timeout"].removesuffix("s")), -1))
        return httpx.Response(200, json={"columns": [], "types": [], "rows": [], "position": 1, "views": {}})

    db = mocked(answer, timeout=30)
    db.sql("SELECT 1")
    db.sql("SELECT 1", timeout=600)
    assert asked == [10, 600]


def test_a_watch_outlasts_a_failure(db: Firn) -> None:
    db.declare_view("stops", "{view: stops, category: stop, history: false, columns: {n: integer}}")
    db.append(NewEvent("stop-1", "A", {"n": 1}))
    answers = db.watch("SELECT n FROM stops")
    assert next(answers).error is None

    db.append(NewEvent("stop-2", "A", {"n": "many"}))
    stopped = next(answers)
    assert isinstance(stopped.error, firn.ProgramError)
    with pytest.raises(firn.ProgramError, match="stops"):
        list(stopped)
    db.delete("stop-2")
    assert next(answers) == [{"n": 1}]
    answers.close()


def test_a_decimal_argument_is_one_whatever_its_digits(db: Firn) -> None:
    for digits, want in {"2": 3.5, "2.0": 3.5, "-2": -3.5, "1E+2": 0.07, "1" + "0" * 20: 7e-20}.items():
        assert db.sql("SELECT 7 / ? AS q", [Decimal(digits)]) == [{"q": want}]
    assert db.sql("SELECT 7 / ? AS q", [2]) == [{"q": 3}]
    answers = db.watch("SELECT 7 / :n AS q, 'no. ' || :n AS text LIMIT :n", {"n": Decimal("2")})
    assert next(answers) == [{"q": 3.5, "text": "no. 2"}]
    answers.close()
    assert db.sql("SELECT ? + 1 AS n", [Decimal(2**53)]) == [{"n": 2**53 + 1}]


def test_growing_counts_do_not_fill_the_memory() -> None:
    warning = {"kind": "partial_rows", "message": ""}
    answer = {"columns": [], "types": [], "rows": [], "position": 1, "views": {}, "warnings": [warning]}
    db = mocked(lambda _: httpx.Response(200, json=answer), timeout=30)
    with warnings.catch_warnings(record=True):
        warnings.simplefilter("default")
        for count in range(1100):
            warning["message"] = f"the view v has {count} partial rows"
            db.sql("SELECT 1 FROM v")
    assert len(globals()["__warningregistry__"]) < 1000


def test_a_partial_state_warns_unless_the_decider_expects_it(db: Firn) -> None:
    db.append(NewEvent("stock-1", "Sold"), NewEvent("stock-1", "Sold"))
    db.truncate("stock-1", before=Revision(1))
    with pytest.warns(FirnWarning, match="'stock' without its truncated"):
        db.decide("stock-1", firn.Decider(0, lambda n, _: n + 1), lambda _: [])
    with warnings.catch_warnings():
        warnings.simplefilter("error", FirnWarning)
        db.decide("stock-1", firn.Decider(0, lambda n, _: n + 1, on_partial=lambda n: n), lambda _: [])

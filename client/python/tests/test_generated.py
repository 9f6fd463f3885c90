"""generated.py is what `firn types` makes of client/scenarios/types."""

import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path
from typing import Annotated, Any, assert_type
from uuid import UUID

import generated
import pytest
from generated import Constraints, Folds, Money, OrdersFromRow, Placed, orders_from, summary
from pydantic import BaseModel

import firn
from firn import AsyncFirn, ConstraintError, DecodeError, Firn, NewEvent, Statement
from firn.testing import binary, start_firn

DEFINITIONS = Path(__file__).parents[2] / "scenarios" / "types"
AT = datetime(2026, 3, 1, 12, tzinfo=UTC)
PLACED = Placed(
    id=UUID(int=1),
    from_="ann",
    date=date(2026, 3, 1),
    at=AT,
    total=Money(amount=Decimal("1.000000000000000001"), currency="EUR"),
    lines=[generated.PlacedLinesItem(unit_price=Money(amount=Decimal("0.10"), currency="EUR"), weight=1.5)],
    payment=generated.PlacedPaymentCard(kind="card", number=2**53 + 1),
    note=None,
    reference="007",
    proto=1,
)


@pytest.fixture(scope="module")
def shop() -> Iterator[Firn]:
    with start_firn(DEFINITIONS) as server:
        server.db.append(NewEvent("order-1", PLACED))
        yield server.db


def test_the_module_is_up_to_date() -> None:
    subprocess.run([binary(), "types", DEFINITIONS, "--out", generated.__file__, "--check"], check=True)


def test_events_pass_their_schemas_and_come_back(shop: Firn) -> None:
    paid, closed = generated.OrderPaidV2(cents=5), generated.OrderClosed()
    noted = generated.Noted(["a"])
    shop.append(NewEvent("order-1", paid), NewEvent("order-1", closed), NewEvent("wallet-1", noted))
    assert [e.data for e in shop.read("order-1", events=generated.OrderEvent)] == [PLACED, paid, closed]
    assert [e.data for e in shop.read("wallet-1", events=generated.WalletEvent)] == [noted]
    stored = next(shop.read("order-1")).data
    assert (stored["from"], stored["note"], "labels" in stored) == ("ann", None, False)


def test_null_and_no_field_stay_apart(shop: Firn) -> None:
    changes = [
        generated.Changed(phone="1"),
        generated.Changed(),
        generated.Changed(phone=None, anything=None),
    ]
    phones = []
    for change in changes:
        shop.append(NewEvent("contact-1", change))
        phones.append(shop.state("contact-1", fold=Folds.contact).state.phone)
    assert phones == ["1", "1", firn.ABSENT]  # a merge removes a field that is null
    assert [event.data for event in shop.read("contact-1", events=generated.Changed)] == changes


def test_a_fold_gives_its_state_and_a_constraint_its_name(shop: Firn) -> None:
    state = assert_type(shop.state("order-1", fold=Folds.order_total).state, generated.OrderTotalState)
    assert (state.from_, state.total) == ("ann", PLACED.total.amount)
    negative = replace(PLACED, total=Money(amount=Decimal(-1), currency="EUR"))
    with pytest.raises(ConstraintError) as refusal:
        shop.append(NewEvent("order-2", negative))
    assert refusal.value.constraint.name == Constraints.not_negative


def test_a_query_takes_its_arguments_and_gives_typed_rows(shop: Firn) -> None:
    query = orders_from(from_=["ann", "bob"], since=None, least=Decimal(1))
    expected = [
        OrdersFromRow(id="order-1", total=PLACED.total.amount, at=AT, weight=1.5, first=Decimal("1.5"))
    ]
    assert assert_type(shop.rows(query, fail_on_warning=True), firn.Rows[OrdersFromRow]) == expected
    assert assert_type(next(shop.watch_rows(query)), firn.Rows[OrdersFromRow]) == expected
    assert shop.rows(Statement("SELECT * FROM orders", into=generated.OrdersRow))[0].from_ == "ann"
    assert assert_type(shop.sql("SELECT 1 AS n")[0], dict[str, Any]) == {"n": 1}


async def only_compiles(db: AsyncFirn) -> None:
    assert_type(await db.rows(summary()), firn.Rows[generated.SummaryRow])
    assert_type((await db.sql("SELECT 1"))[0], dict[str, Any])


def test_a_computed_column_has_the_type_of_its_statement(shop: Firn) -> None:
    (row,) = shop.rows(summary())
    assert (row.count, row.third, row.raw) == (1, Decimal("0.333333333333333333"), b"\1")
    assert (row.latest, row.text) == ("2026-03-01T12:00:00.000000Z", '`${a}` """ \\n\n')


@dataclass
class Flag:
    open: bool
    since: datetime | None = None


class FlagModel(BaseModel):
    open: bool
    since: datetime | None = None


@pytest.mark.parametrize("cls", [Flag, FlagModel])
def test_rows_are_read_into_any_class(either: Any, cls: type) -> None:
    rows = either.rows(
        Statement("SELECT 1 AS open, CAST(? AS timestamp) AS since, 2 AS other", [AT], into=cls)
    )
    assert rows == [cls(open=True, since=AT)]
    with pytest.raises(DecodeError, match="the result has no column 'since', only open, snce"):
        either.rows(Statement("SELECT 1 AS open, NULL AS snce WHERE false", into=cls))
    with pytest.raises(DecodeError, match="row 0 of the result does not match Flag") as misfit:
        either.rows(Statement("SELECT 2 AS open, NULL AS since", into=cls))
    assert misfit.value.field == "/open"


def test_a_float_does_not_round_a_decimal_column(db: Firn) -> None:
    @dataclass
    class Amount:
        x: float

    for exact in ("4 * 1234567890123.45 * 1000.001", "1234567890123.45 * 1.0000001"):
        with pytest.raises(DecodeError, match="round a value of the column 'x'; write CAST"):
            db.rows(Statement(f"SELECT {exact} AS x", into=Amount))
    held = "SELECT CAST(10 AS decimal) / 3 AS x UNION ALL VALUES (0.10), (1e20)"
    assert db.rows(Statement(held, into=Amount)) == [Amount(10 / 3), Amount(0.1), Amount(1e20)]


def test_wrong_calls_are_refused(db: Firn) -> None:
    with pytest.raises(TypeError, match="the statement is a str"):
        db.rows("SELECT 1")  # type: ignore[arg-type]
    with pytest.raises(TypeError, match="pass a dataclass"):
        Statement("SELECT 1", into=int)

    @firn.event("Twice")
    @dataclass
    class Twice:
        a: int
        b: Annotated[int, firn.StoredAs("a")]

    with pytest.raises(TypeError, match="stored under one name"):
        db.append(NewEvent("twice-1", Twice(1, 2)))

"""What a handler gets from the client reaches the database whole, with each driver."""

import sqlite3
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path
from typing import Annotated, Any
from uuid import UUID

import psycopg_pool
import pydantic
import pytest
import sqlalchemy as sa
from projecting import ALCHEMY_POSTGRES, DRIVERS, Bench
from psycopg.types.json import Json, Jsonb, set_json_dumps
from sqlalchemy.dialects.postgresql import JSONB
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

import firn
from firn import Event, Firn, NewEvent, Projection, Tables
from firn.projection import HandlerError, ProjectionError
from firn.projection.psycopg import Psycopg
from firn.projection.sqlalchemy import SQLAlchemy

LONG, BIG = Decimal("12345678901234567890.1234567890"), 2**70 + 1
AT, DAY, ID = datetime.fromisoformat("0050-03-01T12:00:00.123456+02:00"), date(1850, 3, 1), UUID(int=7)
ALCHEMY, SQLITE = ["sqlalchemy-sqlite", *ALCHEMY_POSTGRES], ["sqlite3", "sqlalchemy-sqlite"]
STORED = (
    '{"from":"é","total":19.90,"at":"0050-03-01T10:00:00.123456Z",'
    f'"lines":[{{"price":{LONG},"count":{BIG}}}]}}'
)


@dataclass
class Line:
    price: Decimal
    count: int


@firn.event("Billed")
@dataclass
class Billed:
    from_: Annotated[str, firn.StoredAs("from")]
    total: Decimal
    at: datetime
    lines: list[Line]


@firn.event("Billed")
class BilledModel(pydantic.BaseModel):
    from_: str = pydantic.Field(alias="from")
    total: Decimal
    at: datetime
    lines: list[Line]


def on(*drivers: str) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("bench", drivers, indirect=True)


@pytest.fixture
def bench(request: pytest.FixtureRequest, url: str, tmp_path: Path) -> Iterator[Bench]:
    with ExitStack() as stack:
        yield Bench(request.param, url, tmp_path, stack)


def store(
    bench: Bench, name: str, column: str, value: Any, events: Any = "Billed", typed: Any = None
) -> list[Any]:
    """Projects `value(event)` into a column, and returns it as text. `typed` is a type of SQLAlchemy."""

    def handle(tx: Any, event: Event, tables: Tables) -> Any:
        insert = f"INSERT INTO {tables['kept']} VALUES "
        if typed is not None:
            return tx.execute(sa.table(tables["kept"], sa.column("v", typed)).insert(), {"v": value(event)})
        if isinstance(tx, Session):
            return tx.execute(sa.text(insert + "(:v)"), {"v": value(event)})
        return tx.execute(insert + ("(%s)" if bench.is_postgres else "(?)"), [value(event)])

    setup = bench.handler(lambda tables: [f"CREATE TABLE {tables['kept']} (v {column})"])
    projection = Projection("kept", category=name, tables="kept", setup=setup, attempts=1)
    projection.on(events)(handle)
    bench.db.rebuild_projection(projection, bench.database)
    text = "to_json(v AT TIME ZONE 'UTC') #>> '{}'" if column == "timestamptz" else "CAST(v AS TEXT)"
    return [row[0] for row in bench.sql(f"SELECT {text} FROM kept")]


@pytest.fixture(autouse=True)
def billed(db: Firn, name: str) -> None:
    db.append(NewEvent(f"{name}-1", "Billed", firn.loads(STORED)))


def normal(bench: Bench, column: str, text: str) -> Any:
    return bench.sql(f"SELECT '{text}'::jsonb::text")[0][0] if column == "jsonb" else text


@on(*DRIVERS)
@pytest.mark.filterwarnings("ignore:The default date.* adapter is deprecated")
def test_single_values(bench: Bench, name: str) -> None:
    cases: list[tuple[str, object, str]] = [("bigint", 2**63 - 1, str(2**63 - 1))]
    if bench.is_postgres:
        cases += [("text", Decimal("19.90"), "19.90"), ("date", DAY, "1850-03-01"), ("uuid", ID, str(ID))]
        cases += [("numeric", number, str(number)) for number in (Decimal("19.90"), LONG, BIG)]
        cases += [("numeric[]", [LONG], f"{{{LONG}}}"), ("timestamptz", AT, "0050-03-01T10:00:00.123456")]
    else:
        cases += [("text", str(value), str(value)) for value in (Decimal("19.90"), LONG, BIG)]
        cases += [("text", AT, "0050-03-01 12:00:00.123456+02:00"), ("date", DAY, "1850-03-01")]
    for column, value, expected in cases:
        assert store(bench, name, column, lambda _, value=value: value) == [expected]


@on(*DRIVERS)
@pytest.mark.parametrize("events", ["Billed", Billed, BilledModel])
def test_data_as_json(bench: Bench, name: str, events: Any) -> None:
    column = "jsonb" if bench.is_postgres else "text"
    expected = [normal(bench, column, STORED)]
    assert store(bench, name, column, lambda event: firn.dumps(event.data), events) == expected
    if bench.driver in ALCHEMY:
        typed = JSONB if bench.is_postgres else sa.JSON
        assert store(bench, name, column, lambda event: event.data, events, typed) == expected
    if bench.driver.startswith("psycopg"):
        assert store(bench, name, "jsonb", lambda event: Jsonb(event.data), events) == expected
        assert store(bench, name, "json", lambda event: Json(event.data), events) == [STORED]


@on("psycopg", *ALCHEMY)
def test_parts_of_data_as_json(bench: Bench, name: str) -> None:
    column = "json" if bench.is_postgres else "text"
    wrap, typed = (Json, None) if bench.driver == "psycopg" else (lambda value: value, sa.JSON)
    lines = store(bench, name, column, lambda event: wrap(event.data.lines), Billed, typed)
    assert lines == [f'[{{"price":{LONG},"count":{BIG}}}]']
    assert store(bench, name, column, lambda event: wrap(event.data.total), Billed, typed) == ["19.90"]


@on("psycopg", *ALCHEMY_POSTGRES)
def test_data_that_the_driver_cannot_send_names_the_remedy(bench: Bench, name: str) -> None:
    with pytest.raises(HandlerError, match=r"pass firn\.dumps\(value\)"):
        store(bench, name, "jsonb", lambda event: event.data)


@on(*SQLITE)
@pytest.mark.parametrize("value", [Decimal("19.90"), LONG, BIG, ID, {"total": LONG}, Line(LONG, BIG)])
def test_what_sqlite_has_no_type_for_names_the_remedy(bench: Bench, name: str, value: object) -> None:
    """Bound as text, a number would be rounded by the affinity of any column but TEXT."""
    with pytest.raises(HandlerError, match=r"use a TEXT column, and pass str\(value\), or firn\.dumps"):
        store(bench, name, "numeric", lambda _: value)


@on("sqlalchemy-sqlite")
@pytest.mark.parametrize("number", [LONG, 2**53 + 1, Decimal("1e400")])
def test_numeric_rounds_no_number_on_sqlite(bench: Bench, name: str, number: object) -> None:
    with pytest.raises(HandlerError, match="SQLite would round this number; use a TEXT column"):
        store(bench, name, "numeric", lambda _: number, typed=sa.Numeric)


@on("sqlalchemy-sqlite")
def test_the_types_of_sqlalchemy_on_sqlite(bench: Bench, name: str) -> None:
    for typed in sa.DateTime(timezone=True), sa.TIMESTAMP:
        assert store(bench, name, "text", lambda _: AT, typed=typed) == ["0050-03-01 10:00:00.123456"]
    naive = AT.replace(tzinfo=None)
    assert store(bench, name, "text", lambda _: naive, typed=sa.DateTime) == ["0050-03-01 12:00:00.123456"]
    assert store(bench, name, "numeric", lambda _: Decimal("19.90"), typed=sa.Numeric(9, 2)) == ["19.9"]
    third = Decimal(1) / 3  # the scale asks for rounding
    assert store(bench, name, "numeric", lambda _: third, typed=sa.Numeric(9, 2))[0].startswith("0.333")
    assert store(bench, name, "real", lambda _: Decimal("0.5" + "0" * 30 + "1"), typed=sa.Float) == ["0.5"]


@on(*ALCHEMY)
def test_the_orm(bench: Bench, name: str) -> None:
    class Base(DeclarativeBase):
        pass

    class Bill(Base):
        __tablename__ = "bills"
        id: Mapped[int] = mapped_column(primary_key=True)
        total: Mapped[Decimal] = mapped_column(sa.Numeric(9, 2))
        at: Mapped[datetime] = mapped_column(sa.DateTime(timezone=True))
        data: Mapped[Any] = mapped_column(sa.JSON)

    def setup(session: Session, _: Tables) -> None:
        Base.metadata.create_all(session.connection())

    projection = Projection("bills", category=name, tables="bills", setup=setup, in_place=True, attempts=1)

    @projection.on(Billed)
    def handle(session: Session, event: Event[Billed], _: Tables) -> None:
        row = {"total": event.data.total, "at": event.time, "data": event.data}
        session.add_all([Bill(**row), Bill(**row)])
        session.execute(sa.insert(Bill), [row, row])
        session.execute(sa.insert(Bill).returning(Bill.id), [row, row])
        for bill in session.scalars(sa.select(Bill)):
            assert str(bill.total) == "19.90"
            assert bill.at.replace(tzinfo=bill.at.tzinfo or UTC) == event.time

    bench.db.rebuild_projection(projection, bench.database)
    assert bench.sql("SELECT CAST(data AS TEXT) FROM bills") == [(STORED,)] * 6


@on("psycopg")
def test_a_connection_returns_to_its_pool_as_it_was(bench: Bench, name: str) -> None:
    def own(value: object) -> str:
        if not isinstance(value, set):
            raise TypeError("only sets")
        return '"own"'

    def configure(connection: Any) -> None:
        set_json_dumps(own, connection)

    with psycopg_pool.ConnectionPool(kwargs=bench.options, min_size=1, configure=configure) as pool:
        bench.database = Psycopg(pool)
        assert store(bench, name, "json", lambda _: Json({1})) == ['"own"']
        assert store(bench, name, "json", lambda _: Json(LONG)) == [str(LONG)]
        with pool.connection() as connection:
            for place in "%s", "%t", "%b":
                with pytest.raises(TypeError, match="only sets"):
                    connection.execute(f"SELECT {place}", [Jsonb(LONG)])


@on(*ALCHEMY)
def test_an_engine_stays_as_it_was(bench: Bench, name: str) -> None:
    def select() -> None:
        with engine.connect() as connection, pytest.raises(Exception, match="not JSON serializable"):
            connection.execute(sa.select(sa.literal(LONG, typed)))

    engine, typed = bench.engine(pool_size=1), sa.JSON()
    bench.database = SQLAlchemy(engine)
    select()
    assert store(bench, name, "text", lambda _: LONG, typed=typed) == [str(LONG)]
    select()

    bench.database = SQLAlchemy(bench.engine(json_serializer=lambda _: '"own"'))
    assert store(bench, name, "text", lambda _: LONG, typed=typed) == ['"own"']


@on("sqlalchemy-sqlite", "sqlalchemy-pg8000")
def test_a_driver_without_error_codes_is_refused(bench: Bench, name: str) -> None:
    class Cursor(sqlite3.Cursor):
        def execute(self, *args: Any) -> Any:
            try:
                return super().execute(*args)
            except sqlite3.Error:
                raise sqlite3.OperationalError("it failed") from None

    class Connection(sqlite3.Connection):
        def cursor(self, factory: Any = Cursor) -> Any:
            return super().cursor(factory)

    def hide_code(context: Any) -> None:
        context.original_exception.args = ("it failed",)

    if bench.is_postgres:
        engine = bench.engine()
        sa.event.listen(engine, "handle_error", hide_code)
    else:
        engine = bench.engine(creator=lambda: sqlite3.connect(bench.path, factory=Connection))
    bench.database = SQLAlchemy(engine)
    with pytest.raises(ProjectionError, match=r"^this driver's errors have no code; use "):
        store(bench, name, "text", lambda _: 1)
    with pytest.raises(Exception, match="firn_projections"):
        bench.sql("SELECT * FROM firn_projections")

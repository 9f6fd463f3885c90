"""Projections on each driver. .ci/projections kills runners, and mixes the languages."""

import asyncio
import json
import logging
import threading
from collections import Counter
from collections.abc import AsyncIterator, Callable, Iterable, Iterator
from contextlib import ExitStack, asynccontextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from uuid import uuid4

import psycopg
import pytest
from cluster import free_addresses, until
from projecting import ALCHEMY_POSTGRES, DRIVERS, Bench
from sqlalchemy import text
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

import firn
from firn import Event, Firn, NewEvent, Projection, Tables
from firn.projection import (
    HandlerError,
    ProjectionError,
    SupersededError,
    UnhandledError,
    _runner,
    _statements,
)
from firn.projection.psycopg import Psycopg
from firn.projection.sqlite import SQLite

Also = Callable[[Event, Tables], Iterable[str]]


def on(*drivers: str) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("bench", drivers, indirect=True)


every_driver = on(*DRIVERS)
both_databases = on("sqlite3", "psycopg")


@pytest.fixture
def bench(request: pytest.FixtureRequest, url: str, tmp_path: Path) -> Iterator[Bench]:
    with ExitStack() as stack:
        yield Bench(getattr(request, "param", "sqlite3"), url, tmp_path, stack)


def counting(
    bench: Bench, category: str, also: Also = lambda *_: (), step: int = 1, **options: Any
) -> Projection:
    """A repeated or missing event spoils it."""

    def create(tables: Tables) -> Iterator[str]:
        yield f"CREATE TABLE IF NOT EXISTS {tables['counts']} ({columns})"

    def count(event: Event, tables: Tables) -> Iterator[str]:
        yield (
            f"INSERT INTO {tables['counts']} (stream, n) VALUES ('{event.stream[-1]}', {step})"
            f" ON CONFLICT (stream) DO UPDATE SET n = {tables['counts']}.n + {step}"
        )
        yield from also(event, tables)

    columns = options.pop("columns", "stream TEXT PRIMARY KEY, n INTEGER")
    options = {"tables": ["counts"], "setup": bench.handler(create), "attempts": 3} | options
    projection = Projection("counting", category=category, **options)
    projection.on("Counted")(bench.handler(count))
    return projection


def add(db: Firn, category: str, streams: str) -> firn.Appended:
    """Makes one append, with an event for each letter."""
    return db.append(*[NewEvent(f"{category}-{stream}", "Counted") for stream in streams])


def counts(bench: Bench) -> dict[str, int]:
    return dict(bench.sql("SELECT stream, n FROM counts"))


def warnings(caplog: pytest.LogCaptureFixture) -> list[str]:
    return [r.getMessage() for r in caplog.records if r.name == "firn" and r.levelno >= logging.WARNING]


def test_the_statements_are_those_of_all_languages() -> None:
    shared = json.loads((Path(__file__).parents[2] / "scenarios/vectors/projections.json").read_bytes())
    own = {name: text for name, text in vars(_statements).items() if name.isupper()}
    assert {name.replace("_", ""): " ".join(text.split()) for name, text in own.items()} == {
        name.upper(): text for name, text in shared["statements"].items()
    }


@every_driver
def test_three_runners_apply_each_event_once(
    bench: Bench, db: Firn, name: str, caplog: pytest.LogCaptureFixture
) -> None:
    add(db, name, "ab" * 150)
    runners = [bench.start(counting(bench, name, takeover=600)) for _ in range(3)]
    for turn, runner in enumerate(runners, 1):  # whichever works hands over at once
        db.append(NewEvent(f"{name}-a", "Other"))
        assert bench.wait_for(add(db, name, "ac")) == 0
        assert counts(bench) == {"a": 150 + turn, "b": 150, "c": turn}
        runner.end()
    assert bench.sql("SELECT set_number, state, run FROM firn_projections") == [(1, "serving", "")]
    assert warnings(caplog) == []


def test_a_wait_passes_events_that_are_not_selected_and_says_why_it_ends(
    bench: Bench, db: Firn, name: str
) -> None:
    other = db.append(NewEvent(f"other{name}-1", "Counted"))
    with pytest.raises(firn.TimedOutError, match="start a runner"):
        bench.wait_for(other, 0.05)
    runner = bench.start(counting(bench, name))
    bench.wait_for(other)
    bench.wait_for(db.append(firn.SetSchedule(name, "1h", [NewEvent(f"{name}-a", "Counted")])))
    runner.end()
    with pytest.raises(firn.TimedOutError, match=r"is at position \d+; check its runner"):
        bench.wait_for(add(db, name, "a"), 0.05)


def test_a_wait_outlasts_the_creation_of_the_file(bench: Bench) -> None:
    with bench.connect() as creator:
        creator.execute("BEGIN IMMEDIATE")
        with pytest.raises(firn.TimedOutError):
            bench.wait_for(firn.Position(1), 0)


@every_driver
def test_a_failure_in_mid_page_stops_before_its_append(bench: Bench, db: Firn, name: str) -> None:
    calls = Counter[int]()

    def fail(event: Event, tables: Tables) -> Iterator[str]:
        calls[event.position] += 1
        if event.stream.endswith("-x"):
            yield f"INSERT INTO {tables['counts']} VALUES ('x', 0)"

    for _ in range(9):
        add(db, name, "aa")
    bad = add(db, name, "bxc").position - 1
    last = add(db, name, "d")
    with pytest.raises(
        HandlerError, match=f"Counted failed 3 times at position {bad}, .*(?i:unique)"
    ) as failure:
        bench.db.project(counting(bench, name, fail), bench.database)
    error = failure.value
    assert (error.stream, error.revision, error.position, error.type) == (f"{name}-x", 0, bad, "Counted")
    assert (error.attempts, calls[bad], error.__cause__ is None) == (3, 3, False)
    assert counts(bench) == {"a": 18}
    bench.start(counting(bench, name))
    bench.wait_for(last)
    assert counts(bench) == {"a": 18, "b": 1, "x": 1, "c": 1, "d": 1}


@every_driver
@pytest.mark.parametrize(
    "statement", ["COMMIT", "?COMMIT", "ROLLBACK", "?INSERT OR ROLLBACK INTO {} VALUES ('x', 0)"]
)
def test_a_handler_cannot_end_the_transaction(bench: Bench, db: Firn, name: str, statement: str) -> None:
    def end(event: Event, tables: Tables) -> Iterator[str]:
        if event.stream.endswith("-x"):
            yield statement.format(tables["counts"])
            yield f"INSERT INTO {tables['counts']} VALUES ('outside', 0)"

    add(db, name, "a")
    add(db, name, "bxc")
    with pytest.raises(HandlerError) as failure:
        bench.db.project(counting(bench, name, end, attempts=1), bench.database)
    assert failure.value.stream == f"{name}-x"
    assert counts(bench) == {"a": 1}


@on("psycopg", "sqlite3")
def test_the_drivers_own_ways_to_end_it_are_refused(bench: Bench, db: Firn, name: str) -> None:
    def roll_back(_: Any) -> None:
        raise psycopg.Rollback

    add(db, name, "a")
    other = roll_back if bench.is_postgres else lambda tx: tx.executescript("SELECT 1")
    for end, cause in (lambda tx: tx.commit(), "(?i)commit"), (other, "Rollback|executescript"):
        projection = Projection("ending", category=name, tables="t", in_place=True, attempts=1)
        projection.otherwise(lambda tx, *_, end=end: (tx.execute("INSERT INTO t VALUES (1)"), end(tx)))
        bench.sql("CREATE TABLE IF NOT EXISTS t (n INTEGER)")
        with pytest.raises(HandlerError, match=cause):
            bench.db.project(projection, bench.database)
        assert bench.sql("SELECT * FROM t") == []


@every_driver
def test_a_commit_with_a_lost_answer_is_not_repeated(bench: Bench, db: Firn, name: str) -> None:
    begin, handled = bench.database._begin, list[int]()

    def note(event: Event, _: Tables) -> list[str]:
        handled.append(event.position)
        return []

    @asynccontextmanager
    async def losing(seconds: float | None = None) -> AsyncIterator[Any]:
        before = len(handled)
        async with begin(seconds) as tx:
            yield tx
        if before == 0 < len(handled):
            raise ConnectionError("the answer was lost")

    add(db, name, "aab")
    bench.database._begin = losing
    bench.start(counting(bench, name, note))
    until(lambda: handled)
    bench.wait_for(add(db, name, "b"))
    assert (counts(bench), len(handled)) == ({"a": 2, "b": 2}, 4)


@on("psycopg", "psycopg-asyncio", *ALCHEMY_POSTGRES)
def test_a_pool_of_lost_connections_takes_few_attempts(bench: Bench, db: Firn, name: str) -> None:
    bench.options["application_name"] = name
    database = bench._connect()
    del bench.options["application_name"]
    bench.start(counting(bench, name), database)
    bench.wait_for(add(db, name, "a"))
    assert bench.sql(
        f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = '{name}'"
    )
    bench.wait_for(add(db, name, "a"))
    assert counts(bench) == {"a": 2}


@on("psycopg", *ALCHEMY_POSTGRES)
def test_a_runner_that_hangs_in_a_transaction_is_replaced(
    bench: Bench, db: Firn, name: str, caplog: pytest.LogCaptureFixture
) -> None:
    hangs, wake = threading.Event(), threading.Event()

    def hang(*_: object) -> list[str]:
        hangs.set()
        wake.wait(60)
        return []

    first = add(db, name, "ab")
    hanging = bench.start(counting(bench, name, hang, takeover=0.2))
    assert hangs.wait(60)
    other = bench.start(counting(bench, name, takeover=0.2, attempts=8))
    bench.wait_for(first)
    wake.set()
    other.end()
    bench.wait_for(add(db, name, "a"))
    hanging.end()
    assert "raise `takeover`" in caplog.text
    assert counts(bench) == {"a": 2, "b": 1}


@every_driver
def test_a_new_version_is_built_beside_the_old_one(bench: Bench, db: Firn, name: str) -> None:
    building, proceed = threading.Event(), threading.Event()

    def hold(*_: object) -> list[str]:
        building.set()
        proceed.wait(60)
        return []

    old = bench.start(counting(bench, name))
    bench.wait_for(add(db, name, "aab"))
    if bench.is_postgres:
        bench.sql("GRANT SELECT ON counts TO PUBLIC")
    columns = "n INTEGER, stream TEXT PRIMARY KEY"
    if not bench.is_async:  # the handler would block the event loop
        held = bench.start(counting(bench, name, hold, 10, version=2, columns=columns, takeover=60))
        assert building.wait(60)
        assert counts(bench) == {"a": 2, "b": 1}
        held.stop.set()
        proceed.set()
        held.end()
    bench.start(counting(bench, name, step=10, version=2, columns=columns, drop_after=0.01))
    with pytest.raises(SupersededError, match="version 2 is live"):
        old.ended.result(60)
    bench.wait_for(add(db, name, "b"))
    assert counts(bench) == {"a": 20, "b": 20}
    if bench.is_postgres:
        assert bench.sql("SELECT has_table_privilege('public', 'counts', 'SELECT')") == [(True,)]
    until(lambda: bench.sql("SELECT set_number FROM firn_projections") == [(2,)])
    with pytest.raises(Exception, match="counts_1"):
        bench.sql("SELECT * FROM counts_1")


@on("psycopg")
def test_a_slower_version_takes_over_from_one_that_is_always_ahead(bench: Bench, db: Firn, name: str) -> None:
    def fall_behind(*_: object) -> list[str]:
        """Each page of the new version lets the old one get further, if it runs."""
        with ExitStack() as stack:
            if bench.sql("SELECT COUNT(DISTINCT run) FROM firn_projections") == [(2,)]:
                stack.callback(bench.wait_for, add(db, name, "a"))
        return []

    old = bench.start(counting(bench, name, takeover=60))
    bench.wait_for(add(db, name, "a"))
    bench.start(counting(bench, name, fall_behind, 10, version=2, takeover=60))
    with pytest.raises(SupersededError):
        old.ended.result(60)
    assert counts(bench) == {"a": 10 * len(list(db.read(category=name)))}


@on("psycopg")
def test_a_switch_that_is_blocked_says_so(
    bench: Bench, db: Firn, name: str, caplog: pytest.LogCaptureFixture
) -> None:
    old = bench.start(counting(bench, name))
    bench.wait_for(add(db, name, "a"))
    bench.sql("CREATE VIEW mine AS SELECT n FROM counts")
    bench.start(counting(bench, name, step=10, version=2, columns="n INTEGER, stream TEXT PRIMARY KEY"))
    until(lambda: "cannot switch its views to version 2" in caplog.text and "mine" in caplog.text)
    bench.wait_for(add(db, name, "a"))
    assert counts(bench) == {"a": 2}
    bench.sql("DROP VIEW mine")
    assert isinstance(old.ended.exception(60), SupersededError)
    assert counts(bench) == {"a": 20}


@both_databases
def test_a_new_version_cannot_use_the_old_tables_by_mistake(bench: Bench, db: Firn, name: str) -> None:
    bench.start(counting(bench, name))
    bench.wait_for(add(db, name, "a"))
    statement = "UPDATE counts SET n = n + 1" if bench.is_postgres else "SELECT n FROM counts"
    with pytest.raises(HandlerError, match=r"write tables\['counts'\] instead"):
        bench.db.project(counting(bench, name, lambda *_: [statement], version=2, attempts=1), bench.database)
    assert counts(bench) == {"a": 1}


@every_driver
@pytest.mark.parametrize("in_place", [False, True])
def test_after_a_restore_it_stops_until_it_is_rebuilt(
    bench: Bench, db: Firn, name: str, in_place: bool
) -> None:
    projection = counting(bench, name, in_place=in_place)
    runner = bench.start(projection)
    bench.wait_for(add(db, name, "aab"))
    runner.end()
    bench.sql("UPDATE counts SET n = 7" if in_place else "UPDATE counts_1 SET n = 7")
    bench.sql(f"UPDATE firn_projections SET history = '{uuid4()}', position = position + 1000")
    bench.sql("UPDATE firn_projections_times SET checkpoint = checkpoint + 1000, position = position + 1000")
    later = add(db, name, "c")
    with pytest.raises(firn.TimedOutError, match="from before a restore"):
        bench.wait_for(later, 0.05)
    with pytest.raises(firn.OtherHistoryError, match="rebuild the projection"):
        bench.db.project(projection, bench.database)
    with pytest.raises(firn.TimedOutError, match="from before a restore"):
        bench.wait_for(later.position, 0.05)
    bench.db.rebuild_projection(projection, bench.database)
    assert counts(bench) == {"a": 2, "b": 1, "c": 1}
    bench.wait_for(later)


@pytest.mark.parametrize("ahead", [0, 1000])
def test_a_rollback_of_all_disks_is_noticed(bench: Bench, db: Firn, name: str, ahead: int) -> None:
    runner = bench.start(counting(bench, name))
    bench.wait_for(add(db, name, "a"))
    runner.end()
    bench.sql(f"UPDATE firn_projections SET position = position + {ahead}")
    bench.sql("UPDATE firn_projections_times SET micros = micros - 1000000 WHERE set_number > 0")
    with pytest.raises(firn.OtherHistoryError):
        bench.db.project(counting(bench, name), bench.database)
    bench.db.rebuild_projection(counting(bench, name, step=10), bench.database)
    assert counts(bench) == {"a": 10}


def test_it_continues_after_a_stamp_of_go(bench: Bench, db: Firn, name: str) -> None:
    runner = bench.start(counting(bench, name))
    bench.wait_for(add(db, name, "abc"))
    runner.end()
    bench.sql("UPDATE firn_projections_times SET position = position - 2 WHERE set_number > 0")
    bench.start(counting(bench, name))
    bench.wait_for(add(db, name, "a"))
    assert counts(bench) == {"a": 2, "b": 1, "c": 1}


def test_erasures_and_changes_reach_their_handlers(bench: Bench, db: Firn, name: str) -> None:
    projection, seen = counting(bench, name), list[str]()

    @projection.on_erasure
    def forget(tx: Any, erased: firn.Erased, tables: Tables) -> None:
        tx.execute(f"DELETE FROM {tables['counts']} WHERE stream = ?", [erased.stream[-1]])

    projection.on_change(lambda tx, change, _: seen.append(f"{change.change} {change.stream[-1]}"))
    bench.start(projection)
    bench.wait_for(add(db, name, "abc"))
    db.erase(stream=f"{name}-a")
    db.delete(f"{name}-b")
    bench.wait_for(db.head())
    assert (counts(bench), seen) == ({"b": 1, "c": 1}, ["tombstone a", "delete b"])


def personal(db: Firn, category: str) -> None:
    rules = [{"type": type, "subject": category, "replace": {"/name": ""}} for type in ("Counted", "Other")]
    db.declare_upcaster(category, {"upcaster": category, "category": category, "personal": rules})


REMOVALS: dict[str, Callable[[Firn, str], object]] = {
    "delete": lambda db, name: db.delete(f"{name}-a"),
    "delete of other types": lambda db, name: db.delete(f"{name}-o"),
    "delete of a second life": lambda db, name: db.delete(f"{name}-d"),
    "tombstone": lambda db, name: db.tombstone(f"{name}-a"),
    "truncation": lambda db, name: db.truncate(f"{name}-a", before=firn.Revision(2)),
    "subject": lambda db, name: db.erase(subject=f"{name}:Counted", accept_findings=True),
    "subject in other types": lambda db, name: db.erase(subject=f"{name}:Other", accept_findings=True),
    "stream": lambda db, name: db.erase(stream=f"{name}-a"),
    "stream that was tombstoned": lambda db, name: db.erase(stream=f"{name}-t"),
}


@pytest.mark.parametrize(
    ("removal", "ignore", "remedy"),
    [
        ("delete", ["erasures"], "on_change"),
        ("delete", ["deletes"], None),
        ("delete of other types", [], None),
        ("delete of a second life", [], None),
        ("tombstone", ["erasures"], "on_change"),
        ("truncation", [], None),
        ("subject", ["deletes"], "on_erasure"),
        ("subject", ["erasures"], None),
        ("subject in other types", [], None),
        ("stream", ["deletes"], "on_erasure"),
        ("stream", ["erasures"], None),
        ("stream that was tombstoned", [], None),
    ],
)
def test_it_stops_at_a_removal_of_what_it_has_applied(
    bench: Bench, db: Firn, name: str, removal: str, ignore: list[str], remedy: str | None
) -> None:
    personal(db, name)
    add(db, name, "dt")
    db.delete(f"{name}-d")
    db.tombstone(f"{name}-t")
    db.append(NewEvent(f"{name}-o", "Other"), NewEvent(f"{name}-d", "Other"))
    for type in "Other", "Counted", "Other":
        db.append(NewEvent(f"{name}-a", type, {"name": type * 3}, tags=[f"{name}:{type}"]))
    query = firn.Query(types="Counted", tags="x:y") | firn.Query(tags=f"{name}:Counted")
    projection = counting(bench, name, ignore=ignore, query=query | firn.Query(types="Counted"))
    runner = bench.start(projection)
    bench.wait_for(add(db, name, "b"))
    REMOVALS[removal](db, name)
    later = add(db, name, "b")
    if remedy is None:
        bench.wait_for(later)
        assert counts(bench) == {"a": 1, "b": 2}
        return
    for stopped in runner, bench.start(projection):
        with pytest.raises(UnhandledError, match=f"stream '{name}-a'; rebuild.*{remedy}"):
            stopped.ended.result(60)
    with pytest.raises(firn.TimedOutError):
        bench.wait_for(later, 0.05)
    bench.db.rebuild_projection(projection, bench.database)
    assert counts(bench) == {"b": 2} | ({"a": 1} if removal == "subject" else {})


@on("sqlite3", "psycopg-asyncio")
def test_it_stops_at_events_that_it_has_missed(bench: Bench, db: Firn, name: str) -> None:
    runner = bench.start(counting(bench, name))
    bench.wait_for(add(db, name, "a"))
    runner.end()
    later = add(db, name, "aaa")
    db.truncate(f"{name}-a", before=firn.Revision(3))
    with pytest.raises(firn.MissedError, match=f'accept_missed=True.*revisions 1 to 2 of stream "{name}-a"'):
        bench.db.project(counting(bench, name), bench.database)
    with pytest.raises(firn.TimedOutError):
        bench.wait_for(later, 0.05)
    bench.start(counting(bench, name, accept_missed=True))
    bench.wait_for(later)
    assert counts(bench) == {"a": 2}


def test_a_set_that_serves_an_empty_store_resumes(firn_url: str, tmp_path: Path) -> None:
    with ExitStack() as stack:
        bench = Bench("sqlite3", firn_url, tmp_path, stack)
        projection = counting(bench, "c", ignore=["deletes"])
        bench.db.rebuild_projection(projection, bench.database)
        history = bench.sql("SELECT history FROM firn_projections")
        bench.sql(f"UPDATE firn_projections SET history = '{uuid4()}'")  # an empty set fits any store
        runner = bench.start(projection)
        until(lambda: bench.sql("SELECT history FROM firn_projections") == history)
        runner.end()
        later = add(bench.db, "c", "aaa")
        bench.db.delete("c-a")
        bench.start(projection)
        bench.wait_for(later)
        assert counts(bench) == {"a": 3}


@both_databases
@pytest.mark.parametrize("meanwhile", ["nothing", "the start is lost", "a delete"])
def test_an_interrupted_build_passes_older_removals(
    bench: Bench, db: Firn, name: str, meanwhile: str
) -> None:
    for streams in "a", "b", "cdde":
        add(db, name, streams)
    db.delete(f"{name}-c")
    db.truncate(f"{name}-d", before=firn.Revision(1))
    db.erase(stream=f"{name}-e")
    failing = counting(bench, name, lambda event, _: ["fail"] if event.stream[-1] == "b" else [])
    with pytest.raises(HandlerError):
        bench.db.rebuild_projection(failing, bench.database)
    assert bench.sql("SELECT stream FROM counts_1") == [("a",)]
    if meanwhile == "the start is lost":  # as if Firn 0.6 had begun it
        bench.sql("DELETE FROM firn_projections_times WHERE set_number < 0")
    if meanwhile == "a delete":
        db.delete(f"{name}-a")
        with pytest.raises(UnhandledError):
            bench.db.rebuild_projection(counting(bench, name), bench.database)
    bench.db.rebuild_projection(counting(bench, name), bench.database)
    assert counts(bench) == {"b": 1, "d": 1} | ({} if meanwhile == "a delete" else {"a": 1})


class Base(DeclarativeBase):
    pass


class Order(Base):
    __tablename__ = "Order"
    stream: Mapped[str] = mapped_column(primary_key=True)
    total: Mapped[int]


@firn.event("Placed")
@dataclass
class Placed:
    total: int


@firn.event("Placed", schema=2)
@dataclass
class PlacedInCents:
    cents: int


def orders(category: str, version: int, factor: int = 1) -> Projection[Session]:
    projection = Projection[Session](
        "orders",
        version=version,
        category=category,
        tables=["Order"],
        in_place=True,
        setup=lambda session, _: Base.metadata.create_all(session.connection()),
        attempts=2,
    )

    @projection.on(Placed)
    def placed(session: Session, event: Event[Placed], _: Tables) -> None:
        session.add(Order(stream=event.stream[-1], total=event.data.total * factor))

    @projection.on(PlacedInCents)
    def placed_in_cents(session: Session, event: Event[PlacedInCents], _: Tables) -> None:
        session.add(Order(stream=event.stream[-1], total=event.data.cents // 100 * factor))
        session.commit()  # out of habit

    return projection


@on("sqlalchemy-sqlite", "sqlalchemy-psycopg")
def test_an_orm_is_rebuilt_in_place(bench: Bench, db: Firn, name: str) -> None:
    old = bench.start(orders(name, 1))
    bench.wait_for(
        db.append(NewEvent(f"{name}-a", Placed(1)), NewEvent(f"{name}-b", PlacedInCents(200))), name="orders"
    )
    assert bench.sql('SELECT * FROM "Order" ORDER BY 1') == [("a", 1), ("b", 2)]
    new = bench.start(orders(name, 2, 10))
    assert isinstance(old.ended.exception(60), SupersededError)
    twice = db.append(*[NewEvent(f"{name}-{stream}", Placed(3)) for stream in "cad"])
    error = new.ended.exception(60)
    assert isinstance(error, HandlerError) and error.position == twice.position - 1  # though flushed later
    assert bench.sql('SELECT * FROM "Order" ORDER BY 1') == [("a", 10), ("b", 20)]


@on("sqlalchemy-sqlite", "sqlalchemy-psycopg")
def test_an_orm_gives_the_same_rows_wherever_pages_end(bench: Bench, db: Firn, name: str) -> None:
    projection, kept = orders(name, 1), list[Order]()

    @projection.otherwise
    def change(session: Session, event: Event, _: Tables) -> None:
        if event.type == "Doubled":
            session.execute(text('UPDATE "Order" SET total = 2 * total'))
            return
        order = session.get(Order, "a") or Order(stream="a", total=0)
        kept.append(order)  # so the session does not forget it
        if event.type == "Deleted":
            session.delete(order)
        elif event.type == "Undone":
            session.rollback()
        else:
            order.total = Order.total + 1 if event.type == "AddedInSql" else order.total + 1
            session.add(order)

    types = ["Added", "Added", "Deleted", "Added", "AddedInSql", "AddedInSql", "Doubled", "Added"]
    db.append(*[NewEvent(f"{name}-a", type) for type in types])
    bench.db.rebuild_projection(projection, bench.database)
    assert bench.sql('SELECT * FROM "Order"') == [("a", 7)]
    db.append(NewEvent(f"{name}-a", "Undone"))
    with pytest.raises(HandlerError, match="the transaction was rolled back"):
        bench.db.project(projection, bench.database)


@on("psycopg")
def test_a_later_schema_of_the_search_path_is_left_alone(bench: Bench, db: Firn, name: str) -> None:
    add(db, name, "a")
    bench.db.rebuild_projection(counting(bench, name), bench.database)
    shared = bench.options["options"].partition("=")[2]
    bench.sql(f"CREATE SCHEMA {name}")
    bench.options = {"options": f"-c search_path={name},{shared}"}
    bench.database = bench._connect()
    bench.start(counting(bench, f"other{name}"))
    bench.wait_for(add(db, f"other{name}", "b"))
    assert (counts(bench), bench.sql(f"SELECT * FROM {shared}.counts")) == ({"b": 1}, [("a", 1)])


@both_databases
def test_emptying_tables_does_not_cascade(bench: Bench, db: Firn, name: str) -> None:
    add(db, name, "a")
    projection = counting(bench, name, in_place=True, attempts=1)
    bench.db.rebuild_projection(projection, bench.database)
    bench.sql("CREATE TABLE notes (stream TEXT REFERENCES Counts ON DELETE CASCADE)")
    with pytest.raises(ProjectionError, match="foreign key"):
        bench.db.rebuild_projection(projection, bench.database)
    assert counts(bench) == {"a": 1}


def test_an_abandoned_build_is_reported_and_can_be_dropped(
    bench: Bench, db: Firn, name: str, caplog: pytest.LogCaptureFixture
) -> None:
    bench.start(counting(bench, name, takeover=0.1, drop_after=0.1))
    bench.wait_for(add(db, name, "a"))
    with pytest.raises(HandlerError):
        bench.db.project(counting(bench, name, lambda *_: ["NO"], version=2, attempts=1), bench.database)
    until(lambda: "nothing fills the tables counts_2 of version 2" in caplog.text)
    bench.sql("UPDATE firn_projections SET state = 'retired' WHERE set_number = 2")
    until(lambda: not bench.sql("SELECT 1 FROM sqlite_master WHERE name = 'counts_2'"))


@on("psycopg", "sqlalchemy-pg8000")
@pytest.mark.parametrize("locked", ["firn_projections", "counts_1"])
def test_a_lock_takes_no_attempt_and_does_not_keep_it_from_stopping(
    bench: Bench,
    db: Firn,
    name: str,
    locked: str,
    caplog: pytest.LogCaptureFixture,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(_runner, "_LOCKED_QUIET_SECONDS", 0)
    runner = bench.start(counting(bench, name, attempts=1))
    bench.wait_for(add(db, name, "a"))
    with bench.connect() as other, other.transaction():
        other.execute(f"SELECT * FROM {locked} FOR UPDATE")
        add(db, name, "a")
        until(lambda: "waits for a lock" in caplog.text)
        runner.end()


@on("psycopg")
def test_a_wait_does_not_outlast_its_timeout_in_a_full_pool(bench: Bench) -> None:
    with ExitStack() as stack:
        bench.database._pool.timeout = 3600
        for _ in range(10):
            stack.enter_context(bench.database._pool.connection())
        with pytest.raises(firn.TimedOutError, match="the database does not answer"):
            bench.wait_for(firn.Position(1), 0.05)


@both_databases
def test_rows_of_others_are_not_touched(bench: Bench, db: Firn, name: str) -> None:
    bench.sql("CREATE TABLE counts (stream TEXT PRIMARY KEY, n INTEGER)")
    bench.sql("INSERT INTO counts VALUES ('a', 5)")
    add(db, name, "a")
    projection = counting(bench, name, in_place=True, setup=None)
    with pytest.raises(ProjectionError, match=r"has rows that .* did not write; call rebuild_projection"):
        bench.db.project(projection, bench.database)
    assert counts(bench) == {"a": 5}
    bench.db.rebuild_projection(projection, bench.database)
    assert counts(bench) == {"a": 1}
    rival = Projection("rival", tables="counts", in_place=True)
    rival.otherwise(lambda *_: None)
    with pytest.raises(ProjectionError, match="belongs to projection counting"):
        bench.db.rebuild_projection(rival, bench.database)
    with pytest.raises(ProjectionError, match="was built with in_place=True"):
        bench.db.project(counting(bench, name, version=2), bench.database)
    with pytest.raises(ProjectionError, match="raise the version"):
        bench.db.project(counting(bench, name, in_place=True, tables=["counts", "more"]), bench.database)
    assert counts(bench) == {"a": 1}


@every_driver
def test_a_setup_that_fails_leaves_nothing(bench: Bench, name: str) -> None:
    for statements, message in [
        (["CREATE TABLE counts (n INTEGER)"], r"has not created the table counts_1; use tables\['counts'\]"),
        (["CREATE TABLE counts_1 (n INTEGER)", "CREATE TABEL"], "(?s)failed 2 times: .*syntax error"),
    ]:
        setup = bench.handler(lambda _, statements=statements: statements)
        with pytest.raises(ProjectionError, match=message):
            bench.db.project(counting(bench, name, setup=setup, attempts=2), bench.database)
        assert bench.sql("SELECT * FROM firn_projections") == []
        with pytest.raises(Exception, match="counts"):
            bench.sql(f"SELECT * FROM {statements[0].split()[2]}")


@pytest.mark.parametrize(
    ("step", "error", "cause"),
    [
        ({"jq": "{n: (.n|tonumber)}"}, firn.ProgramError, "could not be upcast"),
        ({"jq": ".", "renameType": "Tallied"}, HandlerError, "declare a handler for Tallied"),
    ],
)
def test_an_event_that_no_handler_can_take_is_not_skipped(
    bench: Bench, db: Firn, name: str, step: dict[str, str], error: type[Exception], cause: str
) -> None:
    db.append(NewEvent(f"{name}-a", "Counted", {"n": "x"}))
    steps = [{"type": "Counted", "from": 1, "to": 2} | step]
    upcaster = {"upcaster": name, "category": name, "steps": steps}
    db.declare_upcaster(name, upcaster, accept=f"events:category/{name}")
    with pytest.raises(error, match=cause):
        bench.db.project(counting(bench, name, attempts=1), bench.database)


def test_types_are_taken_as_text(bench: Bench, db: Firn, name: str) -> None:
    projection, seen = counting(bench, name), list[str]()
    for type in ('a,"b"', *(f"{i:0100}" for i in range(50))):  # too many for a URL
        projection.on(type)(lambda _, event, __: seen.append(event.type))
    done = db.append(*[NewEvent(f"{name}-a", type) for type in ("a", 'a,"b"')])
    bench.start(projection)
    bench.wait_for(done)
    assert seen == ['a,"b"']


def test_a_misspelt_type_stops_the_runner_until_it_is_declared(bench: Bench, db: Firn, name: str) -> None:
    projection = counting(bench, name)
    for type in ("Shiped", "Returned"):  # no event has them, and only one resembles another type
        projection.on(type)(lambda *_: None)
    db.append(NewEvent(f"{name}-a", "Shipped"))
    done = add(db, name, "a")
    with pytest.raises(ProjectionError, match=r'"Shiped"; did you mean "Shipped".*declare a schema'):
        bench.db.project(projection, bench.database)
    by_query = counting(bench, name, query=firn.Query(types=["Counted", "Shiped"]))
    with pytest.raises(ProjectionError, match='did you mean "Shipped"'):
        bench.db.project(by_query, bench.database)
    db.declare_schema(name, {"type": "Shiped", "version": 1, "category": name, "schema": {}})
    bench.start(projection)
    bench.wait_for(done)
    assert counts(bench) == {"a": 1}


@on("psycopg", "psycopg-asyncio")
def test_a_handler_of_the_wrong_kind_is_refused(bench: Bench, db: Firn, name: str) -> None:
    async def awaiting(*_: object) -> None: ...

    projection = counting(bench, name)
    projection.on("Other")((lambda *_: None) if bench.is_async else awaiting)
    db.append(NewEvent(f"{name}-a", "Other"))
    with pytest.raises(ProjectionError, match="is not async" if bench.is_async else "use AsyncFirn"):
        bench.db.project(projection, bench.database)


def test_a_cancellation_at_any_await_ends_the_task_and_leaves_the_pool_as_it_was(
    url: str, db: Firn, name: str, tmp_path: Path
) -> None:
    async def cancel_after(turns: int, bench: Bench) -> None:
        task = asyncio.create_task(bench.db.db.project(counting(bench, name), bench.database))
        for _ in range(turns):
            await asyncio.sleep(0)
        task.cancel()
        await asyncio.wait([task], timeout=60)
        assert task.cancelled()
        async with bench.database._pool.connection() as connection:
            assert connection.autocommit

    with ExitStack() as stack:
        bench = Bench("psycopg-asyncio", url, tmp_path, stack)
        for turns in range(1, 120, 2):
            last = add(db, name, "a")
            bench.db.run(cancel_after(turns, bench))
        bench.start(counting(bench, name, takeover=0.5))
        bench.wait_for(last)
        assert counts(bench) == {"a": 60}


def test_it_stops_while_the_store_is_unreachable(bench: Bench, name: str) -> None:
    bench.db = Firn(f"http://{free_addresses(1)[0]}")
    runner = bench.start(counting(bench, name))
    until(lambda: bench.sql("SELECT 1 FROM sqlite_master WHERE name = 'firn_projections_times'"))
    runner.end()


def test_a_query_that_excludes_a_handler_is_refused(bench: Bench) -> None:
    counting(bench, "c", query=firn.Query(types="Other") | firn.Query(tags="a"))
    with pytest.raises(ValueError, match="handler for Counted, but its query leaves that type out"):
        counting(bench, "c", query=firn.Query(types="Other"))


def test_mistakes_in_a_definition(db: Firn) -> None:
    def define(name: str = "p", **options: Any) -> Projection:
        defaults: dict[str, Any] = {"tables": ["t"], "in_place": True}
        return Projection(name, **defaults | options)

    def twice() -> None:
        projection = define()
        projection.on(Placed)(lambda *_: None)
        projection.on("Placed")(lambda *_: None)

    short: Any = lambda tx, event: None  # noqa: E731
    wrong: Any = object()
    mistakes: list[tuple[Callable[[], object], str]] = [
        (lambda: define("Orders"), "'Orders' is not a valid name for a projection"),
        (lambda: define(tables=['t"; --']), "is not a valid name for a table"),
        (lambda: define(tables=[]), "list each table"),
        (lambda: define(in_place=False), "setup is missing"),
        (lambda: define(version=0), "version is 0"),
        (lambda: define(takeover="3s"), "takeover is '3s'"),
        (lambda: define(category=""), "is empty"),
        (lambda: define().on(Placed)(short), r"parameters \(tx, event, tables\)"),
        (lambda: define().on(dict), "is not the class of an event"),
        (lambda: define().otherwise(lambda *_: (yield)), "is a generator"),
        (twice, "Placed has two handlers"),
        (lambda: db.project(define(), SQLite("unused")), "has no handler"),
        (lambda: db.project(define(), wrong), r"pass Psycopg\(pool\)"),
        (lambda: Psycopg(wrong), "pass a psycopg_pool.ConnectionPool"),
        (lambda: SQLite(":memory:"), "pass the name of a file"),
    ]
    for mistake, message in mistakes:
        with pytest.raises((TypeError, ValueError), match=message):
            mistake()

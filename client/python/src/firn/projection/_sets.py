"""The rows of firn_projections, and the transactions that change them.

Each transaction that writes begins with a write: SQLite refuses to upgrade a read after another's write.
"""

from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from typing import Any, cast
from uuid import UUID, uuid4

from . import _statements as sql
from ._definition import Projection, Tables
from ._errors import Moved, ProjectionError, SupersededError
from ._page import Page, Stamp, Start
from ._transaction import Begin, Transaction
from ._views import obey_policies, restrict_tables, show

BUILDING, SERVING, RETIRED, IN_PLACE = "building", "serving", "retired", "in-place"
NO_HISTORY = str(UUID(int=0))
LOST = "other-history"  # as the run of a set whose checkpoint the store has refused

_OWN_OBJECTS = {
    "firn_projections": sql.CREATE_SETS,
    "firn_projections_serving": sql.CREATE_ONE_SERVES,
    "firn_projections_failed": sql.CREATE_FAILED,
    "firn_projections_times": sql.CREATE_STAMPS,
}


@dataclass(frozen=True)
class TableSet:
    """One set of a projection's tables, its checkpoint, and the run that fills it."""

    number: int
    version: int
    state: str
    tables: Sequence[str]
    history: str
    position: int
    run: str
    beat: int  # goes up while the run is alive

    @property
    def names(self) -> Tables:
        in_place = self.state == IN_PLACE
        return cast(Tables, {t: f'"{t}"' if in_place else f"{t}_{self.number}" for t in self.tables})


def live(sets: Sequence[TableSet]) -> TableSet | None:
    """Returns the set that readers see."""
    return next((one for one in sets if one.state in (SERVING, IN_PLACE)), None)


class Sets:
    """The table sets of a projection, as one run changes them. A lost race raises Moved."""

    def __init__(self, projection: Projection[Any], begin: Begin[Any]) -> None:
        self.run = str(uuid4())
        self._projection, self._name, self._begin = projection, projection.name, begin

    @asynccontextmanager
    async def transaction(self) -> AsyncIterator[Transaction[Any]]:
        async with self._begin() as tx:
            if tx.postgres:
                await tx.execute(sql.LIMIT_WAITS, f"{max(3 * self._projection.takeover, 1):.3f}s")
            yield tx

    async def create_own_tables(self) -> None:
        async with self._begin() as tx:
            await tx.check_error_codes()
        for name, statement in _OWN_OBJECTS.items():
            async with self._begin() as tx:
                if await tx.exists(name):  # CREATE would need a privilege even so
                    continue
            async with self.transaction() as tx:
                if tx.postgres:  # of two that create a table, one fails despite IF NOT EXISTS
                    await tx.execute(sql.LOCK_CREATION)
                await tx.execute(statement)

    async def read(self) -> list[TableSet]:
        async with self._begin() as tx:
            return await self._select(tx)

    async def _select(self, tx: Transaction[Any]) -> list[TableSet]:
        rows = (await tx.execute(sql.SELECT_SETS, self._name)).rows
        return [TableSet(n, v, state, tuple(tables.split()), *rest) for n, v, state, tables, *rest in rows]

    def choose(self, sets: Sequence[TableSet], rebuild: bool) -> TableSet | None:
        """Returns the set to fill, or None if a new one is needed."""
        version, current = self._projection.version, live(sets)
        if current and current.version > version:
            raise SupersededError(
                f"projection {self._name} has version {version}, but version {current.version} is live;"
                " to go back to this code, give it a higher version"
            )
        if any((one.state == IN_PLACE) != self._projection.in_place for one in sets):
            raise ProjectionError(
                f"projection {self._name} was built with in_place={not self._projection.in_place};"
                " to change that, use a new name and new tables"
            )
        found = next((one for one in sets if one.state == BUILDING and one.version == version), None)
        if current and current.version == version and not rebuild:
            found = current
        if found and set(found.tables) != set(self._projection.tables):
            raise ProjectionError(
                f"version {version} of projection {self._name} was built with the tables"
                f" {list(found.tables)}, not {list(self._projection.tables)}; raise the version"
            )
        return found

    async def create(
        self, sets: list[TableSet], rebuild: bool, setup: Callable[[Any, Tables], Awaitable[None]]
    ) -> TableSet:
        """Creates an empty set that belongs to this run. `sets` are those that exist."""
        projection, current = self._projection, live(sets)
        state = IN_PLACE if projection.in_place else BUILDING if current or rebuild else SERVING
        number = sets[-1].number + 1 if sets else 1
        new = TableSet(number, projection.version, state, projection.tables, NO_HISTORY, 0, self.run, 0)
        async with self.transaction() as tx:
            row = self._name, number, new.version, state, " ".join(new.tables), NO_HISTORY, 0, self.run
            await _change(tx, sql.INSERT_SET, *row)
            if [one.number for one in await self._select(tx)] != [one.number for one in (*sets, new)]:
                raise Moved
            for other, tables in (await tx.execute(sql.SELECT_OTHERS, self._name)).rows:
                if shared := sorted(set(tables.split()) & set(new.tables)):
                    raise ProjectionError(
                        f"projection {self._name} lists the table {shared[0]}, which belongs to projection"
                        f" {other}; if that is no longer used, delete its rows from firn_projections"
                    )
            if state == IN_PLACE:
                await self._empty(tx, current, rebuild)
            async with tx.lend(new.tables if state == BUILDING and current else ()):
                await setup(tx.own, new.names)
            for table, real in new.names.items():
                if not await tx.exists(real.strip('"')):
                    remedy = (
                        "" if state == IN_PLACE else f"use tables[{table!r}] as its name, or in_place=True"
                    )
                    raise ProjectionError(
                        f"the setup of projection {self._name} has not created the table {real};"
                        f" {remedy or 'create it there or in a migration, in the current schema'}"
                    )
            if state != IN_PLACE:
                await restrict_tables(tx, new.tables, number, switches=False)
            if state == SERVING:
                await show(tx, [], new.tables, number)
        return new

    async def _empty(self, tx: Transaction[Any], former: TableSet | None, rebuild: bool) -> None:
        """Prepares tables for a build in place. Only a rebuild removes rows that no runner wrote."""
        if former:
            await self._delete(tx, former)
        tables = [table for table in reversed(self._projection.tables) if await tx.exists(table)]
        for table in tables:
            is_ours = rebuild or (former and table in former.tables)
            if not is_ours and (await tx.execute(f'SELECT 1 FROM "{table}" LIMIT 1')).rows:
                raise ProjectionError(
                    f"the table {table} has rows that projection {self._name} did not write;"
                    " call rebuild_projection to delete them and start from the first event"
                )
        if tables and tx.postgres:  # it refuses if another table refers to these
            await tx.execute("TRUNCATE " + ", ".join(f'"{table}"' for table in tables))
            return
        for table in tables:
            for (other,) in (await tx.execute(sql.REFERRERS_IN_SQLITE, table)).rows:
                if other.lower() not in map(str.lower, tables):  # a cascade would delete its rows
                    raise ProjectionError(
                        f"projection {self._name} cannot empty the table {table}, because {other} has a"
                        " foreign key to it; remove that key"
                    )
            await tx.execute(f'DELETE FROM "{table}"')

    async def claim(self, one: TableSet) -> TableSet:
        """Succeeds only if the row is still as it was read."""
        async with self.transaction() as tx:
            row = self._name, one.number, one.state, one.run, one.position, one.beat
            await _change(tx, sql.CLAIM_SET, self.run, *row)
        return replace(one, run=self.run)

    async def claim_serving(self) -> TableSet | None:
        """Takes the set that serves from its runner, so that it stands still."""
        async with self.transaction() as tx:
            claimed = await tx.execute(sql.CLAIM_SERVING, self.run, self._name, self._projection.version)
            return live(await self._select(tx)) if claimed.changed else None

    async def release(self, one: TableSet) -> None:
        async with self.transaction() as tx:
            await tx.execute(sql.RELEASE_SET, self._name, one.number, self.run)

    async def mark_lost(self, one: TableSet) -> None:
        """Releases the set, and keeps waits from trusting its position."""
        async with self.transaction() as tx:
            await tx.execute(sql.MARK_LOST, self._name, one.number, one.position, self.run)

    async def beat(self, one: TableSet) -> list[TableSet]:
        """Shows that the run is alive. Returns all sets."""
        async with self.transaction() as tx:
            await _change(tx, sql.BEAT_SET, self._name, one.number, self.run)
            return await self._select(tx)

    async def protect(self, one: TableSet) -> None:
        """Makes the views obey row-level security, which can be enabled at any time."""
        async with self.transaction() as tx:
            await obey_policies(tx, one.tables, one.number, switches=False)

    async def stamps(self, one: TableSet) -> tuple[Stamp | None, Start]:
        async with self._begin() as tx:
            rows = (await tx.execute(sql.SELECT_STAMP, self._name, one.number, one.position)).rows
            starts = (await tx.execute(sql.SELECT_STAMP, self._name, -one.number, 0)).rows
        return Stamp(*rows[0]) if rows else None, Start(*starts[0]) if starts else Start()

    async def advance(self, tx: Transaction[Any], one: TableSet, page: Page) -> None:
        """Moves the checkpoint, if it is where this run left it. The row then stays locked."""
        row = self._name, one.number, one.state, self.run, one.position
        await _change(tx, sql.ADVANCE_SET, page.position, page.history, *row)
        if one.position == 0:
            await tx.execute(sql.UPSERT_STAMP, self._name, -one.number, 0, *page.start)
        if page.stamp:
            await tx.execute(sql.UPSERT_STAMP, self._name, one.number, page.position, *page.stamp)

    async def serve(self, one: TableSet, up_to: int) -> bool:
        """Switches the views to a set, unless the checkpoint of the set that serves is after `up_to`."""
        async with self.transaction() as tx:
            await tx.execute(sql.RETIRE_SET, self._name, one.version, up_to, one.history)
            sets = await self._select(tx)
            if current := live(sets):
                if current.version > one.version:
                    raise Moved
                return False
            await _change(tx, sql.SERVE_SET, self._name, one.number, self.run, one.position)
            former = [table for other in sets if other.state == RETIRED for table in other.tables]
            await restrict_tables(tx, one.tables, one.number, switches=True)
            await show(tx, former, one.tables, one.number)
        return True

    async def drop(self, one: TableSet) -> None:
        async with self.transaction() as tx:
            await self._delete(tx, one)
            for table in reversed(list(one.names.values())):  # first those that refer to others
                await tx.execute(f"DROP TABLE IF EXISTS {table}")

    async def _delete(self, tx: Transaction[Any], one: TableSet) -> None:
        await _change(tx, sql.DELETE_SET, self._name, one.number, one.state)
        await tx.execute(sql.DELETE_STAMP, self._name, one.number)
        await tx.execute(sql.DELETE_FAILED, self._name, one.number)


async def _change(tx: Transaction[Any], statement: str, *args: object) -> None:
    if (await tx.execute(statement, *args)).changed != 1:
        raise Moved

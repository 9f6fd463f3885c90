"""Runs a projection: claims a table set or stands by, and fills the set page by page.

A transaction first moves the checkpoint, on the condition that the set still belongs to this run and the
checkpoint is where this run left it. That alone makes each event take effect once. Claims and beats only
decide who should work. After any failure the runner reads its row again, since a commit that failed may
have taken effect.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from time import monotonic
from typing import Any

from .._effects import Operation
from .._session import Call, Session, log
from .._stop import Stop, checked_stop, is_set
from ..errors import FirnError, MissedError, OtherHistoryError
from ._apply import Applier
from ._database import AsyncDatabase, Database
from ._definition import Projection, Tables
from ._errors import Moved, ProjectionError, UnhandledError
from ._host import Tasks, Threads
from ._page import Page, Stamp, Start, read_head, read_page
from ._removals import check_removals
from ._replacement import Replacement
from ._sets import BUILDING, LOST, NO_HISTORY, SERVING, Sets, TableSet, live
from ._transaction import describe, is_locked

_POLL_SECONDS = 0.1  # for `stop`
_LOCKED_QUIET_SECONDS = 10


class _Ended(BaseException):
    """The runner was stopped, or its rebuild is complete."""


class Runner:
    def __init__(
        self,
        host: Threads | Tasks,
        session: Session,
        projection: Projection[Any],
        database: Database[Any] | AsyncDatabase[Any],
        stop: Stop | None = None,
        rebuilds: bool = False,
    ) -> None:
        if not isinstance(database, AsyncDatabase if host.is_async else Database):
            kinds = (
                "AsyncPsycopg(pool)" if host.is_async else "Psycopg(pool), SQLAlchemy(engine) or SQLite(path)"
            )
            raise TypeError(f"the database is {database!r}; pass {kinds}, from firn.projection's modules")
        self._host, self._session, self._stop, self._rebuilds = host, session, checked_stop(stop), rebuilds
        self._projection, self._name, self._filter = projection, projection.name, projection._filter()
        self._database, self._sets = database, Sets(projection, database._begin)
        self._applier = Applier(host, projection, self._sets)
        self._replacement = Replacement(projection, self._sets)
        self._beat_seconds = min(1, projection.takeover / 4)

        self._has_own_tables = False
        self._locked_since: float | None = None
        self._watched: tuple[TableSet, float] | None = None  # another run's set, and since when it is so
        self._claimed: TableSet | None = None  # to release at the end
        self._goal = 0, 0  # of a rebuild: the number of its set, and the position to reach

        self._set: TableSet | None = None  # as this run left it. None: its row must be read.
        self._stamp: Stamp | None = None
        self._start = Start()
        self._has_caught_up = self._is_at_head = False
        self._beat_at = 0.0

    async def run(self) -> None:
        failures = 0
        try:
            while True:
                try:
                    await self._step()
                    failures, self._locked_since = 0, None
                except Moved:
                    self._set = None
                except ProjectionError, FirnError:
                    raise
                except Exception as error:
                    self._set = None
                    if is_locked(error):  # its holder is at work, or hangs; neither is this run's failure
                        await self._after_lock()
                    else:
                        failures += 1
                        await self._after_error(error, failures)
        except _Ended:
            pass
        finally:
            with self._host.shield(), suppress(Exception):  # if this fails, the others wait for `takeover`
                for one in filter(None, (self._claimed, self._replacement.paused)):
                    await self._sets.release(one)
            self._database._close()

    async def _after_lock(self) -> None:
        self._locked_since = self._locked_since or monotonic()
        if monotonic() - self._locked_since >= _LOCKED_QUIET_SECONDS:
            self._locked_since = None
            log.warning("projection %s waits for a lock that another session holds", self._name)
        await self._pause(_POLL_SECONDS)

    async def _after_error(self, error: Exception, failures: int) -> None:
        self._has_own_tables, self._claimed = False, None  # a release would wait for the database
        if failures >= self._projection.attempts:
            message = f"projection {self._name} failed {failures} times: {describe(error)}"
            raise ProjectionError(message) from error
        log.warning("projection %s failed, and is tried again: %s", self._name, describe(error))
        await self._pause(_backoff(failures))

    async def _step(self) -> None:
        await self._tick()
        if (at := self._set or await self._claim()) is None:
            await self._pause(self._beat_seconds / 2)
            return
        page = await self._read(at)
        # In an empty store the checkpoint stays at 0, so only the history makes the next read resume.
        finds_history = at.position == 0 and page.caught_up and page.history != at.history
        if page.position > at.position or finds_history:
            if failures := await self._applier.apply(at, page):
                await self._pause(_backoff(failures))
                self._set = None
                return
            at = self._set = replace(at, position=page.position, history=page.history)
        if page.position == at.position:
            self._stamp, self._start = page.stamp, page.start
        self._has_caught_up, self._is_at_head = self._has_caught_up or page.caught_up, page.caught_up
        if at.state == BUILDING and self._has_caught_up:
            filled = replace(at, history=page.history)
            if await self._replacement.switch(filled, page.caught_up, lambda: self._ask(read_head)):
                at = self._set = replace(at, state=SERVING)
        self._end_if_rebuilt(at, page.caught_up)

    async def _claim(self) -> TableSet | None:
        """Returns the set to fill, or None while another runner is alive."""
        found = await self._find()
        if found.run != self._sets.run:
            self._end_if_rebuilt(found)
            if self._watched is None or self._watched[0] != found:
                self._watched = found, monotonic()
            if found.run not in ("", LOST) and monotonic() - self._watched[1] < self._projection.takeover:
                return None
            found = await self._sets.claim(found)
            log.info("projection %s continues after position %d", self._name, found.position)
        self._claimed, (self._stamp, self._start) = found, await self._sets.stamps(found)
        self._set, self._has_caught_up, self._is_at_head = found, False, False
        return found

    async def _find(self) -> TableSet:
        """Returns the set to fill, and creates it if there is none."""
        if not self._has_own_tables:
            await self._sets.create_own_tables()
            self._has_own_tables = True
        sets = await self._sets.read()
        current = live(sets)
        is_rebuilt = current is not None and 0 < self._goal[0] <= current.number
        anew = self._rebuilds and not is_rebuilt
        if found := self._sets.choose(sets, anew):
            if anew:  # it continues a rebuild, which ends with the switch
                self._goal = found.number, 0
            return found
        head = await self._ask(read_head)
        await self._ask(self._check_types)
        found = await self._sets.create(sets, anew, self._setup)
        self._goal = found.number, head
        log.info("projection %s builds version %d from the first event", self._name, found.version)
        return found

    def _check_types(self, session: Session) -> Operation[None]:
        """Refuses a misspelt type, because the tables would lack the events that were meant."""
        body = {"category": self._filter.get("category", ""), "types": self._projection._types()}
        with suppress(FirnError):  # the user may be unable to read the whole category
            answer = yield from session.call(Call("POST", "checks/types", body=body, patience=6, timeout=6))
            if notes := answer["notes"]:
                raise ProjectionError(
                    f"projection {self._name} names a type that matches nothing: {notes[0]} (if the name is"
                    " right, declare a schema for that type, such as {type: NAME, version: 1, schema: {}})"
                )

    async def _setup(self, own: object, tables: Tables) -> None:
        setup = self._projection.setup
        if setup and (pending := self._host.pending(setup, setup(own, tables))):
            await pending

    def _end_if_rebuilt(self, one: TableSet, at_head: bool = False) -> None:
        if self._rebuilds and one.state != BUILDING and (at_head or one.position >= self._goal[1]):
            raise _Ended

    async def _read(self, at: TableSet) -> Page:
        history = None if at.history == NO_HISTORY else at.history
        params = self._filter | {"limit": self._applier.limit, "history": history}
        waits = self._is_at_head and not self._replacement.paused
        try:
            page = await self._ask(
                lambda session: read_page(session, params, at.position, self._stamp, self._start, waits)
            )
            if page.changes:
                await self._ask(lambda session: check_removals(session, self._projection, page))
            return page
        except (MissedError, UnhandledError) as error:
            if at.state == BUILDING:  # or the next rebuild would continue it, and stop here again
                await self._sets.drop(at)
                if at.position and not self._start.head:  # it may stop for what was removed before it
                    raise Moved from error
            if isinstance(error, MissedError):
                remedies = "rebuild it, or declare accept_missed=True"
                error.args = (f"projection {self._name} has missed events; {remedies}: {error}",)
            raise
        except OtherHistoryError as error:
            if history and at.position == 0:  # an empty set fits any store
                return await self._read(replace(at, history=NO_HISTORY))
            if at.state == BUILDING:  # nobody has read it, so it starts again
                await self._sets.drop(at)
                raise Moved from error
            await self._sets.mark_lost(at)
            raise OtherHistoryError(
                f"projection {self._name} was built from history {at.history} up to position {at.position},"
                " but the store was restored, recovered or rolled back, or is another one; rebuild the"
                f" projection with rebuild_projection or a higher version: {error}"
            ) from error

    async def _ask[T](self, operation: Callable[[Session], Operation[T]]) -> T:
        """Each request has a session of its own. The checkpoint decides which history will do."""
        with self._host.start(operation(self._session.for_operation())) as job:
            while True:
                await self._host.wait(_POLL_SECONDS, job)
                if job.done():
                    return job.result()
                await self._tick()

    async def _pause(self, seconds: float) -> None:
        end = monotonic() + seconds
        while (left := end - monotonic()) > 0:
            await self._host.wait(min(left, _POLL_SECONDS))
            await self._tick()

    async def _tick(self) -> None:
        """Does what is due between two transactions."""
        if is_set(self._stop):
            raise _Ended
        if self._set and monotonic() >= self._beat_at:
            self._beat_at = monotonic() + self._beat_seconds
            sets = await self._sets.beat(self._set)
            if self._set.state == SERVING:
                await self._replacement.protect(self._set)
                await self._replacement.drop_obsolete(self._set, sets)
                self._replacement.warn_of_abandoned(self._set, sets)


def _backoff(failures: int) -> float:
    return float(min(0.1 * 2 ** min(failures - 1, 7), 10))

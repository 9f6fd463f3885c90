"""Applies one page in one transaction, and narrows a failure down to its append.

Only the node knows where appends end, and its pages hold whole ones. So after a failure the pages get
smaller: what precedes the event is committed, until a page of one append is left to retry.
"""

from collections import Counter
from time import monotonic
from typing import Any

from .._events import Event
from .._follow import Erased
from .._session import log
from ._definition import Item, Projection
from ._errors import HandlerError, ProjectionError
from ._host import Tasks, Threads
from ._page import Page
from ._sets import BUILDING, Sets, TableSet
from ._transaction import describe, is_locked
from ._views import check_policies

_EVENTS_FIRST, _EVENTS_MAX = 100, 2000
_HANDLERS_SECONDS = 0.5  # for one page


class _Raised(Exception):
    """Carries a handler's error out of the transaction. psycopg would swallow a psycopg.Rollback."""


class Applier:
    def __init__(self, host: Threads | Tasks, projection: Projection[Any], sets: Sets) -> None:
        self.limit = _EVENTS_FIRST  # of the next page
        self._host, self._projection, self._sets = host, projection, sets
        self._failures = Counter[int]()  # by position, until the checkpoint has passed them

    async def apply(self, at: TableSet, page: Page) -> int:
        """Returns 0 after a commit. After a handler's failure, it returns how often that event has failed."""
        tables, done, began = at.names, 0, None
        try:
            async with self._sets.transaction() as tx:
                await self._sets.advance(tx, at, page)
                if not page:
                    return 0
                await check_policies(tx, list(tables.values()))
                async with tx.lend(at.tables if at.state == BUILDING else ()):
                    began = monotonic()
                    try:
                        for item in page:
                            if handler := self._projection._handler_for(item):
                                result = handler(tx.own, item, tables)
                                if pending := self._host.pending(handler, result):
                                    await pending
                            tx.flush()  # or the result would depend on where pages end
                            if self.limit == 1:  # so that a failure names the right event
                                await tx.check()
                            done += 1
                    except Exception as error:
                        raise _Raised from error
                    seconds = monotonic() - began
        except Exception as error:
            cause = (error.__cause__ or error) if isinstance(error, _Raised) else error
            if began is None or isinstance(cause, ProjectionError) or is_locked(cause):
                raise cause from cause.__cause__
            return self._count_failure(list(page), done, cause)
        if any(position > page.position for position in self._failures):
            self.limit = max(1, self.limit // 2)
        else:
            self._failures.clear()
            self.limit = max(1, min(int(done * _HANDLERS_SECONDS / max(seconds, 1e-6)), _EVENTS_MAX))
        return 0

    def _count_failure(self, items: list[Item], done: int, cause: BaseException) -> int:
        """If all items are done, the commit has failed."""
        item, is_alone = items[min(done, len(items) - 1)], self.limit == 1 or len(items) == 1
        self.limit = max(1, min(done, self.limit) // 2)
        self._failures[item.position] += 1
        attempts = self._failures[item.position]
        revision = item.revision if isinstance(item, Event) else None
        kind = (
            item.type if isinstance(item, Event) else "erasure" if isinstance(item, Erased) else item.change
        )
        what = "the handler of" if done < len(items) else "the commit after"
        where = f"position {item.position}, stream {item.stream!r}"
        where += "" if revision is None else f" revision {revision}"
        failed = f"projection {self._projection.name}: {what} {kind} failed"
        if attempts < self._projection.attempts or not is_alone:
            log.warning("%s at %s, and is tried again: %s", failed, where, describe(cause))
            return attempts
        error = HandlerError(
            f"{failed} {attempts} times at {where}; remove the cause and run again to resume there:"
            f" {describe(cause)}"
        )
        error.stream, error.type, error.position = item.stream, kind, item.position
        error.revision, error.attempts = revision, attempts
        raise error from cause

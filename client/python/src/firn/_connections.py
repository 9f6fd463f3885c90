"""The connections of a client. Each process has its own, and each serves one request at a time."""

import logging
import os
import threading
from collections import defaultdict
from collections.abc import Callable
from typing import Protocol
from weakref import WeakSet

from ._effects import Operation
from ._http import Request, Response
from ._queues import Queues
from ._shared_appends import SharedAppends, Spawn
from ._signals import Signal
from ._stop import Stop
from ._turns import Ticket, Turns

log = logging.getLogger("firn")


class Connection(Protocol):
    async def send(self, request: Request, stop: Stop | None) -> Response: ...

    async def receive(self, seconds: float | None, stop: Stop | None) -> bytes: ...

    def finish(self) -> bool:
        """Ends a request. Reports whether it has read the whole response, and can serve another."""
        return False

    def is_fresh(self) -> bool:
        """Reports whether that still holds, after it was idle."""
        return False

    def close(self, failed: bool = False) -> None:
        """After a failure, new connections prefer the host's other IP addresses."""


type Connect = Callable[[str], Connection]  # for a node's URL

_IDLE_MAX = 64  # for each address

_pools: WeakSet[Pool] = WeakSet()
# One entry for each fork. A child neither closes nor finalizes these pools: that could end the
# parent's TLS sessions, or take sockets out of the selector that both processes share.
_inherited: list[list[Pool]] = []

if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=lambda: _inherited.append(list(_pools)))


def process() -> tuple[int, int]:
    """Neither is enough alone: process ids are reused, and a fork in C may skip Python's hooks."""
    return os.getpid(), len(_inherited)


class Pool:
    """What one process has of a client, including all locks."""

    def __init__(
        self, new_signal: Callable[[], Signal], new_ticket: Callable[[], Ticket], spawn: Spawn
    ) -> None:
        self.new_ticket, self._new_signal, self._spawn = new_ticket, new_signal, spawn
        self.turns = Turns(new_ticket)
        self.decisions = Queues()
        self.appends = SharedAppends(new_signal, spawn, self.drop_idle)
        self._owner = process()
        self._lock = threading.RLock()  # the garbage collector may end an iterator at any point
        self._all: dict[Connection, str] = {}  # with its address
        self._idle: dict[str, list[Connection]] = defaultdict(list)
        _pools.add(self)

    @property
    def inherited(self) -> bool:
        return self._owner != process()

    def start(self, operation: Operation[None]) -> Signal:
        """Runs an operation beside the caller's. The signal is set when it has ended."""
        ended = self._new_signal()

        def run() -> Operation[None]:
            try:
                yield from operation
            except Exception:  # it has no caller; the next call meets the same cause
                log.debug("a request in the background has failed", exc_info=True)
            finally:
                ended.set()

        self._spawn(run())
        return ended

    def borrow(self, url: str, connect: Connect) -> Connection:
        while connection := self._take_idle(url):
            if connection.is_fresh():
                return connection
            self._drop(connection)
        connection = connect(url)
        with self._lock:
            self._all[connection] = url
        return connection

    def give_back(self, connection: Connection, failed: bool) -> None:
        with self._lock:
            url = self._all.get(connection)  # none if the client is closed
            if url and not failed and connection.finish() and len(self._idle[url]) < _IDLE_MAX:
                self._idle[url].append(connection)
                return
        self._drop(connection, failed)
        if url and failed:
            self.drop_idle(url)

    def drop_idle(self, url: str) -> None:
        """What has broken one connection has often broken all, and each would cost an attempt."""
        while connection := self._take_idle(url):
            self._drop(connection)

    def drop_all(self) -> None:
        with self._lock:
            connections, self._all = self._all, {}
            self._idle.clear()
        for connection in connections:
            connection.close()

    def _take_idle(self, url: str) -> Connection | None:
        with self._lock:
            return idle.pop() if (idle := self._idle[url]) else None

    def _drop(self, connection: Connection, failed: bool = False) -> None:
        with self._lock:
            self._all.pop(connection, None)
        connection.close(failed)


class Connections:
    def __init__(self, connect: Connect, new_pool: Callable[[], Pool]) -> None:
        self._connect, self._new_pool = connect, new_pool
        self._pools: dict[tuple[int, int], Pool] = {}
        self._closed = False

    def pool(self) -> Pool:
        owner = process()
        return self._pools.get(owner) or self._pools.setdefault(owner, self._new_pool())

    def borrow(self, pool: Pool, url: str) -> Connection:
        if self._closed:
            raise RuntimeError("the client has been closed; create a new client")
        return pool.borrow(url, self._connect)

    def close(self) -> None:
        self._closed = True
        self.pool().drop_all()

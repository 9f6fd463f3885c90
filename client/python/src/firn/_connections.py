"""The connections of a client. Each process has its own, and each serves one request at a time."""

import os
import threading
from collections import defaultdict
from collections.abc import Callable
from typing import Any, Protocol
from urllib.request import getproxies
from weakref import WeakSet

from ._address import Address
from ._effects import Operation
from ._httpx import is_hooked
from ._queues import Queues
from ._shared_appends import SharedAppends, Spawn
from ._signals import Signal
from ._turns import Turns


class Connection(Protocol):
    def is_finished(self) -> bool:
        """Reports whether it has read a whole response, and can serve another request."""

    def is_fresh(self) -> bool:
        """Reports whether that still holds, after it was idle."""

    def record_failure(self) -> None:
        """Makes new connections prefer the host's other IP addresses."""


_IDLE_MAX = 64  # for each address

_pools: WeakSet[Pool[Any]] = WeakSet()
# One entry for each fork. A child neither closes nor finalizes these pools: that could end the
# parent's TLS sessions, or take sockets out of the selector that both processes share.
_inherited: list[list[Pool[Any]]] = []

if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=lambda: _inherited.append(list(_pools)))


def process() -> tuple[int, int]:
    """Neither is enough alone: process ids are reused, and a fork in C may skip Python's hooks."""
    return os.getpid(), len(_inherited)


class Pool[C: Connection]:
    """What one process has of a client, including all locks."""

    def __init__(self, new_signal: Callable[[], Signal], spawn: Spawn) -> None:
        self.turns = Turns()
        self.decisions = Queues()
        self.appends = SharedAppends(new_signal, spawn, self.drop_idle)
        self.dropped: list[C] = []  # the drivers close these, because that may need an await
        self._owner = process()
        self._lock = threading.RLock()  # the garbage collector may end an iterator at any point
        self._all: dict[C, tuple[str, bool]] = {}  # with its address, and whether it uses httpx
        self._idle: dict[tuple[str, bool], list[C]] = defaultdict(list)
        _pools.add(self)

    @property
    def inherited(self) -> bool:
        return self._owner != process()

    def take_idle(self, url: str, uses_httpx: bool) -> C | None:
        while True:
            with self._lock:
                if not (idle := self._idle[url, uses_httpx]):
                    return None
                connection = idle.pop()
            if connection.is_fresh():
                return connection
            self._drop(connection)

    def add(self, connection: C, url: str, uses_httpx: bool) -> C:
        with self._lock:
            self._all[connection] = url, uses_httpx
        return connection

    def give_back(self, connection: C, failed: bool) -> None:
        with self._lock:
            if (key := self._all.get(connection)) is None:  # the client is closed
                self.dropped.append(connection)
            elif failed:
                connection.record_failure()
                self._drop(connection)
                self.drop_idle(key[0])
            elif connection.is_finished() and len(self._idle[key]) < _IDLE_MAX:
                self._idle[key].append(connection)
            else:
                self._drop(connection)

    def drop_idle(self, url: str) -> None:
        """What has broken one connection has often broken all, and each would cost an attempt."""
        with self._lock:
            for connection in self._idle.pop((url, False), []) + self._idle.pop((url, True), []):
                self._drop(connection)

    def drop_all(self) -> None:
        with self._lock:
            self._idle.clear()
            for connection in list(self._all):
                self._drop(connection)

    def next_dropped(self) -> C | None:
        with self._lock:
            return self.dropped.pop() if self.dropped else None

    def _drop(self, connection: C) -> None:
        with self._lock:
            if self._all.pop(connection, None):
                self.dropped.append(connection)


class Connections[C: Connection]:
    """`through_httpx` is told whether its connection may use the environment's proxies."""

    def __init__(
        self,
        direct: Callable[[Address], C] | None,
        through_httpx: Callable[[bool], C],
        new_signal: Callable[[], Signal],
        spawn: Spawn,
    ) -> None:
        self.direct, self.through_httpx = direct, through_httpx
        self._new_signal, self._spawn = new_signal, spawn
        self._pools: dict[tuple[int, int], Pool[C]] = {}
        self._addresses: dict[str, Address] = {}
        self._proxies = getproxies()  # on macOS, this look-up is not safe after a fork
        self._closed = False

    def pool(self) -> Pool[C]:
        owner = process()
        return self._pools.get(owner) or self._pools.setdefault(owner, Pool(self._new_signal, self._spawn))

    def start(self, operation: Operation[None]) -> Signal:
        """Runs an operation beside the caller's. The signal is set when it has ended."""
        ended = self._new_signal()

        def run() -> Operation[None]:
            try:
                yield from operation
            finally:
                ended.set()

        self._spawn(run())
        return ended

    def borrow(self, pool: Pool[C], url: str) -> C:
        if self._closed:
            raise RuntimeError("the client has been closed; create a new client")
        address = self._addresses.get(url) or self._addresses.setdefault(url, Address(url, self._proxies))
        if self.direct is None or address.needs_httpx or is_hooked():
            return pool.take_idle(url, True) or pool.add(self.through_httpx(address.may_use_proxy), url, True)
        return pool.take_idle(url, False) or pool.add(self.direct(address), url, False)

    def close(self) -> Pool[C]:
        """Refuses further requests. The caller closes the pool's dropped connections."""
        self._closed = True
        pool = self.pool()
        pool.drop_all()
        return pool

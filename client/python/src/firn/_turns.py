"""Bounds the requests in flight, so that a burst of calls does not open a connection for each."""

import asyncio
import threading
from collections import OrderedDict, defaultdict
from concurrent import futures
from typing import Any

IN_FLIGHT_MAX = 32

Ticket = futures.Future[None] | asyncio.Future[None]


class Turns:
    """Named queues, each first come, first served. A threading.Semaphore could starve a waiter."""

    def __init__(self) -> None:
        self._lock = threading.RLock()  # the garbage collector may end a call at any point
        self._running: dict[str, set[object]] = defaultdict(set)
        self._waiting: dict[str, OrderedDict[Any, None]] = defaultdict(OrderedDict)

    def enter(self, queue: str, holder: object) -> bool:
        """Takes a turn if one is free, which saves making a ticket. `leave` must then follow."""
        with self._lock:
            running = self._running[queue]
            if is_free := len(running) < IN_FLIGHT_MAX:  # then nobody is waiting
                running.add(holder)
            return is_free

    def join(self, queue: str, ticket: Ticket) -> None:
        """Completes the ticket when its turn has come. Call `leave` in any case."""
        with self._lock:
            self._waiting[queue][ticket] = None
            self._admit(queue)

    def leave(self, queue: str, holder: object) -> None:
        """The holder is a ticket, or what was passed to `enter`."""
        with self._lock:
            self._running[queue].discard(holder)
            if waiting := self._waiting[queue]:
                waiting.pop(holder, None)
                self._admit(queue)

    def _admit(self, queue: str) -> None:
        if self._waiting[queue] and len(self._running[queue]) < IN_FLIGHT_MAX:
            ticket, _ = self._waiting[queue].popitem(last=False)
            self._running[queue].add(ticket)
            ticket.set_result(None)

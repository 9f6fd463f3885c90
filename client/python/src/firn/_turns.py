"""Bounds the requests in flight, so that a burst of calls does not open a connection for each."""

import asyncio
import threading
from collections import OrderedDict, defaultdict
from concurrent import futures

IN_FLIGHT_MAX = 32

Ticket = futures.Future[None] | asyncio.Future[None]


class Turns:
    """Named queues, each first come, first served. A threading.Semaphore could starve a waiter."""

    def __init__(self) -> None:
        self._lock = threading.RLock()  # the garbage collector may end a call at any point
        self._running: dict[str, set[Ticket]] = defaultdict(set)
        self._waiting: dict[str, OrderedDict[Ticket, None]] = defaultdict(OrderedDict)

    def join(self, queue: str, ticket: Ticket) -> None:
        """Completes the ticket when its turn has come. Call `leave` in any case."""
        with self._lock:
            self._waiting[queue][ticket] = None
            self._admit(queue)

    def leave(self, queue: str, ticket: Ticket) -> None:
        with self._lock:
            self._waiting[queue].pop(ticket, None)
            self._running[queue].discard(ticket)
            self._admit(queue)

    def _admit(self, queue: str) -> None:
        if self._waiting[queue] and len(self._running[queue]) < IN_FLIGHT_MAX:
            ticket, _ = self._waiting[queue].popitem(last=False)
            self._running[queue].add(ticket)
            ticket.set_result(None)

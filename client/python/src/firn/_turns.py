"""Bounds the requests in flight, so that a burst of calls does not open a connection for each."""

import asyncio
import threading
from collections import OrderedDict, defaultdict
from collections.abc import Callable
from concurrent import futures

from ._effects import Operation, Wait

IN_FLIGHT_MAX = 32

Ticket = futures.Future[None] | asyncio.Future[None]


class Turns:
    """Named queues, each first come, first served. A threading.Semaphore could starve a waiter."""

    def __init__(self, new_ticket: Callable[[], Ticket]) -> None:
        self._new_ticket = new_ticket
        self._lock = threading.RLock()  # the garbage collector may end a call at any point
        self._running: dict[str, set[object]] = defaultdict(set)
        self._waiting: dict[str, OrderedDict[object, Ticket]] = defaultdict(OrderedDict)

    def take(self, queue: str, holder: object, seconds: float) -> Operation[bool]:
        """Returns whether the holder's turn has come within the time. Call `leave` in any case."""
        with self._lock:
            if len(running := self._running[queue]) < IN_FLIGHT_MAX:  # then nobody is waiting
                running.add(holder)
                return True
            ticket = self._waiting[queue][holder] = self._new_ticket()
        return bool((yield Wait(ticket, seconds)))

    def leave(self, queue: str, holder: object) -> None:
        """Does nothing if the holder is not in the queue."""
        with self._lock:
            running, waiting = self._running[queue], self._waiting[queue]
            running.discard(holder)
            waiting.pop(holder, None)
            if waiting and len(running) < IN_FLIGHT_MAX:
                following, ticket = waiting.popitem(last=False)
                running.add(following)
                ticket.set_result(None)

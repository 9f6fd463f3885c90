"""Lets the decisions for one stream take turns, so that they do not conflict with each other."""

import threading
from collections import OrderedDict
from dataclasses import dataclass, field
from time import monotonic

from ._effects import Operation, Wait
from ._turns import Ticket
from .errors import TimedOutError

# How long decisions wait in a queue that does not move. The first one may be waiting for one of them,
# or for a store that is down. The queue only avoids conflicts, so passing it is safe.
STALL_SECONDS = 5.0


@dataclass
class _Queue:
    tickets: OrderedDict[Ticket, None] = field(default_factory=OrderedDict)  # only the first is done
    moved: float = 0  # when the first decision got its turn, or last began a try

    def admit_first(self) -> None:
        self.moved = monotonic()
        next(iter(self.tickets)).set_result(None)


class Queues:
    """Has a queue for each stream that is being decided on."""

    def __init__(self) -> None:
        self._lock = threading.RLock()  # the garbage collector may end a call at any point
        self._by_stream: dict[str, _Queue] = {}

    def join(self, stream: str, ticket: Ticket, nested: bool = False) -> Place:
        """A `nested` decision was started by one that holds a turn, so it must not wait for a second."""
        with self._lock:
            queue = self._by_stream.setdefault(stream, _Queue())
            queue.tickets[ticket] = None
            if len(queue.tickets) == 1:
                queue.admit_first()
            return Place(self, stream, queue, ticket, nested)

    def leave(self, stream: str, ticket: Ticket) -> None:
        with self._lock:
            queue = self._by_stream[stream]
            del queue.tickets[ticket]
            if not queue.tickets:
                del self._by_stream[stream]
            elif ticket.done():
                queue.admit_first()


@dataclass
class Place:
    """One decision's place in a queue."""

    queues: Queues
    stream: str
    queue: _Queue
    ticket: Ticket
    nested: bool

    def wait_for_turn(self, timeout: float) -> Operation[None]:
        """Returns when the decision may make its next try."""
        end, patience = monotonic() + timeout, min(STALL_SECONDS, timeout / 2)
        while not self.ticket.done():
            now, stalled_at = monotonic(), self.queue.moved + patience
            if self.nested or now >= stalled_at:
                return
            if now >= end:
                message = (
                    f"too many decisions for {self.stream!r} were waiting in this client, and nothing was"
                    " done; make fewer at once, or raise the timeout"
                )
                raise TimedOutError(message, {"stream": self.stream})
            yield Wait(self.ticket, min(end, stalled_at) - now)
        self.queue.moved = monotonic()

    def leave(self) -> None:
        self.queues.leave(self.stream, self.ticket)

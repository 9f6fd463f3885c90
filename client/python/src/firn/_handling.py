"""Runs the handlers of a batch, one after another. Each gets its own copy of the worker's context."""

import asyncio
from collections.abc import Callable, Coroutine, Generator
from contextvars import Context, copy_context
from types import coroutine
from typing import Any

from ._batch import ACK, Batch, Held
from ._delivery import Delivery
from ._origin import set_cause
from ._tracing import IS_INSTALLED, consumer_span
from ._typed import UNTYPED, EventClasses, check_untyped


class Handling:
    def __init__(self, group: str, handler: Callable[..., Any], events: Any) -> None:
        if events is UNTYPED:
            check_untyped(handler, Delivery)
        self._group, self._handler = group, handler
        self._classes = EventClasses(events)
        self._context = copy_context()

    def run(self, batch: Batch) -> None:
        while held := batch.start_next():
            try:
                self._context.copy().run(self._handle, held)
            except BaseException as failure:
                batch.finish(held, failure)
            else:
                batch.finish(held, ACK)

    async def run_async(self, batch: Batch) -> None:
        """Code may keep state for the current task, or cancel it. So a handler that has waited ends its task.

        Handlers that never wait share one, because a task costs more than all else that an event needs.
        """
        while await asyncio.create_task(self._run_until_one_waits(batch)):
            pass

    async def _run_until_one_waits(self, batch: Batch) -> bool:
        """Returns whether the batch is to continue."""
        task = asyncio.current_task()
        while held := batch.start_next():
            try:
                has_waited = await _in_context(self._context.copy(), self._handle_async(held))
                if not has_waited and task and task.cancelling():  # it must not reach the next handler
                    raise asyncio.CancelledError
            except asyncio.CancelledError:
                batch.finish(held, RuntimeError("the handler was cancelled"))
                return False
            except BaseException as failure:
                batch.finish(held, failure)
                if isinstance(failure, KeyboardInterrupt | SystemExit | GeneratorExit):
                    raise
                return True
            batch.finish(held, ACK)
            if has_waited:
                return True
        return False

    def _handle(self, held: Held) -> None:
        if IS_INSTALLED:
            with consumer_span(self._group, held.event):
                self._handler(self._delivery(held))
        else:
            self._handler(self._delivery(held))

    async def _handle_async(self, held: Held) -> None:
        if IS_INSTALLED:
            with consumer_span(self._group, held.event):
                await self._handler(self._delivery(held))
        else:
            await self._handler(self._delivery(held))

    def _delivery(self, held: Held) -> Delivery:
        """An event that cannot be decoded fails as its handler would: a newer worker may read it."""
        set_cause(held.event)
        taken = held.delivery
        return Delivery(
            self._classes.decode(held.event), taken["attempt"], taken["replay"], taken["last_attempt"]
        )


@coroutine
def _in_context(context: Context, steps: Coroutine[Any, Any, None]) -> Generator[Any, Any, bool]:
    """Awaits a coroutine in another context than the task's. Returns whether it had to wait."""
    has_waited = False
    try:
        awaited = context.run(steps.send, None)
        has_waited = True
        while True:
            try:
                result = yield awaited
            except BaseException as error:
                awaited = context.run(steps.throw, error)
            else:
                awaited = context.run(steps.send, result)
    except StopIteration:
        return has_waited

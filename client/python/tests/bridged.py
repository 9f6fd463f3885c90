"""AsyncFirn with the calls of Firn."""

import asyncio
import threading
from collections.abc import AsyncIterator, Iterator
from contextlib import contextmanager
from typing import Any

import firn


class Bridged:
    """Calls an AsyncFirn on a loop in another thread, so that one test serves both clients."""

    def __init__(self, urls: list[str], **options: Any) -> None:
        self.db, self.loop = firn.AsyncFirn(urls, **options), asyncio.new_event_loop()
        self.thread = threading.Thread(target=self.loop.run_forever, daemon=True)
        self.thread.start()

    def run(self, awaitable: Any) -> Any:
        async def wait() -> Any:
            return await awaitable

        return asyncio.run_coroutine_threadsafe(wait(), self.loop).result()

    def iterate(self, items: Any) -> Iterator[Any]:
        try:
            while (item := self.run(anext(items, None))) is not None:
                yield item
        finally:
            self.run(items.aclose())

    def __getattr__(self, name: str) -> Any:
        def call(*args: Any, **kwargs: Any) -> Any:
            result = getattr(self.db, name)(*args, **kwargs)
            return self.iterate(result) if isinstance(result, AsyncIterator) else self.run(result)

        return call

    def work(self, group: str, handler: Any, **options: Any) -> None:
        self.run(self.db.work(group, lambda delivery: asyncio.to_thread(handler, delivery), **options))

    @contextmanager
    def with_token(self, token: str) -> Iterator[Bridged]:
        other = object.__new__(Bridged)
        other.db, other.loop = self.db.with_token(token), self.loop
        yield other
        self.run(other.db.aclose())

    def close(self) -> None:
        self.run(self.db.aclose())
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.thread.join()
        self.loop.close()

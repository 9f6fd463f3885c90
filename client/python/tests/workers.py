"""Runs a worker for a few deliveries."""

import threading
from collections.abc import Callable
from typing import Any

from firn import Delivery


def work(db: Any, group: str, handler: Callable[[Delivery], object], count: int = 1, **options: Any) -> None:
    """Returns after so many runs of the handler, or raises the first exception of one."""
    stop, outcomes = threading.Event(), list[Exception | None]()

    def handle(delivery: Delivery) -> None:
        try:
            handler(delivery)
            outcomes.append(None)
        except Exception as error:
            outcomes.append(error)
        if len(outcomes) >= count:
            stop.set()

    db.work(group, handle, stop=stop, **options)
    for error in filter(None, outcomes):
        raise error

"""A client whose requests go to a function."""

from collections.abc import Callable

import httpx

from firn import Firn


def mocked(
    answer: Callable[[httpx.Request], httpx.Response], url: str = "http://given", timeout: float = 0.3
) -> Firn:
    db = Firn(url, token="secret", timeout=timeout)
    db._connections._connect = lambda _: httpx.Client(transport=httpx.MockTransport(answer))
    return db

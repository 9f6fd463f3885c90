"""A client whose requests go to a function."""

from collections.abc import Callable

import httpx

from firn import Firn


def mocked(
    answer: Callable[[httpx.Request], httpx.Response], url: str = "http://given", timeout: float = 0.3
) -> Firn:
    http = httpx.Client(transport=httpx.MockTransport(answer))
    return Firn(url, token="secret", timeout=timeout, http_client=http)

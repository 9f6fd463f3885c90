"""A client whose requests go to a function."""

from collections.abc import Callable

import httpx

from firn import AsyncFirn, Firn
from firn._httpx import AsyncHttpxConnection, HttpxConnection


def use_transport(db: Firn | AsyncFirn, transport: httpx.MockTransport) -> None:
    db._connections.direct = None
    if isinstance(db, Firn):
        db._connections.through_httpx = lambda _: HttpxConnection(httpx.Client(transport=transport))
    else:
        db._connections.through_httpx = lambda _: AsyncHttpxConnection(httpx.AsyncClient(transport=transport))


def mocked(
    answer: Callable[[httpx.Request], httpx.Response], url: str = "http://given", timeout: float = 0.3
) -> Firn:
    db = Firn(url, token="secret", timeout=timeout)
    use_transport(db, httpx.MockTransport(answer))
    return db

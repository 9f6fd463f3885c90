"""Both clients, with their own connections and with an `http_client`."""

from typing import Any

import httpx
from bridged import Bridged

from firn import Firn

MODES = ["sync", "asyncio"]
ALL_MODES = [*MODES, "sync-httpx", "asyncio-httpx"]


def client(mode: str, urls: list[str], **options: Any) -> Any:
    """Returns a client with the calls of the blocking one."""
    is_sync = mode.startswith("sync")
    if mode.endswith("httpx"):
        kind = httpx.Client if is_sync else httpx.AsyncClient
        options["http_client"] = kind(trust_env=False, follow_redirects=True)
    return Firn(urls, **options) if is_sync else Bridged(urls, **options)


def connections_of(db: Any) -> Any:
    return (db.db if isinstance(db, Bridged) else db)._connections

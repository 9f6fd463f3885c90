"""Both clients on both transports."""

from typing import Any

from bridged import Bridged

from firn import Firn

MODES = ["sync", "asyncio", "sync-httpx", "asyncio-httpx"]


def client(mode: str, urls: list[str], **options: Any) -> Any:
    """Returns a client with the calls of the blocking one."""
    db = Firn(urls, **options) if mode.startswith("sync") else Bridged(urls, **options)
    if mode.endswith("httpx"):
        connections_of(db).direct = None
    return db


def connections_of(db: Any) -> Any:
    return (db.db if isinstance(db, Bridged) else db)._connections

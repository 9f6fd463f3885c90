"""Keeps tables in your own database up to date. `firn docs guides/read-models` prints the guide.

Each driver has a module here: `psycopg`, `sqlalchemy` and `sqlite`.
"""

from ._database import AsyncDatabase, Database
from ._definition import Projection, Tables
from ._errors import HandlerError, ProjectionError, SupersededError, UnhandledError

__all__ = [
    "AsyncDatabase",
    "Database",
    "HandlerError",
    "Projection",
    "ProjectionError",
    "SupersededError",
    "Tables",
    "UnhandledError",
]

"""The workloads with psycopg: prepared statements, autocommit and binary results."""

import json
from typing import Any
from uuid import uuid4

import psycopg
import statements
from orders import Placed, Tally, placed, tally
from psycopg_pool import ConnectionPool

_OPTIONS: dict[str, Any] = {"autocommit": True, "prepare_threshold": 0, "cursor_factory": psycopg.RawCursor}


def _insert(cursor: Any, stream: str, version: int) -> None:
    cursor.execute(statements.INSERT, (stream, version, uuid4(), json.dumps(vars(placed(stream)))))


class Store:
    def __init__(self, url: str, connections: int) -> None:
        self.connection = psycopg.connect(url, **_OPTIONS)
        self.cursor = self.connection.cursor(binary=True)
        self.pool = ConnectionPool(url, min_size=connections, kwargs=_OPTIONS, open=False)
        self.pool.open(wait=True)

    def append(self, stream: str, count: int, concurrent: bool) -> Tally:
        for version in range(count):
            if not concurrent:
                _insert(self.cursor, stream, version)
                continue
            with self.pool.connection() as connection:
                _insert(connection, stream, version)
        return count, count

    def load(self, stream: str) -> Tally:
        rows = self.cursor.execute(statements.LOAD, (stream,)).fetchall()
        return tally([Placed(**row[6]).quantity for row in rows])

    def decide(self, stream: str) -> Tally:
        events, total = self.load(stream)
        _insert(self.cursor, stream, events)
        return 1, total

    def catchup(self, _name: str, count: int) -> Tally:
        return self._consume(statements.CATCH_UP, count, None)

    def group(self, name: str, count: int) -> Tally:
        return self._consume(statements.CONSUME, count, name)

    def _consume(self, statement: str, count: int, checkpoint: str | None) -> Tally:
        items = total = position = 0
        while items < count:
            rows = self.cursor.execute(statement, (position,)).fetchall()[: count - items]
            for row in rows:
                items += 1
                total += Placed(**row[6]).quantity
            position = rows[-1][0]
            if checkpoint:
                self.cursor.execute(statements.SAVE, (checkpoint, position))
        return items, total

    def query(self, key: str) -> Tally:
        return tally([row[0] for row in self.cursor.execute(statements.QUERY, (key,)).fetchall()])

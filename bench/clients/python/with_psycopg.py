"""The workloads with psycopg: prepared statements, autocommit and binary results."""

import json
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from uuid import uuid4

import psycopg
import statements
from orders import STREAMS, Placed, Tally, placed
from psycopg_pool import ConnectionPool

_OPTIONS: dict[str, Any] = {"autocommit": True, "prepare_threshold": 0, "cursor_factory": psycopg.RawCursor}


def _insert(cursor: Any, stream: str, version: int) -> None:
    cursor.execute(statements.INSERT, (stream, version, uuid4(), json.dumps(vars(placed(stream)))))


class Workloads:
    def __init__(self, url: str, connections: int) -> None:
        self.connection = psycopg.connect(url, **_OPTIONS)
        self.cursor = self.connection.cursor(binary=True)
        self.pool = ConnectionPool(url, min_size=connections, kwargs=_OPTIONS, open=False)

    def open(self) -> None:
        self.pool.open(wait=True)

    def close(self) -> None:
        self.pool.close()
        self.connection.close()

    def append(self, name: str, count: int, callers: int) -> Tally:
        def write(stream: str) -> int:
            for version in range(count // callers):
                if callers == 1:
                    _insert(self.cursor, stream, version)
                    continue
                with self.pool.connection() as connection:
                    _insert(connection, stream, version)
            return count // callers

        with ThreadPoolExecutor(callers) as threads:
            appended = sum(threads.map(write, [f"{name}-{c}" for c in range(callers)]))
        return appended, appended

    def load(self, name: str, count: int) -> Tally:
        items = total = 0
        for i in range(count):
            for row in self.cursor.execute(statements.LOAD, (f"{name}-{i % STREAMS}",)).fetchall():
                items += 1
                total += Placed(**row[6]).quantity
        return items, total

    def decide(self, name: str, count: int) -> Tally:
        total = 0
        for i in range(count):
            stream = f"{name}-{i}"
            rows = self.cursor.execute(statements.LOAD, (stream,)).fetchall()
            for row in rows:
                total += Placed(**row[6]).quantity
            _insert(self.cursor, stream, rows[-1][2] + 1)
        return count, total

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

    def query(self, _name: str, count: int) -> Tally:
        items = total = 0
        for i in range(count):
            for row in self.cursor.execute(statements.QUERY, (f"loaded-{i % STREAMS}",)).fetchall():
                items += 1
                total += row[0]
        return items, total

"""Runs one projection on any of the drivers. The PostgreSQL is the one that PGHOST names."""

import asyncio
import os
import sqlite3
import threading
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from uuid import uuid4

import psycopg
import psycopg_pool
import sqlalchemy
from bridged import Bridged
from sqlalchemy.orm import Session

import firn
from firn.projection.psycopg import AsyncPsycopg, Psycopg
from firn.projection.sqlalchemy import SQLAlchemy
from firn.projection.sqlite import SQLite

ALCHEMY_POSTGRES = ["sqlalchemy-psycopg", "sqlalchemy-psycopg2", "sqlalchemy-pg8000"]
DRIVERS = ["sqlite3", "sqlalchemy-sqlite", "psycopg", "psycopg-asyncio", *ALCHEMY_POSTGRES]


@dataclass
class Running:
    stop: threading.Event
    ended: Future[None]

    def end(self) -> None:
        self.stop.set()
        self.ended.result(60)


class Bench:
    """An empty database. Pools and engines have the settings that are the least convenient for a runner."""

    def __init__(self, driver: str, url: str, directory: Path, stack: ExitStack) -> None:
        self.driver, self.is_postgres, self._stack = driver, "sqlite" not in driver, stack
        self.path, schema = directory / "tables.db", f"t{uuid4().hex}"
        self.options: dict[str, Any] = {"options": f"-c search_path={schema}"}
        self.is_async = driver == "psycopg-asyncio"
        self.db: Any = stack.enter_context(closing(Bridged([url]) if self.is_async else firn.Firn(url)))
        if self.is_postgres:
            assert "PGHOST" in os.environ, "PGHOST is not set; .ci/run python starts a server and sets it"
            self.sql(f"CREATE SCHEMA {schema}")
        self.database = self._connect()

    def _connect(self) -> Any:
        kwargs = self.options | {"autocommit": True, "row_factory": psycopg.rows.dict_row}
        if self.driver == "sqlite3":
            return SQLite(self.path, configure=lambda new: setattr(new, "row_factory", sqlite3.Row))
        if self.driver == "psycopg":
            pool = psycopg_pool.ConnectionPool(kwargs=kwargs, min_size=10, open=True)
            return Psycopg(self._stack.enter_context(pool))
        if self.is_async:
            async_pool = psycopg_pool.AsyncConnectionPool(kwargs=kwargs, min_size=10, open=False)
            self.db.run(async_pool.open())
            self._stack.callback(lambda: self.db.run(async_pool.close()))
            return AsyncPsycopg(async_pool)
        return SQLAlchemy(self.engine())

    def engine(self, **options: Any) -> sqlalchemy.Engine:
        driver = self.driver.removeprefix("sqlalchemy-")
        address = f"postgresql+{driver}://" if self.is_postgres else f"sqlite:///{self.path}"
        arguments = self.options if self.is_postgres else {}
        if driver == "pg8000":  # it does not read PGHOST and the like
            with self.connect() as connection:
                info = connection.info
                socket = f"{info.host}/.s.PGSQL.{info.port}"
                arguments = self.options | {"user": info.user, "database": info.dbname, "unix_sock": socket}
            arguments["startup_params"] = {"options": arguments.pop("options")}
        engine = sqlalchemy.create_engine(
            address, connect_args=arguments, isolation_level="AUTOCOMMIT", **options
        )
        self._stack.callback(engine.dispose)
        return engine

    @contextmanager
    def connect(self) -> Iterator[Any]:
        """Gives a reader's connection, which commits each statement."""
        if self.is_postgres:
            with psycopg.connect(autocommit=True, **self.options) as connection:
                yield connection
        else:
            with closing(sqlite3.connect(self.path, isolation_level=None, timeout=60)) as opened:
                yield opened

    def sql(self, statement: str) -> list[Any]:
        with self.connect() as connection:
            cursor = connection.execute(statement)
            return list(cursor.fetchall()) if cursor.description else []

    def handler(self, statements: Callable[..., Iterable[str]]) -> Any:
        """Makes a handler or a setup of a function that yields SQL. A leading ? ignores its failure."""

        def blocking(tx: Any, *args: Any) -> None:
            for statement in statements(*args):
                text = statement.removeprefix("?")
                try:
                    tx.execute(sqlalchemy.text(text) if isinstance(tx, Session) else text)
                except Exception:
                    if text == statement:
                        raise

        async def awaiting(tx: Any, *args: Any) -> None:
            for statement in statements(*args):
                try:
                    await tx.execute(statement.removeprefix("?"))
                except Exception:
                    if not statement.startswith("?"):
                        raise

        return awaiting if self.is_async else blocking

    def start(self, projection: firn.Projection, database: Any = None) -> Running:
        running = Running(threading.Event(), Future())

        def run() -> None:
            try:
                self.db.project(projection, database or self.database, stop=running.stop)
                running.ended.set_result(None)
            except BaseException as error:
                running.ended.set_exception(error)

        thread = threading.Thread(target=run)
        thread.start()
        self._stack.callback(thread.join)
        self._stack.callback(running.stop.set)
        return running

    def wait_for(self, point: Any, timeout: float = 60, name: str = "counting") -> Any:
        result = self.database.wait_for(name, point, timeout=timeout)
        return self.db.run(result) if asyncio.iscoroutine(result) else result

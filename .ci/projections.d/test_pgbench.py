"""The balances that runners project from pgbench's history must be those that pgbench has written."""

import os
import signal
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, closing
from itertools import islice
from pathlib import Path
from typing import Any
from uuid import uuid4

import psycopg
import pytest
from cluster import Cluster, free_addresses, until
from psycopg_pool import ConnectionPool

import firn
from firn.projection.psycopg import Psycopg
from firn.projection.sqlite import SQLite
from firn.testing import binary

TRANSACTIONS = 3000
TABLES = {"accounts": "a", "tellers": "t", "branches": "b"}  # and the prefixes of pgbench's columns
Process = subprocess.Popen[bytes]


def query(statement: str) -> list[Any]:
    with psycopg.connect(autocommit=True) as connection:
        cursor = connection.execute(statement)
        return cursor.fetchall() if cursor.description else []


@pytest.fixture(scope="module")
def history() -> list[Any]:
    subprocess.run(["pgbench", "--initialize", "--quiet"], check=True)
    subprocess.run(["pgbench", "-c2", f"-t{TRANSACTIONS // 2}", "--random-seed=1"], check=True)
    rows = query("SELECT aid, tid, bid, delta FROM pgbench_history ORDER BY mtime")
    assert len(rows) == TRANSACTIONS
    return rows


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    nodes = Cluster(tmp_path_factory.mktemp("cluster"))
    try:
        nodes.start()
        yield nodes
    finally:
        nodes.kill(*nodes.nodes)


class Trial:
    """A category, a schema and the processes that project the one into the other."""

    def __init__(self, cluster: Cluster, history: list[Any], directory: Path, stack: ExitStack) -> None:
        self.name, self.rows, self.directory, self.stack = f"t{uuid4().hex}", iter(history), directory, stack
        self.db = stack.enter_context(firn.Firn(cluster.urls))
        self.processes: dict[int, Process] = {}
        self.sqlite: Path | None = None
        self.env = os.environ | {
            "CATEGORY": self.name,
            "FIRN_URL": ",".join(cluster.urls),
            "FIRN_ADDR": ",".join(cluster.clients),
            "PGOPTIONS": f"-c search_path={self.name}",
            "SQLITE": str(directory / "balances.db"),
        }
        query(f"CREATE SCHEMA {self.name}")

    def spawn(self, *command: str, **options: Any) -> Process:
        process = subprocess.Popen(command, env=self.env, **options)
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        self.processes[process.pid] = process
        return process

    def start(self, driver: str, version: int = 1, action: str = "run", **options: Any) -> Process:
        if driver == "sqlite3":
            self.sqlite = Path(self.env["SQLITE"])
        programs = {"go": ["./balances"], "pg": ["node", "balances.js"]}
        program = programs.get(driver, [sys.executable, "balances.py"])
        return self.spawn(*program, driver, str(version), action, **options)

    def feed(self, count: int, **middle: str) -> firn.Appended:
        """Each append has up to 25 rows, and ends with an event that no runner selects."""
        rows = list(islice(self.rows, count))
        events = [
            firn.NewEvent(f"{self.name}-{ids[0]}", "Posted", {"ids": ids, "delta": delta} | extra)
            for i, (*ids, delta) in enumerate(rows)
            for extra in [middle if i == len(rows) // 2 + 3 else {}]
        ]
        note = firn.NewEvent(f"{self.name}-notes", "Noted")
        return [self.db.append(*events[i : i + 25], note) for i in range(0, len(events), 25)][-1]

    def trap(self) -> tuple[Process, firn.Appended]:
        """Returns the runner that works, stopped in the middle of a transaction."""
        link = self.directory / uuid4().hex
        last = self.feed(400, trap=str(link))
        until(link.is_symlink)
        process = self.processes[int(os.readlink(link))]
        os.waitpid(process.pid, os.WUNTRACED)
        return process, last

    def wait(self, last: firn.Appended) -> None:
        if self.sqlite:
            SQLite(self.sqlite).wait_for("balances", last, timeout=90)
            return
        with ConnectionPool(kwargs={"options": self.env["PGOPTIONS"]}, min_size=1) as pool:
            Psycopg(pool).wait_for("balances", last, timeout=90)

    def balances(self, table: str) -> list[Any]:
        statement = "SELECT id, balance FROM {} WHERE balance <> 0 ORDER BY id"
        if self.sqlite:
            with closing(sqlite3.connect(self.sqlite)) as connection:
                return connection.execute(statement.format(table)).fetchall()
        return query(statement.format(f"{self.name}.{table}"))

    def compare(self) -> None:
        for table, p in TABLES.items():
            own = query(f"SELECT {p}id, {p}balance FROM pgbench_{table} WHERE {p}balance <> 0 ORDER BY 1")
            assert own
            assert self.balances(table) == own


@pytest.fixture
def trial(cluster: Cluster, history: list[Any], tmp_path: Path) -> Iterator[Trial]:
    with ExitStack() as stack:
        yield Trial(cluster, history, tmp_path, stack)


@pytest.mark.parametrize("driver", ["psycopg", "asyncio", "sqlalchemy", "sqlite3", "pg"])
def test_three_runners_through_failures(trial: Trial, cluster: Cluster, driver: str) -> None:
    runners = {trial.start(driver) for _ in range(3)}
    trial.wait(trial.feed(400))

    killed, last = trial.trap()
    killed.kill()
    runners = runners - {killed} | {trial.start(driver)}
    trial.wait(last)

    frozen, last = trial.trap()
    if driver != "sqlite3":  # nothing can take SQLite's lock from a process that lives
        trial.wait(last)
    frozen.send_signal(signal.SIGCONT)
    trial.wait(last)

    interrupted, last = trial.trap()
    subprocess.run(["bash", "-c", os.environ["FIRN_POSTGRES_RESTART"]], check=True, timeout=90)
    interrupted.send_signal(signal.SIGCONT)
    trial.wait(last)

    trial.feed(400)
    cluster.kill(cluster.leader())
    trial.wait(trial.feed(400))
    cluster.start()

    trial.wait(trial.feed(TRANSACTIONS))
    trial.compare()
    assert [runner.poll() for runner in runners] == [None] * 3


def test_languages_take_over_from_each_other(trial: Trial) -> None:
    trial.start("go")
    for successor in ("psycopg", "go", "pg", "psycopg", "pg", "go"):
        trial.wait(trial.feed(25))
        killed, last = trial.trap()
        killed.kill()
        old = trial.start(successor, stderr=subprocess.PIPE)
        trial.wait(last)
    trial.wait(trial.feed(TRANSACTIONS))
    trial.compare()

    for version, driver in (2, "pg"), (3, "psycopg"):
        new = trial.start(driver, version, stderr=subprocess.PIPE)
        assert f"version {version} is".encode() in old.communicate(timeout=90)[1]
        trial.compare()
        old = new


@pytest.mark.parametrize("driver", ["psycopg", "pg"])
def test_a_restore_stops_the_runner_until_a_rebuild(trial: Trial, cluster: Cluster, driver: str) -> None:
    def run_firn(*args: object) -> None:
        subprocess.run([binary(), *map(str, args)], env=trial.env, check=True, timeout=90)

    runner = trial.start(driver)
    trial.feed(TRANSACTIONS)
    run_firn("backup", "create", trial.directory / "backups")
    lost = firn.NewEvent(f"{trial.name}-1", "Posted", {"ids": [1, 1, 1], "delta": 1})
    trial.wait(trial.db.append(lost))
    runner.kill()

    run_firn("restore", trial.directory / "backups", "--to", trial.directory / "restored")
    listen, peer, http = free_addresses(3)
    addresses = f"--listen={listen}", f"--peer={peer}", f"--http={http}", f"--bootstrap=r={peer}"
    trial.spawn(binary(), "serve", "--id=r", f"--dir={trial.directory}/restored", *addresses)
    trial.env["FIRN_URL"] = f"http://{http}"
    with firn.Firn(f"http://{http}") as restored:
        reused = restored.append(firn.NewEvent(f"{trial.name}-notes", "Noted"))
    stopped = trial.start(driver, stderr=subprocess.PIPE)
    assert b"rebuild the projection" in stopped.communicate(timeout=90)[1]
    assert trial.start(driver, action="rebuild").wait(90) == 0
    trial.wait(reused)
    trial.compare()

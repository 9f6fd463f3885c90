"""A Firn node and a PostgreSQL server with the same events. Both sync before they answer."""

import json
import os
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Protocol
from urllib.request import ProxyHandler, Request, build_opener

QUANTITY = 3  # of each stored event
EVENT = (
    f'{{"order":"order-12345","customer":"customer-1","quantity":{QUANTITY},"price":19.90,'
    f'"note":"{"x" * 170}"}}'
)

SCHEMA = """
CREATE TABLE events (position bigserial PRIMARY KEY, stream text NOT NULL, version int NOT NULL,
    id uuid NOT NULL, type text NOT NULL, time timestamptz NOT NULL DEFAULT now(), data jsonb NOT NULL,
    UNIQUE (stream, version));
CREATE TABLE checkpoints (name text PRIMARY KEY, position bigint NOT NULL);
CREATE TABLE orders (_key text PRIMARY KEY, quantity bigint, status text);
"""

VIEW = """
view: orders
category: loaded
on: {Placed: '.quantity = $event.data.quantity | .status = "open"'}
columns: {quantity: integer, status: text}
"""


class Server(Protocol):
    url: str

    def processor_seconds(self) -> float: ...

    def fill(self, category: str, streams: int, events: int) -> None:
        """Gives each of the streams CATEGORY-0, CATEGORY-1, … so many events, in turns."""

    def create_orders(self) -> None:
        """Creates a table with a row for each stream of the category `loaded`."""


def processor_seconds(pid: int) -> float:
    """Returns the time of a process and of all its descendants, living or not."""
    try:
        own = time.clock_gettime(~pid << 3 | 2)  # what clock_getcpuclockid returns on Linux
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except OSError:  # it has just ended
        return 0
    ended = (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")
    return own + ended + sum(processor_seconds(int(child)) for child in children)


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


class Firn:
    def __init__(self, binary: str, pid: int, address: str, url: str) -> None:
        self._binary, self._pid, self._address, self.url = binary, pid, address, url
        self._opener = build_opener(ProxyHandler({}))

    def processor_seconds(self) -> float:
        return processor_seconds(self._pid)

    def send(self, method: str, path: str, body: str | None = None) -> Any:
        data = body.encode() if body else None
        request = Request(f"{self.url}/v1/{path}", data, {"Content-Type": "application/json"}, method=method)
        with self._opener.open(request) as response:
            return json.load(response)

    def fill(self, category: str, streams: int, events: int) -> None:
        total, most = streams * events, 1000
        for first in range(0, total, most):
            batch = ",".join(
                f'{{"stream":"{category}-{i % streams}","type":"Placed","schema":1,"data":{EVENT}}}'
                for i in range(first, min(first + most, total))
            )
            self.send("POST", "append", f'{{"events":[{batch}]}}')

    def create_orders(self) -> None:
        command = [self._binary, "view", "create", "-", "--wait", "--addr", self._address]
        subprocess.run(command, input=VIEW, text=True, check=True, capture_output=True)


@contextmanager
def run_firn(binary: str, directory: Path) -> Iterator[Firn]:
    address, peer, http = (f"127.0.0.1:{free_port()}" for _ in range(3))
    command = [binary, "serve", "--id", "n1", "--dir", str(directory / "firn")]
    command += ["--listen", address, "--peer", peer, "--http", http, "--bootstrap", f"n1={peer}"]
    log = directory / "firn.log"
    with log.open("w") as errors, subprocess.Popen(command, stderr=errors) as node:
        try:
            firn = Firn(binary, node.pid, address, f"http://{http}")
            while not _is_ready(firn):
                if node.poll() is not None:
                    raise SystemExit(f"the Firn node has ended:\n{log.read_text()}")
                time.sleep(0.1)
            yield firn
        finally:
            node.kill()


def _is_ready(firn: Firn) -> bool:
    try:
        return bool(firn.send("GET", "cluster")["version"] >= 6)  # which stores appends in order
    except OSError:
        return False


class PostgreSQL:
    def __init__(self, programs: Path, pid: int, url: str) -> None:
        self._programs, self._pid, self.url = programs, pid, url

    def processor_seconds(self) -> float:
        return processor_seconds(self._pid)

    def run(self, *statements: str) -> None:
        command = [str(self._programs / "psql"), "--quiet", "--no-psqlrc", "-v", "ON_ERROR_STOP=1", self.url]
        subprocess.run(command + [f"--command={s}" for s in statements], check=True)

    def fill(self, category: str, streams: int, events: int) -> None:
        self.run(
            "INSERT INTO events (stream, version, id, type, data) "
            f"SELECT '{category}-' || i % {streams}, i / {streams}, gen_random_uuid(), 'Placed', '{EVENT}' "
            f"FROM generate_series(0, {streams * events - 1}) i ORDER BY i"
        )

    def create_orders(self) -> None:
        self.run(
            f"INSERT INTO orders SELECT DISTINCT stream, {QUANTITY}, 'open' FROM events "
            "WHERE stream LIKE 'loaded-%'",
            "VACUUM ANALYZE orders",
        )


@contextmanager
def run_postgresql(directory: Path) -> Iterator[PostgreSQL]:
    installed = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    initdb = shutil.which("initdb") or (installed[-1] if installed else None)
    if initdb is None:
        raise SystemExit("initdb was not found; install PostgreSQL's server, or add it to the PATH")
    programs, data, port = Path(initdb).resolve().parent, directory / "postgresql", free_port()
    data.mkdir()
    user = "postgres" if os.geteuid() == 0 else None  # it refuses to run as root
    if user:
        directory.chmod(0o755)
        shutil.chown(data, user)

    def call(program: str, *args: str) -> None:
        command = [str(programs / program), "--pgdata", str(data), *args]
        subprocess.run(command, user=user, cwd="/", check=True, stdout=subprocess.DEVNULL)

    call("initdb", "--auth=trust", "--username=postgres", "--encoding=UTF8", "--locale=C")
    settings = (
        f"-p {port} -h 127.0.0.1 -k '' -c shared_buffers=1GB -c max_connections=500 -c max_wal_size=8GB"
    )
    call("pg_ctl", "--log", str(data / "log"), "-o", settings, "--wait", "start")
    try:
        pid = int((data / "postmaster.pid").read_text().split()[0])
        server = PostgreSQL(programs, pid, f"postgres://postgres@127.0.0.1:{port}/postgres")
        server.run(SCHEMA)
        yield server
    finally:
        call("pg_ctl", "--mode=immediate", "stop")

"""Runs `firn up --temp` for a test."""

import json
import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from http.client import HTTPConnection
from importlib import metadata
from pathlib import Path
from typing import IO, BinaryIO

_server_inputs: set[IO[bytes]] = set()


def _close_inherited_inputs() -> None:
    """A forked child that kept a pipe open would keep the server of a killed test running."""
    while _server_inputs:
        _server_inputs.pop().close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_close_inherited_inputs)


@dataclass(frozen=True)
class Started:
    addr: str
    urls: list[str]
    cluster_id: str


@dataclass(frozen=True)
class _Log:
    writer: BinaryIO
    reader: BinaryIO

    def text(self) -> str:
        self.reader.seek(0)
        return self.reader.read().decode(errors="replace")


def binary() -> str:
    """Returns the path of the firn command: FIRN_BIN, the package firndb-server, or the one on PATH."""
    name = os.environ.get("FIRN_BIN") or _packaged() or "firn"
    if path := shutil.which(name):
        return path
    raise FileNotFoundError(
        f"there is no program {name!r}; install the firndb-server wheel of a Firn release, "
        "put firn on PATH, or set FIRN_BIN to its path"
    )


def _packaged() -> str | None:
    try:
        package = metadata.distribution("firndb-server")
    except metadata.PackageNotFoundError:
        return None
    program = "firn.exe" if os.name == "nt" else "firn"
    recorded = [str(file) for file in package.files or () if file.name == program]
    for name in [f"bin/{program}", *recorded]:  # pip install --target uses bin, but records another path
        path = Path(str(package.locate_file(name)))
        if path.is_file():
            return str(path.resolve())
    return None


@contextmanager
def firn_up(
    definitions: str | Path | None, test_clock: bool = False, nodes: int = 1, args: Sequence[str] = ()
) -> Iterator[Started]:
    if isinstance(args, str):
        raise TypeError(f"args is the string {args!r}; give a list of flags")
    flags = [*args, *([f"--nodes={nodes}"] if nodes != 1 else []), *(["--test-clock"] if test_clock else [])]
    given = {flag.partition("=")[0] for flag in flags}
    defaults = {"--nodes": 1, "--port": 0, "--kurrentdb-port": 0}
    flags += [f"{name}={value}" for name, value in defaults.items() if name not in given]
    command = [binary(), "up", "--temp", *flags, "--output=json"]
    with _temporary_log() as log, _running(command, log.writer) as process:
        if not _becomes_ready(process, log):
            raise RuntimeError(f"firn up did not start:\n{log.text()}")
        started = _started(log.text())
        if definitions is not None:
            _apply(definitions, started)
        yield started


@contextmanager
def _temporary_log() -> Iterator[_Log]:
    """The file is unlinked at once, so that it does not outlast a test that is killed."""
    descriptor, path = tempfile.mkstemp(prefix="firn-log-")
    try:
        with open(descriptor, "wb") as writer, open(path, "rb") as reader:
            with suppress(PermissionError):  # Windows cannot remove an open file
                os.unlink(path)
            yield _Log(writer, reader)
    finally:
        Path(path).unlink(missing_ok=True)


def _environment() -> dict[str, str]:
    """The environment's addresses, tokens and certificates are another store's."""
    return {name: value for name, value in os.environ.items() if not name.startswith("FIRN_")}


@contextmanager
def _running(command: list[str], out: BinaryIO) -> Iterator[subprocess.Popen[bytes]]:
    # If the test is killed, the pipe closes and the server stops.
    environment = _environment() | {"FIRN_UP_STOP_ON_EOF": "1"}
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=out, stderr=out, env=environment) as child:
        assert child.stdin
        _server_inputs.add(child.stdin)
        try:
            yield child
        finally:
            _server_inputs.discard(child.stdin)
            child.stdin.close()
            try:
                child.wait(30)
            except subprocess.TimeoutExpired:
                child.kill()


def _becomes_ready(process: subprocess.Popen[bytes], log: _Log) -> bool:
    end = time.monotonic() + 60
    while not re.search("^ready[;,]", log.text(), re.MULTILINE):
        if process.poll() is not None:
            return False
        if time.monotonic() > end:
            raise TimeoutError(f"firn up is not ready after a minute:\n{log.text()}")
        time.sleep(0.02)
    return True


def _started(output: str) -> Started:
    """Only the process knows its addresses: arguments can change them, and another Firn may have a port."""
    lines = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    nodes = [line for line in lines if "http" in line]
    if not nodes:
        raise RuntimeError(f"firn up has printed no addresses:\n{output}")
    urls = [f"http://{node['http']}" for node in nodes]
    with closing(HTTPConnection(nodes[0]["http"], timeout=60)) as node:
        node.request("GET", "/v1/cluster")
        cluster = json.load(node.getresponse())
    return Started(",".join(node["address"] for node in nodes), urls, cluster["id"])


def _apply(definitions: str | Path, to: Started) -> None:
    flags = [f"--addr={to.addr}", f"--cluster-id={to.cluster_id}", "--yes"]
    command = [binary(), "apply", *flags, "--", str(definitions)]
    done = subprocess.run(command, capture_output=True, text=True, env=_environment(), check=False)
    if done.returncode != 0:
        raise RuntimeError(f"firn apply failed:\n{done.stderr}")

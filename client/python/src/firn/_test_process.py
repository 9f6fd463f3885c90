"""Runs `firn up --temp` for a test."""

import json
import os
import random
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import httpx


@dataclass(frozen=True)
class Started:
    addr: str
    urls: list[str]
    cluster_id: str


def binary() -> str:
    """Returns the path of the firn command: FIRN_BIN, or the one on PATH."""
    name = os.environ.get("FIRN_BIN") or "firn"
    if path := shutil.which(name):
        return path
    raise FileNotFoundError(f"there is no program {name!r}; put firn on PATH, or its path in FIRN_BIN")


@contextmanager
def firn_up(
    definitions: str | Path | None, test_clock: bool = False, nodes: int = 1, args: Sequence[str] = ()
) -> Iterator[Started]:
    if isinstance(args, str):
        raise TypeError(f"args is the string {args!r}; give a list of flags")
    flags = ["--temp", f"--nodes={nodes}", "--kurrentdb-port=0", *(["--test-clock"] if test_clock else [])]
    with tempfile.TemporaryDirectory() as directory:
        log = Path(directory, "log")
        for _ in range(10):  # nobody can reserve a block of ports for it
            port = random.SystemRandom().randrange(10000, 30000)  # below those of outgoing connections
            with _running([binary(), "up", *flags, f"--port={port}", *args, "--output=json"], log) as process:
                if _becomes_ready(process, log):
                    started = _started(log.read_text())
                    if definitions is not None:
                        _apply(definitions, started)
                    yield started
                    return
            if not re.search("in use|only one usage", log.read_text(), re.IGNORECASE):
                break
        raise RuntimeError(f"firn up did not start:\n{log.read_text()}")


def _environment() -> dict[str, str]:
    """The environment's addresses, tokens and certificates are another store's."""
    return {name: value for name, value in os.environ.items() if not name.startswith("FIRN_")}


@contextmanager
def _running(command: list[str], log: Path) -> "Iterator[subprocess.Popen[bytes]]":
    # If the test is killed, the pipe closes and the server stops.
    environment = _environment() | {"FIRN_UP_STOP_ON_EOF": "1"}
    with (
        log.open("wb") as out,
        subprocess.Popen(command, stdin=subprocess.PIPE, stdout=out, stderr=out, env=environment) as child,
    ):
        try:
            yield child
        finally:
            child.terminate()
            try:
                child.wait(30)
            except subprocess.TimeoutExpired:
                child.kill()


def _becomes_ready(process: "subprocess.Popen[bytes]", log: Path) -> bool:
    end = time.monotonic() + 60
    while not re.search(b"^ready[;,]", log.read_bytes(), re.MULTILINE):
        if process.poll() is not None:
            return False
        if time.monotonic() > end:
            raise TimeoutError(f"firn up is not ready after a minute:\n{log.read_text()}")
        time.sleep(0.02)
    return True


def _started(output: str) -> Started:
    """Only the process knows its addresses: arguments can change them, and another Firn may have a port."""
    lines = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    nodes = [line for line in lines if "http" in line]
    if not nodes:
        raise RuntimeError(f"firn up has printed no addresses:\n{output}")
    urls = [f"http://{node['http']}" for node in nodes]
    cluster = httpx.get(f"{urls[0]}/v1/cluster", trust_env=False, timeout=60).raise_for_status().json()
    return Started(",".join(node["address"] for node in nodes), urls, cluster["id"])


def _apply(definitions: str | Path, to: Started) -> None:
    flags = [f"--addr={to.addr}", f"--cluster-id={to.cluster_id}", "--yes"]
    command = [binary(), "apply", *flags, "--", str(definitions)]
    done = subprocess.run(command, capture_output=True, text=True, env=_environment(), check=False)
    if done.returncode != 0:
        raise RuntimeError(f"firn apply failed:\n{done.stderr}")

"""Tests of deciders without a server, and a throw-away server for all other tests."""

import os
import random
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, contextmanager
from copy import deepcopy
from dataclasses import dataclass
from datetime import datetime, timezone
from pathlib import Path
from typing import Generic, TypeVar
from uuid import uuid4

from ._events import parse_event
from ._json import dumps, loads
from ._load import Decider
from ._parts import NewEvent, Part, encode
from ._typed import EventClasses

S = TypeVar("S")


@dataclass(frozen=True)
class Outcome:
    """What a decision returned, or raised."""

    parts: list[Part]
    error: Exception | None = None

    def then(self, *parts: Part) -> None:
        """Asserts that the decision returned exactly these parts."""
        if self.error is not None:
            raise AssertionError(f"expected {list(parts)}, but it raised {self.error!r}") from self.error
        if self.parts != list(parts):
            raise AssertionError(f"expected {list(parts)}, but got {self.parts}")

    def then_raises(self, kind: type[Exception], message: str = "") -> None:
        """Asserts that the decision raised such an exception, with `message` in its text."""
        if not isinstance(self.error, kind) or message not in str(self.error):
            raise AssertionError(
                f"expected {kind.__name__}({message!r}), but got {self.error or self.parts!r}"
            )


@dataclass(frozen=True)
class Given(Generic[S]):
    state: S

    def when(self, decision: Callable[[S], Iterable[Part]]) -> Outcome:
        try:
            return Outcome(list(decision(deepcopy(self.state))))
        except Exception as error:
            return Outcome([], error)


def given(decider: Decider[S], *events: NewEvent) -> Given[S]:
    """Folds all of the events. Their data passes through JSON, as it would through the store."""
    state, revisions = deepcopy(decider.initial), dict[str, int]()
    classes = EventClasses(decider.events)
    for position, event in enumerate(encode(events, uuid4())["events"], 1):
        revision = revisions[event["stream"]] = revisions.get(event["stream"], -1) + 1
        stored = event | {"position": position, "revision": revision, "time": datetime.now(timezone.utc)}
        state = decider.evolve(state, classes.decode(parse_event(loads(dumps(stored)))))
    return Given(state)


def binary() -> str:
    """Returns the path of the firn command: FIRN_BIN, or the one on PATH."""
    name = os.environ.get("FIRN_BIN") or "firn"
    if path := shutil.which(name):
        return path
    raise FileNotFoundError(f"there is no program {name!r}; put firn on PATH, or its path in FIRN_BIN")


@contextmanager
def temporary_firn(definitions: str | Path | None = None) -> Iterator[str]:
    """Runs a store of one node on loopback, and gives its URL. Its data is gone afterwards.

    It has no events. `definitions` is a directory for firn apply.
    """
    with tempfile.TemporaryDirectory() as directory:
        log = Path(directory, "log")
        for _ in range(5):  # another program may take a port first
            port = _free_ports()
            command = [binary(), "up", "--temp", "--nodes=1", f"--port={port}", "--kurrentdb-port=0"]
            with log.open("wb") as out, subprocess.Popen(command, stdout=out, stderr=out) as process:
                try:
                    if _becomes_ready(process, log):
                        if definitions is not None:
                            _apply(definitions, port)
                        yield f"http://127.0.0.1:{port + 20}"
                        return
                finally:
                    process.terminate()
                    try:
                        process.wait(30)
                    except subprocess.TimeoutExpired:
                        process.kill()
        raise RuntimeError(f"firn up did not start:\n{log.read_text()}")


def _apply(definitions: str | Path, port: int) -> None:
    command = [binary(), "apply", f"--addr=127.0.0.1:{port}", "--yes", "--", str(definitions)]
    own = {name: value for name, value in os.environ.items() if not name.startswith("FIRN_")}
    done = subprocess.run(command, capture_output=True, text=True, env=own, check=False)
    if done.returncode != 0:
        raise RuntimeError(f"firn apply failed:\n{done.stderr}")


def _becomes_ready(process: "subprocess.Popen[bytes]", log: Path) -> bool:
    end = time.monotonic() + 60
    while b"ready;" not in log.read_bytes():
        if process.poll() is not None:
            return False
        if time.monotonic() > end:
            raise TimeoutError(f"firn up is not ready after a minute:\n{log.read_text()}")
        time.sleep(0.02)
    return True


def _free_ports() -> int:
    """Returns a port that is free, as are those 10 and 20 above it, which `firn up` also uses."""
    for _ in range(100):
        port = random.SystemRandom().randrange(10000, 30000)  # below those of outgoing connections
        try:
            with ExitStack() as sockets:
                for offset in (0, 10, 20):
                    sockets.enter_context(socket.socket()).bind(("127.0.0.1", port + offset))
        except OSError:
            continue
        return port
    raise OSError("found no free ports on 127.0.0.1")

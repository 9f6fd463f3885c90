"""Workers and leaders that are killed in the middle of a batch."""

import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path

import pytest
from cluster import Cluster

from firn import Firn, NewEvent

LEASE = timedelta(seconds=1)


@contextmanager
def worker(mode: str, urls: list[str], group: str, notes: Path) -> Iterator[subprocess.Popen[bytes]]:
    notes.touch()
    program = Path(__file__).with_name("crashing_worker.py")
    with subprocess.Popen([sys.executable, program, mode, ",".join(urls), group, notes]) as process:
        try:
            yield process
        finally:
            process.kill()


def noted(notes: Path) -> list[tuple[str, int]]:
    return [(line.split()[0], int(line.split()[1])) for line in notes.read_text().split("\n")[:-1]]


def test_no_event_is_lost_with_a_worker_and_the_leader(cluster: Cluster, name: str, tmp_path: Path) -> None:
    notes, streams, pauses = tmp_path / "notes", 100, {250: "first", 650: "second"}
    events = [
        NewEvent(f"{name}-{i % streams}", "Pause" if i in pauses else "A", pauses.get(i)) for i in range(1000)
    ]
    with Firn(cluster.urls) as db:
        db.declare_group(name, category=name, lease=LEASE, max_attempts=100)
        db.append(*events)
        for mode, pause in (("asyncio", "first"), ("sync", "second")):
            flag = tmp_path / f"notes.{pause}"
            flag.touch()
            with worker(mode, cluster.urls, name, notes) as process:
                os.waitpid(process.pid, os.WUNTRACED)  # it has stopped itself in a handler
                flag.unlink()
                if pause == "second":
                    cluster.kill(cluster.leader())
                    process.send_signal(signal.SIGCONT)
                    assert db.wait_for_group(name) == 0
    latest: dict[str, int] = {}
    for stream, revision in noted(notes):  # an event may be repeated, but none is skipped
        assert revision <= latest.get(stream, -1) + 1
        latest[stream] = max(revision, latest.get(stream, -1))
    assert list(latest.values()) == [9] * streams


@pytest.mark.parametrize(("client", "max_attempts"), [("sync", 1), ("asyncio", 2)])
def test_a_crash_parks_only_its_event(
    db: Firn, url: str, name: str, tmp_path: Path, client: str, max_attempts: int
) -> None:
    notes = tmp_path / "notes"
    db.declare_group(name, category=name, lease=timedelta(seconds=3), max_attempts=max_attempts)
    db.append(*(NewEvent(f"{name}-{i}", "Fatal" if i == 40 else "A") for i in range(60)))
    for _ in range(max_attempts):
        with worker(client, [url], name, notes) as process:
            assert process.wait(100) == -signal.SIGKILL
    with worker(client, [url], name, notes):
        assert db.wait_for_group(name) == 1
    assert {stream for stream, _ in noted(notes)} == {f"{name}-{i}" for i in range(60) if i != 40}

import asyncio
import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from uuid import uuid4

import pytest

from firn import Delivery, Firn, Fold, NewEvent, RetryAfter, SetSchedule, errors
from firn.testing import FirnServer, Idle, given, start_async_firn, start_firn, temporary_firn

DAY = timedelta(days=1)
GIVEN = json.loads((Path(__file__).parents[2] / "scenarios/vectors/given.json").read_bytes())


@pytest.fixture
def firn_test_clock() -> bool:
    return True


@pytest.fixture
def definitions(tmp_path: Path) -> Path:
    (tmp_path / "tally.yaml").write_text(GIVEN["definitions"])
    return tmp_path


def test_advance_fires_schedules_at_their_times(firn_server: FirnServer) -> None:
    db, began = firn_server.db, firn_server.now()
    db.append(*(SetSchedule(f"hold/{n}", n * DAY, [NewEvent("hold-1", "Ended", {})]) for n in (3, 15)))
    assert (firn_server.advance("14d") - began).days == 14
    firn_server.advance(6 * DAY, jump=True)
    assert [(event.time - began).days for event in db.read("hold-1")] == [3, 20]
    with pytest.raises(errors.InvalidError, match="only moves forward"):
        firn_server.advance(-DAY)


def test_async_workers_keep_up_with_the_clock() -> None:
    async def fail(_: Delivery) -> None:
        raise RetryAfter(DAY)

    async def main() -> None:
        async with start_async_firn(test_clock=True) as server:
            began = await server.now()
            await server.db.declare_group("pay", category="payout", max_attempts=3)
            await server.db.append(NewEvent("payout-1", "Requested", {}))
            worker = asyncio.create_task(server.db.work("pay", fail))
            left = await server.wait_until_idle("pay")
            assert left.retrying == 1 and left.next_retry and (left.next_retry - began).days == 1
            await server.advance(2 * DAY, groups=["pay"])
            assert await server.wait_until_idle("pay") == Idle(parked=1)
            worker.cancel()
            await asyncio.wait([worker])

    asyncio.run(main())


def test_fixture_uses_only_its_own_server(definitions: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with start_firn() as other:
        for name in ("FIRN_URL", "http_proxy", "ALL_PROXY"):
            monkeypatch.setenv(name, other.url)
        monkeypatch.setenv("no_proxy", "")
        monkeypatch.setenv("FIRN_ADDR", other.addr)
        monkeypatch.setenv("FIRN_CLUSTER_ID", str(uuid4()))
        monkeypatch.setenv("FIRN_TOKEN", "not a token")
        same_port = ["--port", other.addr.partition(":")[2]]
        with pytest.raises(RuntimeError, match="in use"), start_firn(definitions, args=same_port):
            pass
        with start_firn(definitions, args=["--nodes", "2"]) as own:
            own.db.append(NewEvent("tally-1", "Added", {}))
            assert (len(own.urls), own.db.state("tally-1").state) == (2, {"n": 11})
        assert other.db.head() == 0
        with pytest.raises(errors.UnsupportedError, match="--test-clock"):
            other.advance(DAY)


@dataclass
class Tally:
    n: int


def test_given_takes_a_declared_fold(definitions: Path) -> None:
    fold, added = Fold("tally", into=Tally), NewEvent("tally-1", "Added", {})
    for case in GIVEN["cases"]:
        past = [NewEvent("tally-1", event["type"], event["data"]) for event in case["past"]]
        stream = None if past else "tally-1"
        assert given(fold, *past, definitions=definitions, stream=stream).state == Tally(**case["state"])
    with pytest.raises(ValueError, match="definitions is missing"):
        given(fold, added)
    with pytest.raises(ValueError, match="needs one stream"):
        given(fold, definitions=definitions)
    with pytest.raises(ValueError, match=r"'tally-l'; name one of \['tally-1'\]"):
        given(fold, added, definitions=definitions, stream="tally-l")


def test_stop_needs_no_signal(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Windows has no signal that lets a process clean up."""
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setattr(subprocess.Popen, "terminate", lambda _: None)
    with start_firn():
        (data,) = tmp_path.glob("firn-up-*")
    assert not data.exists()


def test_server_stops_when_its_test_is_killed_and_a_fork_survives(tmp_path: Path) -> None:
    script = """
import os
from firn.testing import start_firn
with start_firn():
    if os.fork():
        print("started", flush=True)
    os.read(0, 1)
"""
    environment, pipe = os.environ | {"TMPDIR": str(tmp_path)}, subprocess.PIPE
    with subprocess.Popen([sys.executable, "-c", script], stdin=pipe, stdout=pipe, env=environment) as test:
        assert test.stdout and test.stdout.readline()
        (data,) = tmp_path.glob("firn-up-*")
        test.kill()
        end = time.monotonic() + 60
        while data.exists():
            assert time.monotonic() < end, "the server has not removed its data"
            time.sleep(0.02)


class TestOwnFixtureNamedFirnServer:
    @pytest.fixture
    def firn_server(self) -> Iterator[str]:
        with temporary_firn() as url:
            yield url

    def test_firn_db_has_a_store(self, firn_db: Firn) -> None:
        assert firn_db.head() == 0

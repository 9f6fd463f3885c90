"""A result that a restore has lost is refused as a point in time, and one that has survived is not."""

import json
import os
import subprocess
from collections.abc import Callable, Iterator
from typing import Any

import pytest

import firn
from firn import Check, Firn, NewEvent, Query, Unless
from firn.testing import binary, temporary_firn

STREAM = "order-1"
CALLS: dict[str, Callable[[Firn, Any], object]] = {
    "read at": lambda db, point: list(db.read(STREAM, at=point)),
    "read wait_for": lambda db, point: list(db.read(STREAM, wait_for=point)),
    "read start": lambda db, point: list(db.read(start=point)),
    "follow": lambda db, point: next(db.follow(start=point)),
    "state at": lambda db, point: db.state(STREAM, at=point),
    "state wait_for": lambda db, point: db.state(STREAM, wait_for=point),
    "streams": lambda db, point: list(db.streams(at=point)),
    "head at": lambda db, point: db.head(at=point),
    "head wait_for": lambda db, point: db.head(wait_for=point),
    "sql at": lambda db, point: db.sql("SELECT count(*) FROM events", at=point),
    "sql wait_for": lambda db, point: db.sql("SELECT count(*) FROM events", wait_for=point),
    "condition": lambda db, point: db.append(Unless(Query(tags="never:1"), after=point)),
    "wait_for_group": lambda db, point: db.wait_for_group("idle", point),
    "redeliver": lambda db, point: db.redeliver("idle", to=point, dry_run=True),
    "declare_group": lambda db, point: db.declare_group(f"g{os.urandom(4).hex()}", start=point),
}

type Results = dict[str, object]
type Restored = tuple[Firn, Results, Results]


def results(db: Firn) -> Results:
    appended = db.append(NewEvent(STREAM, "Placed", {}))
    return {
        "append": appended,
        "check": db.append(Check(STREAM, "exists")),
        "event": list(db.read(STREAM))[-1],
        "state": db.state(STREAM),
        "rows": db.sql("SELECT count(*) FROM events"),
        "watched": next(db.watch("SELECT count(*) FROM events")),
        "head": db.head(),
        "change": db.set_limits(STREAM, max_count=1000),
    }


@pytest.fixture(scope="module", params=["unused", "used again"])
def restored(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Restored]:
    """The restored store, the results from before the backup, and those from after it."""
    directory = tmp_path_factory.mktemp("restore")
    env = os.environ | {"FIRN_CONFIG_DIR": str(directory)}

    def run(*args: str) -> None:
        subprocess.run([binary(), *args], env=env, check=True, capture_output=True)

    with temporary_firn() as url, Firn(url) as db:
        db.declare_group("idle", category="other")
        survived = results(db)
        run("backup", "create", f"{directory}/backup", f"--addr=127.0.0.1:{int(url.rpartition(':')[2]) - 20}")
        db.append(*[NewEvent("filler-1", "Filled", {})] * 100)
        lost = results(db)
    run("restore", f"{directory}/backup", f"--to={directory}/up/n1")
    up = [binary(), "up", f"--dir={directory}/up", "--nodes=1", "--port=0", "--stop-on-stdin-close", "-ojson"]
    with subprocess.Popen(up, env=env, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as node:
        assert node.stdin and node.stdout
        with node.stdin, Firn(f"http://{json.loads(node.stdout.readline())['http']}") as db:
            db.append(*[NewEvent(STREAM, "Other", {})] * (200 if request.param == "used again" else 1))
            yield db, survived, lost
        node.wait()


@pytest.mark.parametrize("call", CALLS)
def test_only_a_lost_result_is_refused(restored: Restored, call: str) -> None:
    db, survived, lost = restored
    for kind in lost:
        CALLS[call](db, survived[kind])
        with pytest.raises(firn.OtherHistoryError, match="lost in a restore"):
            CALLS[call](db, lost[kind])


def test_a_bare_number_is_not_checked(restored: Restored) -> None:
    db, _, lost = restored
    appended = lost["append"]
    assert isinstance(appended, firn.Appended)
    assert list(db.read(STREAM, at=firn.Position(appended.position)))

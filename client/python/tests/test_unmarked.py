"""Commands whose events do not say which command they are of."""

import json
import subprocess
import time
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

import firn
from firn import Firn, NewEvent, Query
from firn._ids import derive_id
from firn.testing import binary

VECTORS = json.loads((Path(__file__).parents[2] / "scenarios/vectors/unmarked.json").read_bytes())
COUNT = firn.Decider(0, lambda n, _: n + 1)
NOW = int(time.time() * 1000)


def filled(events: Any) -> Any:
    text = json.dumps(events).replace("{random}", str(uuid4()))
    return json.loads(text.replace('"{now}"', str(NOW)).replace('"{earlier}"', str(NOW - 60_000)))


def kinds(caught: pytest.WarningsRecorder) -> list[str]:
    return [each.message.kind for each in caught if isinstance(each.message, firn.FirnWarning)]


@pytest.mark.parametrize("vector", VECTORS, ids=lambda vector: vector["about"])
def test_vectors(db: Firn, vector: Any, recwarn: pytest.WarningsRecorder) -> None:
    def decision(_: int) -> list[NewEvent]:
        if not vector["decided"]:
            raise ValueError("refused")
        return [NewEvent(**event) for event in filled(vector["decided"])]

    command, stored = uuid4(), filled(vector["stored"])
    first = db.append(*(NewEvent(**event, id=derive_id(command, i)) for i, event in enumerate(stored)))
    target = vector.get("stream") or Query(tags=vector["tags"][0]) | Query(tags=vector["tags"][1])
    if vector["want"] == "id-reused":
        with pytest.raises(firn.IdReusedError, match=stored[0]["stream"]):
            db.decide(target, COUNT, decision, command_id=command)
    else:
        assert db.decide(target, COUNT, decision, command_id=command).position == first.position
    assert kinds(recwarn) == ["retry_assumed"] * (vector["want"] == "assumed")


def test_erased_data_is_not_compared(db: Firn, name: str) -> None:
    rule = {"type": "Came", "subject": name, "replace": {"/name": ""}}
    db.declare_upcaster(name, {"upcaster": name, "category": name, "personal": [rule]})

    def come(_: int) -> list[NewEvent]:
        return [NewEvent(f"{name}-{uuid4()}", "Came", {"name": "Ann"}, tags=[f"{name}:1"])]

    db.decide("door-1", COUNT, come, command_id=name)
    db.erase(subject=f"{name}:1")
    with pytest.warns(firn.FirnWarning, match="may belong to another command"):
        assert db.decide("door-1", COUNT, come, command_id=name).repeated


def test_a_scavenged_command(db: Firn, url: str, name: str, recwarn: pytest.WarningsRecorder) -> None:
    def post(target: str, amount: int) -> firn.Appended:
        return db.decide(target, COUNT, lambda _: [NewEvent(f"{name}-1", "Posted", amount)], command_id=name)

    db.set_limits(category=name, max_count=1)
    post("u-1", 10)
    db.append(NewEvent(f"{name}-1", "Other"))
    assert post("u-1", 10).repeated and not kinds(recwarn)
    port = int(url.rpartition(":")[2]) - 20  # see firn up --help
    subprocess.run([binary(), "scavenge", f"--addr=127.0.0.1:{port}"], check=True)
    assert post("u-2", 99).repeated and kinds(recwarn) == ["retry_assumed"]

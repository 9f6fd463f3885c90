"""Addresses that show two histories of one cluster."""

import json
import threading
import time
from pathlib import Path

import httpx
import pytest
from test_cluster_id import EVENT, OURS, Network, Node

import firn
from firn import _survey
from firn._lineage import Lineage

VECTORS = json.loads((Path(__file__).parents[2] / "scenarios/vectors/histories.json").read_bytes())
OLD, RESTORED, SIBLING = (VECTORS["histories"][name] for name in "ABS")


def network_of(**histories: str) -> Network:
    return Network({host: Node(OURS, history=history) for host, history in histories.items()})


@pytest.fixture(autouse=True)
def patient(monkeypatch: pytest.MonkeyPatch) -> None:
    """A busy machine must not make an address look slow."""
    monkeypatch.setattr(_survey, "_FIRST_GRACE_SECONDS", 30)
    monkeypatch.setattr(_survey, "_GRACE_SECONDS", 30)


@pytest.mark.parametrize("story", VECTORS["stories"])
def test_vectors(story: str) -> None:
    lineage, ids = Lineage(), VECTORS["histories"]
    for step in VECTORS["stories"][story]:
        given = [str(at) for at in range(len(step["shown"].partition("+")[0]))]
        shown = {str(at): ids[name] for at, name in enumerate(step["shown"]) if name in ids}
        lineage, warning = lineage.decide(given, shown)
        assert (lineage.own, bool(lineage.conflict)) == (ids[step["uses"]], "refuses" in step)
        assert step["warns"] in warning if "warns" in step else not warning


@pytest.mark.parametrize("cluster_id", [None, OURS], ids=["found", "given"])
def test_a_new_client_takes_the_restored_minority(
    cluster_id: str | None, caplog: pytest.LogCaptureFixture
) -> None:
    network = network_of(a=OLD, b=OLD, c=RESTORED)
    network.client(*"abc", cluster_id=cluster_id).append(EVENT)
    assert network.histories == [RESTORED]
    assert f"history {OLD} at http://a, http://b; history {RESTORED} at http://c" in caplog.text


@pytest.mark.parametrize("cluster_id", [None, OURS], ids=["found", "given"])
def test_a_node_counts_though_it_refuses_the_token(
    cluster_id: str | None, caplog: pytest.LogCaptureFixture
) -> None:
    network = network_of(a=OLD)
    network.nodes["b"] = Node(OURS, history=RESTORED, has_users=True)
    with pytest.raises(firn.UnauthenticatedError):
        network.client(*"ab", cluster_id=cluster_id).append(EVENT)
    assert "two histories" in caplog.text
    network.nodes["a"].history, network.nodes["b"].history = RESTORED, OLD
    network.client(*"ba", cluster_id=cluster_id).append(EVENT)
    assert network.histories == [RESTORED]


def test_a_running_client_moves_and_stays(
    monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr(_survey, "_INTERVAL_SECONDS", 0)
    network = network_of(a=OLD, b=OLD)
    db = network.client(*"abc", timeout=0.5)
    following = db.follow()
    next(following)
    network.nodes["c"] = Node(OURS, history=RESTORED)
    db.append(EVENT)
    with pytest.raises(firn.OtherHistoryError):
        next(following)
    del network.nodes["c"]
    with pytest.raises(firn.UnavailableError):
        db.append(EVENT)
    assert len(caplog.records) == 1
    network.nodes["c"] = Node(OURS, history=OLD)
    db.append(EVENT)
    assert network.histories == [RESTORED, OLD]


def test_a_client_on_a_member_notices_its_only_address(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_survey, "_INTERVAL_SECONDS", 0)
    network = network_of(a=OLD, b=OLD)
    db = network.client("a")
    db.append(EVENT)
    del network.nodes["a"]
    db.append(EVENT)
    network.nodes["a"] = Node(OURS, history=RESTORED)
    db.append(EVENT)
    assert network.histories == [OLD, OLD, RESTORED]


def test_unrelated_histories_take_no_change(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_survey, "_INTERVAL_SECONDS", 0)
    network = network_of(a=RESTORED, b=SIBLING)
    db = network.client(*"ab")
    with pytest.raises(firn.UnavailableError, match="Stop the nodes"):
        db.append(EVENT)
    next(db.follow())
    del network.nodes["a"]
    db.append(EVENT)
    assert network.histories == [SIBLING]


@pytest.mark.parametrize("remaining", [SIBLING, OLD], ids=["unrelated", "undone"])
def test_a_distant_node_counts_when_the_other_history_has_gone(
    remaining: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_survey, "_INTERVAL_SECONDS", 0)
    monkeypatch.setattr(_survey, "_GRACE_SECONDS", 0)

    class Distant(Network):
        def answer(self, request: httpx.Request) -> httpx.Response:
            time.sleep(0.02)
            return super().answer(request)

    network = Distant(network_of(a=RESTORED, b=remaining).nodes)
    db = network.client(*"ab", timeout=5)
    next(db.follow())
    network.nodes["a"] = Node(OURS, history=remaining)
    db.append(EVENT)
    assert network.histories == [remaining]


@pytest.mark.parametrize("has_users", [False, True])
def test_a_member_counts_against_an_unrelated_history(has_users: bool) -> None:
    network = network_of(a=RESTORED, b=RESTORED)
    db = network.client("a", timeout=0.5)
    db.append(EVENT)
    network.nodes = {"a": Node(OURS, history=SIBLING), "b": Node(OURS, history=RESTORED)}
    network.nodes["b"].has_users = has_users
    with pytest.raises(firn.UnavailableError, match="refuses changes"):
        db.append(EVENT)
    assert network.histories == [RESTORED]


def test_an_unanswered_append_stays_in_its_history() -> None:
    class Losing(Network):
        def answer(self, request: httpx.Request) -> httpx.Response:
            response = super().answer(request)
            if self.histories and self.nodes["a"].history == OLD:
                self.nodes = {"a": Node(OURS, history=RESTORED)}
                raise httpx.ReadError("lost")
            return response

    network = Losing({"a": Node(OURS, history=OLD)})
    with pytest.raises(firn.UnknownError):
        network.client("a").append(EVENT)
    assert network.histories == [OLD]


def test_calls_do_not_wait_for_a_silent_address(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_survey, "_INTERVAL_SECONDS", 0)
    monkeypatch.setattr(_survey, "_FIRST_GRACE_SECONDS", 0.2)
    monkeypatch.setattr(_survey, "_GRACE_SECONDS", 3600)
    done = threading.Event()

    class Silent(Network):
        def answer(self, request: httpx.Request) -> httpx.Response:
            if request.url.host == "c":
                done.wait()
            return super().answer(request)

    network = Silent(network_of(a=OLD, b=OLD).nodes)
    db = network.client(*"abc")
    for _ in range(3):
        db.append(EVENT)
    done.set()
    assert network.histories == [OLD] * 3

"""Addresses that another cluster takes over."""

import ssl
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass, field
from typing import Any
from uuid import UUID, uuid4

import httpx
import pytest
from bridged import Bridged

import firn
from firn import Firn, NewEvent

EVENT = NewEvent("a-1", "A")
OURS, OTHER, ZERO = str(uuid4()), str(uuid4()), str(UUID(int=0))


@dataclass
class Node:
    cluster: str
    knows_caller: bool = True
    failure: Exception | None = None
    history: str = "h"
    version: int = 7
    hides_cluster: bool = False
    has_users: bool = False  # it confirms the ids that a stranger names


@dataclass
class Network:
    """Answers as nodes do. The names never reach the network."""

    nodes: dict[str, Node]
    appended: list[str] = field(default_factory=list)  # the cluster of each append
    histories: list[str] = field(default_factory=list)  # and its history

    def client(self, *hosts: str, timeout: float = 30, cluster_id: str | UUID | None = None) -> Firn:
        urls, http = (
            [f"http://{host}" for host in hosts],
            httpx.Client(transport=httpx.MockTransport(self.answer)),
        )
        return Firn(urls, timeout=timeout, cluster_id=cluster_id, http_client=http)

    def answer(self, request: httpx.Request) -> httpx.Response:
        node, named = self.nodes.get(request.url.host), request.url.params.get("cluster-id")
        if node is None:
            raise httpx.ConnectError("down")
        if node.failure:
            raise httpx.ConnectError("failed") from node.failure
        shows = node.cluster != ZERO and (node.knows_caller or named)
        headers = {"Firn-Cluster-Id": node.cluster if node.knows_caller else "other"} if shows else {}
        if named not in (None, node.cluster):
            return httpx.Response(421, headers=headers, json={"kind": "unavailable"})
        if request.headers.get("Firn-History-Id") not in (None, node.history):
            return httpx.Response(421, headers=headers, json={"kind": "unavailable"})
        if node.has_users:
            shown = {"history": node.history} if named else {}
            refusal = {"kind": "unauthenticated"} | shown
            return httpx.Response(401, headers=headers if named else {}, json=refusal)
        if not node.knows_caller:
            return httpx.Response(401, json={"kind": "unauthenticated"})
        if request.url.path == "/v1/append":
            self.appended.append(node.cluster)
            self.histories.append(node.history)
        if request.url.path == "/v1/cluster" and node.hides_cluster:
            return httpx.Response(404, text="hidden")
        members = [{"id": name, "http": name} for name in "ab"]
        about = {"id": node.cluster, "history": node.history, "version": node.version, "nodes": members}
        page = {"events": [], "changes": [], "next": "@1", "caught_up": False}
        result = {"position": 1, "repeated": False, "writes": []}
        return httpx.Response(200, headers=headers, json=about | page | result)


STRANGERS = [Node(OTHER), Node(OTHER, knows_caller=False), Node(ZERO)]


@pytest.mark.parametrize("hosts", ["ab", "a"])
@pytest.mark.parametrize("stranger", STRANGERS, ids=["current", "users", "new"])
def test_a_stranger_gets_no_append(hosts: str, stranger: Node) -> None:
    network = Network({"a": Node(OURS), "b": Node(OURS)})
    db = network.client(*hosts)
    db.append(EVENT)
    network.nodes["a"] = stranger
    db.append(EVENT)
    assert network.appended == [OURS, OURS]


def test_old_nodes_are_refused_until_they_are_upgraded() -> None:
    old = Node(OURS, version=6)
    network = Network({"a": old, "b": old})
    db = network.client("a")
    with pytest.raises(firn.UnsupportedError, match=r"^the cluster version is 6, .* Firn 0\.6 or later"):
        db.append(EVENT)
    assert network.appended == []
    network.nodes["b"] = Node(OURS)
    db.append(EVENT)
    network.client("a").append(EVENT)
    assert network.appended == [OURS, OURS]


@pytest.mark.parametrize("node", [Node(ZERO, version=0), Node(OURS, version=0)])
def test_a_new_cluster_is_unavailable_until_it_has_a_version(node: Node) -> None:
    network = Network({"a": node, "b": node})
    with pytest.raises(firn.UnavailableError, match="cluster version"):
        network.client("a", timeout=0.2).append(EVENT)
    assert network.appended == []


def test_a_refused_caller_does_not_skip_the_version_check() -> None:
    network = Network({"a": Node(OURS, knows_caller=False)})
    db = network.client("a")
    with pytest.raises(firn.UnauthenticatedError):
        db.append(EVENT)
    network.nodes["a"] = Node(OURS, version=6)
    with pytest.raises(firn.UnsupportedError):
        db.append(EVENT)


def test_a_hidden_version_is_logged(caplog: pytest.LogCaptureFixture) -> None:
    Network({"a": Node(OURS, hides_cluster=True)}).client("a").append(EVENT)
    assert "cannot read the cluster version" in caplog.text


def test_an_address_that_is_down_shows_no_cluster() -> None:
    network = Network({"a": Node(OURS), "b": Node(OURS)})
    db = network.client("a", "b", timeout=0.5)
    db.append(EVENT)
    network.nodes = {"a": Node(OTHER)}
    with pytest.raises(firn.UnavailableError):
        db.append(EVENT)
    assert network.appended == [OURS]


@pytest.mark.parametrize("cluster_id", [None, UUID(OURS)], ids=["found", "given"])
def test_it_never_moves_to_another_cluster(cluster_id: UUID | None) -> None:
    network = Network({"a": Node(OURS), "b": Node(OURS)})
    db = network.client("a", "b", cluster_id=cluster_id, timeout=0.5)
    db.append(EVENT)
    network.nodes = {"a": Node(OTHER), "b": Node(OTHER)}
    with pytest.raises(firn.UnavailableError, match=f"{OTHER}.*restart the program"):
        db.append(EVENT)
    network.nodes["b"] = Node(OURS)
    db.append(EVENT)
    assert network.appended == [OURS, OURS]


def test_a_discovered_address_gets_no_token_without_tls() -> None:
    class Watched(Network):
        def answer(self, request: httpx.Request) -> httpx.Response:
            assert request.url.host == "a" or "Authorization" not in request.headers
            return super().answer(request)

    network = Watched({"a": Node(OURS)})
    db = network.client("a", timeout=0.5).with_token("secret")
    db.head()
    network.nodes = {"b": Node(OTHER, has_users=True)}
    with pytest.raises(firn.UnavailableError, match="without TLS"):
        db.append(EVENT)


def test_an_unanswered_append_does_not_follow() -> None:
    class Losing(Network):
        def answer(self, request: httpx.Request) -> httpx.Response:
            response = super().answer(request)
            if self.appended == [OURS] and self.nodes["a"].cluster == OURS:
                self.nodes["a"] = Node(OTHER)
                raise httpx.ReadError("lost")
            return response

    network = Losing({"a": Node(OURS)})
    with pytest.raises(firn.UnknownError):
        network.client("a", timeout=0.5).append(EVENT)
    assert network.appended == [OURS]


def test_a_restored_cluster_is_the_same() -> None:
    network = Network({"a": Node(OURS)})
    db = network.client("a", cluster_id=OURS)
    db.append(EVENT)
    network.nodes["a"] = Node(OURS, history="restored")
    db.append(EVENT)


def test_a_new_client_takes_the_cluster_of_most_addresses() -> None:
    network = Network({"a": Node(OTHER), "b": Node(OURS), "c": Node(OURS)})
    network.client("a", "b", "c").append(EVENT)
    network.client("b", "a").append(EVENT)
    assert network.appended == [OURS, OURS]


def test_a_malformed_id_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    for text in ("", "production", ZERO):
        with pytest.raises(ValueError, match="not a cluster id"):
            Firn(cluster_id=text)
    monkeypatch.setenv("FIRN_CLUSTER_ID", "production")
    with pytest.raises(ValueError, match="FIRN_CLUSTER_ID"):
        firn.AsyncFirn()


def test_both_clients_name_the_cluster_to_a_real_node(url: str) -> None:
    own = httpx.get(f"{url}/v1/cluster", trust_env=False).json()["id"]
    clients: list[Any] = [Firn, Bridged]
    for client in clients:
        with closing(client([url], cluster_id=own.upper())) as db:
            db.append(EVENT)
        with (
            closing(client([url], cluster_id=OTHER, timeout=0.3)) as db,
            pytest.raises(firn.UnavailableError),
        ):
            db.append(EVENT)


def test_following_outlasts_an_expired_certificate() -> None:
    class Renewing(Network):
        failures: Iterator[Exception] = iter([])

        def answer(self, request: httpx.Request) -> httpx.Response:
            self.nodes["a"].failure = next(self.failures, None)
            return super().answer(request)

    network = Renewing({"a": Node(OURS)})
    network.failures = iter([ssl.SSLCertVerificationError()])
    with pytest.raises(firn.UnauthenticatedError, match="tls_ca"):
        next(network.client("a").follow())
    db = network.client("a")
    db.head()
    network.failures = iter([ssl.SSLCertVerificationError()] * 2)
    assert isinstance(next(db.follow()), firn.Checkpoint)

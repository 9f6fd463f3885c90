"""Nodes that die or hang, proxies, users and TLS."""

import json
import re
import signal
import ssl
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import httpx
import pytest
from clients import MODES
from clients import client as new_client
from cluster import Cluster, free_addresses, until
from mocks import mocked

import firn
from firn import Firn, NewEvent
from firn.testing import binary

EVENT = NewEvent("a-1", "A")


def command(*arguments: str) -> str:
    return subprocess.run([binary(), *arguments], check=True, capture_output=True, text=True).stdout


def test_every_kind_has_its_error() -> None:
    page = (Path(__file__).parents[3] / "docs/errors.md").read_text()
    documented = dict(re.findall(r"^\| \d+ \| \[(.+?)\]\S+ \| (\S+) ", page, re.MULTILINE))
    exported = [error for error in firn.FirnError.__subclasses__() if error.__name__ in firn.__all__]
    assert {error.kind: error.retry for error in exported} == documented


def test_a_later_kind_keeps_its_name() -> None:
    problem = {"kind": "novel", "detail": "what", "retry": "no"}
    with pytest.raises(firn.FirnError, match="what") as raised:
        mocked(lambda _: httpx.Response(400, json=problem)).head()
    assert raised.value.kind == "novel"


def test_a_failing_proxy_leaves_an_append_unknown() -> None:
    bodies = []

    def proxy(request: httpx.Request) -> httpx.Response:
        if request.method == "POST":
            bodies.append(request.content)
        return httpx.Response(502, text="<h1>Bad Gateway</h1>")

    with pytest.raises(firn.UnknownError, match="Bad Gateway") as raised:
        mocked(proxy).append(EVENT)
    assert len(set(bodies)) == 1
    assert raised.value.command_id and raised.value.ids == [firn.derive_id(raised.value.command_id, 0)]
    assert str(raised.value.ids[0]).encode() in bodies[0]
    with pytest.raises(firn.UnavailableError):
        mocked(proxy).head()


def test_an_empty_prefix_is_not_sent() -> None:
    with pytest.raises(ValueError, match="prefix is empty"):
        mocked(lambda _: pytest.fail("it was sent")).erase(subject="a:1", prefix="")


def test_a_tenant_is_removed(db: firn.Firn, name: str) -> None:
    db.append(firn.NewEvent(f"{name}-acme-1", "Placed", {}), firn.NewEvent(f"{name}-bolt-1", "Placed", {}))
    with pytest.raises(TypeError, match="is a string"):
        db.erase(stream_prefixes=f"{name}-acme-")
    done = db.erase(stream_prefixes=[f"{name}-acme-"])
    assert (done.stream_prefixes, done.events) == ((f"{name}-acme-",), 1)


def test_an_erasure_has_no_time_limit_and_one_id() -> None:
    sent = set()

    def proxy(request: httpx.Request) -> httpx.Response:
        if request.method == "POST":
            limits = request.url.params.get("timeout"), request.extensions["timeout"]["read"]
            sent.add((json.loads(request.content)["id"], *limits))
        return httpx.Response(502)

    with pytest.raises(firn.UnknownError) as raised:
        mocked(proxy).erase(stream="a-1", purge=True)
    assert sent == {(str(raised.value.command_id), None, None)}


def test_an_append_that_was_never_sent_is_unavailable() -> None:
    with pytest.raises(firn.UnavailableError):
        Firn(f"http://{free_addresses(1)[0]}", timeout=0.2).append(EVENT)


def test_another_cluster_at_a_learned_address_gets_no_token() -> None:
    strays = []

    def network(request: httpx.Request) -> httpx.Response:
        if request.url.host == "learned":
            strays.append((request.url.scheme, request.url.path, request.headers.get("Authorization")))
        if request.url.path != "/v1/cluster":
            raise httpx.ConnectError("down")
        return httpx.Response(
            200, json={"id": request.url.host, "history": "h", "nodes": [{"http": "learned"}]}
        )

    with pytest.raises(firn.UnavailableError, match="another cluster"):
        mocked(network, "https://given").append(EVENT)
    assert set(strays) == {("https", "/v1/cluster", None)}


def test_a_learned_address_that_is_not_trusted_is_passed_over() -> None:
    def network(request: httpx.Request) -> httpx.Response:
        if request.url.host == "learned":
            raise httpx.ConnectError("not trusted") from ssl.SSLCertVerificationError()
        if request.url.path == "/v1/cluster":
            return httpx.Response(200, json={"id": "c", "history": "h", "nodes": [{"http": "learned"}]})
        return answers.pop()

    answers = [httpx.Response(200, json={"position": 7}), httpx.Response(503)]
    assert mocked(network, "https://given", timeout=30).head() == 7


def test_a_hanging_node_is_left_for_a_learned_one(cluster: Cluster) -> None:
    with Firn(cluster.urls[0]) as db:
        db.head()
        cluster.nodes[0].send_signal(signal.SIGSTOP)
        db.append(EVENT)
        assert len(list(db.read("a-1"))) == 1


def test_a_tenant_decides_over_tls(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    client, peer, http = free_addresses(3)
    certs = f"--dir={tmp_path}"
    command("cert", "create", "ca", certs)
    command("cert", "create", "node", "n1", "--host=127.0.0.1", certs)
    command("cert", "create", "user", "boss", certs)
    ca, cert, key = (str(tmp_path / name) for name in ("ca.crt", "user-boss.crt", "user-boss.key"))
    serve = [binary(), "serve", "--id=n1", f"--dir={tmp_path}/data", f"--tls={tmp_path}"]
    serve += [f"--listen={client}", f"--peer={peer}", f"--http={http}", f"--bootstrap=n1={peer}"]
    with subprocess.Popen(serve) as node:
        try:
            url = f"https://{http}"
            Firn(url, tls_ca=ca, tls_cert=cert, tls_key=key).append(NewEvent("other-1", "A", tags=["seat"]))
            for mode in MODES:
                with closing(new_client(mode, [url], tls_ca=ca, tls_cert=cert, tls_key=key)) as trusting:
                    trusting.append(NewEvent(f"large-{mode}", "A", "x" * 200_000))
                    assert [len(event.data) for event in trusting.read(f"large-{mode}")] == [200_000]
                with (
                    closing(new_client(mode, [url])) as wary,
                    pytest.raises(firn.UnauthenticatedError, match="tls_ca"),
                ):
                    wary.head()

            add = (
                "user",
                "create",
                f"--addr={client}",
                f"--tls-ca={ca}",
                f"--tls-cert={cert}",
                f"--tls-key={key}",
            )
            command(*add, "boss", "--role=admin")
            token = json.loads(command(*add, "acme", "--allow=read,append:acme-"))["token"]
            db, counter = Firn(url, token=token, tls_ca=ca), firn.Decider(0, lambda n, _: n + 1)
            for repeated in (False, True):
                done = db.decide(
                    firn.Query(tags="seat"),
                    counter,
                    lambda n: [NewEvent("acme-1", "A", n, tags=["seat"])] * 2,
                    command_id="1",
                    prefix="acme-",
                )
                assert done.repeated == repeated
            assert [event.data for event in db.read("acme-1", page_size=1)] == [0, 0]
            with pytest.raises(firn.ForbiddenError):
                db.append(EVENT)

            monkeypatch.setenv("FIRN_TOKEN", token)
            Firn(url, tls_ca=ca).append(NewEvent("acme-2", "A"))
            Firn(url, tls_ca=ca, tls_cert=cert, tls_key=key).append(NewEvent("acme-2", "A"))
            assert [event.actor for event in db.read("acme-2")] == ["acme", "boss"]
        finally:
            node.kill()


@pytest.mark.parametrize("kind", ["forbidden", "invalid", "too-large", "unsupported", "damaged", "novel"])
@pytest.mark.parametrize("status", [200, 408, 502])
def test_a_refusal_after_a_lost_answer_is_unknown(kind: str, status: int) -> None:
    answers = [httpx.Response(status, text='{"writes":['), httpx.Response(400, json={"kind": kind})]
    db = mocked(lambda request: answers.pop(0) if request.content else httpx.Response(404), timeout=30)
    with pytest.raises(firn.UnknownError):
        db.append(EVENT)
    assert not answers


def test_a_final_error_is_not_retried() -> None:
    problem = {"kind": "timeout", "retry": "safe", "final": True, "detail": "narrow it"}
    answers = [httpx.Response(503, json=problem), httpx.Response(503, json=problem)]
    answers.append(httpx.Response(200, text=f"event: failure\ndata: {json.dumps({'error': problem})}\n\n"))
    db = mocked(lambda request: answers.pop(0) if request.content else httpx.Response(404), timeout=30)
    with pytest.raises(firn.TimedOutError, match="narrow it"):
        db.sql("SELECT 1")
    for _ in range(2):
        with pytest.raises(firn.TimedOutError, match="narrow it"):
            next(db.watch("SELECT 1"))


def test_with_token_shares_the_connections_and_the_members() -> None:
    requests: list[tuple[str, str]] = []

    def node(request: httpx.Request) -> httpx.Response:
        requests.append((request.url.path, request.headers["Authorization"]))
        return httpx.Response(200, json={"position": 1})

    db = mocked(node, timeout=30)
    with db.with_token("acme") as acme:
        acme.head()
    db.head()
    assert requests[1:] == [("/v1/head", "Bearer acme"), ("/v1/head", "Bearer secret")]
    for token in ("", " ", "a\nb"):
        with pytest.raises(firn.UnauthenticatedError):
            db.with_token(token)


def test_a_worker_outlasts_a_restart_of_the_cluster(cluster: Cluster) -> None:
    handled, stop = set[str](), threading.Event()
    with Firn(cluster.urls) as db, ThreadPoolExecutor() as threads:
        db.declare_group("restart", category="restart")
        worker = threads.submit(db.work, "restart", lambda d: handled.add(d.event.stream), stop=stop)
        try:
            db.append(NewEvent("restart-1", "A"))
            until(lambda: "restart-1" in handled)
            cluster.kill(0, 1, 2)
            cluster.start()
            db.append(NewEvent("restart-2", "A"))
            until(lambda: "restart-2" in handled or worker.done())
        finally:
            stop.set()
    worker.result()

"""A function for `token`, against a node that is a function too."""

import asyncio
import json
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from itertools import count
from typing import Any

import httpx
import pytest
from bridged import Bridged
from cluster import until
from test_fork import in_children

import firn
from firn import AsyncFirn, Firn, NewEvent, _tokens

Connect = Callable[..., Any]
EVENT = NewEvent("a-1", "A")
PAGE = {"events": [], "changes": [], "next": "@1", "history": "h", "caught_up": True}
ANSWER = PAGE | {"position": 7, "repeated": False, "writes": [], "parked": 0}
REFUSAL = {"kind": "unauthenticated", "detail": "the token has expired"}


class Source:
    """Gives secret-1, secret-2 and so on, after the results and exceptions in `first`."""

    def __init__(self, *first: object) -> None:
        self.first, self.calls, self.numbers = list(first), 0, count(1)

    def __call__(self) -> Any:
        self.calls += 1
        result = self.first.pop(0) if self.first else f"secret-{next(self.numbers)}"
        if isinstance(result, Exception):
            raise result
        return result


def token_of(request: httpx.Request) -> str:
    return str(request.headers.get("Authorization", "")).removeprefix("Bearer ")


def accepting(*tokens: str) -> Callable[[httpx.Request], httpx.Response]:
    return lambda r: httpx.Response(200, json=ANSWER) if token_of(r) in tokens else refusal()


def refusal() -> httpx.Response:
    return httpx.Response(401, json=REFUSAL)


@pytest.fixture(params=["sync", "asyncio"])
def connect(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Iterator[Connect]:
    monkeypatch.setattr(_tokens, "_PAUSE_SECONDS", 0.01)
    monkeypatch.setattr(_tokens, "_TRIAL_SECONDS", 60)  # a stalled test must not end a trial

    def connect(node: Any, token: Any, timeout: float = 30, url: str = "http://given") -> Any:
        transport = httpx.MockTransport(node)
        if request.param == "sync":
            db = Firn(url, token=token, timeout=timeout, http_client=httpx.Client(transport=transport))
            return clients.enter_context(db)
        bridged = Bridged(
            [url], token=token, timeout=timeout, http_client=httpx.AsyncClient(transport=transport)
        )
        return clients.enter_context(closing(bridged))

    with ExitStack() as clients:
        yield connect


def test_a_token_is_kept_and_an_append_repeated_with_the_next(connect: Connect) -> None:
    valid, bodies, source = ["secret-1"], [], Source()

    def node(request: httpx.Request) -> httpx.Response:
        if request.content:
            bodies.append(request.content)
        return accepting(*valid)(request)

    db = connect(node, source)
    assert source.calls == 0
    assert (db.head(), db.head(), source.calls) == (7, 7, 1)
    valid[0] = "secret-2"
    db.append(EVENT)
    assert source.calls == 2 and bodies == [bodies[0]] * 2


def test_refused_requests_share_one_call(connect: Connect) -> None:
    refused, source = [], Source()

    def node(request: httpx.Request) -> httpx.Response:
        if request.content and token_of(request) == "secret-1":
            refused.append(request)
        return accepting("secret-2")(request)

    def slow() -> Any:
        time.sleep(0.1)
        return source()

    db = connect(node, slow)
    with ThreadPoolExecutor(20) as threads:
        list(threads.map(lambda _: db.append(EVENT), range(20)))
    assert refused and source.calls == 2


@pytest.mark.parametrize("first", [(), ("same", "same")])
def test_a_second_refusal_is_final_for_that_call(connect: Connect, first: tuple[str, ...]) -> None:
    calls: list[Callable[[Any], object]] = [
        lambda db: db.head(),
        lambda db: next(db.follow()),
        lambda db: next(db.watch("SELECT 1")),
        lambda db: db.work("g", print),
    ]
    for call in calls:
        valid, source = list[str](), Source(*first)
        db = connect(lambda request, valid=valid: accepting(*valid)(request), source)
        with pytest.raises(firn.UnauthenticatedError, match="has expired"):
            call(db)
        assert source.calls == 2
        valid += ["secret-1", "secret-3"]
        assert db.head() == 7


def test_a_request_that_is_cut_again_and_again_goes_on(connect: Connect) -> None:
    """Each token has so little time left that only the shortest request passes."""

    def node(request: httpx.Request) -> httpx.Response:
        if request.url.path == "/v1/whoami" or request.url.params.get("wait") == "0s":
            return httpx.Response(200, json=ANSWER)
        if token_of(request) == "secret-5":
            return httpx.Response(200, json=ANSWER | {"next": "@2"})
        return refusal()

    items = connect(node, Source()).follow()
    assert [next(items).token, next(items).token] == ["0-h", "1-h"]
    items.close()
    assert connect(node, Source()).wait_for_group("g", firn.Position(1)) == 0


def test_a_token_that_was_never_used_can_grow_old(connect: Connect, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_tokens, "_TRIAL_SECONDS", 0)
    assert connect(accepting("secret-3"), Source()).head() == 7


def test_a_new_token_can_end_while_a_node_holds_the_request(
    connect: Connect, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_tokens, "_TRIAL_SECONDS", 0.1)

    def node(request: httpx.Request) -> httpx.Response:
        if token_of(request) == "secret-2" and request.method == "POST":
            time.sleep(0.2)  # as during an election
        return accepting("secret-3")(request)

    assert connect(node, Source()).append(EVENT).position == 7


def test_a_watch_connects_again_with_the_next_token(connect: Connect) -> None:
    def node(request: httpx.Request) -> httpx.Response:
        rows = {
            "columns": ["t"],
            "types": ["text"],
            "rows": [[token_of(request)]],
            "position": 1,
            "views": {},
        }
        text = f"data: {json.dumps(rows)}\n\nevent: failure\ndata: {json.dumps({'error': REFUSAL})}\n\n"
        return httpx.Response(200, text=text)

    with closing(connect(node, Source()).watch("SELECT 1")) as answers:
        assert [next(answers)[0]["t"] for _ in range(3)] == ["secret-1", "secret-2", "secret-3"]
    with pytest.raises(firn.UnauthenticatedError):
        list(connect(node, "fixed").watch("SELECT 1"))


def test_a_failing_function_is_an_outage(connect: Connect, monkeypatch: pytest.MonkeyPatch) -> None:
    down = OSError("the provider is down")
    assert connect(accepting("secret-1"), Source(down, StopIteration())).head() == 7
    with closing(connect(accepting("secret-1"), Source(*[down] * 10), timeout=0.05).follow()) as items:
        assert next(items) == firn.CaughtUp("0-h")

    monkeypatch.setattr(_tokens, "_PAUSE_SECONDS", 60)
    source = Source(down, down)
    db = connect(accepting("secret-1"), source, timeout=0.1)

    def names_the_cause() -> bool:
        with pytest.raises(firn.UnavailableError, match="the token function") as raised:
            db.append(EVENT)
        return raised.value.__cause__ is down and "OSError: the provider is down" in str(raised.value)

    until(names_the_cause)
    assert names_the_cause() and source.calls == 1


def test_a_hanging_function_is_given_up(connect: Connect) -> None:
    release, calls = threading.Event(), count()

    def hangs_once() -> str:
        if next(calls) == 0:
            release.wait()
        return "secret-1"

    db = connect(accepting("secret-1"), hangs_once, timeout=0.2)
    with closing(db.follow()) as items:
        assert next(items) == firn.CaughtUp("0-h")
    with pytest.raises(firn.UnavailableError, match="the token function: it returned no new token"):
        connect(accepting(), release.wait, timeout=0.05).head()
    release.set()


@pytest.mark.parametrize("result", [None, {"token": "secret"}, b"secret", "Bearer secret", "", "secret\0"])
def test_an_unusable_result_is_named_but_not_shown(connect: Connect, result: object) -> None:
    db = connect(accepting("secret"), Source(result, "secret\n"))
    with pytest.raises(firn.UnauthenticatedError, match="the token function returned") as raised:
        db.head()
    assert "secret" not in str(raised.value)
    assert db.head() == 7


@pytest.mark.parametrize("then", ["secret-2", "secret-1", None, OSError("down")])
def test_an_unknown_outcome_stays_unknown(connect: Connect, then: object) -> None:
    answers = [httpx.Response(502)]

    def node(request: httpx.Request) -> httpx.Response:
        return answers.pop() if answers and request.content else refusal()

    db = connect(node, Source("secret-1", *[then] * 1000), timeout=1)
    with pytest.raises(firn.UnknownError) as raised:
        db.append(EVENT)
    assert raised.value.command_id and "secret" not in str(raised.value)


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_a_learned_address_after_the_tokens_end(connect: Connect, scheme: str) -> None:
    valid, tokens_at_learned = ["secret-1"], set()

    def network(request: httpx.Request) -> httpx.Response:
        if request.url.host == "learned":
            tokens_at_learned.add(token_of(request))
        elif valid != ["secret-1"]:
            raise httpx.ConnectError("down")
        if token_of(request) not in valid:
            return refusal()
        return httpx.Response(200, json=ANSWER | {"id": "c", "nodes": [{"http": "learned"}]})

    db = connect(network, Source(), timeout=30 if scheme == "https" else 1, url=f"{scheme}://given")
    db.head()
    valid[:] = [f"secret-{i}" for i in range(2, 100)]
    if scheme == "https":
        assert db.head() == 7
    else:
        with pytest.raises(firn.UnavailableError, match="without TLS"):
            db.head()
        assert tokens_at_learned == {""}


def test_an_async_function_needs_the_async_client() -> None:
    async def token() -> str:
        return "secret"

    async def main() -> None:
        async with AsyncFirn("http://given", http_client=httpx.AsyncClient(transport=transport)) as db:
            assert await db.with_token(token).head() == 7
            assert await db.with_token(lambda: token()).head() == 7

    transport = httpx.MockTransport(accepting("secret"))
    asyncio.run(main())
    with pytest.raises(firn.UnauthenticatedError, match="needs AsyncFirn"):
        Firn("http://given", token=token).head()  # type: ignore[arg-type]


def test_a_child_does_not_wait_for_its_parents_call(url: str) -> None:
    called, release = threading.Event(), threading.Event()

    def token() -> str:
        if not called.is_set():
            called.set()
            release.wait()
        return "any"

    with Firn(url, token=token, timeout=600) as db, ThreadPoolExecutor() as threads:
        parent = threads.submit(db.head)
        try:
            assert called.wait(60)
            in_children(1, lambda _: db.head())
        finally:
            release.set()
        parent.result()

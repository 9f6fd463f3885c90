"""Three nodes that accept an identity provider's tokens of five seconds."""

import json
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import ExitStack, closing
from typing import Any

import pytest
from bridged import Bridged
from cluster import Cluster, until
from provider import Key, Provider, Tokens

import firn
from firn import Firn, NewEvent
from firn.testing import binary

OPERATOR = "the-token-of-the-operator-of-a-test"
CLIENTS: list[Callable[..., Any]] = [Firn, Bridged]


@pytest.fixture(scope="module")
def provider() -> Iterator[Provider]:
    with Provider() as server:
        yield server
        server.shutdown()


@pytest.fixture(scope="module")
def urls(provider: Provider, tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[str]]:
    directory = tmp_path_factory.mktemp("sign-in")
    issuers, operator = directory / "issuers.yaml", directory / "operator.token"
    issuers.write_text(
        json.dumps([{"issuer": provider.url, "audience": "firn", "users": [{"user": "shop"}]}])
    )
    operator.touch(0o600)
    operator.write_text(OPERATOR)
    nodes = Cluster(directory, f"--issuers={issuers}", f"--admin-token-file={operator}", token=OPERATOR)
    try:
        nodes.start()
        create = [binary(), "user", "create", f"--addr={','.join(nodes.clients)}", "--timeout=60s"]
        for user in (["boss", "--role=admin"], ["shop", "--no-token", "--allow=read,append,consume:order-"]):
            subprocess.run(
                [*create, *user], env={"FIRN_TOKEN": OPERATOR}, check=True, stdout=subprocess.DEVNULL
            )
        until(lambda: all(accepts(url, provider) for url in nodes.urls))
        yield nodes.urls
    finally:
        nodes.kill(*nodes.nodes)


def accepts(url: str, provider: Provider) -> bool:
    """A follower learns of a new user a little later."""
    with Firn(url, token=Tokens(provider)()) as db:
        try:
            db.head()
        except firn.UnauthenticatedError:
            return False
    return True


class Reader:
    """Reads the orders in a thread, until it has got the last one."""

    def __init__(self, db: Any, tokens: Tokens) -> None:
        self.db, self.tokens = db, tokens
        self.events: list[firn.Event] = []
        self.attempts: set[int] = set()
        self.ended = Future[BaseException | None]()

    def start(self, read: Callable[..., None], *args: object) -> Reader:
        def run() -> None:
            try:
                read(self, *args)
                self.ended.set_result(None)
            except BaseException as error:
                self.ended.set_result(error)

        threading.Thread(target=run, daemon=True).start()
        return self

    def follow(self) -> None:
        for item in self.db.follow(category="order"):
            if isinstance(item, firn.Event):
                self.events.append(item)
                if item.type == "Last":
                    return

    def watch(self) -> None:
        for rows in self.db.watch("SELECT type FROM events WHERE stream = 'order-1' AND type = 'Last'"):
            if rows:
                return

    def work(self, group: str, outlast_token: bool) -> None:
        stop = threading.Event()

        def handle(delivery: firn.Delivery) -> None:
            if outlast_token and not self.events:
                until(lambda: time.time() > self.tokens.ends[0])
            self.events.append(delivery.event)
            self.attempts.add(delivery.attempt)
            if delivery.event.type == "Last":
                stop.set()

        self.db.work(group, handle, stop=stop)


def test_only_those_who_renew_outlast_their_tokens(urls: list[str], provider: Provider) -> None:
    with ExitStack() as clients:
        admin = clients.enter_context(Firn(urls, token=OPERATOR))
        groups = [f"{kind}-{i}" for kind in ("renewing", "fixed") for i in range(2)]
        for group in groups:
            admin.declare_group(group, category="order", max_attempts=1)
        writer = clients.enter_context(Firn(urls, token=Tokens(provider)))
        positions = [writer.append(NewEvent("order-1", "First")).position]

        def reader(client: Callable[..., Any], node: int, renews: bool) -> Reader:
            tokens = Tokens(provider)
            db = client(urls[node:] + urls[:node], token=tokens if renews else tokens())
            return Reader(clients.enter_context(closing(db)), tokens)

        followers, workers, watchers, fixed = list[Reader](), list[Reader](), list[Reader](), list[Reader]()
        for i, client in enumerate(CLIENTS):
            followers.append(reader(client, i, True).start(Reader.follow))
            workers.append(reader(client, i + 1, True).start(Reader.work, f"renewing-{i}", True))
            watchers.append(reader(client, 2 * i, True).start(Reader.watch))
            fixed.append(reader(client, i + 1, False).start(Reader.follow))
            fixed.append(reader(client, i, False).start(Reader.work, f"fixed-{i}", False))
        renewing = followers + workers + watchers

        def append_until(holds: Callable[[Reader], bool]) -> None:
            def step() -> bool:
                assert [r.ended.result() for r in renewing if r.ended.done()] == []
                positions.append(writer.append(NewEvent("order-1", "Next")).position)
                time.sleep(0.1)
                return all(map(holds, renewing)) and all(r.ended.done() for r in fixed)

            until(step)

        append_until(lambda r: len(r.tokens.keys) >= 2)
        provider.key = Key()
        append_until(lambda r: r.tokens.keys[-1] is provider.key)
        positions.append(writer.append(NewEvent("order-1", "Last")).position)

        assert [r.ended.result(60) for r in renewing] == [None] * len(renewing)
        assert [event.position for event in admin.read("order-1")] == positions
        for r in followers + workers:
            assert [event.position for event in r.events] == positions
        for i, r in enumerate(workers):
            assert r.attempts == {1} and admin.wait_for_group(f"renewing-{i}") == 0
        for r in fixed:
            assert isinstance(r.ended.result(), firn.UnauthenticatedError)
            assert r.events and r.events[-1].time.timestamp() < r.tokens.ends[0]


@pytest.mark.parametrize("client", CLIENTS)
def test_a_wrong_audience_ends_a_follower(urls: list[str], provider: Provider, client: Any) -> None:
    with (
        closing(client(urls, token=Tokens(provider, "other"))) as db,
        pytest.raises(firn.UnauthenticatedError, match="audience"),
    ):
        next(db.follow(category="order"))

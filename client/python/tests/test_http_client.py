"""The caller's own client of httpx. Many other tests use it for their mocks."""

import asyncio
import subprocess
import sys

import httpx
import pytest
from mocks import mocked
from test_fork import in_children

import firn
from firn import AsyncFirn, Firn, NewEvent


def test_every_request_goes_through_it_and_it_stays_open(url: str, name: str) -> None:
    seen: list[str] = []
    with httpx.Client(event_hooks={"request": [lambda r: seen.append(r.url.path)]}, trust_env=False) as http:
        with Firn(url, http_client=http) as db:
            db.append(NewEvent(name, "A"))
        assert seen[0] == "/v1/cluster" and seen[-1] == "/v1/append" and not http.is_closed


def test_its_own_parameters_do_not_replace_those_of_a_request() -> None:
    seen: list[httpx.QueryParams] = []

    def gateway(request: httpx.Request) -> httpx.Response:
        seen.append(request.url.params)
        return httpx.Response(200, json={"position": 7})

    with httpx.Client(params={"key": "k"}, transport=httpx.MockTransport(gateway)) as http:
        Firn("http://given", http_client=http).head()
    assert seen[-1]["key"] == "k" and "timeout" in seen[-1]


def test_an_ended_watch_gives_its_connection_back(url: str) -> None:
    limits = httpx.Limits(max_connections=1)
    with httpx.Client(limits=limits, trust_env=False) as http, Firn(url, http_client=http) as db:
        for _ in range(2):
            answers = db.watch("SELECT 1")
            next(answers)
            answers.close()

    async def main() -> None:
        async with httpx.AsyncClient(limits=limits, trust_env=False) as http:
            for _ in range(2):
                answers = AsyncFirn(url, http_client=http).watch("SELECT 1")
                await anext(answers)
                await answers.aclose()

    asyncio.run(main())


def test_any_exception_of_it_leaves_an_append_unknown() -> None:
    def hook(request: httpx.Request) -> httpx.Response:
        if request.content:
            raise ZeroDivisionError("a bug in a hook")
        return httpx.Response(404)

    with pytest.raises(firn.UnknownError, match="a bug in a hook") as raised:
        mocked(hook).append(NewEvent("a-1", "A"))
    assert raised.value.ids


def test_what_cannot_work_is_refused(url: str) -> None:
    with httpx.Client(trust_env=False) as http:
        with pytest.raises(TypeError, match=r"pass an httpx\.AsyncClient"):
            AsyncFirn(url, http_client=http)  # type: ignore[arg-type]
        with pytest.raises(ValueError, match="verify"):
            Firn(url, http_client=http, tls_ca="ca.crt")

        def child(_: int) -> None:
            with pytest.raises(RuntimeError, match="after the fork"):
                db.head()

        db = Firn(url, http_client=http)
        db.head()
        in_children(1, child)


def test_nothing_else_needs_httpx() -> None:
    program = """
import inspect, sys
sys.modules["httpx"] = None
import firn, firn.testing
inspect.signature(firn.Firn)
with firn.testing.start_firn() as server:
    server.db.head()
"""
    subprocess.run([sys.executable, "-c", program], check=True)

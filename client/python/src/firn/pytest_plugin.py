"""Fixtures that pytest finds once the package is installed."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from ._client import Firn
from .testing import FirnServer, start_firn, temporary_firn


@pytest.fixture
def firn_definitions() -> str | Path | None:
    """Override it in conftest.py with a directory, which firn apply then gives to each test's store."""
    return None


@pytest.fixture
def firn_test_clock() -> bool:
    """Override it with True, to enable `advance` and `now` of firn_server."""
    return False


@pytest.fixture
def firn_server(firn_definitions: str | Path | None, firn_test_clock: bool) -> Iterator[FirnServer]:
    """A store without events, for one test."""
    with start_firn(firn_definitions, test_clock=firn_test_clock) as server:
        yield server


@pytest.fixture
def firn_url(firn_server: object, firn_definitions: str | Path | None) -> Iterator[str]:
    """The URL of that store."""
    if isinstance(firn_server, FirnServer):
        yield firn_server.url
    else:  # the tests have an unrelated fixture of that name
        with temporary_firn(firn_definitions) as url:
            yield url


@pytest.fixture
def firn_db(firn_url: str, request: pytest.FixtureRequest) -> Iterator[Firn]:
    """A client of that store."""
    if "firn_server" in request.fixturenames:
        server = request.getfixturevalue("firn_server")
        if isinstance(server, FirnServer) and server.url == firn_url:
            yield server.db
            return
    with pytest.MonkeyPatch.context() as environment:  # the tests override firn_url
        environment.delenv("FIRN_CLUSTER_ID", raising=False)  # it is another store's
        db = Firn(firn_url)
    with db:
        yield db

from collections.abc import Iterator
from contextlib import closing
from typing import Any
from uuid import uuid4

import pytest
from bridged import Bridged
from cluster import Cluster

from firn import Firn
from firn.testing import temporary_firn


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory, mode: str) -> Iterator[Cluster]:
    """A cluster for each of the module's modes."""
    # A short stall must not cause an election, which repeats deliveries.
    nodes = Cluster(tmp_path_factory.mktemp(mode), "--heartbeat=1s")
    try:
        nodes.start()
        yield nodes
    finally:
        nodes.kill(*nodes.nodes)


@pytest.fixture(scope="module")
def mode() -> str:
    return "sync"


@pytest.fixture(scope="module")
def url() -> Iterator[str]:
    with temporary_firn() as address:
        yield address


@pytest.fixture
def db(url: str) -> Iterator[Firn]:
    with Firn(url) as client:
        yield client


@pytest.fixture(params=["sync", "asyncio"])
def either(request: pytest.FixtureRequest, url: str) -> Iterator[Any]:
    """Each of the two clients, with the calls of the blocking one."""
    with closing(Firn(url) if request.param == "sync" else Bridged([url])) as client:
        yield client


@pytest.fixture
def name() -> str:
    """A name for categories, groups and commands that no other test has."""
    return f"n{uuid4().hex}"

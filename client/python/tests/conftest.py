from collections.abc import Iterator

import pytest
from cluster import Cluster

from firn import Firn
from firn.testing import temporary_firn


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory, mode: str) -> Iterator[Cluster]:
    """A cluster for each of the module's modes."""
    nodes = Cluster(tmp_path_factory.mktemp(mode))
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

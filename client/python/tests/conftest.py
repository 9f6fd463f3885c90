from collections.abc import Iterator

import pytest
from cluster import Cluster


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

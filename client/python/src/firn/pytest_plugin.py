"""Fixtures that pytest finds once the package is installed."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from ._client import Firn
from .testing import temporary_firn


@pytest.fixture
def firn_definitions() -> str | Path | None:
    """Override it in conftest.py with a directory, which firn apply then gives to each test's store."""
    return None


@pytest.fixture
def firn_url(firn_definitions: str | Path | None) -> Iterator[str]:
    """The URL of a store without events, for one test."""
    with temporary_firn(firn_definitions) as url:
        yield url


@pytest.fixture
def firn_db(firn_url: str) -> Iterator[Firn]:
    """A client of that store."""
    with pytest.MonkeyPatch.context() as environment:
        environment.delenv("FIRN_CLUSTER_ID", raising=False)  # it is another store's
        db = Firn(firn_url)
    with db:
        yield db

"""Fixtures that pytest finds once the package is installed."""

from collections.abc import Iterator

import pytest

from ._client import Firn
from .testing import temporary_firn


@pytest.fixture
def firn_url() -> Iterator[str]:
    """The URL of an empty store, for one test."""
    with temporary_firn() as url:
        yield url


@pytest.fixture
def firn_db(firn_url: str) -> Iterator[Firn]:
    """A client of that store."""
    with Firn(firn_url) as db:
        yield db

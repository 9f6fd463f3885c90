from pathlib import Path

import pytest


@pytest.fixture
def firn_definitions() -> Path:
    return Path(__file__).parent.parent / "definitions"

"""Applies the guide's definitions, and runs its examples and then those of the reference."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]


def blocks(language: str) -> str:
    pages = "".join((ROOT / "docs" / part / "python.md").read_text() for part in ("guides", "reference"))
    found = re.findall(rf"^```{language}\n(.*?)^```", pages, re.S | re.M)
    assert found
    return "".join(found)


@pytest.fixture
def firn_definitions(tmp_path: Path) -> Path:
    directory = tmp_path / "definitions"
    directory.mkdir()
    (directory / "orders.yaml").write_text(blocks("yaml"))
    return directory


def test_guide(firn_url: str, tmp_path: Path) -> None:
    env = os.environ | {"FIRN_URL": firn_url}
    subprocess.run([sys.executable, "-c", blocks("python")], cwd=tmp_path, env=env, check=True, timeout=60)

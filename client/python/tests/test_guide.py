"""Runs the examples of the guide, and then those of the reference."""

import os
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[3]


def test_guide(firn_url: str) -> None:
    pages = "".join((ROOT / "docs" / part / "python.md").read_text() for part in ("guides", "reference"))
    blocks = re.findall(r"^```python\n(.*?)^```", pages, re.S | re.M)
    assert blocks
    env = os.environ | {"FIRN_URL": firn_url}
    subprocess.run([sys.executable, "-c", "".join(blocks)], env=env, check=True, timeout=60)

"""Runs the guide."""

import os
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[3]


def test_guide(firn_url: str) -> None:
    blocks = re.findall(r"^```python\n(.*?)^```", (ROOT / "docs/guides/python.md").read_text(), re.S | re.M)
    assert blocks
    env = os.environ | {"FIRN_URL": firn_url}
    subprocess.run([sys.executable, "-c", "".join(blocks)], env=env, check=True, timeout=60)

"""Runs the guide and the hotel."""

import os
import re
import subprocess
import sys
from collections import Counter
from contextlib import ExitStack
from pathlib import Path

import httpx
from cluster import Cluster, until

from firn import Firn
from firn.testing import binary

ROOT = Path(__file__).parents[3]


def test_guide(firn_url: str) -> None:
    blocks = re.findall(r"^```python\n(.*?)^```", (ROOT / "docs/guides/python.md").read_text(), re.S | re.M)
    assert blocks
    env = os.environ | {"FIRN_URL": firn_url}
    subprocess.run([sys.executable, "-c", "".join(blocks)], env=env, check=True, timeout=60)


def test_hotel(cluster: Cluster) -> None:
    env, hotel = os.environ | {"FIRN_URL": ",".join(cluster.urls)}, ROOT / "examples/hotel"
    group = f"{cluster.urls[0]}/v1/groups/cleaning"

    def free_after_a_day(workers: int) -> int:
        until(lambda: httpx.get(group, timeout=30).json().get("consumers") == workers)
        said = subprocess.check_output([sys.executable, hotel / "hotel.py"], env=env, text=True, timeout=60)
        assert "6 of 12 guests" in said
        return said.count("is free")

    with ExitStack() as stack:

        def start(*command: str | Path) -> None:
            stack.callback(stack.enter_context(subprocess.Popen(command, env=env)).kill)

        for _ in range(2):
            start(sys.executable, hotel / "cleaner.py")
        assert free_after_a_day(2) == 6
        cluster.kill(0, 1, 2)
        cluster.start()
        assert free_after_a_day(2) == 6
        with Firn(cluster.urls) as db:  # no part of a refused append, and nothing twice
            assert list(Counter(event.type for event in db.read()).values()) == [12] * 7

        # A Go worker takes its share, and leaves those rooms dirty.
        start(binary(), f"--addr={cluster.clients[0]}", "consume", "cleaning", "--exec", "true")
        assert free_after_a_day(3) < 6

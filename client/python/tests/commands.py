"""Runs the firn command against a store of temporary_firn."""

import subprocess
from urllib.parse import urlsplit

from firn.testing import binary


def command(url: str, *args: str, token: str = "") -> str:
    port = (urlsplit(url).port or 0) - 20
    env = {"FIRN_ADDR": f"127.0.0.1:{port}", "FIRN_TOKEN": token}
    return subprocess.check_output([binary(), *args, "-o", "json"], env=env, text=True)

"""Interrupts a launcher of firn that has a terminal. The server must stop and remove its data."""

import json
import os
import pty
import signal
import subprocess
import sys

command = [sys.argv[1], "up", "--temp", "--nodes=1", "--port=0", "--stop-on-stdin-close", "--output=json"]
_, terminal = pty.openpty()
with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=terminal) as launcher:
    assert launcher.stdout
    node = json.loads(launcher.stdout.readline())
    launcher.send_signal(signal.SIGINT)
    assert launcher.wait(120) == 0
    assert not os.path.exists(node["dir"])

"""Three workers in different languages share a provider's five calls a second."""

import os
import subprocess
import sys
from contextlib import ExitStack
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread
from time import monotonic
from typing import NamedTuple
from uuid import uuid4

from cluster import Cluster, until

import firn
from firn.testing import binary

TURN = 0.2

# A busy machine can delay a call for any time between its delivery and the provider. Each worker has
# one handler, so at most three calls are late together. TestPaceHolds in engine/group has no tolerance.
TOLERANCE = 3 * TURN


class Call(NamedTuple):
    at: float
    worker: str
    event: str
    attempt: str
    refused: bool


class Provider(HTTPServer):
    """Refuses a sixth call in any second, an eleventh in any two and so on, less the tolerance."""

    def __init__(self) -> None:
        self.calls: list[Call] = []
        calls = self.calls

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                now, headers = monotonic(), self.headers
                refused = any(now - call.at < n * TURN - TOLERANCE for n, call in enumerate(calls[::-1], 1))
                calls.append(
                    Call(now, self.path, headers["Idempotency-Key"], headers["Firn-Attempt"], refused)
                )
                self.send_response(429 if refused else 204)
                self.end_headers()

        super().__init__(("127.0.0.1", 0), Handler)


def test_workers_keep_the_rate_through_a_change_of_leader(tmp_path: Path) -> None:
    with ExitStack() as stack:
        provider = stack.enter_context(Provider())
        Thread(target=provider.serve_forever).start()
        stack.callback(provider.shutdown)
        cluster = Cluster(tmp_path)
        stack.callback(lambda: cluster.kill(*cluster.nodes))
        cluster.start()
        until(lambda: cluster.status()["version"] >= 8)
        db = stack.enter_context(firn.Firn(cluster.urls))
        db.declare_group("charges", category="invoice", rate="5/s")

        url = f"http://127.0.0.1:{provider.server_port}"
        env = os.environ | {"FIRN_URL": ",".join(cluster.urls), "FIRN_ADDR": ",".join(cluster.clients)}
        workers = [
            [binary(), "consume", "charges", "--batch=256", f"--post={url}/go"],
            [sys.executable, "worker.py", f"{url}/python"],
            ["node", "worker.ts", f"{url}/typescript"],
        ]
        processes = [stack.enter_context(subprocess.Popen(command, env=env)) for command in workers]
        for process in processes:
            stack.callback(process.kill)
        invoices: set[str] = set()

        def fall_due(count: int) -> None:
            ids = [uuid4() for _ in range(count)]
            invoices.update(map(str, ids))
            db.append(*(firn.NewEvent(f"invoice-{each}", "Due", id=each) for each in ids))

        def until_all_have_called() -> None:
            first = len(provider.calls)
            db.wait_for_group("charges")
            while len({call.worker for call in provider.calls[first:]}) < len(workers):
                assert all(process.poll() is None for process in processes)
                fall_due(3)
                db.wait_for_group("charges")

        until_all_have_called()
        before = len(provider.calls)
        fall_due(18)
        until(lambda: len(provider.calls) >= before + 9)
        cluster.kill(cluster.leader())
        until_all_have_called()

    assert [call for call in provider.calls if call.refused or call.attempt != "1"] == []
    assert {call.event for call in provider.calls} == invoices

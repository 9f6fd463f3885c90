"""Runs workloads against one system: main.py SYSTEM URL CONNECTIONS

For each line of input, `WORKLOAD NAME COUNT CALLERS`, it prints `ITEMS SUM`.
"""

import asyncio
import sys
from importlib import import_module
from inspect import isawaitable
from typing import Any


def main(system: str, url: str, connections: str) -> None:
    loop = asyncio.new_event_loop()

    def finished(result: Any) -> Any:
        return loop.run_until_complete(result) if isawaitable(result) else result

    workloads = import_module(f"with_{system.replace('-', '_')}").Workloads(url, int(connections))
    finished(workloads.open())
    for line in sys.stdin:
        workload, name, count, callers = line.split()
        extra = [int(callers)] if workload == "append" else []
        print(*finished(getattr(workloads, workload)(name, int(count), *extra)), flush=True)
    finished(workloads.close())
    loop.close()


if __name__ == "__main__":
    main(*sys.argv[1:])

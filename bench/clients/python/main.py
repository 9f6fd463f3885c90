"""Runs workloads against one system: main.py SYSTEM URL CONNECTIONS

For each line of input, `WORKLOAD NAME COUNT CALLERS`, it prints `ITEMS SUM`. Each system has a class `Store`
with a method for each workload, which takes one step of it.
"""

import asyncio
import sys
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from importlib import import_module
from inspect import iscoroutinefunction

from orders import Tally

STREAMS = 100  # that `load` and `query` go through
Steps = list[tuple[object, ...]]  # the arguments of each


def steps_of(workload: str, name: str, count: int, callers: int) -> Steps:
    if workload == "append":
        return [(f"{name}-{caller}", count // callers, callers > 1) for caller in range(callers)]
    if workload == "decide":
        return [(f"{name}-{i}",) for i in range(count)]
    if workload in ("load", "query"):
        return [(f"loaded-{i % STREAMS}",) for i in range(count)]
    return [(name, count)]


def run_blocking(step: Callable[..., Tally], steps: Steps, callers: int) -> list[Tally]:
    if callers == 1:
        return [step(*arguments) for arguments in steps]
    with ThreadPoolExecutor(callers) as threads:
        return list(threads.map(lambda arguments: step(*arguments), steps))


async def run_async(step: Callable[..., Awaitable[Tally]], steps: Steps, callers: int) -> list[Tally]:
    if callers == 1:
        return [await step(*arguments) for arguments in steps]
    return await asyncio.gather(*(step(*arguments) for arguments in steps))


def main(system: str, url: str, connections: str) -> None:
    loop = asyncio.new_event_loop()
    store = import_module(f"with_{system.replace('-', '_')}").Store(url, int(connections))
    is_async = iscoroutinefunction(store.append)
    if is_async:
        loop.run_until_complete(store.open())
    for line in sys.stdin:
        workload, name, count, callers = line.split()
        work = getattr(store, workload), steps_of(workload, name, int(count), int(callers)), int(callers)
        tallies = loop.run_until_complete(run_async(*work)) if is_async else run_blocking(*work)
        print(*map(sum, zip(*tallies, strict=True)), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])

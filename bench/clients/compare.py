"""Runs the same workloads with each client of Firn and each driver of PostgreSQL, in turns.

Each language has a directory. Its script `prepare DIR` builds a program and writes `DIR/start`, which is
called with a system's name, the server's URL and the most connections to PostgreSQL. For each line
`WORKLOAD NAME COUNT CALLERS` of input, the program does that work, and prints how many items it has
handled and the sum of the quantities that it has read.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from statistics import median

from servers import QUANTITY, Firn, Server, processor_seconds, run_firn, run_postgresql

SYSTEMS = {
    "typescript": ["firn", "pg", "postgres"],
    "python": ["firn", "firn-async", "psycopg", "asyncpg"],
    "java": ["firn", "axon", "jdbc"],
}
FIRN_SYSTEMS = {"firn", "firn-async", "axon"}
WARM_UPS = {"typescript": 10, "python": 2, "java": 25}  # turns; compilers need tens of thousands of calls
FEED_STREAMS, LOADED_STREAMS, LOADED_EVENTS, DECIDED_EVENTS = 1000, 100, 100, 20


@dataclass(frozen=True)
class Workload:
    name: str
    call: str  # its name for the programs
    first_count: int
    callers: int = 1
    items: int = 1  # for each count
    events_read: int = 1  # for each item


WORKLOADS = [
    Workload("append-64", "append", 640, callers=64, events_read=0),
    Workload("append", "append", 100, events_read=0),
    Workload("load", "load", 50, items=LOADED_EVENTS),
    Workload("decide", "decide", 100, events_read=DECIDED_EVENTS),
    Workload("catchup", "catchup", 5000),
    Workload("group", "group", 1000),
    Workload("query", "query", 200),
]


@dataclass(frozen=True)
class Result:
    rate: float  # items a second
    client: float  # µs of processor time for an item
    server: float


@dataclass(eq=False)
class Program:
    language: str
    system: str
    server: Server
    process: "subprocess.Popen[str]"

    @property
    def is_firn(self) -> bool:
        return isinstance(self.server, Firn)

    def measure(self, work: Workload, name: str, times: int) -> Result:
        assert self.process.stdin and self.process.stdout
        client, server = processor_seconds(self.process.pid), self.server.processor_seconds()
        began = time.perf_counter()
        print(work.call, name, times, work.callers, file=self.process.stdin, flush=True)
        answer = self.process.stdout.readline()
        seconds = time.perf_counter() - began
        client = processor_seconds(self.process.pid) - client
        server = self.server.processor_seconds() - server
        if not answer:
            raise SystemExit(f"{self.language} {self.system} has ended during {work.name}")
        items, total = map(int, answer.split())
        misread = work.events_read > 0 and total != items * work.events_read * QUANTITY
        if items < times * work.items or misread:
            raise SystemExit(f"{self.language} {self.system} answered {answer!r} to {times} of {work.name}")
        return Result(items / seconds, client / items * 1e6, server / items * 1e6)


class Comparison:
    def __init__(self, programs: list[Program], options: argparse.Namespace) -> None:
        self._programs, self._options, self._numbers = programs, options, count()

    def run(self, work: Workload) -> dict[Program, Result]:
        """Sizes each turn by the rate of the one before. The first turns are for warming up."""
        programs = [p for p in self._programs if p.system != "axon" or work.name == "append-64"]
        times = dict.fromkeys(programs, work.first_count)
        results: dict[Program, list[Result]] = {program: [] for program in programs}
        for turn in range(-max(WARM_UPS.values()), self._options.rounds):
            for program in programs:
                if turn < -WARM_UPS[program.language]:
                    continue
                result = self._take_turn(program, work, times[program])
                wanted = int(result.rate / work.items * self._options.seconds)
                times[program] = max(1, min(wanted, self._options.events) // work.callers) * work.callers
                if turn >= 0:
                    results[program].append(result)
        return {program: _medians(turns) for program, turns in results.items()}

    def _take_turn(self, program: Program, work: Workload, times: int) -> Result:
        server = program.server
        name = {"load": "loaded", "catchup": "feed"}.get(work.call, f"run{next(self._numbers)}")
        if work.call == "decide":
            server.fill(name, times, DECIDED_EVENTS)
        if work.call != "group" or not isinstance(server, Firn):
            return program.measure(work, name, times)
        server.send("POST", "groups", json.dumps({"name": name, "category": "feed"}))
        result = program.measure(work, name, times)
        server.send("DELETE", f"groups/{name}")
        return result


def _medians(turns: list[Result]) -> Result:
    return Result(*(median(getattr(t, field) for t in turns) for field in ("rate", "client", "server")))


def print_rows(work: Workload, results: dict[Program, Result]) -> None:
    """Each ratio compares with the language's driver that is best in that column."""
    for program, r in results.items():
        drivers = [d for p, d in results.items() if p.language == program.language and not p.is_firn]
        ratios = ["", ""]
        if program.is_firn:
            best_rate, least_time = max(d.rate for d in drivers), min(d.client for d in drivers)
            ratios = [f"{r.rate / best_rate:.2f}", f"{r.client / least_time:.2f}"]
        figures = [f"{r.rate:,.0f}", f"{r.client:,.1f}", f"{r.server:,.1f}", *ratios]
        print_row(work.name, program.language, program.system, *figures)


def print_row(*cells: str) -> None:
    print("|", " | ".join(f"{c:<10}" if i < 3 else f"{c:>10}" for i, c in enumerate(cells)), "|", flush=True)


def syncs_per_second(directory: Path) -> float:
    """The floor of a lone append: a write over existing blocks, and a sync."""
    times, block = 500, bytes(4096)
    with (directory / "floor").open("wb", buffering=0) as file:
        file.write(block * times)
        os.fsync(file.fileno())
        began = time.perf_counter()
        for i in range(times):
            os.pwrite(file.fileno(), block, i * len(block))
            os.fdatasync(file.fileno())
        return times / (time.perf_counter() - began)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench/clients/run")
    parser.add_argument("firn", help="the firn binary")
    parser.add_argument("--only", choices=SYSTEMS, help="one language")
    parser.add_argument("--workloads", default=",".join(w.name for w in WORKLOADS), help="%(default)s")
    parser.add_argument("--rounds", type=int, default=5, help="measured turns (%(default)s)")
    parser.add_argument("--seconds", type=float, default=1, help="length of a turn (%(default)s)")
    parser.add_argument("--events", type=int, default=300_000, help="stored beforehand (%(default)s)")
    parser.add_argument("--connections", default="64", help="to PostgreSQL, at most (%(default)s)")
    parser.add_argument("--dir", default="/var/tmp", help="on the disk to measure (%(default)s)")
    options = parser.parse_args()
    if unknown := set(options.workloads.split(",")) - {w.name for w in WORKLOADS}:
        parser.error(f"there is no workload {min(unknown)!r}; use {parser.get_default('workloads')}")
    if options.rounds < 1 or options.events < 10_000 or options.events % FEED_STREAMS:
        parser.error("--rounds must be at least 1, and --events a multiple of 1,000 from 10,000")
    return options


def main() -> None:
    options = parse_options()
    os.environ["FIRN_CONTEXT"] = ""  # the current one may be production
    with ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="firn-", dir=options.dir)))
        firn = stack.enter_context(run_firn(os.path.abspath(options.firn), directory))
        postgresql = stack.enter_context(run_postgresql(directory))
        servers: list[Server] = [firn, postgresql]
        for server in servers:
            server.fill("feed", FEED_STREAMS, options.events // FEED_STREAMS)  # first, to begin at position 1
            server.fill("loaded", LOADED_STREAMS, LOADED_EVENTS)
        postgresql.run("VACUUM ANALYZE", "CHECKPOINT")

        programs = []
        for language in [options.only] if options.only else SYSTEMS:
            built = directory / language
            built.mkdir()
            subprocess.run(
                [Path(__file__).parent / language / "prepare", built], check=True, stdout=sys.stderr
            )
            for system in SYSTEMS[language]:
                server = firn if system in FIRN_SYSTEMS else postgresql
                command = [str(built / "start"), system, server.url, options.connections]
                process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
                stack.enter_context(process)
                stack.callback(process.kill)
                programs.append(Program(language, system, server, process))

        print(f"The disk syncs {syncs_per_second(directory):,.0f} times a second.\n")
        print_row(
            "workload", "language", "system", "per second", "client µs", "server µs", "rate ÷", "client ÷"
        )
        print_row(*["---"] * 3, *["--:"] * 5)
        comparison = Comparison(programs, options)
        for work in WORKLOADS:
            if work.name in options.workloads.split(","):
                if work.call == "query":  # last, so that Firn's appends do not pay for a view
                    for server in servers:
                        server.create_orders()
                print_rows(work, comparison.run(work))


if __name__ == "__main__":
    main()

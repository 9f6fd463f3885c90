"""Compares how fast a projection catches up with a plain loop that makes the same writes.

docs/internals/decisions/projection-runners.md has the method.
"""

import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from statistics import median
from uuid import uuid4

import psycopg

import firn
from firn.testing import temporary_firn

DRIVERS = ["psycopg", "asyncio", "sqlalchemy", "orm", "sqlite3", "pg"]
HERE = Path(__file__).parent


def measure(driver: str, way: str, url: str, events: int) -> tuple[float, float]:
    """Returns events per second, and the peak of resident memory in MB."""
    schema = f"bench_{uuid4().hex}"
    program = ["node", HERE / "catch-up.js"] if driver == "pg" else [sys.executable, HERE / "catch_up.py"]
    with psycopg.connect(autocommit=True) as connection, tempfile.TemporaryDirectory() as directory:
        connection.execute(f"CREATE SCHEMA {schema}")
        env = os.environ | {"FIRN_URL": url, "PGOPTIONS": f"-c search_path={schema}"}
        output = subprocess.check_output([*map(str, program), driver, way], env=env, cwd=directory)
        connection.execute(f"DROP SCHEMA {schema} CASCADE")
    seconds, total, kilobytes = map(float, output.split())
    assert total == events, f"{driver}, {way}: the tables have {total} of {events} events"
    return events / seconds, kilobytes / 1024


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--events", type=int, default=50_000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--only", choices=DRIVERS, action="append")
    args = parser.parse_args()
    with temporary_firn() as url, firn.Firn(url) as db:
        for first in range(0, args.events, 10):
            numbers = range(first, min(first + 10, args.events))
            db.append(*[firn.NewEvent(f"account-{n % 10_000}", "Posted", {"delta": 1}) for n in numbers])
        print("| Driver | Plain loop, events/s | Runner, events/s | Ratio | Runner's memory, MB |")
        print("|---|--:|--:|--:|--:|")
        for driver in args.only or DRIVERS:
            rounds = [
                (measure(driver, "loop", url, args.events), measure(driver, "runner", url, args.events))
                for _ in range(args.rounds)
            ]
            loop, runner = (median(pair[i][0] for pair in rounds) for i in (0, 1))
            ratio = median(theirs[0] / plain[0] for plain, theirs in rounds)
            memory = max(theirs[1] for _, theirs in rounds)
            print(f"| {driver} | {loop:,.0f} | {runner:,.0f} | {ratio:.2f} | {memory:.0f} |", flush=True)


if __name__ == "__main__":
    main()
